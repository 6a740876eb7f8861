package broker

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/broker/internal/refusals"
	"github.com/headerglass/headerglass/web/internal/readcost"
)

// followSession counts a followed queue, and reads it when the machine says so.
type followSession struct {
	*session
	f *follower

	refusal      *Error    // of the preflight check
	denial       *Error    // of a pass beside consumers; it lasts until their number changes
	dialFailedAt time.Time // for a while after it, passes use the connection that counts
	factsAt      time.Time
	headCount    int64 // the delivery count of the last pass's first message
	refusalWatch refusals.Watch

	// A copy can be stored before its original has reached the queue, but hardly a whole interval before. So the
	// messages up to enqueued, which is storedAtCount of the count before, have reached it.
	enqueued  uint64
	delivered uint64 // none up to this one waits for its first delivery
	wasEmpty  bool   // at the count before
}

// follows decides, once the facts are gathered, whether the machine is in charge of the session.
func (s *session) follows() bool {
	f := s.c.follower
	if f == nil || !s.checked || s.browses() {
		return false
	}
	if f.adaptive() || s.facts.Consumers > 0 || s.managed.Queue != nil {
		s.learnLimits()
	}
	follows := f.style != reading.Peek || (s.facts.Consumers > 0 && s.c.expiry.seen())
	if !follows {
		f.setActive(false)
	}
	return follows
}

// follow returns when ctx is done or the session fails, or with hold set when the session is to hold the messages.
func (s *session) follow(ctx context.Context, refusal *Error) (hold bool, e *Error) {
	l := &followSession{session: s, f: s.c.follower, refusal: refusal, factsAt: s.c.now()}
	if !l.admit(ctx) {
		return false, refusal
	}

	hold, e = l.loop(ctx)
	s.left.storedAtStart = s.storedAtCount // a hold also judges what passes and samples have stored
	if !hold && !s.attempt.asked {         // a lost connection says nothing about the queue's first message
		s.attempt.waiting = 0
	}
	return hold, e
}

// admit starts the temporary queue, unless a refusal ends the source because it could show nothing.
//
// That is decided at opening. After an outage, the worker, the temporary queue and the management API come back in any
// order, so the same test would fail by chance. A refusal then only keeps the queue from being read.
func (l *followSession) admit(ctx context.Context) bool {
	opening := l.c.admitted == nil || !l.c.admitted.SameKind(l.facts.Queue)
	needsArrivals := opening && l.refusal != nil && !l.c.mayAsk() && !l.asksAfterRefusal()
	unused := l.facts.Consumers <= 0 && !l.f.view().Shared
	if needsArrivals && unused && !l.copyMayShowAll() {
		return false
	}

	l.f.inUse.Store(!unused)
	l.f.start(ctx)
	needsArrivals = needsArrivals && !l.f.copyAwaitsQuota()
	if needsArrivals && (!l.f.adaptive() || !l.f.seesArrivals()) {
		return false
	}
	if needsArrivals && unused && l.f.arrivals.status.boundCopy().Bindings == 0 { // without a worker nothing is traced
		l.f.stop()
		return false
	}
	if opening && l.f.adaptive() {
		l.c.admitted = new(l.facts.Queue)
	}
	return true
}

// copyMayShowAll reports whether the refusal is only of a read that an empty queue does not need yet.
func (l *followSession) copyMayShowAll() bool {
	empty := l.attempt.waiting == 0 && l.managed.Queue != nil
	return empty && l.f.style == reading.Follow && !l.c.cfg.ExitOnError && l.c.status.snapshot().Preflight.Confirmable()
}

// mayAsk reports whether the user may accept what the preflight check has refused.
func (c *Consumer) mayAsk() bool {
	return c.cfg.Asks && !c.cfg.ExitOnError && c.status.snapshot().Preflight.Confirmable()
}

func (l *followSession) loop(ctx context.Context) (hold bool, e *Error) {
	ticker := time.NewTicker(reading.CountEvery)
	defer ticker.Stop()

	for ctx.Err() == nil {
		// The user may have few connections, and an action needs three.
		if v := l.f.view(); v.Suspended || (l.f.style == reading.CopyOnly && v.Sampling == nil) {
			return false, &Error{Kind: kindRestart}
		}

		l.f.start(ctx) // an action may have stopped it
		if e := l.retryAPI(ctx); e != nil {
			return false, e
		}
		command, e := l.count(ctx)
		if e != nil {
			return false, e
		}
		if l.lease != nil && (command.Verb == reading.Hold || command.Verb == reading.Sample) { // both may last
			l.f.step(reading.Ended{Postponed: true})
			return false, l.unpool()
		}
		l.f.inUse.Store(l.f.view().Shared)
		l.f.setActive(command.Verb != reading.Hold)
		if command.Verb == reading.Hold {
			l.holdChecksFirst = command.ChecksFirst
			if !l.attempt.consumed.IsZero() {
				l.c.status.continuing()
			}
			return true, nil
		}

		if l.attempt.consumed.IsZero() {
			l.attempt.consumed = l.c.now()
			l.c.status.following()
		}
		if command.Verb == reading.Read || command.Verb == reading.Sample {
			e = l.read(ctx, command)
		}
		if e != nil {
			return false, e
		}

		l.f.logNotes()
		if e := l.await(ctx, ticker.C, l.f.wake); e != nil {
			return false, e
		}
	}
	return false, nil
}

func (l *followSession) count(ctx context.Context) (reading.Command, *Error) {
	l.enqueued = l.storedAtCount
	l.storedAtCount = l.c.cfg.Archive.Snapshot().Last()
	counts, e := l.countWithin(ctx)
	if e == nil {
		e = l.f.historyFailure()
	}
	if e != nil {
		return reading.Command{}, e
	}

	if counts.others != l.facts.Consumers {
		l.denial = nil
	}
	l.facts.Consumers = counts.others
	if l.attempt.waiting != unknownDepth {
		l.attempt.waiting = counts.ready
	}
	l.noteEmpty(ctx, counts)
	l.check()

	command := l.report(ctx, counts)
	if l.attempt.waiting != unknownDepth {
		l.c.delivered.waiting.counted(counts.ready, counts.others > 0 && command.Verb == reading.Hold)
	}
	return command, nil
}

// noteEmpty keeps stored messages that have left the queue from hiding later ones with the same bytes. Only a classic
// queue's 0 is believed: a quorum queue also reports it during an election.
func (l *followSession) noteEmpty(ctx context.Context, counts queueCounts) {
	empty := counts.ready == 0 && counts.others == 0 && l.facts.Queue.Type == "classic" && l.attempt.waiting != unknownDepth
	if empty && l.wasEmpty && l.enqueued > l.delivered && l.f.catchUp(ctx) {
		l.noteDelivered()
	}
	l.wasEmpty = empty
}

func (l *followSession) noteDelivered() {
	l.c.delivered.seen.noneReadyUpTo(l.enqueued)
	l.delivered = l.enqueued
}

func (l *followSession) report(ctx context.Context, counts queueCounts) reading.Command {
	l.c.delivered.seen.queueHolds(counts.ready)
	count := reading.Count{Ready: counts.ready, Consumers: counts.others, AtLimit: l.atLimit(counts.ready)}
	count.HoldersLeft = l.localHoldersLeft()
	command := l.f.step(count)
	if command.Verb == reading.CatchUp {
		count.CaughtUp = l.f.catchUp(ctx)
		count.Behind = !count.CaughtUp
		command = l.f.step(count)
	}
	return command
}

// check repeats the preflight check, and tells the machine what a read would do.
func (l *followSession) check() {
	l.recallRefusal(&l.refusalWatch)

	f := l.f
	f.mu.Lock()
	if f.accepted != nil {
		l.c.accept(f.accepted...)
		f.accepted = nil
	}
	if l.refusal = l.denial; l.refusal == nil {
		l.refusal = l.c.check(&l.facts)
	}
	f.refusal = l.refusal
	f.mu.Unlock()

	q := l.facts.Describe()
	cost := l.costOfRepeat(q)
	f.step(reading.Facts{
		Refused: l.refusal != nil, TTL: l.c.expiry.shortest(), SingleActive: l.facts.Queue.SingleActive,
		NoRepeat: cost.Reason, Spends: cost.Spends,
		Counted: q.Counts != no, MayDelay: q.Delays == unknown,
		Delays:      q.Delays == yes && f.adaptive() && !slices.Contains(l.c.cfg.Accept, source.RiskDelayedRetry),
		Uncountable: l.attempt.waiting == unknownDepth && (l.managed.Queue == nil || l.managed.Queue.Ready == nil),
	})
}

// costOfRepeat leaves out what the machine finds out by its counts: a use, and a delay that is unknown.
func (l *followSession) costOfRepeat(q readcost.Queue) readcost.Cost {
	q.InUse = no
	if q.Delays == unknown {
		q.Delays = no
	}

	seenToCount := l.c.recount.raised.Load() || (!l.facts.Queue.FreeRequeue && l.c.status.deliveriesCounted())
	if seenToCount {
		q.Counts = yes
	}
	return q.Rereading(l.c.expiry.mixedPriorities)
}

// retryAPI ends a refusal or a warning that is due to a management API that has failed, or to a delivery limit that
// has been raised. No pass would come to refresh the facts.
func (l *followSession) retryAPI(ctx context.Context) *Error {
	limitUntold := l.managed.Queue != nil && !l.facts.Queue.LimitKnown() // the request for the policies can fail alone
	refusalMayEnd := l.refusal != nil && (l.managed.Err != nil || limitUntold || l.facts.RefusedAt > 0)
	if !l.factsAreDue() || (!refusalMayEnd && !l.c.apiHasRecovered()) {
		return nil
	}

	m := l.askAPI(ctx)
	if m.Err != nil {
		l.factsAt = l.c.now()
		return nil
	}
	_, e := l.refreshFacts(ctx, m)
	return e
}

// factsAreDue reports whether to ask again, since a policy may have changed or the queue been declared anew. Without
// the management API that leaves errors in the broker's log, so it waits for a reason.
func (l *followSession) factsAreDue() bool {
	return l.factsAt.IsZero() || (l.c.api() != nil && l.c.now().Sub(l.factsAt) >= observeEvery)
}

func (l *followSession) askAPI(ctx context.Context) management.Facts {
	ctx, cancel := context.WithTimeout(ctx, management.ProbeTimeout)
	defer cancel()
	return l.c.ask(ctx)
}

// refreshFacts is given the API's response. It reports whether the facts have changed.
func (l *followSession) refreshFacts(ctx context.Context, m management.Facts) (changed bool, e *Error) {
	if m.Err == nil {
		l.managed = m
	}

	before := l.facts
	ttl := l.c.expiry.shortest()
	e = l.within(ctx, l.c.dialer.Timeout(), l.gatherQueue)
	l.learnLimits()
	l.factsAt = l.c.now()
	l.check()
	return l.facts.Queue != before.Queue || l.facts.Consumers > before.Consumers || l.c.expiry.shortest() != ttl, e
}

// read carries out one pass, and reports its end to the machine whatever happens.
func (l *followSession) read(ctx context.Context, command reading.Command) *Error {
	plan := command.Plan
	result := reading.Ended{Unread: plan.Messages, End: source.PassStopped}
	defer func() { l.f.step(result) }()

	l.c.delivered.seen.begin()
	p := &session{c: l.c, connection: l.connection, channel: l.channel, connClosed: l.connClosed, sink: l.sink}
	if plan.Messages > 0 {
		release, ok, e := l.clearPass(ctx, p)
		defer release()
		if !ok {
			result.Postponed = true
			return e
		}
		if p.lease != nil && l.facts.ByGet() { // a shared connection tells its deliveries apart by their consumer tags
			result.Postponed = true
			return l.unpool()
		}
	}

	untraced := false
	catchUp := func() bool { return l.f.catchUp(ctx) }
	if !plan.Sample && plan.Messages > 0 { // a sample is small, and may wait for long
		defer l.f.withoutTrace()()
		untraced = l.f.awaitUntraced(ctx)
		early := l.catchUpEarly(ctx)
		defer early()
		catchUp = func() bool { return early() || l.f.catchUp(ctx) }
	}

	l.preparePass(p, plan, untraced)
	if !plan.Sample {
		p.checkFirstForMachine(command.ChecksFirst)
	}
	began := l.c.now()
	result, e := p.pass(ctx, plan, func(counts queueCounts) { l.report(ctx, counts) })
	l.sinks.set(l.sink)
	l.c.current.Store(l.sink)
	l.nodes = p.nodes

	result.Postponed = p.readsAgain
	result.ByGet = p.steps.byGet
	result.Took = l.c.now().Sub(began)
	if result.End == source.PassConsumer { // two explorers would meet again and again
		result.Took = time.Duration(l.c.cfg.jitter() * float64(reading.CountEvery/2))
	}
	caughtUp := result.Read > 0 && catchUp()
	result.AlsoCopied = l.c.delivered.seen.settle(caughtUp)
	if result.End == source.PassWhole {
		l.c.delivered.waiting.end()
	}
	if caughtUp && p.sawAll {
		l.noteDelivered()
	}
	if count := p.sink.headCount.Load(); count > l.headCount {
		l.headCount = count
		l.factsAt = time.Time{}
	}
	return l.afterPass(ctx, p, plan, e)
}

// clearPass gets a pass its connection, and repeats the preflight check. ok is false if the pass must not begin.
//
// On a distant link each round trip delays the message, so the management API is asked while the pass connects.
func (l *followSession) clearPass(ctx context.Context, p *session) (release func(), ok bool, e *Error) {
	release = func() {}
	var shared *SharedConnection
	if l.lease != nil && l.c.now().Sub(l.dialFailedAt) >= refusalPause {
		if shared = l.c.borrowForPass(ctx); shared == nil {
			return release, false, nil
		}
	}

	var asked func() management.Facts
	if l.factsAreDue() {
		asked = inBackground(func() management.Facts { return l.askAPI(ctx) })
		defer asked()
	}

	ok = true
	if shared != nil {
		release, ok, e = l.connectPass(ctx, p, shared)
	}
	if !ok || asked == nil {
		return release, ok, e
	}
	changed, e := l.refreshFacts(ctx, asked())
	return release, !changed && e == nil, e
}

// awaitUntraced is called once the trace is paused, and reports whether a read's deliveries stay out of the temporary
// queue. Only then may the read count first deliveries, which is how it tells new twins from stored ones.
//
// After an outage the temporary queue often binds just as a read begins. The pause reaches it only once it is read.
func (f *follower) awaitUntraced(ctx context.Context) bool {
	const poll = 5 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, management.ProbeTimeout)
	defer cancel()

	for f.copyConnects() {
		if !pause(ctx, poll) {
			return false
		}
	}
	f.copier().syncTrace()
	return true
}

// catchUpEarly empties the temporary queue beside a pass, which has paused the trace. That spares the round trips after
// the pass only if no binding is copied: otherwise more arrive meanwhile, and the result is false.
func (l *followSession) catchUpEarly(ctx context.Context) (caughtUp func() bool) {
	copies := func() bool {
		return l.f.arrivals == nil || l.f.copyConnects() || l.f.arrivals.status.boundCopy().Bindings > 0
	}
	if copies() {
		return func() bool { return false }
	}

	done := inBackground(func() bool { return l.f.catchUp(ctx) })
	return func() bool { return done() && !copies() }
}

// connectPass gives a pass a connection that nobody else uses meanwhile. ok is false if the pass must not begin.
func (l *followSession) connectPass(ctx context.Context, p *session, shared *SharedConnection) (release func(), ok bool, e *Error) {
	if idle := shared.reuse("", nil); idle != nil {
		p.connection = *idle
	} else {
		sinks := &sinkSwitch{}
		if p.connection, e = l.c.dialShared(ctx, sinks, nil); e != nil { // the user may have no connection to spare
			l.dialFailedAt = l.c.now()
			return shared.release, false, nil
		}
		p.sinks = sinks
	}

	release = func() {
		defer shared.release()
		if p.tags == 0 { // the pass has not begun
			stop := p.deadline()
			p.closeChannel(false)
			stop()
		}
		shared.keep(new(p.connection))
	}
	opened := inBackground(func() *Error { return p.within(ctx, l.c.dialer.Timeout(), p.open) })

	// A worker may have come while the pass waited.
	counts, e := l.countWithin(ctx)
	if l.c.noteChannelRefusal(opened()) { // the channel that counts will do
		l.dialFailedAt = l.c.now()
		return release, false, e
	}
	e = cmp.Or(opened(), e)
	fell := counts.ready < l.attempt.waiting && !l.f.view().Shared
	return release, e == nil && counts.others <= l.facts.Consumers && !fell, e
}

// preparePass gives a pass the facts, and a sink of its own: its channel's delivery tags begin at 1.
func (l *followSession) preparePass(p *session, plan reading.Plan, untraced bool) {
	p.queue = l.queue
	p.managed, p.facts = l.managed, l.facts
	p.attempt = attempt{waiting: l.attempt.waiting, stored: l.c.counts.stored.Load()}
	p.left.storedAtStart = l.storedAtCount
	if p.conn == l.conn { // refreshFacts may have opened another
		p.channel = l.channel
	}

	p.sink = newSink(l.c)
	p.sink.countsFirst = untraced && p.broker().Product == source.RabbitMQ
	if plan.Brief {
		p.sink.store = &deferredStore{next: p.sink.store, sink: p.sink}
	}
	p.guardCounts()
	p.sinks.set(p.sink)
	l.c.current.Store(p.sink)
}

func (l *followSession) afterPass(ctx context.Context, p *session, plan reading.Plan, e *Error) *Error {
	refused := e != nil && (e.Kind == KindLocked || e.Kind == KindAccess || e.final()) && !p.conn.IsClosed()
	l.recallRefusal(&l.refusalWatch)
	switch {
	case refused && l.asksAfterRefusal(): // each count checks it again, and only a request reads on
		l.f.step(reading.Request(source.StopSampling))
	case refused && (plan.Shared || e.Kind == KindLocked): // as beside an exclusive consumer
		l.denial = e
		l.facts.Consumers = max(l.facts.Consumers, 1)
	case e != nil:
		if l.facts.Queue.Counts() && p.sink.begun.Load() && p.conn.IsClosed() {
			l.c.recount.raised.Store(true) // a lost connection counts on every version
		}
		if e.Kind == KindLost && !p.consumeSent.Load() { // the loss says nothing about the queue's first message
			p.attempt.waiting = 0
		}
		p.attempt.consumed = l.c.now()
		l.attempt = p.attempt
		l.lastPass = p
		return e
	}

	l.check()
	if !l.ch.IsClosed() || ctx.Err() != nil {
		return nil
	}
	return l.within(ctx, l.c.dialer.Timeout(), l.open)
}
