package action

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// requeueTimeout is how long a queue may take to count the messages that were requeued.
const requeueTimeout = 3 * time.Second

var (
	errMissing = errors.New("messages are missing from the queue")
	errBack    = errors.New("acknowledged messages may be back in the queue")
)

// recount is what an action has seen of its queue before it requeues the rest.
type recount struct {
	read     source.Status
	expiring bool // a message has an expiration of its own
	// whileHeld is the count just before requeueing. With it, arrivals cannot hide a loss.
	whileHeld Depth
	// intact is false if something has failed after messages were acknowledged. It may have been the broker, which
	// can forget acknowledgements that it has applied.
	intact bool
}

// found reports whether the preflight check knew a risk to apply.
func found(read source.Status, risk source.Risk) bool {
	return slices.ContainsFunc(read.Preflight.Findings, func(f source.Finding) bool { return f.Known && f.Risk == risk })
}

// countSource compares the queue's depth with what the action expects, and says so in the report.
func (x *execution) countSource(ctx context.Context, c *recount) error {
	inspector := x.inspector
	if inspector == nil {
		return nil
	}
	requeued := int64(c.read.Stored) - int64(x.acked) // #nosec G115 -- a count
	want := requeued + int64(c.read.Ready)            // #nosec G115 -- a count
	least := want
	if c.whileHeld.Counted {
		least = max(want, requeued+int64(x.heldLater)+c.whileHeld.Ready)
	}
	now, err := inspector.Depth(ctx, x.Queue)
	// Other consumers take what comes back, so there would be nothing to wait for.
	for start := time.Now(); now.Counted && now.Ready < least && c.read.Consumers == 0 && time.Since(start) < requeueTimeout; {
		time.Sleep(20 * time.Millisecond)
		now, err = inspector.Depth(ctx, x.Queue)
	}
	say := func(format string, args ...any) {
		x.report.Lines = append(x.report.Lines, fmt.Sprintf(format, args...))
	}
	switch {
	case err != nil:
		return fmt.Errorf("queue %q could not be counted afterwards: %w", x.Queue, err)
	case now.Gone:
		say("Queue %q no longer exists. It was expected to have %s.", x.Queue, plural.Of(want, "message"))
		return errMissing
	case !now.Counted || c.read.ObservedAt.IsZero():
		say("Queue %q could not be counted afterwards.", x.Queue)
		return nil
	case now.Ready < least:
		why, explained := x.explainShortfall(ctx, c, now)
		say("%s %s", difference(x.Queue, now.Ready, least), why)
		if !explained {
			return errMissing
		}
		return nil
	case now.Ready > want && !c.intact:
		say("%s Acknowledged messages may be back in it.", difference(x.Queue, now.Ready, want))
		return errBack
	case now.Ready > want && x.deadLettered > 0:
		say("%s Those are copies of refused messages, or have arrived meanwhile.", difference(x.Queue, now.Ready, want))
	case now.Ready > want && c.read.Consumers > 0:
		say("%s Those have arrived meanwhile, or another consumer has requeued them.", difference(x.Queue, now.Ready, want))
	case now.Ready > want:
		say("%s Those have arrived meanwhile.", difference(x.Queue, now.Ready, want))
	default:
		say("%s", difference(x.Queue, now.Ready, want))
	}
	if x.report.ID == "" {
		say("%s", x.unchanged(c.read.Stored > 0 && found(c.read, source.RiskRedeliveryCount)))
	}
	return nil
}

func difference(queue string, found, want int64) string {
	has := fmt.Sprintf("Queue %q has %s ready", queue, plural.Of(found, "message"))
	switch {
	case found < want:
		return fmt.Sprintf("%s, %d fewer than expected.", has, want-found)
	case found > want:
		return fmt.Sprintf("%s, %d more than expected.", has, found-want)
	}
	return has + ", as expected."
}

// explainShortfall names what is known to take messages out of the queue. What is merely possible explains nothing.
func (x *execution) explainShortfall(ctx context.Context, c *recount, now Depth) (why string, explained bool) {
	switch {
	case c.read.Consumers > 0 || now.Consumers > 0 || x.contended:
		return "It has another consumer.", true
	case found(c.read, source.RiskDelayedRetry):
		return "It hides requeued messages for its retry delay.", true
	case found(c.read, source.RiskLowLimit) && c.read.DeliveryCount >= c.read.DeliveryLimit:
		return "It drops or dead-letters messages at its delivery limit.", true
	}
	facts, err := x.Broker.Target(ctx, x.Queue)
	switch {
	case c.expiring || facts.MessageTTL:
		return "Messages expire in it, also while they are held.", true
	case err == nil && (facts.UsageUnknown || roomOf(facts).limited()) && !refusesAtLimit(facts):
		return "It drops its oldest messages at its length limit.", true
	case !facts.LimitKnown:
		return "No TTL, limit or consumer that would explain this was seen, but policies cannot be seen without the management API.", false
	}
	return "No TTL, limit or consumer explains this.", false
}

// unchanged is the last line of a run that has not begun to act, and has found all messages in the queue.
func (x *execution) unchanged(deliveryCounted bool) string {
	text := "Nothing was changed"
	if deliveryCounted {
		text += " but the delivery counts, which reading has raised by one"
	}
	if x.DryRun {
		return text + ": this was a dry run."
	}
	return text + "."
}
