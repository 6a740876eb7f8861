package main

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

// isTypo reports whether the broker has refused a name or a password of the command line.
func isTypo(err error) bool { return hasKind(err, typoKinds()...) }

func typoKinds() []source.ErrorKind {
	return []source.ErrorKind{broker.KindLogin, broker.KindVHost, broker.KindNotFound}
}

// typoCheck returns findTypo for x as it is now. Opening the sources changes their specs.
func (x exploration) typoCheck() func(context.Context) error {
	x.specs = slices.Clone(x.specs)
	return func(ctx context.Context) error { return findTypo(ctx, x) }
}

// findTypo tries the login and the only named source. Other failures are left to the sources.
func findTypo(ctx context.Context, x exploration) error {
	const timeout = 3 * time.Second // an unreachable broker must not delay the page for long
	checking, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	var err error
	switch {
	case len(x.specs) == 1 && x.specs[0].Broker != nil && x.specs[0].History.Dir == "":
		cfg := *x.specs[0].Broker
		_, err = broker.Preflight(checking, cfg)
		err = broker.WithSuggestion(ctx, cfg, err)
	case x.listed != nil:
		if err = broker.CheckLogin(checking, *x.listed); x.everyVHost && hasKind(err, broker.KindVHost) {
			return nil
		}
	}

	if !isTypo(err) {
		return nil
	}
	return err
}

// typoWaiter holds the page's URL back while the broker refuses a name or a password. Somebody who has just typed the
// command then reads the reason and nothing else. The explorer runs meanwhile, because the queue or the user may be
// created next, and a container with a terminal has a health check too.
type typoWaiter struct {
	stderr  io.Writer
	typo    error
	recheck func(context.Context) error
	waiting atomic.Bool
}

// quieten returns the log to use. w may be nil.
func (w *typoWaiter) quieten(log *slog.Logger) *slog.Logger {
	if w == nil {
		return log
	}
	w.waiting.Store(true)
	return slog.New(typoLog{log.Handler(), &w.waiting})
}

// wait says each new reason, and returns false if ctx is done while there is one. w may be nil.
func (w *typoWaiter) wait(ctx context.Context) bool {
	const firstPause, longestPause = time.Second, 15 * time.Second
	if w == nil {
		return true
	}

	said := ""
	for err, pause := w.typo, firstPause; err != nil; pause = min(pause*3/2, longestPause) {
		if reason := err.Error(); reason != said {
			said = reason
			printNotes(w.stderr, []string{reason})
			printLines(w.stderr, []string{"Waiting for that to change. Press Ctrl-C to stop."})
		}

		select {
		case <-ctx.Done():
		case <-time.After(pause):
			err = w.recheck(ctx)
		}
		if ctx.Err() != nil {
			return false
		}
	}
	w.waiting.Store(false)
	return true
}
