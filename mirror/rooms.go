package mirror

import (
	"context"
	"errors"
	"slices"

	"github.com/redis/go-redis/v9"
)

// defaultName is the name that the default room has in the list of names. Its keys have none.
const defaultName = "default"

// A painting is the work on all rooms in one term. It belongs to one goroutine.
type painting struct {
	*Writer
	term   uint64
	rooms  map[string]shownRoom // by name
	client *redis.Client        // for the names; nil: it was not needed yet
	told   bool                 // an answer to the names was logged
}

// A shownRoom is a room that is being copied.
type shownRoom struct {
	id   int
	stop func() // returns when the copying has ended
}

// show begins to copy a room, unless that has begun.
func (p *painting) show(ctx context.Context, r Room) {
	if _, known := p.rooms[r.Name]; known {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	painter := p.painter(r)
	go func() {
		defer close(ended)
		painter.run(ctx, p.term)
	}()
	p.rooms[r.Name] = shownRoom{r.ID, func() {
		cancel()
		<-ended
	}}
}

// follow copies these rooms besides the default one, and no others. It removes from Redis what is
// there of rooms that are gone.
func (p *painting) follow(ctx context.Context, others []Room) {
	if others == nil {
		return
	}
	for name, shown := range p.rooms {
		if name != "" && !slices.ContainsFunc(others, func(r Room) bool { return r.Name == name && r.ID == shown.id }) {
			shown.stop()
			p.forget(name)
			delete(p.rooms, name)
		}
	}
	for _, r := range others {
		p.show(ctx, r)
	}
	answered := redis.Error(nil)
	// Any other error is one of the connection, which the painters report.
	if err := p.name(ctx, others); errors.As(err, &answered) && !p.told {
		p.told = true
		p.cfg.Logger.Warn("cannot write the room names to Redis", "key", p.cfg.KeyPrefix+"rooms", "err", err)
	}
}

// name writes the names of the rooms. A room that is gone keeps its name there until its keys are
// removed, so a later leader knows of it.
func (p *painting) name(ctx context.Context, others []Room) error {
	if p.client == nil {
		p.client = p.cfg.connect()
	}
	marker, names, cluster := newKeys(p.cfg.KeyPrefix).mirror, p.cfg.KeyPrefix+"rooms", p.cfg.Cluster()
	args := []any{cluster, p.term, defaultName}
	for _, r := range others {
		args = append(args, r.Name)
	}
	gone, err := call(ctx, p.Writer, func(ctx context.Context) ([]string, error) {
		return namesScript.Run(ctx, p.client, []string{marker, names}, args...).StringSlice()
	})
	for _, name := range gone {
		keys := append([]string{marker, names}, newKeys(p.cfg.KeyPrefix+name+":").all()...)
		if _, err := call(ctx, p.Writer, func(ctx context.Context) (string, error) {
			return eraseScript.Run(ctx, p.client, keys, cluster, p.term, name).Text()
		}); err != nil {
			return err // the next call finds the name again
		}
	}
	return err
}

// end waits until nothing is copied any more.
func (p *painting) end() {
	for _, r := range p.rooms {
		r.stop()
	}
	if p.client != nil {
		p.closing.Go(func() { _ = p.client.Close() })
	}
}

// These scripts work only while the marker of the default room is of this cluster and term.
const fenced = readMarker + `
if cluster ~= ARGV[1] or term ~= tonumber(ARGV[2]) then return FENCED end
`

// namesScript adds the names of all rooms to a set. It returns the other names in the set.
//
// KEYS marker, names
// ARGV cluster, term, names
var namesScript = redis.NewScript(`local FENCED = {}` + fenced + `
if redis.call('TYPE', KEYS[2]).ok ~= 'set' then redis.call('UNLINK', KEYS[2]) end
redis.call('SADD', KEYS[2], unpack(ARGV, 3))
if redis.call('SCARD', KEYS[2]) == #ARGV - 2 then return {} end
local gone, there = {}, {}
for i = 3, #ARGV do there[ARGV[i]] = true end
for _, name in ipairs(redis.call('SMEMBERS', KEYS[2])) do
  if not there[name] then gone[#gone + 1] = name end
end
return gone
`)

// eraseScript removes what there is of a room, and then its name.
//
// KEYS marker, names, the keys of the room
// ARGV cluster, term, name
var eraseScript = redis.NewScript(`local FENCED = 'FENCED'` + fenced + `
redis.call('UNLINK', unpack(KEYS, 3))
redis.call('SREM', KEYS[2], ARGV[3])
return 'OK'
`)
