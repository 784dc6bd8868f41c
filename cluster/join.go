package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/openwaitingroom/owr/cluster/peer"
	"github.com/openwaitingroom/owr/internal/repeat"
	"github.com/openwaitingroom/owr/internal/resolve"
)

// joinPause is the time before a node that could not join asks again.
const joinPause = time.Second

// outside reports whether this node was told to join a cluster and its disk knows none. The disk of
// a node that was removed does know one, so such a node does not come back by itself.
func (m *membership) outside() bool { return m.node.cfg.joins() && len(m.node.members()) == 0 }

// join asks the members in Config.Join to add this node, until this node is a member.
func (m *membership) join() {
	n := m.node
	var told repeat.Filter
	n.log.Info("asking to join", "members", n.cfg.Join, "as", n.self.ID, "address", n.self.Address, "edge", n.cfg.Edge)
	for {
		member, err := m.joinAny()
		if n.ctx.Err() != nil {
			return
		}
		switch {
		case err == nil && !told.Lately(""):
			n.log.Info("joined the cluster; catching up", "member", member)
		case err != nil && !told.Lately(err.Error()):
			n.log.Warn("could not join yet", "member", member, "err", cause(err))
		}
		select {
		case <-time.After(joinPause):
		case <-n.ctx.Done():
			return
		}
		if !m.outside() {
			return
		}
	}
}

// joinAny asks every address behind Config.Join, until one of them has taken this node in. If none
// has, it returns the address and the reason that say most: a refusal, or else the last error.
func (m *membership) joinAny() (member string, err error) {
	note := func(at string, failed error) {
		if _, refused := errors.AsType[*RefusedError](err); !refused {
			member, err = at, failed
		}
	}
	for _, name := range m.node.cfg.Join {
		addresses, unknown := resolve.Addresses(m.node.ctx, nil, name)
		if unknown != nil {
			note(name, unknown)
		}
		for _, address := range addresses {
			failed := m.joinThrough(address)
			if failed == nil {
				return address, nil
			}
			note(address, failed)
		}
	}
	return member, err
}

// joinThrough asks one node to add this node. A name can stand for many nodes: for this one too,
// and for others that wait as this one does. Those are not asked, because their answer takes
// seconds.
func (m *membership) joinThrough(address string) error {
	n := m.node
	ctx, cancel := context.WithTimeout(n.ctx, m.changeTime())
	defer cancel()
	client := n.port.Client(n.cfg.Timing.RPC / 2)
	defer client.Close()
	switch said, err := n.pings.ask(ctx, client, address); {
	case err != nil:
		return err
	case said.id == n.self.ID:
		return fmt.Errorf("the node there is %s, as this one", said.id)
	case said.id != "" && !said.placed: // a node of the first version does not say
		return fmt.Errorf("%s belongs to no cluster yet", said.id)
	}
	if err := m.ask(ctx, address, change{Op: opJoin, ID: n.self.ID, Address: n.self.Address, Edge: n.cfg.Edge}); err != nil {
		return err
	}
	return n.guard.welcomed(ctx, address)
}

// --- between nodes --------------------------------------------------------------------------

// A changeOutcome is the answer to a change. Refused says why nothing was done; "" means that the
// change was made.
type changeOutcome struct {
	Refused string `json:"refused,omitempty"`
	Unknown bool   `json:"unknown,omitempty"`
	Code    string `json:"code,omitempty"`
	Current string `json:"current,omitempty"`
}

func refusedOutcome(e *RefusedError) changeOutcome {
	return changeOutcome{Refused: e.Reason, Unknown: e.Unknown, Code: e.Code, Current: e.Current}
}

// err is the inverse of refusedOutcome. It returns nil when the change was made.
func (o *changeOutcome) err() error {
	if o.Refused == "" {
		return nil
	}
	return &RefusedError{Reason: o.Refused, Unknown: o.Unknown, Code: o.Code, Current: o.Current}
}

// ask sends a change to another node, which carries it out or passes it on to the leader.
func (m *membership) ask(ctx context.Context, address string, c change) error {
	payload, err := json.Marshal(c)
	if err != nil {
		return err
	}
	client := m.node.port.Client(m.changeTime())
	defer client.Close()
	reply, err := client.Call(ctx, address, frameChange, payload)
	if err != nil {
		return err
	}
	var outcome changeOutcome
	if err := json.Unmarshal(reply, &outcome); err != nil {
		return fmt.Errorf("%w: %w", peer.ErrBadFrame, err)
	}
	return outcome.err()
}

// answerMembership answers frameMembers and frameChange.
func (m *membership) answerMembership(kind byte, payload []byte) ([]byte, error) {
	if kind == frameMembers {
		if m.node.leading.Load() == 0 {
			return nil, errNotLeader
		}
		return json.Marshal(m.own())
	}
	var c change
	if err := json.Unmarshal(payload, &c); err != nil {
		return nil, fmt.Errorf("%w: %w", peer.ErrBadFrame, err)
	}
	ctx, cancel := context.WithTimeout(m.node.ctx, m.changeTime()*9/10) // answer before the caller gives up
	defer cancel()
	var err error
	if c.Forwarded {
		err = m.changeOnce(ctx, c)
		if errors.Is(err, errOvertaken) {
			err = errNotLeader // nothing was done, so the caller tries again
		}
	} else {
		err = m.change(ctx, c)
	}
	if refused := (*RefusedError)(nil); errors.As(err, &refused) {
		return json.Marshal(refusedOutcome(refused))
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(changeOutcome{})
}

// --- the members, as the leader sees them ---------------------------------------------------

// A Membership is a list of the members, as one node sees it.
type Membership struct {
	By      string   // the node whose view it is
	Leader  string   // "": none is known
	Members []Member // by id
}

// Members returns the leader's view. If no leader can be asked, it returns this node's own view,
// and By is not Leader.
func (m *membership) Members(ctx context.Context) Membership {
	n := m.node
	address, _ := n.leader.reach()
	if n.leading.Load() == 0 && address != "" && !n.cfg.alone() {
		c := n.port.Client(0)
		defer c.Close()
		var view Membership
		if reply, err := c.Call(ctx, address, frameMembers, nil); err == nil && json.Unmarshal(reply, &view) == nil {
			return view
		}
	}
	return m.own()
}

// own returns this node's own view.
func (m *membership) own() Membership {
	n := m.node
	s := n.Status()
	view := Membership{By: s.Node, Leader: s.Leader, Members: s.Members}
	for i := range view.Members {
		member := &view.Members[i]
		member.Leader = member.ID == s.Leader
		if member.ID == n.self.ID {
			member.Edge = n.cfg.Edge && !member.Voter
			continue
		}
		heard := n.pings.of(member.ID)
		member.LastContact = -1
		if !heard.at.IsZero() {
			member.LastContact = time.Since(heard.at)
			member.Behind = heard.behind
			member.Edge = !heard.wants && !member.Voter
		}
	}
	return view
}
