package dispatch

import (
	"bytes"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/route"
)

// find sets the room of a request, and the rule by which it bypasses the room, if there is one.
func (p *plan) find(r *Request) {
	r.Room, r.rule = p.rooms[0], nil
	if p.router == nil {
		return
	}
	h, from := &r.Head, r.From()
	q := route.Request{Method: h.Method, Host: from.HostAsked(h.Fields), Target: h.Target, Path: h.Path, Client: from.Client, Head: h}
	if r.Own() {
		r.Room = p.asked(&q, h)
		return
	}
	index, bypass := p.router.Route(&q)
	r.Room = p.rooms[index]
	if bypass != nil && (!r.Room.Config.Strict || !r.Room.isShut()) {
		r.rule = r.Room.rules[bypass]
	}
}

// asked returns the room that a request for one of owr's own paths is about.
//
// The pages and redirects of owr name it in the query. A page of the operator's own may not do
// that, and its address tells the room then: the browser sends the address as the referrer.
func (p *plan) asked(q *route.Request, h *http1.Head) *Room {
	if r := p.carried(q, q.Target); r != nil {
		return r
	}
	referrer, _ := http1.ValueOf(h.Fields, "referer")
	_, address, _ := bytes.Cut(referrer, []byte("://"))
	if slash := bytes.IndexByte(address, '/'); slash >= 0 && bytes.EqualFold(address[:slash], q.Host) {
		target := address[slash:]
		if !gate.OwnPath(pathOf(target)) {
			return p.at(q, target)
		}
		if r := p.carried(q, target); r != nil {
			return r
		}
	}
	return p.rooms[0]
}

// carried returns the room that the query of an own path names, or the room of the page that the
// visitor wants to return to. nil: the query says neither.
func (p *plan) carried(q *route.Request, target []byte) *Room {
	name, back := page.Carried(target)
	if r := p.named[string(name)]; r != nil {
		return r
	}
	if back != nil {
		return p.at(q, back)
	}
	return nil
}

// at returns the room of a page on the host that q asks.
func (p *plan) at(q *route.Request, target []byte) *Room {
	wanted := *q
	wanted.Method, wanted.Target, wanted.Path = []byte("GET"), target, pathOf(target)
	index, _ := p.router.Route(&wanted)
	return p.rooms[index]
}

// pathOf returns a target up to its query.
func pathOf(target []byte) []byte {
	path, _, _ := bytes.Cut(target, []byte{'?'})
	return path
}
