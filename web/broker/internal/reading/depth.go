package reading

import "time"

// depth models the ready messages as a FIFO of runs, each either stored or unread.
//
// Each new copy appends a stored message. A count above the model appends unread ones, and a count below it removes
// messages from the head. Two things make a count too low although nothing has left. A quorum queue counts a message
// later than the temporary queue delivers its copy, so the latest copies are not expected yet. And another reader's
// messages are neither ready nor a consumer's between its cancel and its requeue, so a fall needs a second count.
type depth struct {
	runs   []run
	copied int // Arrivals.Copied at the last count

	dip          int       // a fall that the next count must confirm
	removed      int       // since the last pass
	dippedAt     time.Time // of the latest count that was too low
	unreadLeftAt time.Time // when an unread message last left
	unreadSince  time.Time // the latest count that found all earlier messages stored

	staleUntil     time.Time // our own requeue may not be counted yet
	requeueCounted bool      // a count has had all the messages of the latest pass again
	excuseUntil    time.Time // a fall is the work of our own action

	// When a consumer leaves, its unacked messages return: first the unseen ones, then up to departed stored ones.
	returnsUntil     time.Time
	unseen, departed int
	presumed         int // at the head, taken for such stored ones; they may be arrivals

	doubted int // at the head, unread only because the connection was lost
}

type run struct {
	messages int
	stored   bool
}

func (d *depth) total() (n int) {
	for _, r := range d.runs {
		n += r.messages
	}
	return n
}

func (d *depth) unread() (n int) {
	for _, r := range d.runs {
		if !r.stored {
			n += r.messages
		}
	}
	return n
}

func (d *depth) expected(copied int) int { return d.total() + copied - d.copied }

func (d *depth) expectReturns(now time.Time, unseen int) {
	d.returnsUntil = now.Add(requeueLag)
	d.unseen = unseen
}

// doubtRefill takes the messages that have made up for an unconfirmed fall as unread. They may be new.
func (d *depth) doubtRefill(now time.Time, ready, copied int) {
	refilled := d.dip - max(d.expected(copied)-ready, 0)
	ownRequeue := !d.requeueCounted && now.Sub(d.staleUntil) <= 2*CountEvery
	if refilled > 0 && !ownRequeue {
		d.removeHead(refilled)
		d.append(refilled, false)
		d.dip -= refilled
	}
}

// count reports whether somebody else has removed messages.
func (d *depth) count(now time.Time, ready, copied int) (fell bool) {
	missing := max(d.total()-ready, 0)
	if missing > 0 {
		d.dippedAt = now
	}
	d.requeueCounted = d.requeueCounted || (missing == 0 && d.removed == 0)
	if d.unread() == 0 {
		d.unreadSince = now
	}
	d.append(copied-d.copied, true)
	d.copied = copied
	d.grow(now, ready-d.total())

	gone := min(missing, d.dip)
	own := now.Before(d.excuseUntil)
	switch {
	case own:
		gone = missing
	case now.Before(d.staleUntil):
		gone = 0
	}
	d.dip = missing - gone
	stored := d.removeHead(gone)
	d.departed += stored
	if own {
		return false
	}

	if stored < gone {
		d.unreadLeftAt = now
	}
	d.removed += gone
	return gone > 0
}

func (d *depth) grow(now time.Time, by int) {
	if by > 0 && now.Before(d.returnsUntil) {
		returned := min(max(by-d.unseen, 0), d.departed)
		d.departed -= returned
		d.presumed += returned
		d.unseen = max(d.unseen-by, 0)
		d.prepend(returned, true)
		by -= returned
	}
	d.append(by, false)
}

// doubtReturns takes up to n of the presumed messages as unread after all.
func (d *depth) doubtReturns(n int) {
	n = min(n, d.presumed)
	d.removeHead(n)
	d.prepend(n, false)
}

// doubtAll takes every message as unread.
func (d *depth) doubtAll() {
	total := d.total()
	d.doubted += total - d.unread()
	d.presumed = 0
	d.runs = nil
	d.append(total, false)
}

// read takes in a pass. Beside a consumer, only the next count can tell how many messages are left.
func (d *depth) read(e Ended, copied int, shared bool) {
	if shared {
		e.Read = min(e.Read, d.total())
	} else {
		d.copied += min(e.AlsoCopied, copied-d.copied)
		d.dip = 0
		d.requeueCounted = false
	}

	d.removeHead(e.Read)
	if !shared && e.Unread == 0 {
		d.runs = nil
		d.doubted = 0
		d.excuseUntil = time.Time{}
	}
	d.prepend(e.Read, true)
}

func (d *depth) append(messages int, stored bool) {
	const mostRuns = 1000

	switch last := len(d.runs) - 1; {
	case messages <= 0:
	case last >= 0 && d.runs[last].stored == stored:
		d.runs[last].messages += messages
	case last >= mostRuns: // keeps the sums, and loses some of the order
		d.runs[last-1].messages += messages
	default:
		d.runs = append(d.runs, run{messages, stored})
	}
}

func (d *depth) prepend(messages int, stored bool) {
	rest := d.runs
	d.runs = nil
	d.append(messages, stored)
	for _, r := range rest {
		d.append(r.messages, r.stored)
	}
}

// removeHead returns how many of the removed messages were stored.
func (d *depth) removeHead(messages int) (stored int) {
	d.presumed = max(d.presumed-messages, 0)
	d.doubted = max(d.doubted-messages, 0)
	for messages > 0 && len(d.runs) > 0 {
		head := &d.runs[0]
		n := min(messages, head.messages)
		messages -= n
		head.messages -= n
		if head.stored {
			stored += n
		}
		if head.messages == 0 {
			d.runs = d.runs[1:]
		}
	}
	return stored
}
