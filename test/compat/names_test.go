//nolint:staticcheck // the deprecated names are what is tested
package compat

import (
	"context"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/proxy"
	"github.com/openwaitingroom/owr/queue"
)

// These names are in 1216cb1 and not in 957c2d8, so scripts/apidiff does not see them go.
var (
	_ interface {
		Asked(queue.Token)
		Stay(queue.Token)
		Touch(queue.Token)
		Lookup(queue.Token) queue.View
		Counts() queue.Counts
		HasRoom() bool
		Limits() queue.Limits
		Stats() queue.Stats
		Follow(int) (*queue.Frozen, *queue.Feed, func())
		SetLimits(context.Context, queue.LimitsChange) (queue.Limits, uint64, error)
		Submit(context.Context, queue.Command) (queue.Decision, error)
		SubmitFunc(time.Time, queue.Command, func(queue.Decision, error)) error
	} = (*cluster.Node)(nil)
	_                               = []string{proxy.BindOff, proxy.BindIP, proxy.BindUA, proxy.BindIPAndUA}
	_                               = []string{proxy.ModeInline, proxy.ModeRedirect}
	_ func(int, uint64) *queue.Feed = queue.NewFeed
)

func TestDeprecatedFields(t *testing.T) {
	var got queue.Limits
	for i, f := range []queue.Field{
		queue.FieldMaxActive, queue.FieldActiveTTL, queue.FieldClaimTTL, queue.FieldQueueAbsent,
		queue.FieldQueueTTL, queue.FieldQueueMax, queue.FieldFirstHitTTL,
	} {
		got.Set(f, int64(i+1))
	}
	const ms = time.Millisecond
	want := queue.Limits{
		MaxActive: 1, ActiveTTL: 2 * ms, ClaimTTL: 3 * ms, QueueAbsent: 4 * ms,
		QueueTTL: 5 * ms, QueueMax: 6, FirstHitTTL: 7 * ms,
	}
	if got != want || got.Get(queue.LaterFields) != 7 {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if want := queue.SettingsAt(4); queue.AllFields != want {
		t.Errorf("AllFields is %b, want %b", queue.AllFields, want)
	}
}

func TestDeprecatedCookies(t *testing.T) {
	key, token := seal.NewKey(1), queue.Token{6: 0x40, 8: 0x80}
	cookie := proxy.AppendCookie(nil, token, key, 7)
	got, _, _ := proxy.ParseCookie(cookie)
	if index, ok := proxy.CheckCookie(cookie, seal.Ring{key}); got != token || index != 7 || !ok {
		t.Errorf("%s has token %v and index %d; valid: %v", cookie, got, index, ok)
	}
}
