package reading

import "time"

// statisticsLag is how long the broker's default statistics may take to report a message.
const statisticsLag = 12 * time.Second

// audit compares the broker's counters with what was stored. No count of the depth shows a message that goes straight
// to a worker, so they are the only evidence that none has passed unseen.
//
// The counters lag, and comparing them with what has arrived by now would hide a trickle. But a publisher's channel
// reports the queue and the private queue together, so the difference of those two is exact: the uncopied messages.
// Only its start is blurred, because messages from just before the opening are reported after it. That early surplus
// is excused as far as the counters of the exchanges explain it.
type audit struct {
	base    Arrivals // when the audit began
	backlog int      // ready then
	known   int      // how many of those were stored already
	stuck   int      // unacked then, and not merely in flight

	first, latest  Statistics
	tracedFromOpen bool
	tracePaused    bool // by a pass
	blurred        bool // a part of the early surplus is taken for the backlog, and may hide as many messages
	late           bool // the first request has failed, so the counters do not cover the opening
	settled        bool // the early surplus is final
	early, excused int
	earlyTraced    bool // all of it is excused while tracing lasts; after that, its traces would make up for unseen messages

	held      int  // unacked elsewhere, and not stored
	bypassed  int  // at least so many have reached the queue unseen
	earlier   int  // the same before a restart
	shortfall int  // so many may have
	lost      bool // messages of the backlog have left unread

	markedAt                time.Time
	markedCopies, dueCopies int  // at markedAt, and at the mark before
	stale                   bool // the counters lack some of dueCopies

	grewAt                time.Time // when shortfall last did
	tracedSince, tracedAt time.Time // the current series of traces
}

func (a *audit) started() bool { return a.first.Answered }

// restart begins again, because a counter has.
func (a *audit) restart(arrivals Arrivals, ready, unread int) {
	*a = audit{
		base: arrivals, backlog: ready, known: ready - unread,
		latest: a.latest, held: a.held, earlier: a.earlier + a.bypassed,
	}
}

func (a *audit) traced(now time.Time) {
	if now.Sub(a.tracedAt) > statisticsLag {
		a.tracedSince = now
	}
	a.tracedAt = now
}

// recognized credits the messages of a pass that a history had already.
func (a *audit) recognized(read int, arrivals Arrivals) {
	a.known += max(read-a.seen(arrivals), 0)
}

func (a *audit) seen(arrivals Arrivals) int { return arrivals.Stored - a.base.Stored + a.known }

func (a *audit) observe(now time.Time, s Statistics, arrivals Arrivals, ready, unread int) {
	if s.Collected && s.Published < a.first.Published {
		a.restart(arrivals, ready, unread)
	}
	a.latest = s
	if !a.started() {
		a.late = a.late || !s.Answered
		a.first = s
		a.tracedFromOpen = arrivals.Tracing && arrivals.Traceable
	}

	seen := a.seen(arrivals)
	a.countHeld(s, seen-(ready-unread))
	if !s.Collected {
		return
	}

	copies := arrivals.Copies - a.base.Copies
	reported := s.Copied - a.first.Copied
	if arrivals.Queue == "" { // its counter has ended with it
		reported = copies
	}
	uncopied := s.Published - a.first.Published - reported
	if !a.settled {
		a.early = max(a.early, uncopied)
		a.excuse(s, arrivals, copies, reported)
		a.settled = now.Sub(a.first.Asked) >= statisticsLag && (copies == 0 || reported > 0 || uncopied == 0)
	}

	a.checkFreshness(now, copies, ready)
	a.compare(now, arrivals, uncopied, unread)
}

// checkFreshness notices statistics that are collected less often than by default. The API does not tell its interval.
func (a *audit) checkFreshness(now time.Time, copies, ready int) {
	if now.Sub(a.markedAt) >= statisticsLag {
		a.dueCopies, a.markedCopies = a.markedCopies, copies
		a.markedAt = now
	}
	a.stale = max(a.latest.Published-a.first.Published, a.latest.FirstDelivered-a.first.FirstDelivered+ready) < a.dueCopies
}

func (a *audit) compare(now time.Time, arrivals Arrivals, uncopied, unread int) {
	seen := a.seen(arrivals)
	copies := arrivals.Copies - a.base.Copies
	readOrTraced := max(seen-copies, 0)

	excused := a.excused
	a.earlyTraced = a.earlyTraced && (arrivals.Tracing || arrivals.Queue == "")
	if a.earlyTraced {
		excused = a.early
	}

	// The rest of the early surplus may have been in the queue at opening. The deliveries decide that below.
	inBacklog := min(a.early-excused, a.backlog+a.first.Unacked)
	a.blurred = inBacklog > 0
	later := uncopied - excused - inBacklog
	// While a worker takes unread messages, some count both as unread and as traced. That must not hide a loss.
	a.lost = readOrTraced+unread+a.held < a.backlog+a.stuck+max(later, 0) || (a.lost && unread > 0)

	shortfall := later - max(readOrTraced-a.backlog, 0)
	if a.tracedFromOpen || !a.tracedAt.IsZero() {
		shortfall -= unread // they will be traced
	}

	a.bypassed = max(shortfall, 0)
	if a.first.Rate > 0 { // any of the early surplus may be older than the opening
		a.bypassed = max(shortfall-(a.early-excused-inBacklog), 0)
	}
	certain := a.bypassed > 0 || (shortfall > 0 && copies == 0)

	if (arrivals.UncopiedRetries || a.blurred) && !a.fullyTraced() {
		unseen := a.latest.FirstDelivered - a.first.FirstDelivered - seen
		certain = certain || unseen > a.backlog+a.stuck+a.early+int(a.first.Rate*statisticsLag.Seconds())
		shortfall = max(shortfall, unseen)
	}
	if certain && shortfall > a.shortfall {
		a.grewAt = now
	}
	a.shortfall = max(shortfall, 0)
}

// countHeld is given how many stored messages are no longer ready, and so may be among the unacked ones.
func (a *audit) countHeld(s Statistics, delivered int) {
	a.held = max(s.Unacked-max(delivered, 0), 0)
	if a.settled {
		a.held = max(a.held, min(s.Unacked, a.first.Unacked-(s.Acked-a.first.Acked)))
	}

	switch {
	case a.backlog > 0: // the workers had more than they could handle
		a.stuck = a.first.Unacked
	case a.settled:
		a.stuck = max(a.stuck, min(a.held, a.first.Unacked))
	}
}

// mayHaveReturned is given the unread messages of a queue without consumers. Reading those that were unacked at the
// opening must not make up for later ones that pass unseen.
func (a *audit) mayHaveReturned(unread int) {
	a.stuck = max(a.stuck, min(unread, a.held, a.first.Unacked))
}

func (a *audit) excuse(s Statistics, arrivals Arrivals, copies, reported int) {
	a.earlyTraced = a.fullyTraced()
	if !s.Exchanges || !a.first.Exchanges || arrivals.Skipped > 0 || arrivals.Bindings == 0 {
		return
	}

	notDefault := a.early - (s.Default - a.first.Default)
	// A named exchange may be busy with other queues, so it explains only as much traffic as this queue has shown.
	shown := copies + int(a.first.Rate*statisticsLag.Seconds())
	named := min(s.Named-a.first.Named-reported, shown)
	a.excused = min(max(notDefault, named, 0), a.early)
}

// fullyTraced reports whether every worker's node has traced since the opening. Traces cross nodes, so with workers
// on several nodes their arrival proves nothing.
func (a *audit) fullyTraced() bool {
	return a.tracedFromOpen && !a.tracePaused && !a.tracedAt.IsZero() && len(a.latest.WorkerNodes) <= 1
}

// bypassing reports whether messages have passed unseen, and traces have not begun to arrive since.
func (a *audit) bypassing() bool {
	return a.shortfall > 0 && a.grewAt.Sub(a.tracedSince) > statisticsLag
}

// doubt says why messages may have passed unseen, or returns "".
func (a *audit) doubt(arrivals Arrivals, worked bool) string {
	moved := a.latest.Published > a.first.Published || a.latest.FirstDelivered > a.first.FirstDelivered
	switch {
	case arrivals.Queue == "":
		return "Arrivals are neither copied nor traced."
	case !a.latest.Collected, a.late:
		return "Without the broker's statistics, nothing shows whether every message was seen."
	case a.shortfall > 0, a.earlier > 0:
		return "The broker has counted more messages than were seen."
	case a.lost:
		return "Messages that were in the queue when it was opened have left it unread."
	case !a.settled, worked && (!moved || a.stale || a.seen(arrivals) == 0): // dead letters alone move no counter
		return "The broker's statistics have not yet confirmed that every message was seen."
	}
	return ""
}
