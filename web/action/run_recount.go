package action

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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

// recount compares a queue's depth with what an action expects after it has requeued the rest.
type recount struct {
	*lookup
	*holding
	queue string
	// whileHeld is the count just before requeueing. With it, arrivals cannot hide a loss.
	whileHeld Depth
	// intact is false if something has failed after messages were acknowledged. It may have been the broker, which
	// can forget acknowledgements that it has applied.
	intact       bool
	deadLettered int          // see courier
	cameBack     *returnCount // nil unless messages were redriven

	lines []string
	// accounted says that the queue was counted, and has every message that was requeued.
	accounted bool
	ready     int64 // at that count
}

// found reports whether the preflight check knew a risk to apply.
func found(read source.Status, risk source.Risk) bool {
	return slices.ContainsFunc(read.Preflight.Findings, func(f source.Finding) bool { return f.Known && f.Risk == risk })
}

func (c *recount) run(ctx context.Context) error {
	requeued := int64(c.read.Stored) - int64(c.acked) // #nosec G115 -- a count
	want := requeued + int64(c.read.Ready)            // #nosec G115 -- a count
	least := want
	if c.whileHeld.Counted {
		least = max(want, requeued-c.requeuedEarly()+int64(c.heldLater)+c.whileHeld.Ready)
	}
	now, err := c.broker.Depth(ctx, c.queue)
	// Other consumers take what comes back, so there would be nothing to wait for.
	for start := time.Now(); now.Counted && now.Ready < least && c.read.Consumers == 0 && time.Since(start) < requeueTimeout; {
		time.Sleep(20 * time.Millisecond)
		now, err = c.broker.Depth(ctx, c.queue)
	}
	say := func(format string, args ...any) {
		c.lines = append(c.lines, fmt.Sprintf(format, args...))
	}
	switch {
	case err != nil:
		return fmt.Errorf("queue %q could not be counted afterwards: %w", c.queue, err)
	case now.Gone:
		say("Queue %q no longer exists. It was expected to have %s.", c.queue, plural.Of(want, "message"))
		return errMissing
	case !now.Counted || c.read.ObservedAt.IsZero():
		say("Queue %q could not be counted afterwards.", c.queue)
		return nil
	case now.Ready < least:
		why, explained := c.explainShortfall(ctx, now)
		say("%s %s", difference(c.queue, now.Ready, least), why)
		if !explained {
			return errMissing
		}
		return nil
	case now.Ready > want && !c.intact:
		say("%s Acknowledged messages may be back in it.", difference(c.queue, now.Ready, want))
		return errBack
	case now.Ready > want && c.deadLettered > 0:
		say("%s Those are duplicates of refused messages, or have arrived meanwhile.", difference(c.queue, now.Ready, want))
		if c.cameBack != nil {
			say("%s", c.cameBack.describe(now.Ready-want))
		}
	case now.Ready > want && c.cameBack != nil:
		say("%s %s", difference(c.queue, now.Ready, want), c.cameBack.describe(now.Ready-want))
		if c.read.Consumers > 0 {
			say("Another consumer of the queue may have requeued messages too.")
		}
	case now.Ready > want && c.read.Consumers > 0:
		say("%s Those have arrived meanwhile, or another consumer has requeued them.", difference(c.queue, now.Ready, want))
	case now.Ready > want:
		say("%s Those have arrived meanwhile.", difference(c.queue, now.Ready, want))
	default:
		say("%s", difference(c.queue, now.Ready, want))
	}
	c.accounted = true
	c.ready = now.Ready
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
	return has + asExpected
}

const asExpected = ", as expected."

// addTo returns the lines of a queue's earlier counts, followed by those of c. A redrive of several queues reads and
// counts each twice. The first count is kept only if it was wrong, because its depth is out of date after the second.
func (c *recount) addTo(earlier []string) []string {
	outdated := func(line string) bool { return len(c.lines) > 0 && strings.HasSuffix(line, asExpected) }
	return append(slices.DeleteFunc(slices.Clone(earlier), outdated), c.lines...)
}

// explainShortfall names what is known to take messages out of the queue. What is merely possible explains nothing.
func (c *recount) explainShortfall(ctx context.Context, now Depth) (why string, explained bool) {
	switch {
	case c.read.Consumers > 0 || now.Consumers > 0 || c.contended:
		return "It has another consumer.", true
	case found(c.read, source.RiskDelayedRetry):
		return "It hides requeued messages for its retry delay.", true
	case c.lastDeliveries.atRisk() > 0:
		return "It drops or dead-letters messages at its delivery limit.", true
	}
	facts, err := c.broker.Target(ctx, c.queue)
	switch {
	case c.expiring || facts.MessageTTL:
		return "Messages expire in it, also while they are held.", true
	case err == nil && (facts.UsageUnknown || roomOf(facts).limited()) && !refusesAtLimit(facts):
		return "It drops its oldest messages at its length limit.", true
	case c.requeuedEarly() > 0:
		return "No TTL, limit or consumer was seen, but a client may have taken messages that were requeued during the action.", false
	case !facts.LimitKnown:
		return "No TTL, limit or consumer that would explain this was seen, but policies cannot be seen without the management API.", false
	}
	return "No TTL, limit or consumer explains this.", false
}
