package metric

import (
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// A Kind is the type of a metric.
type Kind string

// The kinds.
const (
	Counter   Kind = "counter"
	Gauge     Kind = "gauge"
	Histogram Kind = "histogram"
)

// A Mark says whose figures a metric has, and so how those of several nodes come together.
type Mark byte

// The marks.
const (
	// Table is for figures of the replicated table. They are equal on all nodes at the same index:
	// aggregate with max.
	Table Mark = 'T'
	// Edge is for what each node has served itself: aggregate with sum.
	Edge Mark = 'E'
	// Node is for the state of one node: look at each of them.
	Node Mark = 'N'
	// Leader is for work that the leading node alone does: aggregate with max.
	Leader Mark = 'L'
)

// A Row is all that there is to know about a metric.
type Row struct {
	Name   string
	Kind   Kind
	Mark   Mark
	Labels string // their names, with a space between two
	Unit   string
	Help   string
}

// OfRoom reports whether there is one such metric for each room.
func (r *Row) OfRoom() bool { return slices.Contains(r.labels(), "room") }

func (r *Row) labels() []string { return strings.Fields(r.Labels) }

// RowOf returns the row of a metric, or nil.
func RowOf(name string) *Row {
	for i := range Catalog {
		if Catalog[i].Name == name {
			return &Catalog[i]
		}
	}
	return nil
}

// Desc returns the description of a metric whose values its own collector makes. The metric must be
// in the catalog.
func Desc(name string) *prometheus.Desc {
	r := mustRow(name)
	return prometheus.NewDesc(r.Name, r.Help, r.labels(), nil)
}

func mustRow(name string) *Row {
	r := RowOf(name)
	if r == nil {
		panic("owr: the metric " + name + " is not in the catalog")
	}
	return r
}

// Catalog has every metric of owr, in the order of docs/metrics.md.
var Catalog = []Row{
	{"owr_active", Gauge, Table, "room", "visitors", "Visitors inside."},
	{"owr_released", Gauge, Table, "room", "visitors", "Visitors that hold a slot and have not entered yet."},
	{"owr_queued", Gauge, Table, "room", "visitors", "Visitors in line, absent ones included."},
	{"owr_absent", Gauge, Table, "room", "visitors", "Visitors in line that have not been seen for queue_absent."},
	{"owr_unconfirmed", Gauge, Table, "room", "visitors", "Visitors inside whose cookie has not come back yet."},
	{"owr_taken_back", Gauge, Table, "room", "visitors", "First visits that lost their slot to the queue and kept a place."},
	{"owr_max_active", Gauge, Table, "room", "slots", "Slots."},
	{"owr_max_active_configured", Gauge, Table, "room", "slots", "Slots without run-time overrides."},
	{"owr_queue_max", Gauge, Table, "room", "visitors", "The most visitors in line; 0: no limit."},
	{"owr_room_mode", Gauge, Table, "room mode", "1 or 0", "1 for the mode that is in force."},
	{"owr_rate_used", Gauge, Table, "room", "visitors", "Admissions that new_per_minute counts now."},
	{"owr_admitted_total", Counter, Table, "room way", "visitors", "Visitors given a slot: direct, line or passthrough."},
	{"owr_left_total", Counter, Table, "room reason", "visitors", "Ended visits: idle, first_hit (the cookie never came back), evicted, origin (by its command) or session_max."},
	{"owr_queue_left_total", Counter, Table, "room reason", "visitors", "Departures from the queue: called, gave_up (after queue_ttl), evicted or full (rejected at queue_max)."},
	{"owr_wait_seconds", Histogram, Table, "room", "seconds", "Time from joining the queue to being called."},
	{"owr_eta_error_seconds", Histogram, Table, "room", "seconds", "Actual wait minus the estimate given on joining."},
	{"owr_last_admission_timestamp_seconds", Gauge, Table, "room", "Unix seconds", "Cluster time of the last admission."},

	{"owr_decisions_total", Counter, Edge, "room state", "requests", "Requests by outcome; active means admitted."},
	{"owr_http_requests_total", Counter, Edge, "room source code", "requests", "Responses by source (owr, origin or bypass) and status class."},
	{"owr_polls_total", Counter, Edge, "room answer", "requests", "Polls of waiting pages, by answer: waiting, called, too_soon (over a limit), error."},
	{"owr_origin_responses_total", Counter, Edge, "room code", "responses", "Origin responses by status class."},
	{"owr_origin_first_byte_seconds", Histogram, Edge, "room", "seconds", "Time until the origin's response headers."},
	{"owr_shadow_held_total", Counter, Edge, "room", "requests", "Requests that would have waited without shadow mode."},
	{"owr_bypassed_total", Counter, Edge, "room rule", "requests", "Requests that matched a bypass rule."},
	{"owr_eta_within_range_total", Counter, Edge, "room result", "visitors", "Sampled visitors called within their estimated range (in), early or late."},
	{"owr_origin_commands_total", Counter, Edge, "room command result", "commands", "Commands received in X-WR-Command."},
	{"owr_backend_up", Gauge, Edge, "room", "1 or 0", "0 while this node cannot connect to the origin: five attempts in a row have failed, over three seconds or more."},
	{"owr_limited_total", Counter, Edge, "reason", "requests", "Requests and connections stopped by a limit, such as visitor_rps, poll_rps, new_per_ip, conns_per_ip, max_conns, idle_closed, open_files, min_rate, stall_timeout, unowned or bypass."},
	{"owr_refused_requests_total", Counter, Edge, "", "requests", "Requests refused as malformed, too large or too slow."},
	{"owr_unowned_requests_total", Counter, Edge, "kind", "requests", "Requests that cannot carry the cookie, such as preflights."},
	{"owr_invalid_cookies_total", Counter, Edge, "", "requests", "Requests whose cookie is forged or signed with a removed key."},
	{"owr_cookie_left_off_total", Counter, Edge, "reason", "cookies", "Cookies set without a configured attribute: domain (the host is outside it), samesite or partitioned (plain http)."},
	{"owr_binding_refused_total", Counter, Edge, "", "requests", "Cookies rejected by WR_BIND."},
	{"owr_visitor_concurrency_refused_total", Counter, Edge, "", "requests", "Requests rejected by WR_VISITOR_CONCURRENCY."},
	{"owr_pow_total", Counter, Edge, "result", "visitors", "Proof-of-work results: solved, waited or refused."},
	{"owr_no_quorum_admitted_total", Counter, Edge, "", "visitors", "Visitors let in without a slot while the cluster had no majority (WR_NO_QUORUM=admit, or modes in which everybody passes)."},
	{"owr_origin_errors_total", Counter, Edge, "reason", "requests", "Failed origin requests."},
	{"owr_origin_bad_headers_total", Counter, Edge, "reason header", "requests", "Malformed origin headers: the first 20 names, then other."},
	{"owr_http_protocol_total", Counter, Edge, "version", "requests", "Requests answered, by version of HTTP."},
	{"owr_request_first_byte_seconds", Histogram, Edge, "source", "seconds", "Time from the request headers to the first response byte."},
	{"owr_overhead_seconds", Histogram, Edge, "", "seconds", "Time that owr adds before the first byte of a proxied response."},
	{"owr_origin_connect_seconds", Histogram, Edge, "", "seconds", "Time to connect to the origin."},
	{"owr_bytes_total", Counter, Edge, "side direction", "bytes", "Bytes of HTTP and of tunnels, without TLS, by side (client, origin) and direction as owr sees it."},
	{"owr_http_driver_requests_total", Counter, Edge, "driver", "requests", "Answered requests, by driver: loop, or the slower fasthttp."},
	{"owr_requests_in_flight", Gauge, Edge, "", "requests", "Requests that are being decided or forwarded."},
	{"owr_connections", Gauge, Edge, "", "connections", "Open connections of clients, tunnels included."},
	{"owr_max_connections", Gauge, Edge, "", "connections", "The most connections of clients that a node takes; 0: no limit."},
	{"owr_tunnels", Gauge, Edge, "", "connections", "Open tunnels (WebSocket)."},
	{"owr_origin_connections", Gauge, Edge, "", "connections", "Open connections to the origin, idle ones included."},
	{"owr_pinned_connections", Gauge, Edge, "", "connections", "Origin connections reserved for one client (NTLM, Negotiate)."},
	{"owr_event_streams", Gauge, Edge, "", "streams", "Open event streams of visitors in line."},
	{"owr_streams", Gauge, Edge, "", "streams", "The same as owr_event_streams, under its earlier name."},
	{"owr_stream_events_total", Counter, Edge, "event", "events", "Events sent to visitors in line over event streams, by kind."},
	{"owr_tls_handshakes_total", Counter, Edge, "result", "handshakes", "Handshakes on the public listener."},

	{"owr_ready", Gauge, Node, "", "1 or 0", "1 while /readyz returns 200."},
	{"owr_leader", Gauge, Node, "", "1 or 0", "1 on the node that leads, else 0."},
	{"owr_term", Gauge, Node, "", "number", "Raft's term."},
	{"owr_applied_index", Gauge, Node, "", "number", "Index of the last entry that this replica applied."},
	{"owr_leaderless_seconds", Gauge, Node, "", "seconds", "For how long no leader has been known."},
	{"owr_leader_contact_seconds", Gauge, Node, "", "seconds", "Since this node last heard from the leader; 0 on the leader."},
	{"owr_tables_differ", Gauge, Node, "", "nodes", "Members whose table is not this node's, when it was last compared."},
	{"owr_feature_level", Gauge, Node, "", "number", "The cluster's feature level, as this replica knows it."},
	{"owr_invariant_violations_total", Counter, Node, "invariant", "times", "Broken guarantees: cap, order or sum (tables differ). Should stay 0."},
	{"owr_member_reachable", Gauge, Node, "member", "1 or 0", "1 for a member that has answered this node lately, and for the node itself."},
	{"owr_member_behind_entries", Gauge, Node, "member", "entries", "Entries of the log that a member lacked at its last answer to this node."},
	{"owr_voters", Gauge, Node, "", "members", "Members with a vote."},
	{"owr_voters_reachable", Gauge, Node, "", "members", "Members with a vote that have answered this node lately, and the node itself if it has one."},
	{"owr_clock_offset_seconds", Gauge, Leader, "peer", "seconds", "By how much a member's wall clock is ahead of this node's."},
	{"owr_commit_seconds", Histogram, Node, "", "seconds", "From the proposal of an entry on the leader until it was applied there."},
	{"owr_batch_commands", Histogram, Node, "", "commands", "Commands in one batch of this node."},
	{"owr_fsync_seconds", Histogram, Node, "", "seconds", "Time to write and sync the Raft log."},
	{"owr_disk_free_bytes", Gauge, Node, "", "bytes", "Free space on the file system of the data directory."},
	{"owr_log_bytes", Gauge, Node, "", "bytes", "Size of the file of the log."},
	{"owr_snapshot_age_seconds", Gauge, Node, "", "seconds", "Since the newest snapshot was made; -1 when there is none."},
	{"owr_snapshot_seconds", Histogram, Node, "", "seconds", "How long it took to write a snapshot."},
	{"owr_cluster_bytes_total", Counter, Node, "direction", "bytes", "Bytes between this node and the others, TLS included."},
	{"owr_cluster_refused_connections_total", Counter, Node, "reason", "connections", "Connections to the cluster port that were not taken, by reason."},
	{"owr_config_serial", Gauge, Node, "", "number", "Serial of the configuration document by which this node goes."},
	{"owr_config_applied_timestamp_seconds", Gauge, Node, "", "Unix seconds", "When this node applied the configuration document."},
	{"owr_config_conflict", Gauge, Node, "", "0, 1 or 2", "1: the configuration file differs but reuses the current serial. 2: it drops a room that has visitors."},
	{"owr_template_info", Gauge, Node, "name sha256", "1", "Templates in use, with their checksums."},
	{"owr_tls_certificate_expiry_seconds", Gauge, Node, "use", "seconds", "How long the certificate in use is still valid; negative once it has expired."},
	{"owr_tls_reload_failures_total", Counter, Node, "use", "files", "New certificate files that could not be used, so that the old ones stayed in use."},
	{"owr_admin_requests_total", Counter, Node, "operation code", "requests", "Calls of the admin API, by operation and the class of their status."},
	{"owr_console_streams", Gauge, Node, "", "streams", "Open streams of operators, at /v1/stream."},
	{"owr_log_lines_lost_total", Counter, Node, "", "lines", "Dropped log lines."},
	{"owr_access_log_dropped_total", Counter, Node, "", "lines", "Dropped access log lines."},
	{"owr_trace_spans_dropped_total", Counter, Node, "", "spans", "Spans that could not be exported."},
	{"owr_panics_total", Counter, Node, "", "requests", "Requests ended by a defect in owr itself."},

	{"owr_build_info", Gauge, Node, "version revision goversion", "1", "1, with the version of owr and what it was built from."},

	{"owr_mirror_healthy", Gauge, Leader, "", "1 or 0", "1 on the leader while the mirror works, else 0."},
	{"owr_mirror_paused", Gauge, Node, "", "1 or 0", "1 while operators have paused the mirror, else 0."},
	{"owr_mirror_behind_seconds", Gauge, Leader, "", "seconds", "How long Redis has not been equal to the table; 0 on a node that does not lead."},
	{"owr_mirror_changes_total", Counter, Leader, "", "changes", "Incremental changes written to Redis."},
	{"owr_mirror_passes_total", Counter, Leader, "reason", "passes", "Full rewrites; changed and foreign mean that somebody else writes to the keys."},
	{"owr_mirror_fenced_total", Counter, Leader, "", "writes", "Writes that Redis refused because a later term of this cluster has written there."},
	{"owr_mirror_errors_total", Counter, Leader, "kind", "times", "Errors that restarted the mirror."},
	{"owr_mirror_script_seconds", Histogram, Leader, "", "seconds", "Time Redis took for one group of changes."},
}
