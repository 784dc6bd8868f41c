//nolint:revive // each name is documented at its replacement
package cluster

import (
	"context"
	"time"

	"github.com/openwaitingroom/owr/queue"
)

// Deprecated: Use [Room.Asked].
func (n *Node) Asked(t queue.Token) { n.Room(queue.DefaultRoom).Asked(t) }

// Deprecated: Use [Room.Stay].
func (n *Node) Stay(t queue.Token) { n.Room(queue.DefaultRoom).Stay(t) }

// Deprecated: Use [Room.Touch].
func (n *Node) Touch(t queue.Token) { n.Room(queue.DefaultRoom).Touch(t) }

// Deprecated: Use [Room.Lookup].
func (n *Node) Lookup(t queue.Token) queue.View { return n.Room(queue.DefaultRoom).Lookup(t) }

// Deprecated: Use [Room.Counts].
func (n *Node) Counts() queue.Counts { return n.Room(queue.DefaultRoom).Counts() }

// Deprecated: Use [Room.HasRoom].
func (n *Node) HasRoom() bool { return n.Room(queue.DefaultRoom).HasRoom() }

// Deprecated: Use [Room.Limits].
func (n *Node) Limits() queue.Limits { return n.Room(queue.DefaultRoom).Limits() }

// Deprecated: Use [Room.Stats].
func (n *Node) Stats() queue.Stats { return n.Room(queue.DefaultRoom).Stats() }

// Deprecated: Use [Room.Follow].
func (n *Node) Follow(limit int) (*queue.Frozen, *queue.Feed, func()) {
	return n.Room(queue.DefaultRoom).Follow(limit)
}

// Deprecated: Use [Room.SetLimits].
func (n *Node) SetLimits(ctx context.Context, c queue.LimitsChange) (queue.Limits, uint64, error) {
	return n.Room(queue.DefaultRoom).SetLimits(ctx, c)
}

// Deprecated: Use [Room.Submit].
func (n *Node) Submit(ctx context.Context, c queue.Command) (queue.Decision, error) {
	return n.Room(queue.DefaultRoom).Submit(ctx, c)
}

// Deprecated: Use [Room.SubmitFunc].
func (n *Node) SubmitFunc(until time.Time, c queue.Command, then func(queue.Decision, error)) error {
	return n.Room(queue.DefaultRoom).SubmitFunc(until, c, then)
}
