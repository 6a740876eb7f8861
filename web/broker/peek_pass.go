package broker

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// queueCounts are a queue's ready messages and its consumers other than this session's.
type queueCounts struct {
	ready, others int
	unanswered    bool
}

// countWithin asks the queue, or the management API where the user may not declare the queue passively.
func (s *session) countWithin(ctx context.Context) (counts queueCounts, e *Error) {
	if s.attempt.waiting == unknownDepth {
		listed := s.listConsumers(ctx)
		if s.tags > 0 { // the statistics lag behind a pass
			listed.ready = 0
		}
		return queueCounts{ready: listed.ready, others: listed.applications}, nil
	}

	e = s.within(ctx, s.stepTimeout(), func() *Error {
		count := s.awaitCount
		if s.tags > 0 { // our own subscription tells a real answer
			count = declarePassive
		}
		q, err := count(s.ch, s.queue)
		if err != nil {
			return s.explain(err)
		}
		counts = queueCounts{q.Messages, max(q.Consumers-s.ownConsumers(), 0), s.unanswered(q)}
		return nil
	})
	return counts, e
}

// snapshot is the whole session of Config.Snapshot.
func (s *session) snapshot(ctx context.Context) *Error {
	if s.c.cfg.Shared != nil { // for the next queue
		spare := openInBackground(s.conn)
		defer func() {
			stop := s.deadline()
			defer stop()
			s.spare = spare()
		}()
	}

	if s.leavesAlone {
		s.c.status.consuming(s.queue, false)
		s.attempt.consumed = s.c.now()
		s.c.status.observed(observation{others: s.facts.Consumers})
	}

	counted := s.attempt.waiting
	result, e := s.pass(ctx, reading.Plan{Messages: counted, Shared: s.facts.Consumers > 0}, nil)
	if gone := counted - result.Read - result.Unread; e == nil && gone > 0 && result.Whole() && !s.plan.Shared && !s.leavesAlone {
		// RabbitMQ counts an expired message until it reaches the head, which a read makes it do.
		s.c.cfg.Logger.Warn(fmt.Sprintf("%s of the %d that queue %q had counted left it during the read: expired, or taken by another client",
			plural.Of(gone, "message"), counted, s.queue))
	}
	if !s.attempt.consumed.IsZero() {
		s.c.status.lost(s.c.now())
	}
	s.noteRelease(ctx, e)
	s.leave(false)
	return e
}

// pass reads the ready messages and requeues them, and closes the channel if it has subscribed. waiting gets the
// counts of a sample that has no message yet.
func (s *session) pass(ctx context.Context, plan reading.Plan, waiting func(queueCounts)) (reading.Ended, *Error) {
	c := s.c
	// A snapshot subscribes to an empty queue too: that checks the permission, and waits for a quorum queue's leader.
	subscribes := plan.Messages > 0 || (c.cfg.Snapshot && !s.leavesAlone)
	if s.attempt.waiting == unknownDepth && subscribes && !plan.Sample {
		plan.Messages = maxScan
		plan.Uncounted = true
	}
	plan = s.withQueueFacts(plan)
	s.plan = &plan

	machine := reading.NewPass(c.now(), plan)
	end := source.PassWhole
	var e *Error
	if subscribes {
		if e = s.within(ctx, c.dialer.Timeout(), s.subscribe); e == nil {
			machine = s.subscribed(plan)
			end, e = s.receive(ctx, machine, waiting)
		}
		s.endPass(end)
	} else if !plan.Shared {
		s.countUnacked(ctx, 0)
	}

	if e = s.finishStoring(e); e != nil {
		end = source.PassFailed
	}
	if e != nil && e.Kind == kindRestart {
		end = source.PassStopped
	}
	result := machine.Result(end, asCount(s.sink.stored.Load()))
	// What was still in flight to us when the queue was asked is not held by others.
	result.HeldElsewhere = max(asCount(s.unacked.surplus())-(result.Read-asCount(s.unacked.held)), 0)
	result.TakenMeanwhile = s.takenMeanwhile(s.unacked.known || result.HeldElsewhere > 0)
	if !plan.Sample {
		s.recordPass(result, machine.Emptied())
	}
	return result, e
}

// withQueueFacts adds what the end of the queue is recognized by.
func (s *session) withQueueFacts(plan reading.Plan) reading.Plan {
	plan.Flushes = s.facts.Queue.Type == "classic" && s.broker().Product == source.RabbitMQ && !plan.Uncounted
	plan.Timeout = 3 * s.c.dialer.Timeout()
	return plan
}

func (s *session) subscribed(plan reading.Plan) *reading.Pass {
	if s.c.cfg.Snapshot {
		s.attempt.consumed = s.c.now()
		s.c.status.consuming(s.queue, s.c.stuck.barren >= patienceBarren)
		plan.Messages = max(plan.Messages, asCount(s.c.status.snapshot().Depth)) // see confirmEmpty
	}
	return reading.NewPass(s.c.now(), plan)
}

func (s *session) receive(ctx context.Context, machine *reading.Pass, waiting func(queueCounts)) (source.PassEnd, *Error) {
	var count *reading.PassCount
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()

	for ctx.Err() == nil && !s.releasing {
		next := machine.Step(s.c.now(), reading.Progress{
			Messages: asCount(s.sink.stored.Load()), Bytes: s.sink.received.Load(),
			Full: s.windowFull(), TTL: s.c.expiry.shortest(), Redelivered: s.sink.lastRedelivered.Load(), Count: count,
		})
		if s.c.cfg.Snapshot && machine.Target() > s.plan.Messages { // else it would seem complete before the rest has come
			s.c.status.depthBeforePeek(machine.Target())
		}
		s.plan.Messages = machine.Target()
		count = nil

		e := s.sink.failure()
		switch {
		case e != nil, next.End != "":
			return next.End, e
		case next.Count:
			count, e = s.countInPass(ctx, waiting)
		default:
			if e = s.stepOn(ctx); e == nil {
				timer.Reset(next.Wait)
				e = s.await(ctx, timer.C, s.sink.wake)
			}
		}
		if e != nil {
			return source.PassFailed, e
		}
	}
	return source.PassStopped, nil
}

func (s *session) countInPass(ctx context.Context, waiting func(queueCounts)) (*reading.PassCount, *Error) {
	before := asCount(s.sink.stored.Load())
	done := before >= s.plan.Messages
	asking, cancel := s.whileHolding(ctx)
	defer cancel()
	if done && !s.plan.Shared {
		s.askUnackedEarly(asking)
	}

	counts, e := s.countWithin(ctx)
	switch {
	case e != nil:
		return nil, e
	case s.plan.Sample:
		waiting(counts)
	case !counts.unanswered:
		s.c.status.observed(observation{ready: counts.ready, others: counts.others})
		if s.c.cfg.Snapshot {
			s.c.status.elsewhere(s.heldElsewhere(ctx, counts.ready, counts.others))
		}
		grew := counts.others == 0 && !s.plan.Brief && s.scan(ctx, max(counts.ready, s.plan.Messages-before), 0)
		if done || counts.ready == 0 || (s.windowFull() && !grew) {
			if s.sink.held() > s.unacked.held { // later deliveries would seem to explain an earlier surplus
				s.unacked.suspected = 0
			}
			s.countUnacked(ctx, counts.others)
			counts.ready = max(counts.ready, s.unacked.listedReady)
		}
	}

	s.earlyUnacked = nil
	return &reading.PassCount{
		Ready: counts.ready, Others: counts.others, Before: before, Unanswered: counts.unanswered, Contested: s.unacked.pending(),
	}, nil
}

// whileHolding keeps a management API that hangs from delaying the requeue of a followed queue.
func (s *session) whileHolding(ctx context.Context) (context.Context, context.CancelFunc) {
	if s.c.cfg.Snapshot || s.plan == nil {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, management.ProbeTimeout)
}

func (s *session) countUnacked(ctx context.Context, others int) {
	ctx, cancel := s.whileHolding(ctx)
	defer cancel()
	s.unacked.count(ctx, s, others, func() uint64 {
		s.unacked.held = s.sink.held()
		return s.unacked.held
	})
}

// endPass requeues everything, and closes the channel.
func (s *session) endPass(end source.PassEnd) {
	stop := s.deadline()
	if end == source.PassSilence { // the channel may be slow, and the reply to the cancel comes after its deliveries
		stop()
		stop = s.afterStall(s.plan.Timeout)
	}
	defer stop()

	s.lostChannel = s.ch.IsClosed()
	s.releasing = end == source.PassWhole || end == source.PassWindow
	s.closeChannel(true)
}

// finishStoring waits for the store, and adds a failure that came after the pass had decided to end.
func (s *session) finishStoring(e *Error) *Error {
	if s.conn.IsClosed() {
		s.transport.shut()
		s.sink.drop()
		if e == nil {
			e = s.closed(nil)
		}
	}
	s.sink.store.finish()
	if e == nil {
		return s.sink.failure()
	}
	return e
}

// recordPass publishes the result. If the pass had the whole queue, whatever else is stored has left it.
func (s *session) recordPass(result reading.Ended, emptied bool) {
	c := s.c
	known := s.unacked.known || result.HeldElsewhere > 0
	c.status.heldElsewhere(unsigned(result.HeldElsewhere), known, result.TakenMeanwhile)
	c.status.passed(source.Pass{
		Read: unsigned(result.Read), Unread: unsigned(result.Unread), HeldElsewhere: unsigned(result.HeldElsewhere),
		End: result.End, At: c.now(),
	})

	whole := result.Whole() && emptied && !s.plan.Shared && !c.status.snapshot().DelayedRetry
	s.sawAll = whole
	// Passes can follow each other so fast that a message would be forgotten while a worker has it.
	c.delivered.seen.partial.Store(!whole || (c.follower != nil && !known))
	if whole && s.left.storedAtStart > 0 {
		c.markLeftUpTo(s.left.storedAtStart)
	}
}

// asCount converts a number of messages for arithmetic.
func asCount(n uint64) int { return int(min(n, math.MaxInt)) } // #nosec G115 -- limited
