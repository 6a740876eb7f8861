package broker

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// sideCopy is a running copy of the queue that an adapter reads.
type sideCopy struct {
	consumer *Consumer
	began    time.Time
	cancel   context.CancelFunc
	done     chan struct{}
	err      error // valid after done
	shown    bool  // its status is the source's; guarded by adapter.mu
}

func (sc *sideCopy) ended() bool {
	select {
	case <-sc.done:
		return true
	default:
		return false
	}
}

// copyRetry is why there is no copy, and when to try again.
type copyRetry struct {
	reason   string        // a clause or whole sentences
	question string        // set if the user may accept risks
	risks    []source.Risk // those
	at       time.Time
	wait     time.Duration
}

// A refused bind leaves a line in the broker's log, so attempts become rarer.
const (
	firstCopyRetry = 5 * time.Second
	lastCopyRetry  = 2 * time.Minute
)

// launchCopy starts a Consumer that copies the queue into the same archive.
func (a *adapter) launchCopy() error {
	cfg := a.c.cfg
	cfg.Mode = source.Copy
	if a.adaptive() { // its failure is the reason for a sample, which the adapter reports
		cfg.ExitOnError = true
		cfg.Logger = slog.New(warningsOnly{cfg.Logger.Handler()})
	}
	cfg.sharesWith = a.c
	consumer, err := newConsumer(cfg)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithCancel(a.runContext)
	running := &sideCopy{consumer: consumer, began: a.c.now(), cancel: cancel, done: make(chan struct{}), shown: !a.adaptive()}
	go func() {
		defer close(running.done)
		running.err = consumer.Run(ctx)
	}()

	a.mu.Lock()
	defer a.mu.Unlock()
	a.copy = running
	return nil
}

// startCopy returns when the copy is bound, or has failed. It reports which.
func (a *adapter) startCopy(ctx context.Context) bool {
	const poll = 5 * time.Millisecond
	if a.c.management == nil {
		a.copyFailed(errors.New(remedied("the management API is not available", a.c.cfg.Remedies.Management)), source.Preflight{})
		return false
	}
	if err := a.launchCopy(); err != nil {
		a.copyFailed(err, source.Preflight{})
		return false
	}
	for !a.copy.consumer.Status().State.Ready() {
		if a.copy.ended() || !pause(ctx, poll) {
			a.stopCopy()
			return false
		}
	}

	a.copyRetry = copyRetry{}
	a.c.cfg.Logger.Info("the queue has a consumer, so its arrivals are copied", "queue", a.c.cfg.Queue)
	a.closeGap()
	return true
}

// showCopy makes the copy's status that of the source.
func (a *adapter) showCopy() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.copy != nil {
		a.copy.shown = true
	}
}

// closeGap records the time in which arrivals were neither held nor copied.
func (a *adapter) closeGap() {
	const mostGaps = 1000
	if a.blindSince.IsZero() {
		return
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.gaps = append(a.gaps[max(0, len(a.gaps)-mostGaps+1):], source.Gap{From: a.blindSince, To: a.c.now()})
	a.blindSince = time.Time{}
}

// forgetGaps is called when peek begins, whose answers are about the queue and not about past arrivals.
func (a *adapter) forgetGaps() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.gaps = nil
}

// stopCopy unbinds the copy, if there is one, and waits until its messages are stored.
func (a *adapter) stopCopy() {
	running := a.copy
	if running == nil {
		return
	}
	running.cancel()
	<-running.done

	last := running.consumer.Status()
	if running.err != nil {
		a.copyFailed(running.err, last.Preflight)
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.c.counts.stored.Add(last.Stored)
	a.copy = nil
}

func (a *adapter) copyFailed(err error, checked source.Preflight) {
	wait := min(max(2*a.copyRetry.wait, firstCopyRetry), lastCopyRetry)
	a.copyRetry = copyRetry{reason: err.Error(), wait: wait, at: a.c.now().Add(wait)}

	askable := []source.Risk{source.RiskAlternate, source.RiskAtLeastOnce}
	var texts []string
	for _, finding := range checked.Findings {
		if finding.Verdict != source.Refuse {
			continue
		}
		if !slices.Contains(askable, finding.Risk) {
			return
		}
		texts = append(texts, finding.Text)
		a.copyRetry.risks = append(a.copyRetry.risks, finding.Risk)
	}
	a.copyRetry.question = strings.Join(texts, " ")
}

// seekManagement looks for the management API, once, and reports whether it has found it just now.
func (a *adapter) seekManagement(ctx context.Context) bool {
	c := a.c
	if c.management != nil || !c.cfg.SeekManagement {
		return false
	}
	c.cfg.SeekManagement = false

	found, err := FindManagement(ctx, c.cfg)
	if err == nil {
		err = c.useManagement(found)
	}
	if err != nil {
		c.cfg.Logger.Info("continuing without the management API", "reason", err.Error())
		return false
	}
	c.cfg.ManagementURL = found
	return true
}

// warningsOnly drops a side copy's lines about connecting and stopping.
type warningsOnly struct{ slog.Handler }

func (h warningsOnly) Enabled(ctx context.Context, level slog.Level) bool {
	return level == slog.LevelWarn && h.Handler.Enabled(ctx, level)
}
