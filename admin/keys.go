package admin

import (
	"context"
	"net/http"
	"strconv"
	"time"
)

// Keys is the JSON of GET /v1/keys. It lists the proof keys, the newest first, and never their
// secrets.
type Keys struct {
	Keys []Key `json:"keys"`
}

// Key is one proof key.
type Key struct {
	ID     uint8     `json:"id"`
	MadeAt time.Time `json:"made_at,omitzero"` // absent: not known
	Age    *float64  `json:"age"`              // seconds; null: not known
	Signs  bool      `json:"signs"`            // new cookies are signed with it
}

// keyCalls serves /v1/keys.
type keyCalls struct{ *Config }

func (c keyCalls) list(w http.ResponseWriter, _ *http.Request, _ *caller) {
	writeJSON(w, http.StatusOK, "application/json", Keys{c.Keys()})
}

// rotate is POST /v1/keys/rotate. It answers with the keys after the change.
func (c keyCalls) rotate(w http.ResponseWriter, r *http.Request, who *caller) {
	c.change(w, r, who, "rotate", 0, c.RotateKey)
}

// remove is DELETE /v1/keys/{id}. It answers with the keys after the change.
func (c keyCalls) remove(w http.ResponseWriter, r *http.Request, who *caller) {
	id, err := strconv.ParseUint(r.PathValue("id"), 10, 8)
	if err != nil || id == 0 {
		notTaken(w, c.Logger, "proof keys", who.attrs(), &Problem{Code: CodeMalformed, Detail: "the id of a key is a number from 1 to 255"})
		return
	}
	c.change(w, r, who, "remove "+strconv.Itoa(int(id)), uint8(id), func(ctx context.Context) error { return c.RemoveKey(ctx, uint8(id)) })
}

func (c keyCalls) change(w http.ResponseWriter, r *http.Request, who *caller, what string, remove uint8, do func(context.Context) error) {
	attrs := who.attrs("change", what)
	dry, bad := queryBool(r, "dry_run")
	if bad != nil {
		notTaken(w, c.Logger, "proof keys", attrs, bad)
		return
	}
	if dry {
		keys, err := c.RehearseKeys(remove)
		if err != nil {
			notChanged(w, c.Logger, "proof keys", attrs, err)
			return
		}
		writeJSON(w, http.StatusOK, "application/json", Keys{keys})
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeTimeout)
	defer cancel()
	if err := do(ctx); err != nil {
		notChanged(w, c.Logger, "proof keys", attrs, err)
		return
	}
	c.Logger.Info("cookie signing keys changed", append(attrs, "status", http.StatusOK, "applied_index", c.Status().AppliedIndex)...)
	c.list(w, r, who)
}
