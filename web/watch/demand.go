package watch

import "time"

const (
	// demandLasts is longer than the usual interval between scrapes.
	demandLasts = 15 * time.Minute
	// catchUpTimeout is how long the first reader waits for the stored arrivals to be grouped.
	catchUpTimeout = 3 * time.Second
)

// causesWanted reports whether arrivals are to be grouped by cause, which costs as much as a quarter of the ingest rate.
func (w *Watcher) causesWanted() bool {
	if w.cfg.Hook != nil || len(w.cfg.Watches) > 0 {
		return true
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.readAt) < demandLasts
}

// demandCauses records a reader of the counts. If there was none, it waits for Run to catch up.
func (w *Watcher) demandCauses() {
	behind := !w.causesWanted() && w.behind.Load()
	w.mu.Lock()
	w.readAt = time.Now()
	w.mu.Unlock()
	if !behind {
		return
	}

	timeout := time.After(catchUpTimeout)
	caughtUp := make(chan struct{})
	select {
	case w.catchUp <- caughtUp:
	case <-timeout:
		return
	}

	select {
	case <-caughtUp:
	case <-timeout:
	}
}
