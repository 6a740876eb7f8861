package broker

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// follower gives a reading.Machine its events. It decides nothing.
//
// Counts come from the queue's session, which also carries out the commands (follow_session.go). The temporary queue
// is a second Consumer with a connection of its own (follow_arrivals.go), and a goroutine asks for statistics
// (follow_statistics.go). Deliveries go from their connection to the archive, and only their totals come here.
type follower struct {
	c     *Consumer
	style reading.Style
	wake  chan struct{} // asks the session to count now
	hurry chan struct{} // asks for statistics now

	failures failureCheck
	origins  failureCheck
	inUse    atomic.Bool // as of the latest count, for the temporary queue's priority

	background context.Context // of Run

	mu       sync.Mutex // taken before tracker.mu
	machine  *reading.Machine
	arrivals *Consumer // nil until it is started
	// stopArrivals waits until the temporary queue is stored and deleted. It is nil until start.
	stopArrivals func()
	active       bool          // the queue is followed, and not held
	requeued     chan struct{} // closed when the current pass has ended; nil if there is none
	refusal      *Error        // why the queue itself is not read
	accepted     []source.Risk // by a click, until the next check
	hurried      bool
	first        uint64 // Status.FirstArrival
	logged       []string
	loggedWait   bool // that the waiting messages need consent
}

// kindRestart ends a session in good order, and the next one follows at once.
const kindRestart source.ErrorKind = "restart"

// newFollowing returns a Consumer that has a follower if it reads one queue for long.
func newFollowing(cfg Config) (*Consumer, error) {
	style := reading.Peek
	switch {
	case cfg.copiesQueue() && !cfg.Adaptive:
		// The queue itself is the main Consumer's, which samples it on request.
		checked := cfg
		if err := checked.complete(); err != nil {
			return nil, configError(err)
		}
		style = reading.CopyOnly
		cfg.Mode = source.Peek
		cfg.Snapshot = false
	case cfg.Adaptive && cfg.HoldsAlone:
		style = reading.HoldAlone
	case cfg.Adaptive:
		style = reading.Follow
	}

	c, err := newConsumer(cfg)
	if err != nil || c.cfg.Mode != source.Peek || c.cfg.Snapshot {
		return c, err
	}
	c.follower = &follower{c: c, style: style, wake: make(chan struct{}, 1), hurry: make(chan struct{}, 1), machine: reading.New(reading.Options{
		Style: style, SharedAccepted: slices.Contains(cfg.Accept, source.RiskSharedQueue), Prints: cfg.Writer != nil,
		NamedForDeadLetters: routing.RoleByName(cfg.Queue) == routing.DeadLetterQueue, NamedForFailures: routing.NamedForFailures(cfg.Queue),

		SampleBudget: min(c.cfg.Window, DefaultWindow), Cycle: c.cfg.Hold + c.cfg.Pause, SamplePause: c.cfg.Pause,
	})}
	return c, nil
}

// adaptive reports whether Config.Adaptive applies. f may be nil.
func (f *follower) adaptive() bool {
	return f != nil && (f.style == reading.Follow || f.style == reading.HoldAlone)
}

// begin is called by Run. end waits until the temporary queue is stored and deleted. f may be nil.
func (f *follower) begin(ctx context.Context) (end func()) {
	if f == nil {
		return func() {}
	}
	f.background = ctx
	f.doubtMarks() // Run may have ended before
	return f.stop
}

// stop ends what outlives sessions, until the next start.
func (f *follower) stop() {
	f.mu.Lock()
	stopArrivals := f.stopArrivals
	f.mu.Unlock()
	if stopArrivals != nil {
		stopArrivals()
	}

	f.mu.Lock()
	f.stopArrivals = nil
	f.mu.Unlock()
	for _, idle := range f.c.host.passes {
		idle.Close()
	}
}

func (f *follower) step(event reading.Event) reading.Command {
	if _, counts := event.(reading.Count); counts && f.view().WantsRole {
		f.step(f.role())
		f.step(f.errorQueue())
	}

	f.mu.Lock()
	defer f.mu.Unlock()

	now := f.c.now()
	f.machine.Step(now, f.arrivalState())
	command := f.machine.Step(now, event)
	view := f.machine.View(now)
	if f.first == 0 && view.BacklogRead {
		f.first = f.c.cfg.Archive.Snapshot().Last() + 1
	}
	if view.WantsStatistics && !f.hurried {
		notify(f.hurry)
	}
	f.hurried = view.WantsStatistics

	switch command.Verb {
	case reading.Interrupt:
		notify(f.c.scan.release)
	case reading.Read, reading.Sample, reading.Hold:
		select {
		case <-f.c.scan.release: // it came too late for the read before
		default:
		}
		f.requeued = make(chan struct{})
	}
	if _, ended := event.(reading.Ended); ended && f.requeued != nil {
		close(f.requeued)
		f.requeued = nil
	}
	return command
}

func (f *follower) view() reading.View {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.machine.View(f.c.now())
}

func (f *follower) setActive(active bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.active = active
}

// afterSession reports whether the next session follows at once. f may be nil.
func (f *follower) afterSession(ctx context.Context, a attempt, e *Error) (again bool) {
	switch {
	case f == nil, ctx.Err() != nil:
		return false
	case e != nil && e.Kind == KindLocked && f.adaptive():
		return f.followExclusive(ctx)
	case e != nil && e.Kind != kindRestart && a.released == notReleased:
		reply, refused := errors.AsType[*amqp.Error](e.Err)
		f.doubtMarks()
		f.step(reading.Lost{Deleted: refused && saysNoQueue(reply)})
		return false
	case (e == nil || e.Kind != kindRestart) && (a.released == notReleased || !f.adaptive()):
		return false
	}

	f.c.status.continuing()
	for f.view().Suspended && ctx.Err() == nil {
		f.sleep(ctx, nil)
	}
	return ctx.Err() == nil
}

// doubtMarks is called when the broker may have restarted unnoticed.
func (f *follower) doubtMarks() {
	v := f.view()
	inQueue := v.Ready + v.Statistics.Unacked
	if v.Shared { // the statistics lag behind what a worker holds
		inQueue += max(v.Consumers, 1)
	}
	f.c.delivered.seen.doubtMarks(inQueue)
}

// sleep returns when something was requested, at the latest.
func (f *follower) sleep(ctx context.Context, until <-chan time.Time) {
	select {
	case <-ctx.Done():
	case <-f.wake:
	case <-until:
	}
}

// followExclusive shows the arrivals of a queue that only its own connection may read or count. Each attempt to do
// so is an error in the broker's log, so it returns only after a while. It reports false if it can show nothing.
func (f *follower) followExclusive(ctx context.Context) bool {
	f.start(ctx)
	if !f.seesArrivals() {
		return false
	}

	f.refuse(&Error{Kind: KindLocked, Msg: "the queue is exclusive to its consumer"})
	f.step(reading.Facts{Refused: true, TTL: f.c.expiry.shortest()})
	for until := f.c.now().Add(refusalPause); ctx.Err() == nil && f.c.now().Before(until); {
		f.step(reading.Count{Consumers: 1})
		f.setActive(true)
		f.c.status.following()
		f.c.status.continuing()
		f.sleep(ctx, time.After(reading.CountEvery))
	}
	return ctx.Err() == nil
}

func (f *follower) refuse(e *Error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.refusal = e
}

// takeConsent reports whether a click lifts the refusal, and then leaves its risks to the next check.
func (f *follower) takeConsent(click source.PeekAction) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	checked := f.c.status.snapshot().Preflight
	if f.refusal == nil || !f.c.mayAsk() || !accepts(click, checked) {
		return false
	}

	f.accepted = []source.Risk{source.RiskRedeliveryCount}
	if checked.Consent() == source.AcceptUnknownLimit {
		f.accepted = append(f.accepted, source.RiskUnknownLimit)
	}
	return true
}

// runCopy is Run for an explicit copy, which needs no permission on the queue until somebody asks for a sample.
func (f *follower) runCopy(ctx context.Context) error {
	f.setActive(true)
	for ended := f.start(ctx); ; {
		select {
		case err := <-ended:
			return err
		case <-f.wake:
		}

		if f.view().Sampling != nil {
			if _, e := f.c.session(ctx); e != nil && e.Kind != kindRestart {
				f.refuse(e)
			}
			f.step(reading.Request(source.StopSampling))
		}
	}
}

// request takes the actions that concern a followed queue. f may be nil.
func (f *follower) request(action source.PeekAction) (taken bool, err error) {
	if f == nil {
		return false, nil
	}
	s := f.status()
	offer := s.Following
	if offer == nil {
		return action == source.ShowNow, nil // its wait is over
	}
	defer notify(f.wake)

	namesCost := isConsent(action) || (action == source.Refresh && s.Refreshable())
	switch {
	case action == source.StopScan, action == source.ScanAll && s.Scan.Running:
		return false, nil
	case action == source.AcceptCopy && offer.CopyQuestion != "":
		f.acceptCopy()
	case namesCost && f.takeConsent(action):
		if s.Sampling == nil {
			f.step(reading.Request(source.ReadBacklog))
		}
	case action == source.ScanAll && s.Scan.Offered:
		f.c.scan.askForAll()
		f.step(reading.Request(source.ReadBacklog))
	case action == source.Refresh && offer.ReadOffered && (offer.InUse == "" || s.Released):
		f.c.flow.widen(int(min(s.More, MaxWindow))) // #nosec G115 -- limited
		f.step(reading.Request(source.ReadBacklog))
	case action == source.Yield:
		f.step(reading.Request(source.Release))
	case action == source.TakeSample && s.Scan.SampleOffered, action == source.ReadBacklog && offer.ReadOffered,
		action == source.ShowNow, action == source.StopSampling, action == source.MarkUnused, action == source.Release:
		f.step(reading.Request(action))
	case isConsent(action):
		return true, f.c.repeatedConsent()
	case action == source.AcceptCopy:
		return true, errors.New("there is nothing to accept")
	case action == source.Refresh && s.Preflight.Refusal != "":
		return true, errors.New(s.Preflight.Refusal)
	default:
		return true, errors.New("the queue cannot be read that way now")
	}
	return true, nil
}

// Suspend, while on, keeps a source from counting and reading the queue that it follows. An action needs that: its
// own consumers would pass for an application's. It returns when no pass holds a message.
func (c *Consumer) Suspend(on bool) {
	c.status.lend(on)
	f := c.follower
	if f == nil {
		return
	}

	if !on { // before the next pass can pause it
		f.pauseTrace(false)
	}
	f.step(reading.Suspended(on))
	notify(f.wake)
	f.mu.Lock()
	requeued := f.requeued
	f.mu.Unlock()
	if on && requeued != nil {
		<-requeued
	}
	if on && !f.view().Shared {
		f.pauseTrace(true)
		f.freeConnections()
	}
}

// freeConnections leaves the connections of a user who may have few to an action. A pass makes up for the copy.
func (f *follower) freeConnections() {
	ctx, cancel := context.WithTimeout(context.Background(), management.ProbeTimeout)
	defer cancel()
	if api := f.c.api(); !f.adaptive() || (api != nil && api.LimitsConnections(ctx) != yes) {
		return
	}

	f.stop()
	for f.c.current.Load() != nil { // the session that counts
		if !pause(ctx, observeAgain) {
			return
		}
	}
}

// accept adds risks to those that the user has accepted.
func (c *Consumer) accept(risks ...source.Risk) { c.cfg.Accept = slices.Concat(c.cfg.Accept, risks) }
