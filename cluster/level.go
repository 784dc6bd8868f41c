package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/openwaitingroom/owr/cluster/peer"
	"github.com/openwaitingroom/owr/queue"
)

// A feature level says what may be in the log and in a snapshot. The cluster's level is part of the
// replicated state. It is the lowest level that any voter announces. It rises once all voters have
// announced a higher one, and it never falls: a version must never meet an entry that it cannot
// read.
const (
	levelFirst  = 1 // the entries 1 to 4, and snapshots of format 1
	levelLevels = 2 // the entry that raises the level, and snapshots of format 2
	// Limits with first_hit_ttl, unconfirmed visitors, KindStay, changes of the proof keys,
	// snapshots of format 3.
	levelFirstHits = 3
	levelReserve   = 4 // KindReserve and KindAsk, and what they make of a table in a snapshot
	// Rooms besides the default one, documents, modes, messages, the kinds from queue.KindEnd on,
	// and snapshots of format 4.
	levelRooms = 5
	// Changes with an author, the ledger, and snapshots of format 5.
	levelOperate = 6

	// FeatureLevel is the highest level that this version announces and takes part in by default.
	FeatureLevel = queue.FeatureLevel
	// newestLevel is the highest level that this version can be configured to announce. Levels
	// above FeatureLevel may still change, so only tests use them.
	newestLevel = levelOperate
)

// The first byte of an entry is its kind. A version may skip an unknown kind that has the bit
// ignorable. Such an entry must not change what any other entry does to a table. Every other
// unknown kind ends the node.
const (
	ignorable  byte = 0x80
	entryLevel byte = ignorable | 1 // the cluster's feature level
)

// frameLevel asks another node for the level that it announces. The answer is two bytes. A version
// from before feature levels refuses the question.
const frameLevel byte = 16

// levelEvery is how often a leader asks the voters for their levels, while the cluster's level may
// still rise.
const levelEvery = time.Second

var errLevel = errors.New("the cluster's feature level is too low for it")

func appendLevel(dst []byte, level int) []byte {
	return binary.BigEndian.AppendUint16(append(dst, entryLevel), uint16(level))
}

// decodeLevel returns an error for a level above knows, the highest that this node can take part
// in.
func decodeLevel(data []byte, knows int) (int, error) {
	if len(data) != 3 || data[0] != entryLevel {
		return 0, fmt.Errorf("%w: feature level of %d bytes", errBadEntry, len(data))
	}
	level := int(binary.BigEndian.Uint16(data[1:]))
	if level > knows {
		return 0, fmt.Errorf("%w: it raises the feature level to %d, this version knows levels up to %d", errBadEntry, level, knows)
	}
	return level, nil
}

// since returns the feature level from which an entry of that kind may be in the log. Every kind
// that this version writes has a line here; all others are refused.
func since(kind byte) (level int, known bool) {
	switch kind {
	case queue.EntryBatch, queue.EntryLimits, entryCluster, entryKey:
		return levelFirst, true
	case entryLevel:
		return levelLevels, true
	case queue.EntryLaterLimits, entryKeys:
		return levelFirstHits, true
	case entryRooms, entryConfigPart, entryConfigCommit, queue.EntrySettings, queue.EntryControl:
		return levelRooms, true
	case entryOrder, entryPause, entryRemark, entryTakeover, entryRamp:
		return levelOperate, true
	}
	return 0, false
}

// level returns the cluster's feature level, as this replica knows it.
func (f *fsm) level() int { return f.identity.Load().featureLevel() }

// mayName returns an error for a room that some voter may not know.
func (f *fsm) mayName(room queue.RoomID) error {
	if room == queue.DefaultRoom {
		return nil
	}
	return f.need(levelRooms, "another room than the default one")
}

// NeedsLevel is the refusal of something that the cluster does not know yet. what names it.
func NeedsLevel(what string, level, is int) *RefusedError {
	return &RefusedError{Code: CodeFeatureLevel, Reason: fmt.Sprintf("%s needs feature level %d, and the cluster is at %d: "+
		"upgrade all nodes first, and start none with a lower WR_FEATURE_LEVEL", what, level, is)}
}

// need returns an error when the cluster's feature level is lower than that. what says what needs
// it.
func (f *fsm) need(level int, what string) error {
	if is := f.level(); is < level {
		return NeedsLevel(what, level, is)
	}
	return nil
}

// levelOf returns the feature level that knows all of these settings.
func levelOf(settings queue.SettingSet) int {
	level := levelFirst
	for level < newestLevel && settings&^queue.SettingsAt(level) != 0 {
		level++
	}
	return level
}

// spell returns the command in a form that every voter can read. It returns an error if there is no
// such form.
func (f *fsm) spell(c queue.Command) (queue.Command, error) {
	if c.Kind >= queue.KindImportActive {
		return c, f.need(levelOperate, "an import")
	}
	if c.Kind >= queue.KindEnd {
		return c, f.need(levelRooms, "this command")
	}
	if c.Kind < queue.KindReserve || f.level() >= levelReserve {
		return c, nil
	}
	switch c.Kind {
	case queue.KindReserve:
		c.Kind = queue.KindClaim
	case queue.KindAsk:
		c.Kind, c.Arg = queue.KindArrive, 0
	}
	return c, nil
}

// fields returns the limits that the cluster's feature level knows.
func (f *fsm) fields() queue.SettingSet { return queue.SettingsAt(f.level()) }

// mayPropose returns an error for an entry that some voter may not be able to read. The entry that
// raises the level is an exception: the leader has just asked every voter.
func (f *fsm) mayPropose(kind byte) error {
	level := f.level()
	need, known := since(kind)
	switch {
	case !known:
		return fmt.Errorf("%w: no level is known for an entry of kind %d", errLevel, kind)
	case kind != entryLevel && need > level:
		return fmt.Errorf("%w: an entry of kind %d needs level %d, it is %d", errLevel, kind, need, level)
	}
	return nil
}

// level returns the feature level that this node announces: the highest that it knows, unless an
// operator has set a lower one.
func (c Config) level() int {
	if c.FeatureLevel > 0 {
		return min(c.FeatureLevel, newestLevel)
	}
	return FeatureLevel
}

// raiseLevel raises the cluster's level to the lowest one that the voters announce. It runs on the
// leader during one term, and ends when the cluster has reached this node's own level.
func (l *leadership) raiseLevel(ctx context.Context) {
	n := l.node
	clients := map[raft.ServerID]*peer.Client{}
	defer func() {
		for _, c := range clients {
			c.Close()
		}
	}()
	timer := time.NewTicker(levelEvery)
	defer timer.Stop()
	told := ""
	owed := false // the base limits that the new level adds are not set yet
	for owed || n.fsm.level() < n.cfg.level() {
		level, behind := l.lowestLevel(ctx, clients)
		switch {
		case level > n.fsm.level():
			if _, err := l.propose(appendLevel(nil, level)); err != nil {
				n.log.Debug("the feature level was not raised", "level", level, "err", err)
				break
			}
			n.log.Info("feature level raised: older versions can no longer join", "level", level)
			owed = true
		case level > 0 && behind != told:
			told = behind
			n.log.Info("the feature level waits for a node to be upgraded", "level", level, "peer", behind)
		}
		if owed {
			if err := l.setBase(); err != nil {
				n.log.Debug("the limits of the new level were not set", "err", err)
			} else {
				owed = false
				continue
			}
		}
		select {
		case <-timer.C:
		case <-ctx.Done():
			return
		}
	}
}

// lowestLevel returns the lowest level of all voters and the id of a voter that announces it. The
// level is 0 if a voter does not answer.
func (l *leadership) lowestLevel(ctx context.Context, clients map[raft.ServerID]*peer.Client) (level int, behind string) {
	n := l.node
	future := n.raft.GetConfiguration()
	if future.Error() != nil {
		return 0, ""
	}
	level, behind = n.cfg.level(), n.self.ID
	for _, s := range future.Configuration().Servers {
		if s.Suffrage != raft.Voter || string(s.ID) == n.self.ID {
			continue
		}
		if clients[s.ID] == nil {
			clients[s.ID] = n.port.Client(0)
		}
		theirs, err := askLevel(ctx, clients[s.ID], n.addressOf(string(s.ID), string(s.Address)))
		if err != nil {
			return 0, ""
		}
		if theirs < level {
			level, behind = theirs, string(s.ID)
		}
	}
	return level, behind
}

// askLevel asks one node for its level. A version that does not know the question refuses it, and
// is at level 1.
func askLevel(ctx context.Context, c *peer.Client, address string) (int, error) {
	reply, err := c.Call(ctx, address, frameLevel, nil)
	if refused := peer.RemoteError(""); errors.As(err, &refused) {
		return 1, nil
	}
	if err != nil {
		return 0, err
	}
	if len(reply) != 2 {
		return 0, fmt.Errorf("%w: level of %d bytes", peer.ErrBadFrame, len(reply))
	}
	return int(binary.BigEndian.Uint16(reply)), nil
}
