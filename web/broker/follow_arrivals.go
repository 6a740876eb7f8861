package broker

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// start runs the temporary queue and the statistics, unless they run. It returns when the first attempt to bind is
// over and the first statistics are in. ended gets the result of the temporary queue's Run.
func (f *follower) start(ctx context.Context) (ended chan error) {
	const poll = 2 * time.Millisecond
	ended = make(chan error, 1)
	f.mu.Lock()
	started := f.stopArrivals != nil
	f.mu.Unlock()
	if started || f.style == reading.Peek {
		return ended
	}

	arrivals, err := f.newArrivals()
	if err != nil {
		ended <- err
		return ended
	}
	var running sync.WaitGroup
	background, cancel := context.WithCancel(f.background)
	running.Go(func() { ended <- arrivals.Run(background) })
	for s := arrivals.Status(); !s.State.Ready() && s.Error == "" && pause(ctx, poll); {
		s = arrivals.Status()
	}
	if !f.seesArrivals() && f.adaptive() {
		arrivals.status.unboundSince(f.c.now())
	}

	f.step(f.firstStatistics(ctx))
	running.Go(func() { f.watchStatistics(background) })

	f.mu.Lock()
	defer f.mu.Unlock()
	f.stopArrivals = func() {
		cancel()
		running.Wait()
	}
	return ended
}

// newArrivals returns the Consumer of the temporary queue, which stores into the same archive.
func (f *follower) newArrivals() (*Consumer, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.arrivals != nil {
		f.arrivals.Reset()
		return f.arrivals, nil
	}

	cfg := f.c.cfg
	cfg.Mode = source.Copy
	cfg.sharesWith = f.c
	if f.adaptive() { // the follower says what it lacks, where that matters
		cfg.ExitOnError = false
		cfg.Logger = slog.New(slog.DiscardHandler)
		cfg.traceSuffices = true
	}
	arrivals, err := newConsumer(cfg)
	if err != nil {
		return nil, err
	}

	arrivals.dialer.Reach = f.c.dialer.Reach
	stored := cfg.Archive.Snapshot()
	if last, err := stored.Get(stored.Last()); err == nil && f.adaptive() { // a history lacks the time between two runs
		arrivals.status.unboundSince(time.Unix(0, last.ReceivedUnixNano()))
	}
	f.arrivals = arrivals
	return arrivals, nil
}

// arrivalState needs mu.
func (f *follower) arrivalState() reading.Arrivals {
	state := f.c.delivered.seen.arrivalTotals()
	state.Stored = asCount(f.c.counts.stored.Load())
	if f.arrivals == nil {
		return state
	}

	state.GapEndedAt = f.arrivals.status.gapEndedAt()
	state.OverQuota = f.arrivals.overQuota.Load()
	state.Stored += asCount(f.arrivals.counts.stored.Load())
	if r := f.arrivals.status.boundCopy(); r.private != "" {
		state.Queue = r.private
		state.BoundAt = r.boundAt
		state.Bindings = r.Bindings
		state.Skipped = r.Skipped
		state.Traceable = r.noTrace == ""
		state.Tracing = r.Tracing
		state.UncopiedRetries = r.uncopiedRetries
	}
	return state
}

func (f *follower) seesArrivals() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	state := f.arrivalState()
	return state.Bindings > 0 || state.Traceable
}

// copyAwaitsQuota reports whether the temporary queue is only waiting for room under a limit.
func (f *follower) copyAwaitsQuota() bool {
	return f.adaptive() && !f.c.cfg.ExitOnError && f.arrivals != nil && f.arrivals.overQuota.Load()
}

// copier returns nil unless the temporary queue is being read.
func (f *follower) copier() *copier {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.arrivals == nil {
		return nil
	}
	if s := f.arrivals.reading.Load(); s != nil && !s.leaving.Load() {
		return s.copier
	}
	return nil
}

// copyConnects reports whether the temporary queue may be bound, although it is not read yet. It then has copies that
// catchUp cannot wait for, and a trace that pauseTrace cannot reach.
func (f *follower) copyConnects() bool { return f.c.copyBinds.Load() }

// catchUp reports whether everything that was routed to the temporary queue before this call is stored in time.
func (f *follower) catchUp(ctx context.Context) bool {
	const poll = 5 * time.Millisecond
	k := f.copier()
	if k == nil {
		return !f.copyConnects()
	}
	ctx, cancel := context.WithTimeout(ctx, management.ProbeTimeout)
	defer cancel()

	sink := k.s.sink
	ready, err := k.backlog()
	due := sink.arrived.Load() + ready
	for err == nil && sink.stored.Load() < due && pause(ctx, poll) {
		if ready > 0 { // some of them may have been counted again as arrived, or been dropped
			ready, err = k.backlog()
			due = min(due, sink.arrived.Load()+ready)
		}
	}
	return err == nil && sink.stored.Load() >= due
}

func (f *follower) acceptCopy() {
	if k := f.copier(); k != nil {
		k.s.c.copyAccepted.Store(true)
		notify(k.s.c.requests.wake)
	}
}

// historyFailure makes a failure of the history the source's, although only the temporary queue has met it.
func (f *follower) historyFailure() *Error {
	if f.c.cfg.History == nil || f.arrivals == nil {
		return nil
	}
	if kind := f.arrivals.Status().Kind; kind != KindHistory && kind != KindHistoryFull {
		return nil
	}
	return f.c.checkHistory()
}
