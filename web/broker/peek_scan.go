package broker

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/unacked"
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
	if c.initial.Mode == source.Copy && action == source.AcceptCopy {
		return c.consentToCopy()
	}
	if isConsent(action) {
		return c.takeConsent(action)
	}
	offer, sc := c.Status().Scan, c.scan
	sc.mu.Lock()
	defer sc.mu.Unlock()
	switch {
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

const (
	scanStepSize = 10_000
	// heldMessageBytes is the broker's peak memory for an unacked message of 1 KiB on a classic queue.
	heldMessageBytes = 7 << 10
	// blindScan is where a scan stops if the broker's memory is unknown.
	blindScan = 100_000
	// maxScan keeps the fingerprints of a scan within their limit.
	maxScan = 1_000_000
	// Each step is a subscription, and a quorum queue requeues those of at most 32 in their order.
	maxQuorumScan = 300_000
)

// scanStep returns by how much the window may grow. If it may not, halt says why, unless the window
// has merely reached what is held unasked.
func (s *session) scanStep(ctx context.Context, window, ready int, asked bool) (step int, halt string) {
	c := s.c
	step = scanStepSize - window%scanStepSize
	limit := maxScan
	if s.facts.Queue.Type == "quorum" {
		limit = maxQuorumScan
		if window >= blindScan { // leaves subscriptions for the small steps at the start
			step = min(step+scanStepSize, limit-window)
		}
	}
	if window >= limit {
		return 0, fmt.Sprintf("The scan stopped at its limit of %d messages.", limit)
	}
	// A step that does not fit is not made smaller: each costs a subscription.
	if !c.canStore(window + min(step, ready)) {
		return 0, remedied("The scan stopped before it would evict its own messages", c.cfg.Remedies.ScanMemory) + "."
	}
	use, known := s.memory.use(ctx, c.api(), window, step)
	accepted := slices.Contains(c.cfg.Accept, source.RiskBrokerMemory)
	// A memory alarm blocks every publisher, so a scan stays well below it, and further if unasked.
	switch {
	case known && asked && use > 0.7:
		return 0, "The scan stopped to keep the broker below its memory alarm."
	case known && !asked && use > 0.5, !known && !asked && window >= AutoWindow:
		return 0, ""
	case !known && window >= blindScan && !accepted:
		return 0, remedied("The scan stopped because the broker's memory is unknown",
			strings.ReplaceAll(c.cfg.Remedies.Accept, "RISK", string(source.RiskBrokerMemory))) + "."
	}
	return step, ""
}

// wantedStep returns the largest step that the Writer of a snapshot has use for, or 0 if reading can stop.
//
// Where stopping could reorder the queue, reading goes on until a message is not redelivered. Whatever it reads, the
// next reader has to pass too, so the steps begin with one message and double. They are not limited any more once a
// quorum queue needs its remaining subscriptions to reach the end.
func (s *session) wantedStep(stepsLeft int) int {
	if s.c.cfg.Wanted == nil || !s.c.cfg.Snapshot {
		return math.MaxInt
	}

	more, passed := s.c.cfg.Wanted()
	mayBeQuorum := s.facts.Queue.Type != "classic"
	reservedSteps := unacked.OrderedSubscriptions/2 + s.knownDepth()/scanStepSize

	switch {
	case more > 0:
		return more
	case !unacked.StopMayReorder(mayBeQuorum, s.sink.lastRedelivered.Load()):
		return 0
	case stepsLeft <= reservedSteps:
		return math.MaxInt
	}
	return max(passed, 1)
}

// canStore reports whether so many messages like those stored fit, with a tenth to spare.
func (c *Consumer) canStore(messages int) bool {
	stats := c.cfg.Archive.Stats()
	used := stats.Bytes - stats.Rests
	limit := stats.MaxBytes
	stored := float64(c.cfg.Archive.Snapshot().Len())
	if c.cfg.History != nil {
		h := c.cfg.History.Stats()
		used = h.Bytes
		limit = h.MaxBytes
		stored = float64(h.Messages)
	}
	return limit <= 0 || stored == 0 || float64(used)/stored*float64(messages) <= 0.9*float64(limit)
}

// brokerMemory predicts the memory of the broker's nodes during a scan. It belongs to the observer.
type brokerMemory struct {
	// before is each node's memory when it was first asked. The management API lags by seconds, in
	// which a scan reads many steps, so the estimate for what is held is added to it.
	before map[string]float64
}

// use returns the highest share of its limit that a node would use with more messages held.
func (b *brokerMemory) use(ctx context.Context, m *management.Client, held, more int) (share float64, known bool) {
	if b.before == nil {
		b.before = map[string]float64{}
	}
	for _, n := range m.NodeMemory(ctx) {
		if _, ok := b.before[n.Name]; !ok {
			b.before[n.Name] = n.Used
		}
		used := max(n.Used, b.before[n.Name]+float64(held*heldMessageBytes))
		share, known = max(share, (used+float64(more*heldMessageBytes))/n.Limit), true
	}
	return share, known
}
