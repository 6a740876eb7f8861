// Package saved draws the views that have a name, and what watches have counted.
package saved

import (
	"time"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
)

// Page is the saved views and the watches.
type Page struct {
	shell.Frame
	Watches []Watch
	Trouble string // why the webhook could not be told; "": it was, or there is none
	Views   []View // of everyone
}

// Watch is what was counted under a name.
type Watch struct {
	Name   string
	Filter string
	Means  string // in place of a filter: what is counted
	Above  string // the rate that it is told at; "": there is none
	URL    string // shows the matches
	// Matches were counted since the start, Recent in the last Span.
	Matches, Recent uint64
	Span            time.Duration
	Since           time.Time // when it went above its rate; zero: it is not above
	Warning         string    // why it may not count what was meant, or ""
}

func (w Watch) span() string {
	if w.Span == time.Hour {
		return "hour"
	}
	return "minute"
}

// View is a list with a name.
type View struct{ Name, Filter, URL string }

// whole is the filter where links have only its key, which the explorer may forget.
func whole(s address.State) string {
	if address.IsLong(s.Q) {
		return s.Q
	}
	return ""
}
