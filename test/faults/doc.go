// Package faults damages a running system while visitors come, wait, browse and leave. It uses real
// owr processes, real TCP and a real Redis. After each kind of harm it audits the whole history.
//
// The tests are skipped by default, because a run takes minutes:
//
//	go test ./test/faults -faults          every cell of the table in cells.go
//	go test ./test/faults -faults -quick   the most important cells
//	go test ./test/faults -faults -rooms 3 every cell, with visitors in three rooms
//	go test ./test/faults -soak 1h         random cells on one cluster that is never restarted
//
// The tests of the audit itself (audit.go) and of the proxy between the nodes (link.go) always run.
//
// # Tolerances of the audit
//
// The audit knows what visitors asked and were told, when requests reached the origin, and
// /v1/status. Where a bound is inexact, it prefers a missed violation to a false one:
//
//   - A request is a sign of life only if a majority was up and its node was not harmed within a
//     second of it.
//   - A slot counts as kept until active_ttl less 1.25 s after such a request.
//   - A healthy node's answer may be 1.5 s old.
//
// A run also fails if it had under 100 operations a second before the harm, if nobody was admitted
// afterwards, or if a node has grown by more than 60 goroutines or 96 MiB.
//
// # Requirements
//
// Cells with other clocks build owr with an overlay (bent.go). Packet faults need root, ip and nft
// (spaces.go). Power cuts need FUSE (forget.go). A cell that cannot run is skipped and says why.
//
// With -reports, a run with findings keeps its history. -only selects the cells of a soak, and
// -seed fixes what visitors do, though not the timing.
package faults
