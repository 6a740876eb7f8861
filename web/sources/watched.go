package sources

import "time"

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

// MarkShown records that a browser has a page of the sources of v open. Unlike MarkWatched, a client of the API
// does not count.
func (v View) MarkShown() {
	v.MarkWatched()

	now := v.set.Now()
	for _, m := range v.members {
		m.shownAt.Store(&now)
	}
}

// ShownAt returns when a page of a source of v was last known to be open. It is zero if none ever was.
func (v View) ShownAt() (latest time.Time) {
	for _, m := range v.members {
		if at := m.shownAt.Load(); at != nil && at.After(latest) {
			latest = *at
		}
	}
	return latest
}
