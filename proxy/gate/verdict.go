package gate

import "github.com/openwaitingroom/owr/queue"

// elsewhereVerdict is for a request that is sent to https. The answer by http gives the visitor
// nothing.
var elsewhereVerdict = Verdict{Outcome: Elsewhere}

// A Verdict is the outcome for one request, and what the visitor is told.
type Verdict struct {
	Outcome Outcome
	Tell    bool // the visitor needs a new cookie
	Still   bool // the queue does not move: there is no majority
	Held    bool // the queue does not move: an operator or the state of the site holds it
	apart   bool // let in without a slot, during an outage
	// overruled says that the visitor passes because of the mode, and would be held without it.
	overruled bool
	Mode      queue.Mode
	Unowned   Unowned // an unowned request; token is zero then
	Token     queue.Token
	first     bool    // let in with a request that brought no cookie
	Named     bool    // not let in, and this answer gives the visitor its token
	byTicket  bool    // the request came with a ticket, and its answer tells a new one in the same way
	Holding   Holding // for a visitor that is not let in
	joins     bool    // this request has given the visitor its place
	Position  int     // 1 or more; 0: unknown
	Present   int     // how many of those before it are present, if the position is known
	// Ends is the cluster time, in Unix milliseconds, at which the visitor's slot ends whatever it
	// asks: the end of its session, or, for Called, of the time to claim. 0: not known, or never.
	Ends   int64
	index  uint64  // the log index as of which this is true; the new cookie carries it
	claims *claims // nil: the new cookie has the plain proof
}

// Name returns what was decided, in a word for logs: the outcome, or why a request passes that has
// no slot.
func (v *Verdict) Name() string {
	switch {
	case v.Outcome != LetIn:
		return v.Outcome.String()
	case v.Unowned == Bypassed:
		return "bypass"
	case v.Unowned != OwnedByVisitor:
		return unownedNames[v.Unowned]
	case v.apart:
		return "apart"
	}
	return v.Outcome.String()
}

// hasSlot reports whether a visitor that is let in has a slot.
func (v *Verdict) hasSlot() bool { return v.Token != (queue.Token{}) && !v.apart && !v.overruled }

// AsksForForm reports whether the answer to a request needs the request's body.
func (v *Verdict) AsksForForm() bool { return v.Outcome == Resent && v.Unowned == UnownedForm }

// A Holding is what a verdict knows about its visitor's place. Only a committed place is promised
// to a visitor. An estimate is not a place. If this node cannot see the place, it says neither that
// it exists nor that it is gone.
type Holding uint8

// The facts known of a place.
const (
	HoldsUnsaid Holding = iota // this node cannot say
	HoldsNone                  // nothing is stored about the visitor
	HoldsPlace                 // the table has the visitor's place
	HoldsNew                   // the table has a new place; an earlier one was given up
)

// Stored reports whether the table has the visitor.
func (h Holding) Stored() bool { return h == HoldsPlace || h == HoldsNew }

// shedVerdict is for a new visitor that is turned away. The visitor has nothing yet, and gets
// nothing.
var shedVerdict = Verdict{Outcome: Shed, Holding: HoldsNone}
