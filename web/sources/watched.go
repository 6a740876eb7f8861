package sources

import (
	"time"

	"github.com/headerglass/headerglass/web/internal/openpages"
)

// watchedFor outlasts two heartbeats of a page in the background, whose timers a browser runs once a minute.
const watchedFor = 150 * time.Second

// MarkWatched records that somebody is looking at the sources of v.
func (v View) MarkWatched() {
	until := v.set.Now().Add(watchedFor)
	for _, m := range v.members {
		m.watchedUntil.Store(&until)
	}
}

// Watched reports whether somebody has looked at a source of v in the last few minutes.
func (v View) Watched() bool {
	for _, m := range v.members {
		if until := m.watchedUntil.Load(); until != nil && v.set.Now().Before(*until) {
			return true
		}
	}
	return false
}

// PageGrace is how long a source that costs the applications something may outlast its last page.
const PageGrace = openpages.Grace

// MarkShown records that a browser has a page of the sources of v open. Unlike MarkWatched, a client of the API
// does not count.
func (v View) MarkShown(page string) {
	v.MarkWatched()
	for _, m := range v.members {
		m.pages.Open(page)
	}
}

// MarkClosed records that such a page has just been closed.
func (v View) MarkClosed(page string) {
	v.MarkWatched()
	for _, m := range v.members {
		m.pages.Closed(page)
	}
}

// ShownUntil returns when the last page of a source of v was closed. That is in the future while one is open, and
// zero if none ever was.
func (v View) ShownUntil() (latest time.Time) {
	for _, m := range v.members {
		if until := m.pages.Until(); until.After(latest) {
			latest = until
		}
	}
	return latest
}
