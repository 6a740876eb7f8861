package broker

import (
	"context"
	"errors"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// ScanMode says when peek reads beyond Config.Window. It only ever does so on a classic or quorum
// queue that has no other consumer.
type ScanMode uint8

// The scan modes.
const (
	ScanNever     ScanMode = iota
	ScanOnRequest          // after source.ScanAll
	ScanAuto               // also unasked: to AutoWindow, or further while the broker has memory to spare
	ScanWhole              // as if source.ScanAll had been requested
)

// AutoWindow is how many messages ScanAuto holds when the broker's memory is unknown.
const AutoWindow = 10_000

// scanner grows the peek window in steps. The observer takes the decisions, since it knows whether
// anybody else consumes.
type scanner struct {
	wake    chan struct{} // asks the observer to decide now
	release chan struct{} // asks peek to requeue everything

	mu       sync.Mutex
	possible bool   // on this queue
	asked    bool   // for the whole queue
	stopped  bool   // by the user
	unasked  bool   // the scan goes on without having been asked for
	grown    int    // how much of the window is due to the scan
	halt     string // why a scan that was asked for does not go on
}

func newScanner(mode ScanMode) *scanner {
	return &scanner{wake: make(chan struct{}, 1), release: make(chan struct{}, 1), asked: mode == ScanWhole}
}

func notify(ch chan<- struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}

// reset shrinks the window to what it was before the scan, and reports whether it had grown.
func (sc *scanner) reset(f *flow, possible, unasked bool) bool {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	grown := sc.grown
	f.widen(-grown)
	sc.possible = possible
	sc.unasked = unasked
	sc.grown = 0
	sc.halt = ""
	return grown > 0
}

// haltWith says why reading has stopped short of the window.
func (sc *scanner) haltWith(halt string) {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	sc.halt = halt
	notify(sc.wake)
}

func (sc *scanner) askForAll() {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	sc.asked, sc.stopped = true, false
}

func (sc *scanner) hasGrown() bool {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	return sc.grown > 0
}

// scannable reports whether holding more of the queue leaves it as it was. A quorum queue counts one
// delivery of each message, which the preflight check has had accepted.
func (s *session) scannable() bool {
	q := s.facts.Queue
	return s.c.cfg.Mode == source.Peek && s.c.cfg.Scan != ScanNever && !s.browses() &&
		(q.Type == "quorum" || (q.Type == "classic" && q.DeliveryLimit <= 0))
}

// scan takes the next step, given the broker's counts. It reports whether the window grew.
func (s *session) scan(ctx context.Context, ready, others int) bool {
	c, sc := s.c, s.c.scan
	if others > 0 {
		if sc.reset(c.flow, s.scannable(), false) {
			c.cfg.Logger.Info("another consumer has appeared; requeueing the scanned messages", "queue", s.queue)
			notify(s.yield)
		}
		return false
	}
	unasked := s.scansUnasked()
	sc.mu.Lock()
	asked := sc.asked
	wanted := sc.possible && !sc.stopped && (asked || unasked)
	sc.mu.Unlock()
	window := c.flow.window()
	if !wanted || ready == 0 || !s.windowFull() || s.steps.halted.Load() {
		return false
	}
	step, halt := s.scanStep(ctx, window, ready, asked)
	sc.mu.Lock()
	defer sc.mu.Unlock()
	if halt != "" && halt != sc.halt {
		c.cfg.Logger.Warn(halt, "queue", s.queue)
	}
	sc.halt, sc.unasked = halt, unasked && step > 0
	if step == 0 || sc.stopped || c.flow.window() != window {
		return false
	}
	sc.grown += step
	c.flow.widen(step)
	s.sink.rouse()
	return true
}

func (s *session) scansUnasked() bool { return s.c.cfg.Scan == ScanAuto && !s.delaysMessages() }

// delaysMessages reports whether holding messages is known to stop or delay their retries.
func (s *session) delaysMessages() bool {
	for _, f := range s.c.status.snapshot().Preflight.Findings {
		if (f.Risk == source.RiskDelayQueue || f.Risk == source.RiskDelayedRetry) && f.Known {
			return true
		}
	}
	return false
}

// Peek starts or stops a scan, or releases the queue, as far as Status.Scan offers that. Its error is a
// plain sentence.
func (c *Consumer) Peek(action source.PeekAction) error {
	if taken, err := c.follower.request(action); taken {
		return err
	}
	offer, sc := c.Status().Scan, c.scan
	sc.mu.Lock()
	defer sc.mu.Unlock()
	switch {
	case action == source.AcceptCount:
		if !c.status.takeQuestion() {
			return errors.New("there is nothing to accept")
		}
		c.reread <- struct{}{}
	case action == source.ScanAll && (offer.Offered || offer.Running):
		sc.asked, sc.stopped = true, false
		notify(sc.wake)
	case action == source.ScanAll:
		return errors.New("the queue cannot be scanned now: it is read whole, has another consumer, or memory is short")
	case action == source.StopScan:
		sc.asked, sc.stopped = false, true
	case action == source.Release && offer.Releasable, action == source.Yield:
		notify(sc.release)
	case action != source.Release:
		return errors.New("the queue cannot be read that way now")
	default:
		return errors.New("no messages are held")
	}
	return nil
}

// describe fills in what s says about scanning.
func (sc *scanner) describe(s *source.Status) {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	s.Scan.Releasable = s.Held > 0
	if !sc.possible {
		return
	}
	s.More = 0 // a scan replaces single steps
	if s.Unread == 0 || s.Consumers > 0 || (s.Held == 0 && s.Following == nil) {
		return
	}
	if sc.halt != "" {
		s.AddNote(source.NoteScan, sc.halt)
		return
	}
	running := s.Held > 0 && (sc.asked || (sc.unasked && !sc.stopped))
	s.Scan.Running = running
	s.Scan.Offered = !running
	s.Scan.BrokerBytes = s.Depth * heldMessageBytes
}
