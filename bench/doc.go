// Command bench measures owr and its baselines, on one machine and in one run.
//
// Each row starts the processes that it needs on free loopback ports. Then it measures subject and
// baseline in turn (A B A B), so that a machine that gets slower in the meantime affects both. A
// row's figure is the median of its rounds. Its target is a ratio within the run, or a limit in
// absolute time.
//
//	go run ./bench              every row, results in bench/results/full.json, charts in docs/img
//	go run ./bench -quick       rows that a busy machine hardly changes, in under 3 minutes
//	go run ./bench -rows poll   some rows, only printed; -into FILE saves them and draws
//	go run ./bench -list        the rows
//
// CPU per request is the user and system time of the proxy's processes, divided by the number of
// requests in the window. The traffic rows send a browser's requests and check every response
// (browser.go). The other rows use one thread on epoll, with prebuilt requests (load.go). The row
// "client" compares the cost of that thread with wrk.
package main
