// Package meaning has the columns of the gate's table of outcomes.
package meaning

// Of is how metrics, logs and answers present one outcome.
type Of struct {
	Name string // in owr_decisions_total and the access log
	Poll Poll   // in owr_polls_total
	Word string // in polls and X-WR-Status
	Code string // in problem documents; empty: Word
	Text string // for programs; empty: that of a visitor in line

	Status int // 0: the visitor waits, which is 200 for a poll and 429 for other programs
	Retry  Retry
	ByMode bool // the mode of the room keeps the visitor out, and there is no line to wait in

	Title, Hint string // of the page that people get, as keys of package lang; empty: the waiting page
	Reloads     bool   // that page asks again by itself
}

// A Retry says when a visitor is asked to come back. Above zero, it is a number of seconds.
type Retry int

// The times that depend on the room or on the visitor.
const (
	ByPosition Retry = -iota
	AsFirst          // as the first in line
	AsLast           // as the last in line
	AfterWork        // by position, but no later than its wait for a place ends
	Spread           // at a random time, so that a crowd does not return at once
	KeepSlot         // soon enough to keep its slot
	Never
)

// A Poll is a class of answers to polls.
type Poll uint8

// The classes.
const (
	Error Poll = iota
	Waiting
	Called
	TooSoon
)

// PollNames are the names of the classes.
var PollNames = [...]string{Error: "error", Waiting: "waiting", Called: "called", TooSoon: "too_soon"}
