package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/headerglass/headerglass/web/broker"
)

// isTypo reports whether the broker has refused a name or a password of the command line.
func isTypo(err error) bool {
	return hasKind(err, broker.KindLogin, broker.KindVHost, broker.KindNotFound)
}

// findTypo tries the login and the only named source before the page starts. Other failures are left to the sources.
func findTypo(ctx context.Context, x exploration) error {
	const timeout = 3 * time.Second // an unreachable broker must not delay the page for long
	checking, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	var err error
	switch {
	case len(x.specs) == 1 && x.specs[0].Broker != nil && x.specs[0].History.Dir == "":
		cfg := *x.specs[0].Broker
		if _, err = broker.Preflight(checking, cfg); hasKind(err, broker.KindNotFound) && cfg.Queue != "" {
			if name := broker.NearestQueue(ctx, cfg, cfg.Queue); name != "" {
				err = fmt.Errorf("%w; did you mean %q?", err, name)
			}
		}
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

// typoWaiter holds the page back while the broker refuses a name or a password. Somebody who has just typed the command
// then reads the reason and nothing else. The command does not end, because the queue or the user may be created next.
type typoWaiter struct {
	stderr io.Writer
	said   string
	pause  time.Duration
}

// wait says a new reason, and reports whether to try again after it has paused.
func (w *typoWaiter) wait(ctx context.Context, err error) bool {
	if !isTypo(err) {
		return false
	}

	if reason := err.Error(); reason != w.said {
		w.said = reason
		printNotes(w.stderr, []string{reason})
		printLines(w.stderr, []string{"Waiting for that to change. Press Ctrl-C to stop."})
	}

	const firstPause, longestPause = time.Second, 15 * time.Second
	w.pause = min(max(firstPause, w.pause*3/2), longestPause)
	select {
	case <-ctx.Done():
		return false
	case <-time.After(w.pause):
		return true
	}
}
