package page

import (
	"math/rand/v2"
	"time"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/internal/meaning"
	"github.com/openwaitingroom/owr/queue"
)

// pollStep is how many places add one second to the time until the next poll.
const pollStep = 500

// A pace says when a waiting visitor may ask again. The time is shortest near the head of the
// queue, so that a released slot is unused only for a moment. It is longest far back, where the
// place changes but the visitor's turn is not near. So N queued visitors cost at most N / longest
// requests a second, plus what the visitors near the head add: see TestLoadOfALine.
type pace struct {
	shortest, longest time.Duration // WR_POLL_MIN, WR_POLL_MAX
	random            func() float64
}

// jitter spreads the polls of visitors that came together. Without it they would ask together for
// as long as they wait. It is a share of the time between two polls.
const jitter = 0.3

// retryShed returns how many seconds a new visitor that is turned away is asked to stay away.
func (o *Set) retryShed() int { return retryShed + int(2*retryShed*o.pace.random()) }

// after returns how long a visitor at that position is asked to stay away, jitter included. times
// is the factor for an overload; it is 1 otherwise. The result is always well below the time after
// which the visitor would count as absent.
func (p pace) after(position int, times float64, limits queue.Limits) time.Duration {
	d := min(p.shortest+time.Duration(position)*time.Second/pollStep, p.longest)
	d = time.Duration(float64(d) * times * (1 - jitter + 2*jitter*p.random()))
	return max(min(d, min(limits.QueueAbsent, limits.ClaimTTL, limits.QueueTTL)/3), time.Second/2)
}

const retryPaused = 15 // the maximum

// retryOf returns how many seconds the visitor of a verdict is asked to stay away.
func (o *Set) retryOf(v *gate.Verdict) int {
	switch retry := v.Outcome.Meaning().Retry; retry {
	case meaning.ByPosition:
		return o.retryAfter(v.Position)
	case meaning.AsFirst:
		return o.retryAfter(1)
	case meaning.AsLast:
		return o.retryAfter(o.room.Counts().Line() + 1)
	case meaning.AfterWork:
		return min(o.retryAfter(v.Position), v.Work().Wait)
	case meaning.Spread:
		return o.retryShed()
	case meaning.KeepSlot:
		return max(1, min(retryPaused, int(o.room.Limits().ActiveTTL/(3*time.Second))))
	case meaning.Never:
		return 0
	default:
		return int(retry)
	}
}

// retryAfter returns the result of after for a Retry-After header: whole seconds, at least 1. It
// rounds up or down at random, so that the mean stays the same.
func (o *Set) retryAfter(position int) int {
	d := o.pace.after(position, o.gate.Patience(), o.room.Limits())
	return max(1, int(d.Seconds()+o.pace.random()))
}

func newPace(cfg Config) pace {
	return pace{cfg.PollMin, cfg.PollMax, rand.Float64}
}
