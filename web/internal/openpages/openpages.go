package tracing

import (
	"maps"
	"sync"
	"time"
)

const (
	// afterClosing lets the user reload a page, or come back to it.
	afterClosing = time.Minute
	// afterSilence outlasts two reports of a hidden tab, whose timers a browser runs once a minute.
	afterSilence = 150 * time.Second

	mostPages = 1000
	longestID = 32
)

// Pages tracks which pages are open, by an id that each makes up. One deadline for all would not do: it must be long
// for the sake of a hidden tab, and could not be cut short when another tab closes. The zero value is ready.
type Pages struct {
	mu sync.Mutex
	// until has for each page when it stops counting. Those beyond the limits share the id "".
	until map[string]time.Time
}

// Open records that a page is open.
func (p *Pages) Open(id string) { p.note(id, afterSilence) }

// Closed records that a page has just been closed.
func (p *Pages) Closed(id string) { p.note(id, afterClosing) }

func (p *Pages) note(id string, lasts time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.until == nil {
		p.until = map[string]time.Time{}
	}

	_, known := p.until[id]
	if !known && (len(id) > longestID || len(p.until) >= mostPages) {
		id = ""
	}

	until := time.Now().Add(lasts)
	if id != "" || until.After(p.until[id]) {
		p.until[id] = until
	}
}

// anyOpen also forgets the pages that no longer count.
func (p *Pages) anyOpen() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	now := time.Now()
	maps.DeleteFunc(p.until, func(_ string, until time.Time) bool { return !now.Before(until) })
	return len(p.until) > 0
}
