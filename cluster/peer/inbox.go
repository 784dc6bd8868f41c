package peer

import (
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/openwaitingroom/owr/internal/raftlog"
	"github.com/openwaitingroom/owr/internal/repeat"
)

// An inbox passes incoming messages to Raft, but only if the sender is the one that the message
// names. The library's transport does not tell over which connection a message came. So the
// connections of each sender have their own transport, for incoming messages only. A connection
// without TLS, accepted while the cluster changes over, has no known sender to compare with.
type inbox struct {
	port    *Port
	done    chan struct{}
	wg      sync.WaitGroup
	out     chan raft.RPC
	told    repeat.Filter
	senders map[string]*sender // run only
	unsure  chan net.Conn      // connections without TLS, for the transport that also dials
}

// A sender is another node, named by its certificate.
type sender struct {
	transport *raft.NetworkTransport
	conns     chan net.Conn
}

func newInbox(p *Port) *inbox {
	i := &inbox{
		port: p, done: make(chan struct{}), out: make(chan raft.RPC), senders: map[string]*sender{}, unsure: make(chan net.Conn),
	}
	i.wg.Go(i.run)
	return i
}

// run gives every connection to the transport of its sender, until close. There are as many
// transports as nodes with a certificate from the authority.
func (i *inbox) run() {
	for {
		select {
		case conn := <-i.port.raft:
			to := i.unsure
			if name := peerOf(conn); name != "" {
				to = i.sender(name).conns
			}
			select {
			case to <- conn:
			case <-i.done:
				conn.Close()
			}
		case <-i.done:
			for _, s := range i.senders {
				_ = s.transport.Close() // it listens to this inbox only
			}
			return
		}
	}
}

func (i *inbox) sender(name string) *sender {
	s := i.senders[name]
	if s == nil {
		s = &sender{conns: make(chan net.Conn)}
		s.transport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream: newStreams(i.port, s.conns), Timeout: i.port.cfg.Timeout,
			Logger: raftlog.New(i.port.cfg.Logger), MsgpackUseNewTimeFormat: true,
		})
		i.senders[name] = s
		i.take(s.transport, name)
	}
	return s
}

// take passes on the messages of one transport, until close. All of them must be from the node
// name; "" is any.
func (i *inbox) take(from *raft.NetworkTransport, name string) {
	i.wg.Go(func() {
		for {
			select {
			case rpc := <-from.Consumer():
				if name != "" && !i.isFrom(name, rpc) {
					continue
				}
				select {
				case i.out <- rpc:
				case <-i.done:
					return
				}
			case <-i.done:
				return
			}
		}
	})
}

// isFrom reports whether a message names this node as its sender. If it does not, isFrom answers
// the message with an error.
func (i *inbox) isFrom(name string, rpc raft.RPC) bool {
	says := ""
	if m, ok := rpc.Command.(raft.WithRPCHeader); ok {
		says = string(m.GetRPCHeader().ID)
	}
	if says == name {
		return true
	}
	if !i.told.Lately(name) {
		i.port.cfg.Logger.Error("message refused: its sender claims another node's ID", "peer", name, "says", says)
	}
	if rpc.Reader != nil {
		_, _ = io.Copy(io.Discard, rpc.Reader) // a snapshot follows its message
	}
	rpc.Respond(nil, fmt.Errorf("%w: %s says that it is %s", ErrImpostor, name, says))
	return false
}

// close ends the inbox. The port has already closed the connections.
func (i *inbox) close() {
	close(i.done)
	i.wg.Wait()
}
