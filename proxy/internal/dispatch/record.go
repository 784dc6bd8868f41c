package dispatch

import (
	"net/netip"
	"time"

	"github.com/openwaitingroom/owr/proxy/access"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/page"
)

// Begin begins the record of a request of which size bytes have arrived. tlsVersion is empty
// without TLS.
func (d *Dispatcher) Begin(r *Request, now time.Time, size int, tlsVersion string) {
	r.d, r.Room, r.Presence = d, nil, gate.Presence{}
	r.Rec = access.Begin(d.cfg.Access, d.cfg.Tracer, now)
	r.Rec.In, r.Rec.TLS = int64(size), tlsVersion
}

// Refuse sets the Answer to a request that is malformed, too large or too slow, whether it has
// begun or not. The answer closes the connection: the start of the next request cannot be found.
func (d *Dispatcher) Refuse(r *Request, peer netip.Addr, why *http1.Refusal) Step {
	d.CountRefusal()
	if r.Rec != nil {
		from := d.plan.Load().proxies.SenderOf(peer, r.Head.Fields)
		r.Rec.Refused(&r.Head, &from, why.Reason)
	}
	return r.answer(page.Refusal(why.Status))
}

// Finish counts, logs and traces a request. It does nothing unless one has begun.
func (r *Request) Finish(m *Meter) {
	rec, in := r.Rec, r.Room
	if rec == nil {
		return
	}
	r.Rec, r.Answer.Body = nil, nil
	r.Presence.Leave()
	if rec.Span != nil {
		r.d.cfg.Tracer.Export(rec, time.Now())
	}
	if in == nil {
		in = r.d.Rooms()[0] // it was refused before it was looked up
	}
	m.count(in, rec)
	if m.lines != nil {
		rec.Write(m.lines, time.Now())
	}
	rec.Release()
}
