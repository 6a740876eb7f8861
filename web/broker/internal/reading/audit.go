package reading

import "time"

const (
	// statisticsLag is how long the broker's default statistics may take to report a message.
	statisticsLag = 12 * time.Second
	// reportTime adds the wait for the next request.
	reportTime = statisticsLag + 5*time.Second
	// warningTime is how long a warning outlasts its evidence while messages arrive.
	warningTime = 40 * time.Second
)

// audit compares the broker's counters with what was stored. No count of the depth shows a message that goes straight
// to a worker, so they are the only evidence that none has passed unseen.
//
// The counters lag, and comparing them with what has arrived by now would hide a trickle. But a publisher's channel
// reports the queue and the temporary queue together, so the difference of their publish counters is exact: the
// uncopied messages. Each of those must have been read or traced.
//
// For example, a queue is opened with 5 ready messages. 12 seconds later its publish counter has risen by 130, and
// the temporary queue's by 100, so 30 were not copied. The copied exchange has also risen by 130. So those 30 went
// through it before the copy was bound, and were merely reported late: they are from before the start. A minute later
// the rises are 500 and 450. That leaves 50 - 30 = 20 uncopied messages since the start. Passes and traces have
// stored 17 messages, of which 5 may be the backlog. So at least 20 - (17 - 5) = 8 were missed.
//
// Dead letters and AMQP 1.0 publishers move no publish counter. The queue's first deliveries are compared for them.
type audit struct {
	start  auditStart
	latest Statistics

	unackedUnseen int  // other clients hold so many messages that are not stored
	missed        int  // at least so many have reached the queue unseen
	missedEarlier int  // the same before a restart
	maybeMissed   int  // so many may have
	backlogLeft   bool // messages that were there at the start have left unread

	freshness                           freshness
	publishShortfall, deliveryShortfall shortfall

	mostMissed int       // the highest maybeMissed since our latest read
	missedAt   time.Time // when that last rose beyond doubt; zero if tracing has begun since
}

// auditStart is the baseline. It is uncertain, because traffic from just before the start is reported after it.
type auditStart struct {
	counters       Statistics
	stored, copies int
	redelivered    int
	ready          int
	readyStored    int // how many of those were stored already
	unacked        int // and not merely in flight

	unanswered bool // the first request has failed, so the counters do not cover the opening
	traced     bool // tracing was on, and no pass has paused it

	// The rest is final once the statistics have caught up with the start.
	caughtUp bool
	// uncopied were reported until then. The exchanges' counters show that publishedBefore of them are older.
	uncopied, publishedBefore int
	// uncopiedTraced says that the others are older or were traced. It ends with tracing, since from then on their
	// traces would make up for unseen messages.
	uncopiedTraced bool
	// uncopiedInBacklog of them are taken to be among ready and unacked, and may hide as many messages.
	uncopiedInBacklog int
	// deliveredBefore first deliveries may be older than the start.
	deliveredBefore int
}

func (a *audit) started() bool { return a.start.counters.Answered }

// restart begins again, because a counter has.
func (a *audit) restart(arrivals Arrivals, ready, unread int) {
	*a = audit{
		start: auditStart{
			stored: arrivals.Stored, copies: arrivals.Copies, redelivered: arrivals.Redelivered,
			ready: ready, readyStored: ready - unread,
		},
		latest: a.latest, unackedUnseen: a.unackedUnseen, missedEarlier: a.missedEarlier + a.missed,
	}
}

// read credits the messages of a pass that a history had already.
func (a *audit) read(messages int, arrivals Arrivals) {
	a.start.readyStored += max(messages-a.seen(arrivals), 0)
	a.mostMissed = max(a.mostMissed-messages, 0)
}

func (a *audit) seen(arrivals Arrivals) int {
	return arrivals.Stored - a.start.stored + a.start.readyStored
}

// firstDeliveries returns those that were reported since the start.
func (a *audit) firstDeliveries() int {
	return a.latest.FirstDelivered - a.start.counters.FirstDelivered
}

// auditInput is what the Machine knows when statistics come.
type auditInput struct {
	Arrivals
	ready, unread int
	tracing       *tracing
	passAt        time.Time // the end of our latest pass
	justBound     bool      // see blame
}

func (a *audit) observe(now time.Time, s Statistics, in auditInput) {
	start := &a.start
	if s.Collected && s.Published < start.counters.Published {
		a.restart(in.Arrivals, in.ready, in.unread)
	}
	delivering := s.FirstDelivered > a.latest.FirstDelivered && s.Asked.Sub(in.passAt) >= reportTime
	a.latest = s
	if !a.started() {
		start.unanswered = start.unanswered || !s.Answered
		start.counters = atBinding(s)
		start.traced = in.Tracing
	}

	a.countUnacked(s, a.seen(in.Arrivals)-(in.ready-in.unread))
	if !s.Collected {
		return
	}

	copies := in.Copies - start.copies
	reportedCopies := s.Copied - start.counters.Copied
	if in.Queue == "" { // its counter has ended with it
		reportedCopies = copies
	}
	published := s.Published - start.counters.Published
	uncopied := published - reportedCopies
	if !start.caughtUp {
		start.uncopied = max(start.uncopied, uncopied)
		start.uncopiedTraced = a.fullyTraced(in.tracing)
		start.explainPublishes(s, in.Arrivals, copies, reportedCopies)
		start.explainDeliveries(a.firstDeliveries(), reportedCopies > 0 || start.uncopiedTraced)
		start.caughtUp = now.Sub(start.counters.Asked) >= statisticsLag && (copies == 0 || reportedCopies > 0 || uncopied == 0)
	}

	a.freshness.observe(now, copies, max(published, a.firstDeliveries()+in.ready))
	certain := a.comparePublishes(now, in, uncopied)
	certain = a.compareDeliveries(now, in) || certain

	// Without a delivery to a worker there is nothing to trace: those messages have expired, or were purged.
	traced := in.tracing.keepsPace(now, s, in.Stored) || (in.tracing.on && !delivering)
	if certain && !traced && !in.justBound && a.maybeMissed > a.mostMissed {
		a.missedAt = now
	}
	if certain || in.justBound {
		a.mostMissed = max(a.mostMissed, a.maybeMissed)
	}
}

// atBinding takes the copies out of the first statistics, which may already have some. The audit counts them as
// arrivals, and would wait for ever for the counters to report them again.
func atBinding(s Statistics) Statistics {
	s.Published -= s.Copied
	s.Named -= s.Copied
	s.Copied = 0
	return s
}

// explainPublishes looks for the uncopied messages in the counters of the exchanges.
func (b *auditStart) explainPublishes(s Statistics, arrivals Arrivals, copies, reportedCopies int) {
	if !s.Exchanges || !b.counters.Exchanges || arrivals.Skipped > 0 || arrivals.Bindings == 0 {
		return
	}

	notDefault := b.uncopied - (s.Default - b.counters.Default)
	// A named exchange may be busy with other queues, so it explains only as much traffic as this queue has shown.
	named := min(s.Named-b.counters.Named-reportedCopies, copies+b.unreported())
	b.publishedBefore = min(max(notDefault, named, 0), b.uncopied)
}

// explainDeliveries bounds the deliveries from before the start that are reported after it. Each is of a message whose
// publish was reported late too, or was counted before while the message was no longer ready.
//
// Other messages move no publish counter. They get the benefit of the doubt only if a publish counter or the traces
// vouch for the current traffic, since nothing else would show that it passes unseen.
func (b *auditStart) explainDeliveries(reported int, vouched bool) {
	undelivered := b.counters.Published - b.counters.FirstDelivered
	possible := b.uncopied + max(undelivered-b.ready, 0)
	if undelivered < 0 && vouched {
		possible += b.unreported()
	}
	b.deliveredBefore = min(reported, possible)
}

// unreported is how much traffic the counters may have lacked at the start.
func (b *auditStart) unreported() int { return int(b.counters.Rate * statisticsLag.Seconds()) }

// comparePublishes reports whether its maybeMissed is beyond doubt.
func (a *audit) comparePublishes(now time.Time, in auditInput, uncopied int) (certain bool) {
	start := &a.start
	copies := in.Copies - start.copies
	readOrTraced := max(a.seen(in.Arrivals)-copies, 0)

	older := start.publishedBefore
	start.uncopiedTraced = start.uncopiedTraced && in.tracing.on
	if start.uncopiedTraced {
		older = start.uncopied
	}
	start.uncopiedInBacklog = min(start.uncopied-older, start.ready+start.counters.Unacked)
	sinceStart := uncopied - older - start.uncopiedInBacklog

	// While a worker takes unread messages, some count both as unread and as traced. That must not hide a loss.
	accounted := readOrTraced + in.unread + a.unackedUnseen
	a.backlogLeft = accounted < start.ready+start.unacked+max(sinceStart, 0) || (a.backlogLeft && in.unread > 0)

	unseen := sinceStart - max(readOrTraced-start.ready, 0)
	// In a pause the counters have caught up, so a surplus shows how many of the older ones were in fact traced.
	paused := now.Sub(in.tracing.lastAt) >= statisticsLag && now.Sub(in.passAt) >= statisticsLag
	if start.uncopiedTraced && paused && unseen < 0 {
		start.uncopied = max(start.uncopied+unseen, start.publishedBefore)
	}

	a.publishShortfall.observe(now, unseen-in.unread-a.unackedUnseen, readOrTraced, start.caughtUp)
	if in.tracing.on {
		unseen -= in.unread // they will be traced
	}

	a.maybeMissed = max(unseen, 0)
	a.missed = a.maybeMissed
	if start.counters.Rate > 0 { // the unexplained rest may be older than the start too
		a.missed = max(unseen-(start.uncopied-older-start.uncopiedInBacklog), 0)
	}
	return a.missed > 0 || (unseen > 0 && copies == 0)
}

// compareDeliveries finds what no publish counter shows, and reports whether that is beyond doubt.
func (a *audit) compareDeliveries(now time.Time, in auditInput) (certain bool) {
	start := &a.start
	unseen := a.firstDeliveries() - a.seen(in.Arrivals)
	missed := unseen - start.ready - start.unacked - max(start.deliveredBefore, start.uncopied+start.unreported())
	a.missed = max(a.missed, missed)

	// Where unseen deliveries are to be expected, none gets the benefit of the doubt.
	expected := (in.UncopiedRetries || start.uncopiedInBacklog > 0) && !a.fullyTraced(in.tracing)
	if !expected {
		unseen -= start.deliveredBefore
	}

	// A backlog may have had its first deliveries before the start. That matters where no publish counter decides.
	hidesPublishes := expected && start.uncopiedInBacklog > 0
	if hidesPublishes || start.counters.FirstDelivered > start.counters.Published {
		unseen += min(in.Redelivered-start.redelivered, start.ready+start.counters.Unacked)
	}
	a.deliveryShortfall.observe(now, unseen-in.unread-a.unackedUnseen, a.seen(in.Arrivals), start.caughtUp)
	if hidesPublishes { // some of these are only copied, so this is a doubt and no shortfall
		unseen += start.readyStored
	}

	a.maybeMissed = max(a.maybeMissed, unseen)
	return missed > 0
}

// countUnacked is given how many stored messages are no longer ready, and so may be among the unacked ones.
func (a *audit) countUnacked(s Statistics, delivered int) {
	start := &a.start
	atStart := start.counters.Unacked
	a.unackedUnseen = max(s.Unacked-max(delivered, 0), 0)
	if start.caughtUp {
		a.unackedUnseen = max(a.unackedUnseen, min(s.Unacked, atStart-(s.Acked-start.counters.Acked)))
	}

	switch {
	case start.ready > 0: // the workers had more than they could handle
		start.unacked = atStart
	case start.caughtUp:
		start.unacked = max(start.unacked, min(a.unackedUnseen, atStart))
	}
}

// mayHaveReturned is given the unread messages of a queue without consumers. Reading those that were unacked at the
// start must not make up for later ones that pass unseen.
func (a *audit) mayHaveReturned(unread int) {
	a.start.unacked = max(a.start.unacked, min(unread, a.unackedUnseen, a.start.counters.Unacked))
}

// newlyUnseen is called while nothing is unread. It returns how many more messages are unseen than at any such time.
func (a *audit) newlyUnseen() int {
	return max(a.publishShortfall.rise(), a.deliveryShortfall.rise())
}

// inexact reports whether some uncopied messages from around the start may hide as many later ones.
func (a *audit) inexact() bool { return a.start.uncopied > a.start.publishedBefore }

// uncountedArrivals reports whether the queue has had messages that neither a publish counter nor a copy has shown, as
// dead letters and AMQP 1.0 publishers cause.
func (a *audit) uncountedArrivals(arrivals Arrivals) bool {
	return a.latest.FirstDelivered > a.latest.Published+arrivals.Copies
}

// fullyTraced reports whether every worker's node has traced since the start. Traces cross nodes, so with workers
// on several nodes their arrival proves nothing.
func (a *audit) fullyTraced(t *tracing) bool {
	return a.start.traced && !t.lastAt.IsZero() && len(a.latest.WorkerNodes) <= 1
}

// missing reports whether messages pass unseen now. arrivedAt is the time of the latest copy or trace.
func (a *audit) missing(arrivedAt time.Time) bool {
	return a.maybeMissed > 0 && !a.missedAt.IsZero() && arrivedAt.Sub(a.missedAt) < warningTime
}

// doubt says why messages may have passed unseen, or returns "".
func (a *audit) doubt(arrivals Arrivals, worked bool) string {
	moved := a.latest.Published > a.start.counters.Published || a.firstDeliveries() > 0
	switch {
	case arrivals.Queue == "":
		return "Arrivals are neither copied nor traced."
	case !a.latest.Collected, a.start.unanswered:
		return "Without the broker's statistics, nothing shows whether every message was seen."
	case a.maybeMissed > 0, a.missedEarlier > 0, a.publishShortfall.lasts, a.deliveryShortfall.lasts:
		return "The broker has counted more messages than were seen."
	case a.backlogLeft:
		return "Messages that were in the queue at the opening or after an outage have left it unread."
	case !a.start.caughtUp, worked && (!moved || a.freshness.stale || a.seen(arrivals) == 0): // dead letters alone move no counter
		return "The broker's statistics have not yet confirmed that every message was seen."
	}
	return ""
}

// freshness notices statistics that are collected less often than by default. The API does not tell its interval.
type freshness struct {
	markedAt                time.Time
	markedCopies, dueCopies int  // at markedAt, and at the mark before
	stale                   bool // the counters lack some of dueCopies
}

func (f *freshness) observe(now time.Time, copies, reported int) {
	if now.Sub(f.markedAt) >= statisticsLag {
		f.dueCopies, f.markedCopies = f.markedCopies, copies
		f.markedAt = now
	}
	f.stale = reported < f.dueCopies
}
