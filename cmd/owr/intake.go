package main

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/openwaitingroom/owr/admin"
	"github.com/openwaitingroom/owr/intake"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/settings"
)

// importVisitors is admin.Config.Import.
func (n operatedNode) importVisitors(ctx context.Context, name string, visitors []intake.Visitor) error {
	room, ok := n.node.RoomNamed(name)
	if !ok {
		return &admin.RefusedError{Reason: "the room is not there any more", Unknown: true}
	}
	return refusal(room.Import(ctx, commandsFor(visitors)))
}

// commandsFor returns the commands that take these visitors over.
func commandsFor(visitors []intake.Visitor) []queue.Command {
	commands, now := make([]queue.Command, len(visitors)), time.Now().UnixMilli()
	for i := range visitors {
		commands[i] = visitors[i].Command(now)
	}
	return commands
}

// exportVisitors is admin.Config.Export.
func (n operatedNode) exportVisitors(name string) iter.Seq[intake.Visitor] {
	room, ok := n.node.RoomNamed(name)
	if !ok {
		return func(func(intake.Visitor) bool) {}
	}
	picture, late := room.Freeze(), time.Now().UnixMilli()-n.node.Now() // cluster time may differ from the wall's
	return func(yield func(intake.Visitor) bool) {
		defer picture.Release()
		for _, states := range [][]queue.State{{queue.Active}, {queue.Released}, {queue.Queued, queue.Absent}} {
			for r := range picture.Rows() {
				if r.State != states[0] && r.State != states[len(states)-1] {
					continue
				}
				if !yield(intake.Visitor{Token: r.Token, State: states[0], Seen: r.Seen + late}) {
					return
				}
			}
		}
	}
}

// boundBy returns WR_BIND where it keeps visitors of another room out, and else nothing.
func boundBy(v *settings.Values) string {
	if bind := settings.Bind.Of(v); bind != gate.BindOff {
		return bind
	}
	return ""
}

const (
	// oldRoomWait is how long a new cluster waits for the Redis of a room that it may replace.
	oldRoomWait = 5 * time.Second
	// oldRoomAnswer is the limit of one answer, which may have 200,000 visitors.
	oldRoomAnswer = 20 * time.Second
)

// replacedRoom returns what reads the visitors of the OpenResty room that had this Redis before;
// nil: nobody is to be taken over. connect returns a client of Redis, or nil when ctx has ended.
// keep is told when Redis refuses to be read: then nothing may be written over the keys.
func replacedRoom(cfg nodeConfig, connect func(context.Context) *redis.Client, keep func(), log *slog.Logger) func(context.Context) []queue.Command {
	v := cfg.Values
	if settings.Import.Of(v) == "off" || redisAddress(v) == "" {
		return nil
	}
	wait := oldRoomWait
	if !v.IsSet(settings.RedisHost.Name) {
		wait = 0 // there may be none: a room without Redis opens at once
	}
	keys := intake.Keys{Prefix: settings.RedisKeyPrefix.Of(v), ActiveTTL: cfg.Limits.ActiveTTL, Stopped: true}
	return func(ctx context.Context) []queue.Command {
		client := connect(ctx)
		if client == nil {
			return nil
		}
		defer client.Close()
		list, err := readOldRoom(ctx, client, keys, wait)
		refused := redis.Error(nil)
		switch {
		case errors.Is(err, intake.ErrOurs):
			log.Info("no visitors were imported from an older room: the keys in Redis are owr's own mirror", "prefix", keys.Prefix)
			return nil
		case errors.As(err, &refused):
			keep()
			log.Error("the keys of an older room, if there is one, cannot be read. The mirror is paused, so that they stay. "+
				"Correct the account, then: owr import redis --merge, owr mirror resume", "redis", redisAddress(v), "prefix", keys.Prefix, "err", err)
			return nil
		case err != nil && wait == 0:
			log.Info("no visitors were imported from an older room: there is no Redis", "redis", redisAddress(v), "err", err)
			return nil
		case err != nil:
			log.Warn("no visitors were imported from an older room: Redis does not answer. When it does, the mirror replaces the keys", "redis", redisAddress(v), "err", err)
			return nil
		}
		visitors := list.Take()
		if len(visitors) == 0 {
			log.Info("no visitors were imported from an older room: there are none in Redis", "redis", redisAddress(v), "prefix", keys.Prefix, "dropped", list.Dropped)
			return nil
		}
		if bind := boundBy(v); bind != "" {
			log.Warn("the visitors of an older room are not imported: their cookies are not taken with this WR_BIND", "bind", bind, "visitors", len(visitors))
			return nil
		}
		log.Info("importing the visitors of an older room", "read", list.Read, "visitors", len(visitors), "dropped", list.Dropped)
		return commandsFor(visitors)
	}
}

// readOldRoom waits for Redis to answer, and then reads the room.
func readOldRoom(ctx context.Context, client *redis.Client, keys intake.Keys, wait time.Duration) (*intake.List, error) {
	for begun := time.Now(); ; {
		limit, cancel := context.WithDeadline(ctx, begun.Add(max(wait, time.Second)))
		err := client.Ping(limit).Err()
		cancel()
		answered := redis.Error(nil)
		if err == nil || errors.As(err, &answered) {
			break // what it has against this account, it says below too
		}
		if time.Since(begun) >= wait {
			return nil, err
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	return intake.ReadRedis(ctx, client.WithTimeout(oldRoomAnswer), keys)
}
