package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

const (
	// maxRetryWatches limits how many queues the headers of messages can make a trial count.
	maxRetryWatches = 100
	// quietDivisor gives the last part of a trial's wait, in which a retry queue must be back at its earlier depth.
	// A single count would miss a circling message that is with its consumer just then.
	quietDivisor = 4
)

// retryWatch counts a queue in which failed messages wait for their next attempt. It never reads the queue, because a
// message does not expire while it is unacked.
type retryWatch struct {
	observer *queueRun
	queue    string
	label    string // as it may be shown
	samples  int64  // that would wait here

	before, latest int64
	baseline       int64 // before, less the messages that have left for good
	arrived        int64 // above baseline
	aboveAt        time.Time
	missingAt      time.Time
	uncounted      bool
}

// retryQueues returns where a rejection would make a message wait, and where it has waited before. Only x-death shows
// a queue that the consumer publishes to by itself.
func retryQueues(out *outgoing, second *secondFailure) []string {
	queues := slices.Clone(second.waits)
	for _, d := range out.trail.deaths {
		if d.reason == "expired" && d.queue != out.queue {
			queues = appendNew(queues, d.queue)
		}
	}
	return queues
}

// watchRetries is called before a message is sent.
func (t *trial) watchRetries(ctx context.Context, from *queueRun, queues []string) {
	observer := t.observerFor(from)
	for _, queue := range queues {
		at := slices.IndexFunc(t.retries, func(w *retryWatch) bool { return w.observer == observer && w.queue == queue })
		switch {
		case at >= 0:
			t.retries[at].samples++
		case t.sendingFrom(observer, queue) != nil:
			t.watchQueue(ctx, observer, queue)
		case len(t.retries) == maxRetryWatches:
			t.blind = cmp.Or(t.blind, "its messages name too many retry queues")
		default:
			t.addRetryWatch(ctx, observer, queue)
		}
	}
}

func (t *trial) addRetryWatch(ctx context.Context, observer *queueRun, queue string) {
	d := observer.depth(ctx, queue)
	if d.Consumers > 0 { // a work queue with a TTL
		return
	}

	w := &retryWatch{
		observer: observer, queue: queue, label: strconv.Quote(queue), samples: 1,
		before: d.Ready, latest: d.Ready, baseline: d.Ready,
	}
	if t.censor != nil { // the name may come from a redacted header
		w.label = censored
	}
	t.retries = append(t.retries, w)
}

// poll takes a missing queue for empty, since some frameworks declare theirs on demand. It asks less often then, because
// the broker logs each refusal.
func (w *retryWatch) poll(ctx context.Context, wait time.Duration, last bool) {
	if !last && time.Since(w.missingAt) < wait/arrivalReads {
		return
	}

	d := w.observer.depth(ctx, w.queue)
	if !d.Counted {
		w.missingAt = time.Now()
	}

	w.uncounted = !d.Counted && !d.Gone
	if !w.uncounted {
		w.observe(time.Now(), d.Ready)
	}
}

func (w *retryWatch) observe(now time.Time, ready int64) {
	// It takes two low counts to lower the baseline, because an older message that circles is away for a moment.
	w.baseline = min(w.baseline, max(w.latest, ready))
	w.arrived += max(ready-max(w.latest, w.baseline), 0)
	w.latest = ready

	if ready > w.baseline {
		w.aboveAt = now
	}
}

// suspicious reports whether all samples may have failed, or one may still be retried.
func (w *retryWatch) suspicious(now time.Time, wait time.Duration) bool {
	return w.arrived >= w.samples || w.latest > w.baseline || now.Sub(w.aboveAt) < wait/quietDivisor
}

func (w *retryWatch) describe() string {
	return fmt.Sprintf("Retry queue %s held %s before the trial and %d after it, with %s seen.",
		w.label, plural.Of(w.before, "message"), w.latest, plural.Of(w.arrived, "arrival"))
}
