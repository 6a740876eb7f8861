package broker

import (
	"context"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// whileReading is how often the broker is asked while a backlog arrives.
const whileReading = 200 * time.Millisecond

// stalled is how long an answer takes that shows a stalled queue or connection.
const stalled = time.Second

// observe asks on a channel of its own how many messages wait and who else reads, until it may not
// or the connection ends.
func (s *session) observe(ctx context.Context) {
	ticker := time.NewTicker(observeEvery)
	defer ticker.Stop()
	count := func() (q amqp.Queue, err error) { // a copy has few channels on a shared connection
		err = s.copier.onMainChannel(func(ch *amqp.Channel) error {
			if s.leaving.Load() {
				return amqp.ErrClosed
			}
			q, err = declarePassive(ch, s.queue)
			return err
		})
		return q, err
	}
	if s.lease == nil {
		// The channel of a probe still counts for a moment, and a refusal would close the connection.
		if s.c.host.channels.Scarce() && !pause(ctx, channels.ClosingTime) {
			return
		}
		ch, err := s.conn.Channel()
		if err != nil {
			return
		}
		if s.c.cfg.Shared != nil { // the connection outlives the session
			defer func() { s.spare = ch }()
		}
		count = func() (amqp.Queue, error) { return declarePassive(ch, s.queue) }
	}
	silent, start := 0, time.Now()
	var idle idle
	var tail unreadTail
	var empty emptyQueue
	hidden := hiddenWatch{askedAt: start}
	end := newHoldEnd(s)
	defer end.flushing.Wait()
	var stream catchUp
	var expires chan struct{}
	if s.c.follower != nil {
		expires = s.c.expiry.shorter
	}
	for {
		began, asked := s.changes.Load(), time.Now()
		held, acknowledged, _ := s.c.counts.deliveries(s.sink)
		q, err := count()
		if err != nil {
			s.missing(err)
			s.watchListedConsumers(ctx)
			return
		}
		next := ticker.C
		own := s.ownConsumers()
		switch {
		case s.leaving.Load(): // a quorum queue still counts the closed subscriptions, which would pass for others
			return
		case s.unanswered(q):
			end.settled(reading.PassCount{Unanswered: true})
			next = time.After(whileReading)
			if own == 0 { // between peek cycles the queue may well be empty
				next = ticker.C
			}
		case began%2 == 0 && s.changes.Load() == began:
			late := time.Since(asked) >= stalled // deliveries were held up too, and may come after this answer
			others := max(q.Consumers-own, s.waitingConsumers(ctx))
			settled := s.c.cfg.Mode == source.Peek && end.settled(reading.PassCount{Ready: q.Messages, Others: others, Unanswered: late})
			s.c.status.observed(observation{ready: q.Messages, others: others, deliveredBefore: held + acknowledged, settled: settled})
			s.copier.judgeBacklog(unsigned(q.Messages))
			tail.observe(s, q.Messages)
			if empty.observe(s.sink, q.Messages, time.Now()) || (others > 0 && s.c.cfg.Mode == source.Drain) {
				s.c.delivered.waiting.end()
			}
			if s.c.cfg.Mode == source.Peek && !s.browses() {
				if soon := s.steerPeek(ctx, q.Messages, others, settled); soon > 0 {
					next = time.After(soon)
				} else {
					hidden.observe(ctx, s)
				}
			} else if stream.observe(s, q.Messages) {
				next = time.After(whileReading)
			} else if s.browses() {
				next = time.After(reading.CountEvery)
			}
			if s.browses() && others > 0 {
				s.c.status.browsedBeside(start)
			}
			idle.observe(s, q.Messages, others)
			if silent++; q.Messages == 0 || others == 0 || s.sink.arrived.Load() > 0 {
				silent = 0
			}
			s.c.status.standby(silent >= silentLooks && time.Since(start) >= observeEvery)
			if s.facts.Queue.SingleActive && s.c.cfg.Mode == source.Peek && others > 0 && s.sink.held() > 0 {
				notify(s.yield)
			}
		default:
			next = time.After(observeAgain) // what the broker counts of this explorer is not known
		}
		select {
		case <-next:
		case <-expires:
		case <-s.c.scan.wake:
		case <-ctx.Done():
			return
		}
	}
}

// unanswered reports whether the counts may be those that RabbitMQ makes up when a quorum queue has no
// leader, or one that does not answer within leaderTimeout. A real answer counts this session's consumer.
func (s *session) unanswered(q amqp.Queue) bool {
	return s.facts.Queue.Type == "quorum" && q.Messages == 0 && q.Consumers == 0
}

// steerPeek grows the window. It returns how soon to observe again, or 0 for the
// usual interval.
func (s *session) steerPeek(ctx context.Context, ready, others int, settled bool) time.Duration {
	const whileScanned = time.Second
	c := s.c
	soon := s.watchConsumers(others)
	grew, status := s.scan(ctx, ready, others), c.Status()
	// A queue that keeps receiving never settles, so having caught up with it is enough.
	done := ready == 0 && status.Unread == 0 || settled && (ready == 0 || s.windowFull())
	if status.State != source.Paused {
		if !grew && (done || settled) {
			s.unacked.observe(ctx, s, ready, others)
		}
		alone := others == 0 && s.unacked.elsewhere == 0 && !s.unacked.pending() && !s.takenMeanwhile(s.unacked.known)
		if done && ready == 0 && alone && s.sink.unsettled() >= status.Held && !status.DelayedRetry {
			s.left.observe(s)
		}
		if settled {
			c.status.elsewhere(s.heldElsewhere(ctx, ready, others))
		}
	}
	switch {
	case s.unacked.pending() && status.State != source.Paused:
		return whileReading
	case grew, !settled && (ready > 0 || status.Unread > 0 || others > 0 && status.Held == 0):
		return whileReading
	case c.scan.hasGrown() && soon == 0: // a consumer that appears must not wait long for its messages
		return whileScanned
	}
	return soon
}

// retire records the subscription that was just cancelled. The caller holds subscribing.
func (s *session) retire() {
	last := s.sink.arrived.Load()
	if s.facts.Queue.Type != "quorum" || last == s.readingFrom {
		return
	}
	retired := append(s.unsettledRetired(), last)
	s.retired.Store(&retired)
}

// unsettledRetired returns a copy of the entries of retired that the broker still counts.
func (s *session) unsettledRetired() []uint64 {
	retired := s.retired.Load()
	if retired == nil {
		return nil
	}
	settled := s.sink.settled.Load()
	return slices.DeleteFunc(slices.Clone(*retired), func(last uint64) bool { return last <= settled })
}

// ownConsumers returns how many of the consumers that the broker counts are this session's.
func (s *session) ownConsumers() int { return int(s.own.Load()) + len(s.unsettledRetired()) }

// silentLooks is how often in a row messages must wait, another consumer be there, and nothing
// arrive, before this one is taken for a standby.
const silentLooks = 2
