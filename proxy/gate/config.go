package gate

import (
	"context"
	"time"

	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/queue"
)

// Room is one waiting room, as the gate needs it from the replicated state. Any number of
// goroutines may call its methods.
type Room interface {
	// Lookup reads this node's replica.
	Lookup(queue.Token) queue.View
	// Mode returns the room's mode at this replica. It is called for every request.
	Mode() queue.Mode
	// Touch records that a visitor was let in to a page. The record is committed with the next
	// flush. Touch never blocks.
	Touch(queue.Token)
	// Asked is Touch for a request that did not let the visitor in to a page.
	Asked(queue.Token)
	// Stay is Touch for a request that did not bring the visitor's cookie and is still in progress.
	// It does not confirm that the visitor has its cookie.
	Stay(queue.Token)
	// Submit waits for a commit. An error means that the change could not be made now; it may still
	// happen later.
	Submit(context.Context, queue.Command) (queue.Decision, error)
	// SubmitFunc is Submit for callers that cannot wait. If it returns an error, it never calls
	// then. Otherwise it calls then once, from a goroutine that then must not block. After the time
	// until, it may omit the call.
	SubmitFunc(until time.Time, c queue.Command, then func(queue.Decision, error)) error
	// HasRoom reports whether, according to this replica, a slot is free and no present visitor
	// waits.
	HasRoom() bool
	// Counts returns how many visitors this replica has in each state.
	Counts() queue.Counts
	// Limits returns the limits in force at this replica.
	Limits() queue.Limits
	// Departures returns how the line has moved lately.
	Departures(last time.Duration) queue.Departures
	// HeldBySite reports whether nobody is let in because the site is down. Every request of a
	// visitor that waits calls it.
	HeldBySite() bool
	// Drained reports whether the mode in force is the one that follows on a drain.
	Drained() bool
	// Message returns what operators tell those who wait.
	Message() queue.Message
}

// Cluster is what all rooms share: the clock, the log and the keys. Any number of goroutines may
// call its methods.
type Cluster interface {
	// Now returns cluster time in Unix milliseconds. The deadlines of all rooms are in cluster
	// time.
	Now() int64
	// Applied returns the index of the last log entry that this replica applied.
	Applied() uint64
	// WaitApplied returns nil once this replica has applied index. It returns an error if that does
	// not happen before ctx ends.
	WaitApplied(ctx context.Context, index uint64) error
	// Quorum reports whether the cluster can commit, as far as this node knows. It becomes false
	// only after the time that an election takes.
	Quorum() bool
	// Ready returns nil once the table is up to date and a leader can be reached. Otherwise the
	// error says what is missing.
	Ready() error
	// Current reports whether this replica has once held, since its start, all that the cluster had
	// decided. Before that, a visitor that it does not know may be inside.
	Current() bool
	// Keys returns the proof keys of the replicated state, the newest first. It is empty until the
	// first leader has made a key.
	Keys() seal.Ring
}

// Memory is the memory of this node. Any number of goroutines may call its method.
type Memory interface {
	// Short reports whether the node is too near its limit to store more visitors.
	Short() bool
}

// The values of Config.CookieSameSite: SameSite of the visitor's cookie.
const (
	SameSiteLax    = "lax"
	SameSiteNone   = "none" // it needs https
	SameSiteStrict = "strict"
)

// The values of Config.CookiePartitioned: whether the visitor's cookie is partitioned by the site
// that frames this one (CHIPS).
const (
	PartitionedAuto = "auto" // only with SameSiteNone
	PartitionedOn   = "on"   // it needs https
	PartitionedOff  = "off"
)

// The values of Config.HTTPS: what happens to a browser that comes by http.
const (
	HTTPSAuto = "auto" // sent to https if this host is known to be reachable by https
	HTTPSOnly = "only" // always sent to https
)

// The values of Config.Preflight: what happens to a CORS preflight, which never carries a cookie.
const (
	PreflightPass  = "pass"  // it goes to the site, at most 20 a second from one address
	PreflightQueue = "queue" // it goes to the site only while a new visitor would be let in
)

// A Config says how a gate decides. The values come from package settings, which has their
// ranges and defaults.
type Config struct {
	Room    Room
	Cluster Cluster
	Common  *Common // what the gate shares with those of other rooms; default: its own
	Memory  Memory  // nil: it is never short

	// Name is the room's name in a cluster of feature level 5. Empty: the cluster is below that
	// level, and neither visitors nor the site hear anything of rooms.
	Name string
	// SiteCommands are the commands that the site may give about its visitors: CommandComplete and
	// the others. Only with a Name.
	SiteCommands []string
	// SiteHeaders says that the site is told about its visitors (see Gate.Site). Only with a
	// Name.
	SiteHeaders bool
	// VisitorKey makes the names by which the site knows its visitors. It has to be the same on all
	// nodes and to stay. Without a secret the site gets no names.
	VisitorKey seal.Key

	CookieName string
	// CookieDomain is the domain whose hosts share the visitor's cookie, in lower case. Empty: each
	// host has its own.
	CookieDomain string
	// CookieSecure gives the cookie the Secure attribute always, and not only where the visitor is
	// known to come by https.
	CookieSecure      bool
	CookieSameSite    string // SameSiteLax, SameSiteNone, SameSiteStrict
	CookiePartitioned string // PartitionedAuto, PartitionedOn, PartitionedOff
	HTTPS             string // HTTPSAuto, HTTPSOnly
	Preflight         string // PreflightPass, PreflightQueue

	// Limits at the edge; 0 turns one off.

	VisitorRPS        int // requests of one visitor a second; the burst is twice as many
	PollRPS           int // polls of one waiting visitor a second; the burst is four times as many
	NewPerIPPerMinute int // first visits from one address, or one IPv6 /64, a minute
	// VisitorConcurrency is how many requests of one visitor may be at the origin at once, tunnels
	// included.
	VisitorConcurrency int

	// With Pow a new visitor either works for a place in the queue, 2^PowBits hashes on average, or
	// waits for it.
	Pow     bool
	PowBits int           // 8 to 26
	PowWait time.Duration // 5 s to 10 min

	Bind string // what a visitor's cookie is bound to: BindOff, BindIP, BindUA, BindIPAndUA

	// NoQuorumPerMinute is how many visitors a minute are let in without a slot while the cluster
	// has no majority. 0: none.
	NoQuorumPerMinute int

	// Now and Random are the clock and the dice of the limits. Default: time.Now and rand.Float64.
	Now    func() time.Time
	Random func() float64

	DecisionTimeout time.Duration // how long a request waits for a commit; default: 3 s
}
