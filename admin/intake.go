package admin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"time"

	"github.com/openwaitingroom/owr/intake"
	"github.com/openwaitingroom/owr/queue"
)

const (
	// maxImport is the longest body of an import, in bytes: the rows of 300,000 visitors. More come
	// in several calls.
	maxImport = 32 << 20
	// importTimeout limits the wait for the commits of one import.
	importTimeout = 12 * time.Second
)

// intakeCalls serves …/import and …/export of a room.
type intakeCalls struct {
	bound string // as in Config
	take  func(ctx context.Context, room string, visitors []intake.Visitor) error
	give  func(room string) iter.Seq[intake.Visitor]
}

// intakeOptions are what the query of an import says.
type intakeOptions struct {
	dryRun bool // change nothing
	merge  bool // also into a room that has visitors
	force  bool // also where the visitors' cookies are not taken
}

// bring is POST …/import. Bringing the same visitors again changes nothing, but needs merge.
func (c *intakeCalls) bring(w http.ResponseWriter, r *http.Request, who *caller, room target) {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(writeTimeout)) // an error means that there is none
	text, bad := readBody(w, r, maxImport, intake.MediaType)
	var options intakeOptions
	for name, option := range map[string]*bool{"dry_run": &options.dryRun, "merge": &options.merge, "force": &options.force} {
		if bad == nil {
			*option, bad = queryBool(r, name)
		}
	}
	var visitors []intake.Visitor
	report := &intake.Report{Dropped: intake.Dropped{}}
	if bad == nil {
		visitors, bad = readVisitors(text, report)
	}
	if bad != nil {
		notTaken(w, room.log, "visitors", who.attrs(), bad)
		return
	}
	_ = control.SetWriteDeadline(time.Now().Add(writeTimeout))
	attrs := who.attrs("read", report.Read)
	if refused := c.refusal(options, room.Stats().Counts); refused != nil {
		notChanged(w, room.log, "visitors", attrs, refused)
		return
	}
	c.foresee(report, visitors, room)
	if !options.dryRun {
		ctx, cancel := context.WithTimeout(r.Context(), importTimeout)
		defer cancel()
		if err := c.take(ctx, room.name, visitors); err != nil {
			notChanged(w, room.log, "visitors", attrs, err)
			return
		}
		room.log.Info("visitors imported", append(attrs, "status", http.StatusOK, "kept", report.Kept, "over_cap", report.OverCap)...)
	}
	writeJSON(w, http.StatusOK, typeJSON, report)
}

// readVisitors reads the rows, and notes in the report which of them are left out.
func readVisitors(text []byte, report *intake.Report) ([]intake.Visitor, *Problem) {
	list, err := intake.ReadNDJSON(bytes.NewReader(text), time.Now().UnixMilli())
	if wrong := (*intake.RowError)(nil); errors.As(err, &wrong) {
		fault := Fault{Code: CodeMalformed, Detail: wrong.Reason, Place: &Place{Line: wrong.Line, Column: 1}}
		return nil, &Problem{Code: CodeMalformed, Detail: wrong.Error(), Errors: []Fault{fault}}
	}
	if err != nil {
		return nil, &Problem{Code: CodeTooLarge, Detail: err.Error()}
	}
	visitors := list.Take()
	report.Read = list.Read
	report.Add(&intake.Report{Dropped: list.Dropped})
	return visitors, nil
}

// refusal returns why a room does not take visitors of another one, or nil.
func (c *intakeCalls) refusal(o intakeOptions, has queue.Counts) error {
	switch {
	case c.bound != "" && !o.force:
		return &RefusedError{Reason: fmt.Sprintf("with WR_BIND=%s a node takes only cookies that it has signed, so these visitors would come as strangers, and their slots and places would stand empty; "+
			"set WR_BIND=off until they have new cookies, or force it", c.bound)}
	case has.Held()+has.Queued > 0 && !o.merge:
		return &RefusedError{Reason: fmt.Sprintf("the room has visitors: %d inside or called, %d in line; with merge the others join behind them", has.Held(), has.Queued)}
	}
	return nil
}

// foresee says what becomes of the visitors.
func (c *intakeCalls) foresee(report *intake.Report, visitors []intake.Visitor, room target) {
	fresh := make([]intake.Visitor, 0, len(visitors))
	for _, v := range visitors {
		if room.Lookup(v.Token).State == queue.Unknown {
			fresh = append(fresh, v)
		}
	}
	if here := len(visitors) - len(fresh); here > 0 {
		report.Dropped[intake.Here] = here
	}
	report.Kept = len(fresh)
	s := room.Stats()
	report.Foresee(fresh, s.Limits.MaxActive-s.Counts.Held(), RefOf)
}

// send is GET …/export: the rows of an import. They have the visitors' ids, so the call needs the
// same rights as a changing one.
func (c *intakeCalls) send(w http.ResponseWriter, _ *http.Request, who *caller, room target) {
	w.Header().Set("Content-Type", intake.MediaType)
	control, rows, buf := http.NewResponseController(w), 0, make([]byte, 0, backupChunk+1024)
	flush := func() error {
		_ = control.SetWriteDeadline(time.Now().Add(writeTimeout)) // for each piece; the whole has no limit
		_, err := w.Write(buf)
		buf = buf[:0]
		return err
	}
	for v := range c.give(room.name) {
		buf = intake.AppendRow(buf, &v)
		rows++
		if len(buf) < backupChunk {
			continue
		}
		if err := flush(); err != nil {
			room.log.Warn("export interrupted", who.attrs("err", err)...)
			return
		}
	}
	if err := flush(); err != nil {
		room.log.Warn("export interrupted", who.attrs("err", err)...)
		return
	}
	room.log.Info("visitors exported", who.attrs("rows", rows)...)
}
