package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/openwaitingroom/owr/cluster/disk"
)

// Leave removes this node from the cluster, as the last step before Close. It is for a node that
// joined: with the same settings it joins again at its next start, with an empty directory. A
// founder, one of Config.Peers, never leaves. The others would still name it as a voter, and empty
// founders could begin a second cluster.
//
// After a *RefusedError the node is a member still: the voters in reach would have been no majority
// without it. After other errors that is not known.
func (m *membership) Leave(ctx context.Context) error {
	n := m.node
	if !n.cfg.joins() {
		return refusef("%s is one of the nodes in WR_PEERS, which do not leave by themselves: use owr cluster remove", n.self.ID)
	}
	if m.outside() {
		return nil
	}
	if err := n.touches.flush(ctx, n.batcher.submitAll); err != nil {
		n.log.Warn("the latest visitor activity was not sent to the leader", "err", err)
	}
	m.leaving.Store(true)
	err := m.Remove(ctx, n.self.ID)
	if refused, ok := errors.AsType[*RefusedError](err); ok && refused.Unknown {
		err = nil // an earlier request was carried out, or an operator was faster
	}
	// The promises of a voter bind it until its removal is certain. An edge node has made none. If
	// it is a member still, the leader welcomes it with an empty directory too.
	if err == nil || n.cfg.Edge {
		if marked := disk.MarkLeft(n.cfg.DataDir); marked != nil {
			return errors.Join(err, fmt.Errorf("note that this node has left: %w", marked))
		}
	}
	return err
}
