//go:build !linux

package loop

import (
	"context"
	"net"
	"time"
)

// A Group has no loops on this system, so fasthttp serves all connections.
type Group struct{ Config }

func (*Group) Start(int) error          { return nil }
func (*Group) Accept(net.Listener) bool { return false }
func (*Group) FreeOne() bool            { return false }
func (*Group) Drain()                   {}
func (*Group) CutOff()                  {}
func (*Group) Tidy()                    {}
func (*Group) Stop()                    {}

func (*Group) Take(Conn, time.Duration, func() bool) bool { return false }

func (*Group) Turns() func(context.Context) error {
	return func(context.Context) error { return nil }
}
