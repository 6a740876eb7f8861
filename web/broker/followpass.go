package broker

import (
	"cmp"
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// read carries out one pass, and reports its end to the machine whatever happens.
func (l *followSession) read(ctx context.Context, plan reading.Plan) *Error {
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
	began := l.c.now()
	result, e := p.pass(ctx, plan, func(counts queueCounts) { l.report(ctx, counts) })
	l.sinks.set(l.sink)
	l.c.current.Store(l.sink)
	l.nodes = p.nodes

	result.Took = l.c.now().Sub(began)
	if result.End == source.PassConsumer { // two explorers would meet again and again
		result.Took = time.Duration(l.c.cfg.jitter() * float64(reading.CountEvery/2))
	}
	caughtUp := result.Read > 0 && catchUp()
	result.AlsoCopied = l.c.delivered.seen.settle(caughtUp)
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
