package proxy

import (
	"errors"
	"io"
	"os"
	"time"

	"github.com/openwaitingroom/owr/proxy/http1"
)

// sendAgain answers a form from another site, after reading its body. The body is at most
// 64 KiB long.
func (x *exchange) sendAgain() {
	body, err := x.readForm(x.Head.Length)
	if err != nil {
		status := 400
		if errors.Is(err, os.ErrDeadlineExceeded) {
			status = 408
		}
		x.refuse(&http1.Refusal{Status: status, Reason: "body"})
		return
	}
	x.Form(body)
	x.send()
}

// readForm reads a body of that length. The client has the stall time for each part of it.
func (x *exchange) readForm(length int64) ([]byte, error) {
	if length == 0 {
		return nil, nil
	}
	client, stream := x.c, x.ctx.RequestBodyStream()
	body := make([]byte, length)
	client.received.Restart()
	for n := 0; n < len(body); {
		if err := client.SetReadDeadline(time.Now().Add(x.s.cfg.StallTimeout)); err != nil {
			return nil, err
		}
		begun := client.received.Begin()
		m, err := stream.Read(body[n:])
		n += m
		slow := client.received.End(begun, m)
		switch {
		case n == len(body):
		case errors.Is(err, io.EOF):
			return nil, io.ErrUnexpectedEOF
		case err != nil:
			return nil, err
		case slow != nil:
			return nil, slow
		}
	}
	return body, nil
}
