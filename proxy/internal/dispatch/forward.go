package dispatch

import (
	"strconv"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/origin"
)

// AppendRequest appends the head that the site gets. known is that of the client's connection.
func (r *Request) AppendRequest(dst []byte, known *gate.SiteName) []byte {
	r.Rec.Forwards(&r.Head, r.Room.Config.Origin.URL)
	dst = r.Room.Origin.AppendRequest(dst, &r.Head, r.From())
	dst = r.Rec.AppendLines(dst[:len(dst)-len("\r\n")])
	return append(r.Room.Gate.Site.AppendLines(dst, &r.verdict, known), "\r\n"...)
}

// MayRepeat reports whether the request may go to the site once more, after a connection has ended
// without a byte of an answer. reused says that the connection had served a request before.
func (r *Request) MayRepeat(reused bool) bool {
	return !r.Rec.Again && !r.Head.HasBody() && origin.MayRepeat(r.Head.Method, reused)
}

// AppendResponse appends the head that the client gets of the site's answer, with the visitor's
// cookie where one is due. It records the answer and carries out the site's commands, so a driver
// calls it once. A body of unknown length goes in chunks, or to HTTP/1.0 until the connection
// closes.
func (r *Request) AppendResponse(dst []byte, of *http1.Response, closes bool) []byte {
	room := r.Room
	r.Rec.Answers(of.Status, r.rule != nil)
	if said := room.Gate.Site.Heed(of, &r.gains); said != nil {
		r.d.cfg.Go(said.CarryOut)
	}
	room.Origin.Answered()
	if of.Status == 101 {
		dst = append(dst, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"...)
	} else {
		dst = of.AppendStatus(dst)
	}
	who := room.Gate.Jar.Due(&r.gains, of.Clears)
	dst = r.Rec.ID.AppendLine(origin.AppendResponseFields(dst, of, room.Config.Gate.CookieName, who != nil))
	if who != nil {
		dst, _ = room.Gate.Jar.AppendLine(dst, who, r.gains.Scope)
	}
	switch {
	case of.Length < 0 && r.Head.Http10:
		closes = true
	case of.Length < 0:
		dst = append(dst, "Transfer-Encoding: chunked\r\n"...)
	case of.Told >= 0:
		dst = appendLength(dst, of.Told)
	case of.Status != 101 && of.Status != 204 && of.Status != 304 && string(r.Head.Method) != "HEAD":
		dst = appendLength(dst, of.Length)
	}
	return endHead(dst, closes)
}

func appendLength(dst []byte, n int64) []byte {
	return append(strconv.AppendInt(append(dst, "Content-Length: "...), n, 10), "\r\n"...)
}

// Erred records that the site has not answered properly.
func (r *Request) Erred(fault *origin.Error) {
	r.Rec.Reason = string(fault.Fault)
	r.Room.Origin.Erred(fault)
}

// Failed is Erred before the client has got any of the site's answer. It sets the Answer.
func (r *Request) Failed(fault *origin.Error) Step {
	r.Erred(fault)
	var target []byte
	if origin.Repeatable(r.Head.Method) {
		target = r.Head.Target
	}
	pages := r.Room.Pages
	return r.answer(pages.SiteError(pages.AskerOf(&r.Head, target), fault.Status(), &r.verdict, false))
}
