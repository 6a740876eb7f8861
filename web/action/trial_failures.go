package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// arrivalReads is how often within its wait a trial reads the arrivals of a held queue. Each costs a subscription.
const arrivalReads = 8

// failureWatch looks for the messages of a trial in one queue that their failure would reach.
//
// A queue that the action holds shows its arrivals. Any other is only counted. If it has grown, it is read once at the
// end, where that harms nobody. Otherwise the trial cannot tell.
type failureWatch struct {
	trial    *trial
	observer *queueRun
	queue    string
	own      *queueRun // nil unless the action sends from it

	before int64 // its depth, with what the action had taken from it by then
	grown  int64 // the most that was seen, and was not identified
	readAt time.Time
}

// watchFailures is called before a message is sent.
func (t *trial) watchFailures(ctx context.Context, from *queueRun, second *secondFailure) {
	observer := t.observerFor(from)
	t.watchQueue(ctx, observer, from.Queue) // a consumer may park it here by itself

	var unseen []string
	for _, queue := range second.rests {
		if !t.watchQueue(ctx, observer, queue) {
			unseen = append(unseen, queue)
		}
	}
	if len(unseen) > 0 && len(unseen) == len(second.rests) {
		t.blind = cmp.Or(t.blind, fmt.Sprintf("it would go to queue %q, which has a consumer or cannot be counted", unseen[0]))
	}
}

// watchQueue reports whether an arrival in the queue would be noticed.
func (t *trial) watchQueue(ctx context.Context, observer *queueRun, queue string) bool {
	if slices.ContainsFunc(t.failures, func(w *failureWatch) bool { return w.observer == observer && w.queue == queue }) {
		return true
	}

	w := &failureWatch{trial: t, observer: observer, queue: queue, own: t.sendingFrom(observer, queue)}
	d := observer.depth(ctx, queue)
	w.before = d.Ready + w.taken()
	if h := w.holding(); h != nil {
		w.before += int64(h.read.Stored) - int64(h.acked) // #nosec G115 -- a count
	} else if !d.Counted || d.Consumers > 0 {
		return false
	}

	t.failures = append(t.failures, w)
	return true
}

// sendingFrom returns nil unless the action sends from this queue of the observer's virtual host.
func (t *trial) sendingFrom(observer *queueRun, queue string) *queueRun {
	for _, q := range t.sending() {
		if q.Queue == queue && q.plan.VHost == observer.plan.VHost {
			return q
		}
	}
	return nil
}

func (w *failureWatch) holding() *holding {
	if w.own == nil {
		return nil
	}
	return w.own.holding
}

func (w *failureWatch) taken() int64 {
	if w.own == nil {
		return 0
	}
	return int64(w.own.outcome.Done)
}

func (w *failureWatch) poll(ctx context.Context, last bool) error {
	if h := w.holding(); h != nil {
		return w.readArrivals(ctx, h, last)
	}

	d := w.observer.depth(ctx, w.queue)
	older := w.before - w.taken()
	w.grown = max(w.grown, d.Ready-older)
	if !last {
		return nil
	}

	if !d.Counted {
		w.trial.blind = cmp.Or(w.trial.blind, fmt.Sprintf("queue %q could not be counted", w.queue))
	}
	listed, _ := w.observer.model(ctx).Queue(w.queue)
	harmless := d.Consumers == 0 && (w.own != nil || listed.Type == "classic")
	if w.grown > 0 && harmless && w.readWhole(ctx, older) {
		w.grown = 0
	}
	return nil
}

func (w *failureWatch) readArrivals(ctx context.Context, h *holding, last bool) error {
	t := w.trial
	if !last && time.Since(w.readAt) < t.trialWait()/arrivalReads {
		return nil
	}

	arrivals := &sampleReader{samples: &t.samples, in: w.own.preparer, returns: w.own.returnsIn(h)}
	all, err := w.own.readArrivals(ctx, h, arrivals)
	if !all {
		t.blind = cmp.Or(t.blind, "not all arrivals were read: there were too many, or they were left to another consumer")
	}
	if arrivals.read > 0 {
		w.readAt = time.Now()
	}
	return err
}

// readWhole reports whether every message after the older ones was looked at.
func (w *failureWatch) readWhole(ctx context.Context, older int64) bool {
	q := newQueueRun(*w.observer.Request, Part{Name: w.queue}, w.observer.common)
	q.lookup = w.observer.lookup
	q.record = w.observer.record
	q.Queue, q.record.Queue = w.queue, w.queue

	reader := &sampleReader{samples: &w.trial.samples, in: q.preparer, skip: older}
	err := q.release(ctx, q.hold(ctx, reader))
	if q.unaccounted {
		w.observer.outcome.Remarks = append(w.observer.outcome.Remarks, q.outcome.Recounts...)
	}
	return err == nil && reader.read >= older+w.grown
}

func (w *failureWatch) doubts() []string {
	if w.grown == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s arrived in queue %q, where a failure of the trial goes.", plural.Of(w.grown, "message"), w.queue)}
}
