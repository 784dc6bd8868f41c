// Package queue is the admission table. It knows which visitors are inside, which ones wait, and
// which one is next. It decides, and leaves the actions to its callers. It has no clock, no
// goroutine, no I/O and no log line, and it imports only the standard library. So equal tables that
// apply equal entries end equal, on every node and at any time.
//
// # The states of a visitor
//
//	           arrive or enter, a slot is free and no present visitor waits
//	Unknown ─────────────────────────────────────────────────────────▶ Active
//	   │                                                              ▲   │   (an enter: unconfirmed,
//	   │                                                              │   │    until the cookie comes back)
//	   │ arrive                                                 claim │   │ leave, or
//	   ▼             promote: a slot is free                          │   │ unseen for active_ttl
//	Queued ────────────────────────────────────────────────▶ Released ┘   ▼
//	 │  ▲                                                    │         Unknown, or Absent: reserved
//	 │  │ touch, arrive                                      │
//	 │  │            not claimed in claim_ttl: ticket kept   │
//	 ▼  │ ◀──────────────────────────────────────────────────┘
//	Absent     unseen for queue_absent: passed over, not forgotten
//	   │
//	   ▼ unseen for queue_ttl (from Queued too), or leave
//	Unknown
//
// A visitor that was let in with its first request is unconfirmed until it sends back the cookie
// that it got. It has a ticket, so the table can take its slot back for a visitor in the queue. The
// first visitor is then Absent, and its ticket comes before all that were given later.
//
// A released visitor may claim its slot by a poll. The answer tells it where to go, and may be
// lost. So the slot is reserved until the visitor asks for a page: it is Active and keeps its
// ticket. If it is not seen for active_ttl, it gets its old place back and is Absent. So a lost
// answer never costs a visitor its place.
//
// # Invariants
//
// All of owr cites them by number. CheckInvariants checks what one table can show of them.
//
//   - I1 Cap. No admission makes the number of slots held (active + released) exceed max_active, in
//     any table. A lower limit removes no visitor: it stops admission until enough visitors have
//     left. ModePassthrough has no cap, and its end removes no visitor either. A visitor that an
//     import brings from inside another room keeps its slot: that is no admission.
//   - I2 No overtaking. A slot goes to the present visitor with the lowest ticket. A new visitor is
//     admitted at once only when a slot is free and no present visitor waits. The table never rests
//     with a free slot while a present visitor is queued, the mode admits and the rate allows. In
//     ModePassthrough no visitor that asks is refused, so none is overtaken. If a first visit has
//     lost its slot again, its place comes before all queued visitors, because it was admitted
//     before any of them came.
//   - I3 A place is kept. Once a visitor has been told its ticket, that ticket survives the crash
//     of any minority of nodes, elections, restarts, upgrades and any state of Redis. An absent
//     visitor that is back within queue_ttl has its old ticket. A released visitor that does not
//     claim its slot gets its ticket back. So does one that claimed by a poll and did not ask for a
//     page.
//   - I4 A slot is kept. No active visitor loses its slot sooner than active_ttl after its last
//     request that a live node accepted, unless the site ends its stay by a command, an operator
//     removes it, or session_max is over. That request must have brought the cookie, or have been a
//     first visit while first_hit_ttl is off. Any other first visit has its slot for the shorter of
//     active_ttl and first_hit_ttl, counted from the last byte of its answer. If no present visitor
//     waits when that time is over, the first visit has its slot for active_ttl. A visitor that
//     loses its slot in this way keeps its place (I2, I3). An election expires no visitor.
//   - I5 The cap holds across a partition. A node that is cut off from the majority lets a visitor
//     in only until View.Deadline, by cluster time. Only after that may the majority give the slot
//     away. The node cannot know whether visitors wait on the other side. So for an unconfirmed
//     visitor the deadline is always that of first_hit_ttl, and a return that the node cannot
//     commit does not move it.
//   - I6 One visitor, one story. A visitor that moves between nodes never sees its state go back.
//   - I7 Determinism. Equal logs give equal tables (Sum), on every node, at every replay, after any
//     snapshot.
//   - I8 Redis is a picture: a copy for people and dashboards. Nothing read from Redis decides
//     anything, and only the current leader can write the copy.
//   - I9 Rooms. The part of an entry that belongs to one room changes the table of no other room.
//   - I10 Rate. No 60 s of cluster time hold more than new_per_minute admissions, as long as that
//     limit stays. For 60 s after a change the larger one holds. An admission is that a visitor
//     comes to hold a slot; a slot that is given up gives nothing back.
//
// # Time
//
// The only clock is the leader's. Each entry carries its time as Now, and it never runs backwards.
// The table keeps times of signs of life in steps of 100 ms, rounded up, so that rounding never
// shortens a stay. A deadline is the last sign of life plus the current limit. Visitors expire only
// in a tick, and only after a grace period beyond the deadline. The grace period is long enough for
// the touches that a live node has noted to commit (I4).
//
// Some deadlines stand still for a while: those of released visitors in ModePause, since they can
// not claim, and those of active visitors while the site is down, for down_keep at most.
//
// # Feature levels 5 and 6
//
// Everything from Kind 11 and Setting 8 on is for clusters of feature level 5. Below it the values
// of those settings are zero, and a table does what it did before. Its record, which is all that it
// remembers besides visitors and settings, begins with the first entry in a form of that level. The
// kinds from 18 on are for level 6. From that level on a table also keeps Totals, which decide
// nothing and are not in Sum.
//
// # Reasons
//
//   - Among rows of one 100 ms step, the ticket decides who expires first. List order must not,
//     because a snapshot does not keep it (I7).
//   - A long request without a cookie is noted as KindStay, which confirms nobody. With a touch,
//     every first visit to a slow origin would confirm itself.
//   - Polls are noted as KindAsk, which ends no reservation. A poll sent before the claim may land
//     after it, so only a request for a page shows that the visitor has got the answer.
//   - KindExtend carries the sum of all extensions, so that a command sent twice counts once.
//   - KindMoment names a time and not a mode, so it cannot race with an operator's change.
//   - A site that is down shuts the room unless a mode is set meanwhile. An earlier mode does not
//     count, or "normal" from the start of a sale would admit visitors to a dead site.
//   - Estimates use the time for which slots were held, not the speed of the queue. A new cap then
//     shows at once, and not after a quarter of an hour.
package queue
