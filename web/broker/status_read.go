package broker

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// requeueLag is how long a quorum queue may take to count requeued messages as ready again.
const requeueLag = 2 * time.Second

// refusalPause spaces the checks of a queue that cannot be declared, since each is an error in the broker's log.
const refusalPause = 30 * time.Second

// restingSince returns when this explorer last touched the queue, or zero if it is too early to count it.
func (t *tracker) restingSince() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.c.now()
	if t.read.At.IsZero() || t.lent || now.Sub(t.read.QuietFrom) < requeueLag || now.Sub(t.read.RefusedAt) < refusalPause {
		return time.Time{}
	}
	return t.read.QuietFrom
}

// checked takes in a check, and reports false if a read or an action has overtaken it.
func (t *tracker) checked(since time.Time, found reading.QueueCheck) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.read.At.IsZero() || t.lent || !t.read.QuietFrom.Equal(since) {
		return false
	}

	now := t.c.now()
	if found.Gone {
		t.read = reading.LastRead{At: now, QuietFrom: since, Gone: true}
		t.s.Depth = 0
		t.s.HeldElsewhere = 0
		t.s.TakenMeanwhile = false
		t.s.Consumers = 0
	} else {
		t.read.Compare(found, now)
	}
	if found.Refused {
		t.read.RefusedAt = now
	}
	if found.Counted || found.Gone {
		t.s.Ready = found.Ready
		t.s.ObservedAt = now
	}
	return true
}

// endRead starts the comparison, unless it runs; the caller holds mu.
func (t *tracker) endRead(at time.Time) {
	if t.s.Mode == source.Peek && t.read.At.IsZero() {
		depth := max(t.s.Depth, t.reached) // messages may have arrived after the last count
		t.read = reading.LastRead{At: at, Depth: depth, QuietFrom: at, ActedAt: t.read.ActedAt}
	}
}

// lend suspends the comparison while an action has the queue.
func (t *tracker) lend(on bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lent = on
	t.read.QuietFrom = t.c.now()
}

// taken notes that an action of this explorer has removed stored messages from the queue.
func (t *tracker) taken(n uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.read.Acted(n, t.c.now())
}

// describeRead fills in what s says about the last read; the caller holds mu.
func (t *tracker) describeRead(s *source.Status) {
	s.RefreshCounts = t.readCounts
	if t.read.At.IsZero() {
		return
	}

	s.ReadAt = t.read.At
	s.Deleted = t.read.Gone
	s.Change = t.read.Change
	s.RefreshCounts = t.readCounts && !t.read.Empty
}

// restarting notes that Run is about to be called again. That does not count as a reconnect.
func (t *tracker) restarting() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.enter(source.Connecting)
	t.s.Scan.Asking = false
	t.succeeds = 0
}

// following is consuming for a session that holds nothing.
func (t *tracker) following() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.follows || t.s.Error != "" {
		t.log.Info("consuming", "url", t.s.URL, "queue", t.s.Queue, "mode", string(t.s.Mode), "broker", t.s.Product+" "+t.s.Version)
	}
	if t.succeeds > 0 {
		t.s.Reconnects++
	}
	t.succeeds++

	t.enter(source.Consuming)
	t.follows = true
	t.waits = false
	t.elsewhereNote = ""
	t.read.At = time.Time{}
	t.s.Blocked = ""
	t.s.Error = ""
	t.s.Kind = ""
	t.s.Attempts = 0
}

// continuing keeps the next subscription or session from counting as a reconnect.
func (t *tracker) continuing() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.succeeds = 0
}

// passed publishes the result of a pass.
func (t *tracker) passed(p source.Pass) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Pass = p
	t.s.Depth = p.Read + p.Unread
	t.reached = p.Read
}

// unboundSince makes the time until a copy is first bound a gap.
func (t *tracker) unboundSince(at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lostAt.IsZero() {
		t.lostAt = at
	}
}

// browsedBeside extends the gap in which a consumer could take messages before a browser saw them.
func (t *tracker) browsedBeside(since time.Time) {
	t.streamNote(remedied("The queue has had a consumer, and messages that it takes first are not shown", t.c.cfg.Remedies.Browse) + ".")

	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Gaps = slices.DeleteFunc(slices.Clone(t.s.Gaps), func(g source.Gap) bool { return g.From.Equal(since) })
	t.addGap(since)
}

// release is why peek reads a queue again only on request.
type release uint8

const (
	notReleased release = iota
	releasedAsAsked
	releasedCounted
	releasedRaised
	releasedTimeout
)

func (r release) note() string {
	switch r {
	case releasedCounted:
		return "All messages were requeued. Each read of this queue counts as a delivery, so it is read again only on request."
	case releasedRaised:
		return "All messages were requeued. Reading has raised the delivery count of messages in this queue, " +
			"so it is read again only on request."
	case releasedTimeout:
		return "The broker's consumer timeout has closed the channel, which counts as a delivery of the messages " +
			"that were held, so the queue is read again only on request. Keep the hold time below that timeout."
	}
	return "All messages were requeued. This is a snapshot: the queue is read again only on request."
}

// observation is one count of a queue by the broker.
type observation struct {
	ready, others int
	// deliveredBefore is how many messages were held or acknowledged before the broker was asked.
	deliveredBefore uint64
	// Unless the counts are settled, messages are in flight that the ready count or the held count may have or
	// lack, so their sum is not a peeked queue's depth.
	settled bool
}

// observed updates the status from the broker's counts.
func (t *tracker) observed(o observation) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Ready = uint64(max(o.ready, 0))
	t.s.Consumers = uint64(max(o.others, 0))
	t.s.ObservedAt = t.c.now()
	if t.s.Mode == source.Copy && int64(o.ready) >= t.c.cfg.CopyMaxLength {
		t.copyLostAt = t.s.ObservedAt
	}

	held, acknowledged, _ := t.c.counts.deliveries(t.c.current.Load())
	if t.s.Mode != source.Peek || o.settled {
		// Messages that were delivered while the broker answered may be among the ready ones.
		t.s.Depth = max(t.s.Ready+o.deliveredBefore, held+acknowledged)
	} else {
		t.s.Depth = max(t.s.Depth, held)
	}
}

// noteBacklog records how many messages the queue had before it was first read.
func (t *tracker) noteBacklog(ready int) {
	stored := t.c.cfg.Archive.Snapshot().Last()

	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.hasRead {
		t.afterBacklog = stored + uint64(max(ready, 0)) + 1
	}
}

// firstArrival corrects s.FirstArrival for the part of the backlog that a history already had, which takes
// no new sequence numbers. After a requeue the same message may be counted as a duplicate several times.
func firstArrival(s *source.Status) uint64 {
	if s.GivenBack > 0 || s.Reconnects > 0 {
		return s.FirstArrival
	}
	return s.FirstArrival - min(s.FirstArrival, s.Known)
}
