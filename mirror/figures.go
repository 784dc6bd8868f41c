package mirror

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// Figures are the numbers of a room. Readers of Redis need not count a million visitors for them.
type Figures struct {
	Index    uint64 // of the entry after which they are
	Active   int
	Released int
	Queued   int // all in line, absent ones included
	Absent   int
	Slots    int // max_active
	Mode     string
	Admitted int64 // how many visitors have come to hold a slot so far
	GaveUp   int64 // how many have left the line by not being seen
	// EtaLow and EtaHigh are how long somebody waits who joins the line now, in seconds. Below
	// zero: not known.
	EtaLow, EtaHigh int
}

// appendTo appends the fields of the hash, and of a sample, with their values.
func (f *Figures) appendTo(args []any, now time.Time) []any {
	return append(args,
		"active", f.Active, "released", f.Released, "queued", f.Queued, "absent", f.Absent, "max_active", f.Slots, "mode", f.Mode,
		"admitted_total", f.Admitted, "gave_up_total", f.GaveUp, "eta_low", f.EtaLow, "eta_high", f.EtaHigh,
		fieldUpdatedAt, now.UnixMilli())
}

// A telling says which figures of a room were written last.
type telling struct {
	at      time.Time
	index   uint64
	refused bool // Redis answered with an error, which was logged
}

// These are lengths of the history for figuresScript. Any other is the number of samples to keep.
const (
	historyOff  = 0  // there is none
	historyRest = -1 // this is no time for a sample
)

// tell writes the figures of the room when they have changed, and in each second of the wall clock,
// when the history gets its sample. Another leader or another session so continues it at the same
// pace.
//
// The figures are absolute and are written again a second later. So a write that fails costs
// nothing, and is no reason for a full pass: if Redis is away, the next group finds that out.
func (s *session) tell(ctx context.Context) {
	now, last := time.Now(), &s.p.told
	second := now.Unix() != last.at.Unix()
	if s.p.cfg.Figures == nil || !second && now.Sub(last.at) < tickEvery {
		return
	}
	f := s.p.cfg.Figures(s.p.room.ID)
	if !second && f.Index == last.index {
		return
	}
	if s.p.cfg.Settle != nil && f.Index != last.index {
		s.p.cfg.Settle(ctx, f.Index)
	}
	last.at, last.index = now, f.Index
	history := historyRest
	if second {
		history = s.p.cfg.History
	}
	args := f.appendTo([]any{s.cluster, s.term, history}, now)
	_, err := call(ctx, s.p.Writer, func(ctx context.Context) (string, error) {
		return figuresScript.Run(ctx, s.client, []string{s.p.keys.mirror, s.p.keys.room, s.p.keys.history}, args...).Text()
	})
	answered := redis.Error(nil)
	refused := errors.As(err, &answered)
	if refused && !last.refused {
		s.p.health.log.Warn("cannot write the room's statistics to Redis", "key", s.p.keys.room, "err", err)
	}
	last.refused = refused
}

// figuresScript writes the figures and, if it is time for one, a sample of them. The hash comes
// first: an account without the right to XADD still has it.
//
// KEYS marker, hash, stream
// ARGV cluster, term, length of the stream, fields and values
var figuresScript = redis.NewScript(`local FENCED = 'FENCED'` + fenced + `
if redis.call('TYPE', KEYS[2]).ok ~= 'hash' then redis.call('UNLINK', KEYS[2]) end
redis.call('HSET', KEYS[2], unpack(ARGV, 4))
local keep = tonumber(ARGV[3])
if keep < 0 then return 'OK' end
if keep == 0 or redis.call('TYPE', KEYS[3]).ok ~= 'stream' then redis.call('UNLINK', KEYS[3]) end
if keep > 0 then redis.call('XADD', KEYS[3], 'MAXLEN', '~', ARGV[3], '*', unpack(ARGV, 4)) end
return 'OK'
`)
