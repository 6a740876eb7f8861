// Package api is the JSON API. Each response is a struct, from which its schema in the OpenAPI
// document is derived. Only messages have a streaming writer and a schema written by hand.
package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/watch"
)

// API has a handler for each route. It is safe for concurrent use.
type API struct {
	Parser    *params.Parser
	Responder *respond.Responder
	Watcher   *watch.Watcher // may be nil
	// FullDecodes counts the header tables that were decoded whole.
	FullDecodes *atomic.Uint64
	// WholeScan, if set, replaces the time that a sort or a count gets.
	WholeScan time.Duration

	buffers sync.Pool // of *[]byte
}

func (a *API) buffer() *[]byte {
	if buf, ok := a.buffers.Get().(*[]byte); ok {
		return buf
	}
	return new([]byte)
}

// Write sends v as JSON.
func Write(w http.ResponseWriter, v any) error {
	b, err := marshal(v)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(append(b, '\n')) // #nosec G705 -- JSON, and declared as such; an error means the client went away
	return nil
}

// marshal is json.Marshal, but it escapes all control characters as package typedjson does. Header
// names come from publishers, and must not steer the terminal that prints a response.
func marshal(v any) ([]byte, error) {
	b, err := json.Marshal(v)
	if err != nil || !bytes.ContainsFunc(b, isControl) {
		return b, err
	}
	escaped := make([]byte, 0, len(b)+len(`\u0000`))
	for _, r := range string(b) { // compact JSON has such characters only inside strings
		if isControl(r) {
			escaped = fmt.Appendf(escaped, `\u%04x`, r)
		} else {
			escaped = utf8.AppendRune(escaped, r)
		}
	}
	return escaped, nil
}

func isControl(r rune) bool { return r >= 0x7f && unicode.In(r, unicode.Cc, unicode.Bidi_Control) }

// failure is the response to a request that failed.
type failure struct {
	Error struct {
		Status  int    `json:"status"`
		Message string `json:"message"`
		Offset  *int   `json:"offset,omitempty" doc:"the byte of the filter that is meant"`
	} `json:"error"`
}

// WriteError sends an error. offset is the byte of the filter that it refers to, or negative.
func WriteError(w http.ResponseWriter, status int, message string, offset int) {
	var f failure
	f.Error.Status, f.Error.Message = status, message
	if offset >= 0 {
		f.Error.Offset = &offset
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = Write(w, &f) // numbers and a string always marshal
}
