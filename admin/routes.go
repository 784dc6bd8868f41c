package admin

import (
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"net/http"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// A route is one call of the listener. The API's document describes the same calls, and a test
// compares the two.
type route struct {
	method, path string   // the path as in http.ServeMux
	role         role     // the least that a caller needs
	id           string   // the operationId of the document
	serve        call     // gets the caller as far as the guard has identified it
	problems     [][]Code // that it can answer, besides those of the guard
}

// These are the problems that many calls share.
var (
	ofGuard  = []Code{CodeMalformed, CodeUnknownField, CodeBusy, CodeUnauthorized, CodeForbidden, CodeCrossSite, CodeTooManyTries}
	ofBody   = []Code{CodeNotJSON, CodeTooLarge, CodeMalformed, CodeUnknownField, CodeGivenTwice, CodeWrongType, CodeOutOfRange}
	ofText   = []Code{CodeNotJSON, CodeTooLarge, CodeMalformed} // of a body that is no JSON object
	ofQuery  = []Code{CodeMalformed, CodeWrongType, CodeOutOfRange}
	ofCommit = []Code{CodeRefused, CodeFeatureLevel, CodeNoLeader, CodeUnsure, CodeBusy}
	ofMatch  = append([]Code{CodeChanged, CodePrecondition}, ofQuery...) // of a change with a condition, or a rehearsal
	ofName   = []Code{CodeNotFound}                                      // of a room, a visitor, a key or a member
)

// codes returns the problems that a call can answer, each once.
func (r *route) codes() []Code {
	var all []Code
	if r.role != roleNone {
		all = slices.Clone(ofGuard)
	}
	all = append(all, slices.Concat(r.problems...)...)
	slices.Sort(all)
	return slices.Compact(all)
}

// routes returns all calls of this listener. Those that the node does not have a function for do
// not exist.
func (s *Server) routes() []route {
	c := &s.cfg
	scrape := promhttp.HandlerFor(c.Registry, promhttp.HandlerOpts{
		ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelWarn), ErrorHandling: promhttp.ContinueOnError,
	})
	intakes := &intakeCalls{bound: c.Bound, take: c.Import, give: c.Export}
	room, control := s.rooms, controlCalls{s.rooms}
	members, keys, mirror := memberCalls{c}, keyCalls{c}, mirrorCalls{c}
	document := &documentCalls{log: s.log, documents: c.Documents, configure: c.Configure, most: c.MaxDocument, requireMatch: c.RequireMatch}
	setLimits, leave := s.setLimits, s.leave
	if c.Room != nil {
		setLimits, leave = room.in(room.conditional(room.setLimits)), room.in(room.conditional(room.leave))
	}
	return slices.Concat(
		[]route{
			{"GET", "/livez", roleNone, "getLiveness", health(c.Live), nil},
			{"GET", "/readyz", roleNone, "getReadiness", health(c.Ready), nil},
			{"GET", "/metrics", roleNone, "getMetrics", s.guard.scraping(scrape), [][]Code{ofGuard}},

			{"GET", "/v1/openapi.yaml", roleRead, "getOpenAPI", showFile(typeYAML, func() []byte { return openAPI }), nil},
			{"GET", "/v1/openapi.json", roleRead, "getOpenAPIAsJSON", showFile(typeJSON, openAPIAsJSON), nil},
			{"GET", "/v1/status", roleRead, "getStatus", s.status, nil},
			{"GET", "/v1/limits", roleRead, "getDefaultLimits", s.limits, nil},
			{"PUT", "/v1/limits", roleOperate, "setDefaultLimits", setLimits, [][]Code{ofBody, ofCommit, ofMatch}},
			{"DELETE", "/v1/visitors/{id}", roleOperate, "removeDefaultVisitor", leave, [][]Code{ofName, ofCommit, ofMatch}},

			{"GET", "/v1/cluster", roleRead, "getMembers", members.show, nil},
			{"POST", "/v1/cluster/join", roleOperate, "joinMember", members.change(OpJoin), [][]Code{ofBody, ofCommit}},
			{"POST", "/v1/cluster/promote", roleOperate, "promoteMember", members.change(OpPromote), [][]Code{ofBody, ofName, ofCommit}},
			{"POST", "/v1/cluster/remove", roleOperate, "removeMember", members.change(OpRemove), [][]Code{ofBody, ofName, ofCommit, {CodeWouldLoseMajority}}},
			{"POST", "/v1/cluster/transfer", roleOperate, "transferLeadership", members.change(OpTransfer), [][]Code{ofBody, ofName, ofCommit}},
		},
		when(c.Keys != nil,
			route{"GET", "/v1/keys", roleRead, "listKeys", keys.list, nil},
			route{"POST", "/v1/keys/rotate", roleOperate, "rotateKey", keys.rotate, [][]Code{ofCommit, ofQuery}},
			route{"DELETE", "/v1/keys/{id}", roleOperate, "removeKey", keys.remove, [][]Code{ofName, ofCommit, ofQuery, {CodeLastKey}}},
		),
		when(c.Audit != nil,
			route{"GET", "/v1/audit", roleRead, "listAudit", s.audit, [][]Code{ofQuery}},
		),
		when(c.MirrorPaused != nil,
			route{"GET", "/v1/mirror", roleRead, "getMirror", mirror.show, nil},
			route{"PUT", "/v1/mirror", roleOperate, "setMirror", mirror.set, [][]Code{ofBody, ofCommit}},
		),
		when(c.Backup != nil, // the answer contains the proof keys
			route{"GET", "/v1/backup", roleOperate, "getBackup", s.backup, [][]Code{{CodeBusy}}},
		),
		when(c.Room != nil,
			route{"GET", "/v1/rooms", roleRead, "listRooms", room.list, [][]Code{ofQuery}},
			route{"GET", "/v1/rooms/{room}", roleRead, "getRoom", room.in(room.show), [][]Code{ofName}},
			route{"PUT", "/v1/rooms/{room}", roleOperate, "setRoom", room.in(room.conditional(control.setRoom)), [][]Code{ofName, ofBody, ofCommit, ofMatch}},
			route{"PATCH", "/v1/rooms/{room}", roleOperate, "patchRoom", room.in(room.conditional(control.patchRoom)), [][]Code{ofName, ofBody, ofCommit, ofMatch}},
			route{"GET", "/v1/rooms/{room}/line", roleRead, "listLine", room.in(room.whole(room.line)), [][]Code{ofName, ofQuery}},
			route{"GET", "/v1/rooms/{room}/limits", roleRead, "getLimits", room.in(room.limits), [][]Code{ofName}},
			route{"PUT", "/v1/rooms/{room}/limits", roleOperate, "setLimits", room.in(room.conditional(room.setLimits)), [][]Code{ofName, ofBody, ofCommit, ofMatch}},
			route{"PUT", "/v1/rooms/{room}/mode", roleOperate, "setMode", room.in(room.conditional(control.setMode)), [][]Code{ofName, ofBody, ofCommit, ofMatch}},
			route{"DELETE", "/v1/rooms/{room}/mode", roleOperate, "endMode", room.in(room.conditional(control.endMode)), [][]Code{ofName, ofCommit, ofMatch}},
			route{"GET", "/v1/rooms/{room}/message", roleRead, "getMessage", room.in(control.message), [][]Code{ofName}},
			route{"PUT", "/v1/rooms/{room}/message", roleOperate, "setMessage", room.in(room.conditional(control.setMessage)), [][]Code{ofName, ofBody, ofCommit, ofMatch}},
			route{"DELETE", "/v1/rooms/{room}/message", roleOperate, "endMessage", room.in(room.conditional(control.endMessage)), [][]Code{ofName, ofCommit, ofMatch}},
			route{"PUT", "/v1/rooms/{room}/ramp", roleOperate, "setRamp", room.in(room.conditional(control.setRamp)), [][]Code{ofName, ofBody, ofCommit, ofMatch}},
			route{"DELETE", "/v1/rooms/{room}/ramp", roleOperate, "endRamp", room.in(room.conditional(control.endRamp)), [][]Code{ofName, ofCommit, ofMatch}},
			route{"GET", "/v1/rooms/{room}/visitors/{id}", roleRead, "findVisitor", room.in(room.whole(room.visitor)), [][]Code{ofName}},
			route{"DELETE", "/v1/rooms/{room}/visitors/{id}", roleOperate, "removeVisitor", room.in(room.conditional(room.leave)), [][]Code{ofName, ofCommit, ofMatch}},
		),
		when(c.Room != nil && c.Import != nil,
			route{"POST", "/v1/rooms/{room}/import", roleOperate, "importVisitors", room.in(room.whole(intakes.bring)), [][]Code{ofName, ofText, ofQuery, ofCommit}},
			route{"GET", "/v1/rooms/{room}/export", roleOperate, "exportVisitors", room.in(room.whole(intakes.send)), [][]Code{ofName}},
		),
		when(c.Room != nil && c.Preview != nil,
			route{"POST", "/v1/rooms/{room}/preview", roleRead, "previewPage", room.in(room.preview.answer), [][]Code{ofName, ofText, {CodeOutOfRange}}},
		),
		when(c.Room != nil && c.AllRooms != nil,
			route{"GET", "/v1/message", roleRead, "getCommonMessage", room.inAll(c.AllRooms, control.message), nil},
			route{"PUT", "/v1/message", roleOperate, "setCommonMessage", room.inAll(c.AllRooms, room.conditional(control.setMessage)), [][]Code{ofBody, ofCommit, ofMatch}},
			route{"DELETE", "/v1/message", roleOperate, "endCommonMessage", room.inAll(c.AllRooms, room.conditional(control.endMessage)), [][]Code{ofCommit, ofMatch}},
		),
		when(c.Documents != nil,
			route{"GET", "/v1/config", roleRead, "getDocument", document.show, [][]Code{ofName}},
			route{"PUT", "/v1/config", roleOperate, "setDocument", document.change, [][]Code{ofText, ofCommit, ofMatch, {CodeStale, CodeRoomBusy}}},
			route{"GET", "/v1/config/history", roleRead, "listDocuments", document.history, nil},
		),
		liveCalls{room, s.live}.routes(),
		nodeCalls{c}.routes(),
	)
}

// when returns the routes if the node has what they need.
func when(has bool, routes ...route) []route {
	if !has {
		return nil
	}
	return routes
}

// requestID is the header that names a request. Every problem has the same name in its JSON.
const requestID = "X-Request-Id"

// Handler answers every path of the listener.
func (s *Server) Handler() http.Handler {
	mux := http.NewServeMux()
	for _, r := range s.routes() {
		serve, changes := r.serve, r.role == roleOperate && r.method != http.MethodGet
		if strings.HasPrefix(r.path, "/v1/") {
			serve = checked(r.id, changes, serve)
		}
		if changes {
			serve = signed(serve)
		}
		mux.Handle(r.method+" "+r.path, counted(s.requests, r.id, s.guard.needs(r.role, serve)))
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var id [8]byte
		_, _ = rand.Read(id[:])
		w.Header().Set(requestID, hex.EncodeToString(id[:]))
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		if other, pattern := mux.Handler(r); pattern == "" {
			other.ServeHTTP(&unrouted{ResponseWriter: w, request: r}, r)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

// An unrouted takes the mux's answer to a request that no route fits, and sends a problem instead
// of its text.
type unrouted struct {
	http.ResponseWriter
	request *http.Request
	told    bool // the problem is sent, and the mux's text is to be dropped
}

func (u *unrouted) WriteHeader(status int) {
	path := shorten(u.request.URL.Path)
	switch status {
	case http.StatusNotFound:
		u.told = true
		problem(u.ResponseWriter, CodeNotFound, "there is no "+path)
	case http.StatusMethodNotAllowed:
		u.told = true
		problem(u.ResponseWriter, CodeMethodNotAllowed, path+" takes "+u.Header().Get("Allow")+", not "+shorten(u.request.Method))
	default:
		u.ResponseWriter.WriteHeader(status)
	}
}

func (u *unrouted) Write(text []byte) (int, error) {
	if u.told {
		return len(text), nil
	}
	return u.ResponseWriter.Write(text)
}
