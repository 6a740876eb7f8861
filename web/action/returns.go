package action

import (
	"context"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/readcost"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// mostLookedAt bounds the messages that a redrive reads at its end, so that it does not keep the queue for long.
const mostLookedAt = 10_000

// returnCount is the reader that counts a redrive's own messages among the arrivals in a queue that it still holds.
type returnCount struct {
	recognizer *recognizer
	in         *preparer
	// older is how many of the next messages were in the queue before anything was sent.
	older int64
	// read counts all messages, and arrivals those after the older ones.
	read, arrivals     int64
	returned, doubtful int64
}

func (c *returnCount) take(_ context.Context, m archive.Message) error {
	c.read++
	a := c.in.arrivalOf(c.recognizer.sent.asStored(m))
	if c.older > 0 {
		c.older--
		if is, _ := c.recognizer.judge(&a); is == returned { // an equal message, unless a priority has put it in front
			c.doubtful++
		}
		return nil
	}

	c.arrivals++
	switch c.recognizer.take(&a) {
	case returned:
		c.returned++
	case doubtful:
		c.doubtful++
	case stranger:
	}
	return nil
}

func (*returnCount) unackedLater() int { return 0 }

// returnsIn returns the count of a holding, to which a trial adds too.
func (q *queueRun) returnsIn(h *holding) *returnCount {
	if h.returns == nil {
		h.returns = &returnCount{recognizer: newRecognizer(q.sent), in: q.preparer, older: int64(h.read.Ready)} // #nosec G115 -- a count
	}
	return h.returns
}

// readArrivals holds the messages that are ready now too, and shows them to r. all is false if more are left.
func (q *queueRun) readArrivals(ctx context.Context, h *holding, r reader) (all bool, err error) {
	reading, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	count := q.returnsIn(h)
	before := count.read
	in := newIntake(reading, fail, q, r)

	all, err = h.held.ReadArrivals(reading, in)
	h.heldLater += int(count.read - before)
	h.expiring = h.expiring || in.expiring
	if cause := context.Cause(reading); cause != nil {
		return all, cause
	}
	return all, err
}

// lookAtArrivals reads what has arrived during a redrive, if there is any and that harms nobody. now is the queue's
// count. It reports whether it has tried to.
func (q *queueRun) lookAtArrivals(h *holding, now Depth) bool {
	count := q.returnsIn(h)
	cost := h.costOfReadingOn(count)
	count.older += h.requeuedEarly()
	if now.Ready <= count.older || now.Ready > mostLookedAt || !cost.Free() {
		return false
	}

	_, _ = q.readArrivals(h.ctx, h, count) // what is not read stays in doubt, and the requeue reports a lost connection
	return true
}

func (h *holding) costOfReadingOn(count *returnCount) readcost.Cost {
	queue := readcost.Describe(&h.read)
	if h.contended {
		queue.InUse = routing.Yes
	}

	unreadAhead := h.read.Unread > 0 && count.older > 0 // a trial may have read on since the plan
	return queue.ReadingOn(h.requeuedEarly() > 0, unreadAhead)
}

// describe says what is known of the messages that a queue has beyond those expected.
func (c *returnCount) describe(surplus int64) string {
	sent := int64(len(c.recognizer.sent.signatures))
	if c.arrivals == 0 {
		return "The arrivals may be redriven messages that came back."
	}

	text := fmt.Sprintf("So far, %d of the %s came back", c.returned, plural.Of(sent, "redriven message"))
	if inDoubt := min(c.doubtful+max(surplus-c.arrivals, 0), surplus-c.returned, sent-c.returned); inDoubt > 0 {
		return fmt.Sprintf("%s, and %d more may have.", text, inDoubt)
	}
	return text + "."
}
