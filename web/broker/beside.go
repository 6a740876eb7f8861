package broker

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// consumerGrace is how long a queue must be without a consumer before it is held again. Workers restart.
const consumerGrace = 2 * time.Second

// besideSession is a session that leaves the queue's messages to its consumers. It counts them, keeps the copy
// running, and takes the samples.
type besideSession struct {
	*session
	a *adapter

	refusal    *Error // why the queue itself may not be read; nil if it may
	counts     queueCounts
	aloneSince time.Time // zero while the queue has a consumer
	grace      time.Duration

	backlogDue bool // the messages from before the copy have not been read yet
	unread     int  // of those, or of the ready ones if there is no copy
	explorer   explorerWatch

	lostInSample bool // the connection ended while a sample was taken
}

// runBeside returns when ctx is done, the session fails, or the queue can be held again.
func (s *session) runBeside(ctx context.Context, refusal *Error) *Error {
	defer s.leave(false)
	b := &besideSession{session: s, a: s.c.adapter, refusal: refusal, unread: maxScan}
	// Two explorers that returned at the same moment would take each other for a consumer, again and again.
	b.grace = consumerGrace + rand.N(consumerGrace/2) // #nosec G404 -- jitter
	b.counts.others = s.facts.consumers
	defer func() {
		if !b.lostInSample { // a lost connection says nothing about the queue's first message
			s.attempt.waiting = 0
		}
	}()

	if b.a.adaptive() && b.a.seekManagement(ctx) {
		return changeover("found the management API")
	}
	b.learnTTL()

	for {
		if e := b.step(ctx); e != nil {
			return e
		}
		if e := s.wait(ctx, time.After(consumerPoll), nil); e != nil || ctx.Err() != nil {
			return e
		}

		switch {
		case s.releasing:
			s.attempt.released = snapshotNote
			return nil
		case !b.canHoldAgain():
		case b.a.onRequest != "":
			s.attempt.released = b.a.onRequest
			return nil
		default:
			return changeover("the queue has no other consumer any more")
		}
	}
}

func (b *besideSession) step(ctx context.Context) *Error {
	if b.a.suspended.Load() {
		return nil
	}
	b.takeAnswers()
	if e := b.tendCopy(ctx); e != nil {
		return e
	}
	if e := b.count(ctx, 0); e != nil {
		return e
	}
	if b.a.copy == nil && b.attempt.consumed.IsZero() {
		switch {
		case b.counts.others == 0 || b.copyDue(): // the consumer has gone already, or has only just come
			return nil
		case b.refusal != nil && !b.asks() && b.a.copyRetry.question == "":
			return b.refusal
		}
	}

	if e := b.readBacklog(ctx); e != nil {
		return e
	}
	b.planSamples()
	b.report(ctx)
	if b.refusal != nil || !b.a.schedule.due(b.c.now(), &b.c.cfg, b.counts.ready) {
		return nil
	}

	e := b.takeSample(ctx)
	b.report(ctx)
	return e
}

// takeAnswers applies what the user has accepted.
func (b *besideSession) takeAnswers() {
	if b.a.copyAccepted.Swap(false) {
		b.c.accept(b.a.copyRetry.risks...)
		b.a.copyRetry.at = time.Time{}
	}
	if b.a.countAccepted.Swap(false) {
		b.c.accept(source.RiskRedeliveryCount)
		b.refusal = b.c.check(&b.facts)
	}
}

// asks reports whether the user may accept what the preflight check has refused.
func (b *besideSession) asks() bool {
	cfg := &b.c.cfg
	return b.refusal != nil && cfg.Asks && !cfg.ExitOnError && b.c.status.snapshot().Preflight.Confirmable()
}

func (b *besideSession) copyDue() bool {
	a := b.a
	return a.adaptive() && a.copy == nil && b.counts.others > 0 && !b.c.now().Before(a.copyRetry.at)
}

// tendCopy starts the copy, and starts it again after a failure.
func (b *besideSession) tendCopy(ctx context.Context) *Error {
	a := b.a
	if a.adaptive() && a.copy != nil && a.copy.ended() {
		lasted := b.c.now().Sub(a.copy.began)
		a.stopCopy()
		a.blindSince = b.c.now().Add(-consumerPoll)
		if e := b.c.checkHistory(); e != nil {
			return e
		}
		if lasted >= firstCopyRetry { // one lost connection is no reason to sample
			a.copyRetry.at = time.Time{}
		}
	}

	if b.copyDue() && a.startCopy(ctx) {
		a.schedule.endCycle()
		b.backlogDue = true
		b.unread = maxScan
	}
	if a.copy == nil && a.blindSince.IsZero() {
		a.blindSince = b.c.now()
	}
	return nil
}

// count asks the queue, of which this session has so many consumers.
func (b *besideSession) count(ctx context.Context, own int) *Error {
	copied := 0
	if b.a.copy != nil {
		copied = int(min(b.a.copy.consumer.counts.stored.Load(), 2*maxScan)) // #nosec G115 -- limited
	}
	e := b.within(ctx, 3*b.c.dialer.Timeout(), func() *Error {
		var err error
		if b.counts, err = b.countQueue(ctx, b.ch, own); err != nil {
			return b.explain(err)
		}
		return nil
	})
	if e != nil {
		return e
	}

	switch {
	case b.counts.others > 0:
		b.aloneSince = time.Time{}
	case b.aloneSince.IsZero():
		b.aloneSince = b.c.now()
		// A consumer that leaves as soon as we have sampled is another explorer making way. Each further
		// sample would have it requeue its window again.
		if b.aloneSince.Sub(b.a.schedule.last) < consumerGrace {
			b.a.schedule.endCycle()
		}
	}

	if b.a.copy == nil {
		b.unread = b.counts.ready
	}
	// The copy has the newest of the ready messages.
	b.unread = min(b.unread, max(b.counts.ready-copied, 0))
	b.c.status.observed(observation{ready: b.counts.ready, others: b.counts.others, settled: true})
	b.c.delivered.queueHolds(b.counts.ready)
	return nil
}

// canHoldAgain reports whether the consumers have gone. A copy goes on where a peek would be refused for good.
func (b *besideSession) canHoldAgain() bool {
	a := b.a
	if a.choice == choseCopy || a.suspended.Load() || b.aloneSince.IsZero() {
		return false
	}
	if !b.attempt.consumed.IsZero() && b.c.now().Sub(b.aloneSince) < b.grace {
		return false
	}
	return a.copy == nil || b.refusal == nil || b.asks()
}

// readBacklog reads the messages that were ready before the copy was bound.
func (b *besideSession) readBacklog(ctx context.Context) *Error {
	if !b.backlogDue || b.a.copy == nil || b.refusal != nil {
		return nil
	}
	b.backlogDue = false
	unpeeked := b.a.unpeeked
	b.a.unpeeked = nil
	if unpeeked != nil { // peek has just read the head of the queue
		b.unread = min(b.unread, *unpeeked)
		return nil
	}
	if b.unread == 0 || b.a.onRequest != "" || b.c.expiry.shortest() < sampledTTL {
		return nil
	}

	backlog := b.unread
	read, e := b.read(ctx, &sample{most: min(backlog, b.c.cfg.Window, DefaultWindow), backlog: true,
		worthWaiting: b.whileReady(ctx)})
	b.unread = backlog - read
	return e
}

// whileReady waits for a backlog while the queue has one. A single active consumer leaves none to us.
func (b *besideSession) whileReady(ctx context.Context) func(int) bool {
	until := time.Now().Add(backlogHold)
	return func(own int) bool {
		return b.count(ctx, own) == nil && b.counts.ready > 0 && time.Now().Before(until)
	}
}

// noRepeat says why the next sample waits for a request, or returns "".
func (b *besideSession) noRepeat() string {
	countRose := b.c.recount.raised.Load() || (!b.facts.queue.FreeRequeue && b.c.status.deliveriesCounted())
	return whyNoRepeat(&b.facts, countRose, b.c.expiry.shortest())
}

// planSamples begins a cycle of samples if one was requested, or if there is no copy and the last cycle is over.
func (b *besideSession) planSamples() {
	a := b.a
	now := b.c.now()
	firstAllowed := a.schedule.cycleEnds.IsZero() && a.onRequest == "" && b.c.expiry.shortest() >= sampledTTL
	switch {
	case a.sampleWanted.Swap(false):
		a.schedule.beginCycle(now, &b.c.cfg)
	case now.Before(a.schedule.cycleEnds):
	case a.copy != nil:
		a.schedule.endCycle()
	case firstAllowed, b.noRepeat() == "":
		a.schedule.beginCycle(now, &b.c.cfg)
	}
}

func (b *besideSession) takeSample(ctx context.Context) *Error {
	a := b.a
	if b.counts.others == 0 && a.copy == nil { // peek follows
		return nil
	}

	_, e := b.read(ctx, &sample{most: a.schedule.left, worthWaiting: func(own int) bool {
		interrupted := a.suspended.Load() || a.copyAccepted.Load() || len(b.c.scan.release) > 0
		if interrupted || (b.copyDue() && b.c.management != nil) || b.count(ctx, own) != nil {
			return false
		}
		if b.counts.others == 0 {
			return false
		}
		b.explorer.observe(ctx, b)
		return true
	}})
	return e
}

// read takes a sample and stores it. It returns how many messages that has shown.
func (b *besideSession) read(ctx context.Context, t *sample) (int, *Error) {
	a := b.a
	a.sampling.Lock()
	defer a.sampling.Unlock()
	if a.suspended.Load() {
		return 0, nil
	}

	t.s = b.session
	buffer, failure := t.take(ctx, a.schedule.previous)
	b.sink.sample.Store(nil)
	b.lostInSample = failure != nil && b.conn.IsClosed()
	b.noteSample(buffer.sum())
	if failure != nil && !b.lostInSample { // a refusal, such as beside an exclusive consumer
		b.refusal = failure
		failure = nil
	}

	if a.copy != nil {
		a.copy.consumer.awaitCopied(ctx)
	}
	shown, e := buffer.storeIn(b.c)
	if failure != nil {
		return shown, failure
	}
	return shown, e
}

// noteSample counts a sample against the schedule.
func (b *besideSession) noteSample(taken sampleTally) {
	a := b.a
	if b.lostInSample && b.facts.queue.counts() && (taken.deliveries > 0 || b.counts.ready > 0) {
		b.c.recount.raised.Store(true) // a lost connection counts on every version
	} else if taken.deliveries == 0 {
		return
	}

	b.c.counts.givenBack.Add(uint64(max(taken.deliveries, 0)))
	a.schedule.took(b.c.now(), &b.c.cfg, taken.deliveries)
	a.schedule.previous = taken
	if b.noRepeat() != "" {
		a.schedule.endCycle()
	}
	a.onRequest = b.releaseNote(nil)
}
