// Package openpages tracks until when a browser has had a page open.
package openpages

import (
	"maps"
	"sync"
	"time"
)

const (
	// Grace is how long something that costs the applications outlasts its last page. It lets the user reload a page,
	// or come back to it.
	Grace = time.Minute
	// afterReport, together with Grace, outlasts two reports of a hidden tab, whose timers a browser runs once a minute.
	afterReport = 90 * time.Second

	mostPages = 1000
	longestID = 32
)

// Set tracks pages by an id that each makes up. One deadline for all would not do: it must be long for the sake of a
// hidden tab, and could not be cut short when another tab closes. The zero value is ready.
type Set struct {
	mu sync.Mutex
	// until has for each page when it stops counting as open. Those beyond the limits share the id "".
	until map[string]time.Time
}

// Open records that a page is open.
func (s *Set) Open(id string) { s.note(id, afterReport) }

// Closed records that a page has just been closed.
func (s *Set) Closed(id string) { s.note(id, 0) }

func (s *Set) note(id string, lasts time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.until == nil {
		s.until = map[string]time.Time{}
	}

	now := time.Now()
	maps.DeleteFunc(s.until, func(_ string, until time.Time) bool { return !until.After(now) })
	_, known := s.until[id]
	if !known && (len(id) > longestID || len(s.until) >= mostPages) {
		id = ""
	}

	until := now.Add(lasts)
	if id != "" || until.After(s.until[id]) {
		s.until[id] = until
	}
}

// Until returns when the last page was closed. That is in the future while one counts as open, and zero if none ever was.
func (s *Set) Until() (latest time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, until := range s.until {
		if until.After(latest) {
			latest = until
		}
	}
	return latest
}
