package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/openwaitingroom/owr/queue"
)

// Some things that change a room are not known to any table: that a time has come by the wall
// clocks, and that a site is down. The leader finds them out and announces them.

// announceEvery is the time between two looks of the leader.
const announceEvery = 100 * time.Millisecond

// announce tells the rooms what the leader finds out, until ctx ends.
func (l *leadership) announce(ctx context.Context) {
	n := l.node
	watch := newSiteWatch()
	timer := time.NewTicker(announceEvery)
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
		case <-ctx.Done():
			return
		}
		if n.fsm.level() < levelRooms {
			continue
		}
		now := n.clock.wall()
		reports := n.pings.reports()
		for room, v := range n.sites.reports(now) {
			reports[room] = append(reports[room], v)
		}
		sections := n.fsm.tables.announced(sync.OnceValue(l.wallClock), func(room queue.RoomID, was bool) bool {
			return watch.down(room, was, reports[room], now)
		})
		if len(sections) == 0 {
			continue
		}
		if _, err := l.proposeAt(n.clock.now(), sections); err != nil {
			n.log.Debug("an announcement was not made", "err", err) // the next look finds the same
			continue
		}
		names := n.fsm.documents.Load().names()
		for _, s := range sections {
			for _, c := range s.commands {
				switch room := names(s.room); c.Kind {
				case queue.KindMoment:
					n.log.Info("a timed mode or message has expired", "room", room)
				case queue.KindDown:
					n.log.Info("no node reaches the origin of a room: admissions are paused", "room", room)
				case queue.KindUp:
					n.log.Info("the origin of a room is back", "room", room)
				}
			}
		}
	}
}

// announced returns what there is to tell the rooms. wall returns the time, in Unix milliseconds,
// that the clocks of a majority have passed. down reports whether a site is down; was is what the
// room was told last.
func (t *tables) announced(wall func() int64, down func(room queue.RoomID, was bool) bool) (sections []section) {
	for _, r := range t.list() {
		s := r.table.Load().Stats()
		var commands []queue.Command
		if s.Until != 0 && wall() >= 1000*s.Until {
			commands = append(commands, queue.Command{Kind: queue.KindMoment, Arg: uint32(wall() / 1000)})
		}
		switch is := down(r.id, s.SiteDown); {
		case is && !s.SiteDown:
			commands = append(commands, queue.Command{Kind: queue.KindDown})
		case !is && s.SiteDown:
			commands = append(commands, queue.Command{Kind: queue.KindUp})
		}
		if len(commands) > 0 {
			sections = append(sections, section{r.id, commands})
		}
	}
	return sections
}

// wallClock returns the time, in Unix milliseconds, that the wall clocks of a majority of the
// voters have passed.
func (l *leadership) wallClock() int64 {
	n := l.node
	var clocks []int64
	for _, id := range n.voters() {
		if id == n.self.ID {
			clocks = append(clocks, n.clock.wall().UnixMilli())
			continue
		}
		clocks = append(clocks, n.pings.of(id).clock(time.Now()))
	}
	return passedBy(clocks)
}

// passedBy returns the latest time that a majority of clocks has passed. For a clock that is not
// known give 0. One clock that is wrong decides nothing.
func passedBy(clocks []int64) int64 {
	if len(clocks) == 0 {
		return 0
	}
	slices.Sort(clocks)
	return clocks[len(clocks)-majority(len(clocks))]
}
