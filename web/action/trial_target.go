package action

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/ackproof"
	"github.com/headerglass/headerglass/web/internal/routing"
)

const (
	statisticsPoll  = time.Second
	baselineRetries = 3
	// backlogWait is how long beyond its wait a trial lets consumers work through the messages ahead of its own.
	backlogWait = 2 * time.Minute
)

// targetWatch follows whether one target consumes the messages of a trial.
type targetWatch struct {
	name     targetName
	observer *lookup
	expires  bool // its messages can also leave by a TTL
	hasAPI   bool
	// hidesRetries says whether a requeued message would wait uncounted, and so look consumed.
	hidesRetries routing.Answer

	proof   ackproof.Proof
	askedAt time.Time
	takenAt time.Time // when it first had no ready message
	active  bool      // it was seen to have a consumer, or to shrink
}

// watchTarget is called before the share is sent.
func (t *trial) watchTarget(ctx context.Context, share *trialShare) *targetWatch {
	at := slices.IndexFunc(t.targets, func(w *targetWatch) bool { return w.name == share.name() })
	if at < 0 {
		w := &targetWatch{name: share.name(), observer: t.observerFor(share.from).lookup}
		w.readBaseline(ctx)
		if _, listed := share.from.model(ctx).Queue(w.name.queue); w.hasAPI && listed != routing.Yes {
			t.blind = cmp.Or(t.blind, fmt.Sprintf("the management API has not shown where queue %q sends its failures", w.name.queue))
		}
		w.hidesRetries = w.askAboutRetries(ctx)

		at = len(t.targets)
		t.targets = append(t.targets, w)
	}

	w := t.targets[at]
	w.expires = w.expires || share.to.facts.MessageTTL || share.to.expiring
	return w
}

// readBaseline repeats a failed request, because no reading after the first message can replace it.
func (w *targetWatch) readBaseline(ctx context.Context) {
	for retries := baselineRetries; ; retries-- {
		w.proof.Before, w.hasAPI = w.statistics(ctx)
		if !w.proof.Before.Failed || retries == 0 {
			return
		}

		select {
		case <-ctx.Done():
			return
		case <-time.After(statisticsPoll):
		}
	}
}

func (w *targetWatch) statistics(ctx context.Context) (_ ackproof.Statistics, available bool) {
	if w.observer.broker == nil {
		return ackproof.Statistics{}, false
	}
	return w.observer.broker.AckStatistics(ctx, w.name.queue)
}

func (w *targetWatch) askAboutRetries(ctx context.Context) routing.Answer {
	if w.observer.broker == nil || w.hasAPI {
		return routing.No
	}
	return w.observer.broker.DelaysRetries(ctx, w.name.queue)
}

func (w *targetWatch) sent(ctx context.Context, messages int) {
	d := w.observer.depth(ctx, w.name.queue)
	w.proof.Sent += int64(messages)
	w.proof.SentAt = time.Now()
	w.proof.Ready = d.Ready
	if !d.Counted { // no number of acknowledgements is known to be enough
		w.proof.Ready = math.MaxInt32
	}
}

// poll reports whether there is nothing more to wait for. The wait begins anew when the messages are consumed, since
// they cannot fail before that.
func (w *targetWatch) poll(ctx context.Context, wait time.Duration) (over bool) {
	if w.consumedAt().IsZero() {
		w.ask(ctx)
	}

	since := time.Since(w.proof.SentAt)
	switch consumed := w.consumedAt(); {
	case !consumed.IsZero():
		return time.Since(consumed) > wait
	case !w.hasAPI, w.proof.Before.Failed, !w.active:
		return since > wait
	}
	return !w.proof.Pending(time.Now(), wait) || since > wait+backlogWait
}

func (w *targetWatch) ask(ctx context.Context) {
	// A client that polls with basic.get counts as no consumer, so one is needed only where messages can have expired.
	d := w.observer.depth(ctx, w.name.queue)
	empty := d.Counted && d.Ready == 0
	if w.takenAt.IsZero() && empty && (d.Consumers > 0 || !w.expires) {
		w.takenAt = time.Now()
	}
	w.active = w.active || d.Consumers > 0 || empty || (d.Counted && d.Ready < w.proof.Ready)

	var s ackproof.Statistics
	now := time.Now()
	if w.hasAPI && now.Sub(w.askedAt) >= statisticsPoll {
		w.askedAt = now
		s, _ = w.statistics(ctx)
	}
	w.proof.Observe(now, s, empty)
}

func (w *targetWatch) consumedAt() time.Time {
	if w.hasAPI {
		return w.proof.SettledAt()
	}
	return w.takenAt
}

// doubts says why the target has not passed.
func (w *targetWatch) doubts(wait time.Duration) []string {
	switch {
	case !w.consumedAt().IsZero():
	case w.active && w.proof.Collected() && !w.proof.Fresh():
		return []string{fmt.Sprintf("The statistics of queue %q were not seen to be newer than the trial. "+
			"Use a wait that is longer than the broker's collect_statistics_interval.", w.name.queue)}
	case w.active && w.proof.Collected():
		return []string{fmt.Sprintf("Queue %q was not seen to acknowledge the trial's %s.", w.name.queue, plural.Of(w.proof.Sent, "message")), w.describe()}
	case w.takenAt.IsZero():
		return []string{fmt.Sprintf("Nobody was seen to consume the trial's messages from queue %q within %s.", w.name.queue, wait)}
	}
	return nil
}

func (w *targetWatch) describe() string {
	text := fmt.Sprintf("The consumers of queue %q have acknowledged %s since the trial began. They hold %d unacked, and held %d before.",
		w.name.queue, plural.Of(w.proof.Acked(), "message"), w.proof.Unacked(), w.proof.Before.Unacked)
	if now, before := w.proof.Delayed(), w.proof.Before.Delayed; now+before > 0 {
		text += fmt.Sprintf(" The queue delays %s for a retry, and delayed %d before.", plural.Of(now, "message"), before)
	}
	return text
}
