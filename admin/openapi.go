package admin

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"
)

// The document of the API is written by hand, for people. Tests hold it to the routes, and to every
// answer.
//
//go:embed openapi.yaml
var openAPI []byte

// openAPIAsJSON is the same document for programs.
var openAPIAsJSON = sync.OnceValue(func() []byte {
	var document any
	err := yaml.Unmarshal(openAPI, &document)
	text, also := json.MarshalIndent(document, "", " ")
	if err != nil || also != nil {
		panic(fmt.Sprintf("admin: openapi.yaml: %v, %v", err, also)) // a test reads it
	}
	return text
})

// parameters returns the names of the query parameters of each operation, by its id. The document
// is the place where they are listed.
var parameters = sync.OnceValue(func() map[string][]string {
	type parameter struct {
		Ref      string `json:"$ref"`
		In, Name string
	}
	type operation struct {
		ID         string `json:"operationId"`
		Parameters []parameter
	}
	var document struct {
		Paths      map[string]map[string]json.RawMessage
		Components struct{ Parameters map[string]parameter }
	}
	_ = json.Unmarshal(openAPIAsJSON(), &document) // a test reads it
	names := map[string][]string{}
	for _, item := range document.Paths {
		for method, text := range item {
			var o operation
			if method == "parameters" || json.Unmarshal(text, &o) != nil {
				continue // those of a path are in the path
			}
			for _, p := range o.Parameters {
				if p.Ref != "" {
					p = document.Components.Parameters[path.Base(p.Ref)]
				}
				if p.In == "query" {
					names[o.ID] = append(names[o.ID], p.Name)
				}
			}
		}
	}
	return names
})

// checked refuses a request with a parameter that is there twice or cannot be read. A call that
// changes something also refuses unknown parameters, because a misspelled dry_run would make the
// change. Other calls ignore them: clients add some to get past caches.
func checked(id string, changes bool, next call) call {
	return func(w http.ResponseWriter, r *http.Request, who *caller) {
		query, err := url.ParseQuery(r.URL.RawQuery) // URL.Query leaves out what it cannot read
		if err != nil {
			problem(w, CodeMalformed, "the parameters cannot be read: "+shorten(err.Error()))
			return
		}
		for name, values := range query {
			known := parameters()[id]
			if slices.Contains(known, name) {
				if len(values) > 1 {
					problem(w, CodeMalformed, name+": it is there twice")
					return
				}
				continue
			}
			if !changes {
				continue
			}
			takes := "none"
			if len(known) > 0 {
				takes = strings.Join(known, ", ")
			}
			problem(w, CodeUnknownField, fmt.Sprintf("%s: there is no such parameter; this call takes %s", shorten(name), takes))
			return
		}
		next(w, r, who)
	}
}

// showFile answers with a text that is part of this program. Callers may keep it.
func showFile(kind string, text func() []byte) call {
	tag := sync.OnceValue(func() string { return fmt.Sprintf(`"%x"`, sha256.Sum256(text())) })
	return func(w http.ResponseWriter, r *http.Request, _ *caller) {
		w.Header().Set("Content-Type", kind)
		w.Header().Set("ETag", tag())
		w.Header().Set("Cache-Control", "no-cache") // ask each time whether it is still the same
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(text()))
	}
}
