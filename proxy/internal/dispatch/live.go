package dispatch

import (
	"bytes"
	"sync/atomic"
	"time"
	"unique"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/proxy/internal/meaning"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/push"
	"github.com/openwaitingroom/owr/queue"
)

// A liveRoom is the room of a name in the plan in force, for streams that began under an earlier
// plan. It implements push.Room.
type liveRoom struct {
	d    *Dispatcher
	name string

	tallies []atomic.Pointer[roomTally] // by number; nil: it has counted nothing
	polls   [len(meaning.PollNames)]atomic.Int64
}

func (r *liveRoom) now() *Room { return r.d.plan.Load().named[r.name] }

// Lookup returns what the room knows of a visitor: nothing, if a new plan does not have the room.
func (r *liveRoom) Lookup(token queue.Token) queue.View {
	if in := r.now(); in != nil {
		return in.Config.Gate.Room.Lookup(token)
	}
	return queue.View{}
}

// AppendPlace implements push.Room.
func (r *liveRoom) AppendPlace(dst []byte, token queue.Token, languages string) ([]byte, push.State) {
	in := r.now()
	if in == nil {
		return dst, push.Over
	}
	v, there := in.Gate.Peek(token)
	if !there {
		return dst, push.Over
	}
	dst = page.Events{Set: in.Pages}.AppendPlace(dst, &v, languages)
	if v.Outcome == gate.Called {
		return dst, push.Called
	}
	return dst, push.Waits
}

// AppendMessage implements push.Room.
func (r *liveRoom) AppendMessage(dst []byte, languages string) []byte {
	if in := r.now(); in != nil {
		return page.Events{Set: in.Pages}.AppendMessage(dst, languages)
	}
	return dst
}

// maxLanguages is how many bytes of an Accept-Language a stream keeps.
const maxLanguages = 256

// NewStream returns the event stream that the step Stream asks for, and the time after which its
// visitor counts as absent.
func (r *Request) NewStream(client push.Client) (_ push.Stream, absent time.Duration) {
	languages, _ := http1.ValueOf(r.Head.Fields, "accept-language")
	if len(languages) > maxLanguages {
		languages = languages[:max(0, bytes.LastIndexByte(languages[:maxLanguages], ','))]
	}
	s := push.Stream{Token: r.verdict.Token, Room: r.Room.live, Client: client, Languages: unique.Make(string(languages))}
	return s, r.Room.Config.Gate.Room.Limits().QueueAbsent
}

// NoStream sets the Answer for a visitor that gets no event stream.
func (r *Request) NoStream() Step { return r.answer(page.Events{Set: r.Room.Pages}.None(&r.Head)) }
