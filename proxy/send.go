package proxy

import (
	"bufio"
	"bytes"
	"sync"

	"github.com/valyala/fasthttp"

	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// send makes x.Answer the response. It leaves the body of the request, if any, to the server, which
// reads a little of it or closes the connection.
func (x *exchange) send() {
	b := buffers.get()
	defer buffers.put(b)
	closes := x.Answer.Closes
	b.data = x.AppendAnswer(b.data)
	x.respond(b.data, x.Answer.Body, closes)
}

// sendFile answers a request for a file.
func (x *exchange) sendFile() {
	b := buffers.get()
	defer buffers.put(b)
	head, body := x.AppendFile(b.data)
	x.respond(head, body, false)
}

func (x *exchange) respond(head, body []byte, closes bool) {
	if err := setHead(x.ctx, head); err != nil {
		panic("owr: own answer: " + err.Error())
	}
	x.ctx.Response.SetBodyRaw(body)
	if closes || x.s.dispatcher.Draining.Load() {
		x.ctx.SetConnectionClose()
	}
	if closes || x.ctx.Request.IsBodyStream() {
		x.c.lingers()
	}
}

// refuse answers a request that is malformed or too large, and closes the connection.
func (x *exchange) refuse(why *http1.Refusal) {
	x.s.dispatcher.Refuse(&x.Request, x.c.peer, why)
	x.send()
}

// sendSiteError answers a request that the origin did not answer.
func (x *exchange) sendSiteError(fault *origin.Error, closes bool) {
	x.Failed(fault)
	x.Answer.Closes = closes
	x.send()
}

// A buffer holds a head while it is built.
type buffer struct{ data []byte }

type bufferPool struct{ pool sync.Pool }

var buffers = bufferPool{sync.Pool{New: func() any { return &buffer{data: make([]byte, 0, 2<<10)} }}}

func (p *bufferPool) get() *buffer {
	b := p.pool.Get().(*buffer)
	b.data = b.data[:0]
	return b
}

func (p *bufferPool) put(b *buffer) {
	if cap(b.data) <= 64<<10 {
		p.pool.Put(b)
	}
}

// headReaders turn a finished head into the header of a fasthttp response.
var headReaders = sync.Pool{New: func() any {
	r := &headReader{}
	r.buffered = bufio.NewReaderSize(&r.bytes, http1.MaxResponseHead+4<<10)
	return r
}}

type headReader struct {
	bytes    bytes.Reader
	buffered *bufio.Reader
}

// setHead makes block, a whole response head, the head of ctx's response. It lets fasthttp parse
// the head, because that is the only way to keep every line as it is: the setters of fasthttp drop
// Date and merge lines. A head without a length must say chunked.
func setHead(ctx *fasthttp.RequestCtx, block []byte) error {
	r := headReaders.Get().(*headReader)
	defer headReaders.Put(r)
	r.bytes.Reset(block)
	r.buffered.Reset(&r.bytes)
	err := ctx.Response.Header.Read(r.buffered)
	r.bytes.Reset(nil)
	return err
}
