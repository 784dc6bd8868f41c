package mirror

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/redis/go-redis/v9"

	"github.com/openwaitingroom/owr/queue"
)

// A Source is the table of one room. The goroutine of Run may call its method at any time.
type Source interface {
	// Follow copies the state of the table and starts a feed of every change after it. At most
	// limit changes wait in the feed. stop ends the feed.
	Follow(limit int) (picture *queue.Frozen, feed *queue.Feed, stop func())
}

// A Room is a table to copy to Redis, and the name that its keys have after the prefix:
// "wr:sale:queue" is the queue of the room sale. The default room has no name.
type Room struct {
	Name string
	ID   int // another room that has the name later has another id
	Source
}

// Config says what to copy, and to which Redis. Source, Now, Node and Cluster are required unless
// Addr is empty.
type Config struct {
	Source Source // the default room
	// Others returns the other rooms. It is called once a second. As long as there have never been
	// any, it returns nil, and Redis has no list of names. nil: there are none.
	Others func() []Room
	// Paused reports whether nothing may be written to Redis. It is called four times a second.
	// When a pause ends, a full pass follows. nil: there is no pause.
	Paused  func() bool
	Now     func() int64  // cluster time in Unix milliseconds
	Node    string        // this node's name, for the marker
	Cluster func() string // the cluster's id; called when a term begins and after every fault
	// Settle waits, for a few milliseconds at most, until the other nodes have applied the entry at
	// index. So Redis never shows a change that a node does not know yet. nil: do not wait.
	Settle func(ctx context.Context, index uint64)
	// Figures returns the numbers of the room with that ID; the default room has 0. It is called
	// four times a second for each room, by several goroutines. nil: Redis has none.
	Figures func(room int) Figures
	History int // how many samples of the figures are kept, one for each second; 0: none
	// Optional says that Addr is only a default: a Redis that has never answered is no warning.
	Optional bool
	HashIDs  bool // Redis shows names of visitors that are made from their ids, and no ids

	Addr      string      // host:port; empty: no mirror. A host name is resolved at every dial
	Username  string      // both empty: no AUTH; a password alone is for the default user
	Password  string      // never logged
	DB        int         // 0 to 2^20, if the server has that many
	TLS       *tls.Config // nil: plain TCP
	KeyPrefix string      // empty: "wr:"

	PoolSize    int           // highest number of connections; 0: 2. More than 4 counts as 4: one is used at a time
	IdleTimeout time.Duration // an idle connection is closed after this time; 0: the library's 30 minutes
	Timeout     time.Duration // to connect, for one write, for one answer; 0: 1 s
	Backlog     int           // changes that may wait while Redis is slow; more cause a full pass; 0: 262,144
	Redraw      time.Duration // the greatest age of a full pass; 0: 10 min

	Logger     *slog.Logger          // nil: nothing is logged
	Registerer prometheus.Registerer // nil: no metrics

	dial func(ctx context.Context, network, addr string) (net.Conn, error) // tests; nil: the library's
}

const (
	defaultTimeout = time.Second
	defaultRedraw  = 10 * time.Minute
	defaultBacklog = 1 << 18 // 16 MB when full; a pass over a million visitors takes a few seconds
	maxPool        = 4
	maxDB          = 1 << 20
)

// withDefaults fills in the zero fields.
func (c Config) withDefaults() Config {
	if c.KeyPrefix == "" {
		c.KeyPrefix = "wr:"
	}
	if c.PoolSize <= 0 {
		c.PoolSize = 2
	}
	c.PoolSize = min(c.PoolSize, maxPool)
	if c.Timeout <= 0 {
		c.Timeout = defaultTimeout
	}
	if c.Backlog <= 0 {
		c.Backlog = defaultBacklog
	}
	if c.Redraw <= 0 {
		c.Redraw = defaultRedraw
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

// validate returns an error for settings that cannot work. It does not connect to Redis: the node
// must start even if Redis is down.
func (c Config) validate() error {
	if c.Addr == "" {
		return nil
	}
	if _, port, err := net.SplitHostPort(c.Addr); err != nil || port == "" {
		return fmt.Errorf("mirror: address %q is not host:port", c.Addr)
	}
	if c.DB < 0 || c.DB > maxDB {
		return fmt.Errorf("mirror: database %d is not between 0 and %d", c.DB, maxDB)
	}
	if strings.ContainsFunc(c.KeyPrefix, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return fmt.Errorf("mirror: key prefix %q has a control character", c.KeyPrefix)
	}
	if c.Source == nil || c.Now == nil || c.Cluster == nil {
		return errors.New("mirror: no source to show")
	}
	return nil
}

// connect creates a client, which connects at the first command. The client never repeats a
// command. The library would repeat one after a timeout, and the mirror has to know about that.
func (c Config) connect() *redis.Client {
	return redis.NewClient(&redis.Options{
		Addr: c.Addr, Username: c.Username, Password: c.Password, DB: c.DB, TLSConfig: c.TLS,
		Protocol: 2, DisableIdentity: true, // use only the commands that a narrow ACL allows
		MaxRetries: -1, DialerRetries: 1, ContextTimeoutEnabled: true,
		DialTimeout: c.Timeout, ReadTimeout: c.Timeout, WriteTimeout: c.Timeout, PoolTimeout: c.Timeout,
		Dialer: c.dial, PoolSize: c.PoolSize, PipelinePoolSize: -1, ConnMaxIdleTime: c.IdleTimeout,
	})
}
