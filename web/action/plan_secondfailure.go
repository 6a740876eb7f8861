package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// secondFailure is what would become of a redriven message if it failed again.
type secondFailure struct {
	dropped bool
	// rests are the queues in which it would come to rest, and waits the retry queues on its way.
	rests, waits []string
	// blind is why a trial could miss it, or "".
	blind string
}

// forecast finds the second failure of each message of one queue.
type forecast struct {
	q *queueRun
	// byKey has the paths that do not depend on headers, and nil for those that do.
	byKey     map[[2]string]*secondFailure
	movedFrom []string // nil until the journal is read
}

func (f *forecast) of(ctx context.Context, out *outgoing) *secondFailure {
	t := out.trail
	parked := t.message().Parked() && (!t.failure.NamesQueue() || t.failure.Queue == out.queue)
	if parked && f.q.Trial == 0 {
		return nil
	}

	path := f.rejection(ctx, out)
	if f.q.Trial == 0 {
		return path
	}

	var second secondFailure
	if path != nil {
		second = *path
		second.dropped = path.dropped && !parked
	}

	// Where the model does not show the end of its way, the message is expected where it has ended before.
	rejectedThere := slices.ContainsFunc(t.deaths, func(d death) bool { return d.rejected() && d.queue == out.queue })
	switch {
	case second.dropped:
		second.blind = fmt.Sprintf("queue %q drops what its consumer rejects", out.queue)
	case parked, rejectedThere && second.rests == nil:
		second.rests = appendNew(slices.Clone(second.rests), f.earlierHomes()...)
	case second.rests != nil:
	case slices.Contains(f.q.deadLettersTo(ctx, out.queue, t.published("", out.key)), f.q.Queue):
		second.rests = []string{f.q.Queue}
	default:
		second.blind = fmt.Sprintf("neither a dead-letter exchange of queue %q nor a framework is known to bring failures here", out.queue)
	}

	second.blind = cmp.Or(second.blind, f.slowRetries(ctx, out))
	if _, listed := f.q.model(ctx).Queue(out.queue); listed == unknown { // the plan must not promise the rest
		second.blind = cmp.Or(second.blind, acksUnseen)
	}
	return &second
}

func (f *forecast) slowRetries(ctx context.Context, out *outgoing) string {
	switch retries, known := f.q.retryTime(ctx, out.trail, out.queue); {
	case !known:
		return "its retries wait for a time that is not known"
	case retries >= f.q.trialWait():
		return fmt.Sprintf("its retries took %s", retries)
	}
	return ""
}

// earlierHomes returns this queue, and those from which the journal has moved messages to it.
func (f *forecast) earlierHomes() []string {
	if f.movedFrom != nil {
		return f.movedFrom
	}

	here := &f.q.record
	f.movedFrom = []string{here.Queue}
	records, _ := listRecords(f.q.journal)
	for _, r := range slices.Backward(records) {
		if r.Verb == Move && r.sameBroker(here) && r.VHost == here.VHost && slices.Contains(f.movedFrom, r.To) {
			f.movedFrom = appendNew(f.movedFrom, r.Queue)
		}
	}
	return f.movedFrom
}

// rejection returns nil if the model cannot tell where a rejection leads.
func (f *forecast) rejection(ctx context.Context, out *outgoing) *secondFailure {
	model := f.q.model(ctx)
	address := [2]string{out.queue, out.key}
	path, asked := f.byKey[address]
	if !asked {
		path = followRejection(model, out.queue, routing.Message{Key: out.key, Hidden: routing.AnyHeaders})
		if f.byKey == nil || len(f.byKey) >= maxLookups {
			f.byKey = map[[2]string]*secondFailure{}
		}
		f.byKey[address] = path
	}
	if path != nil {
		return path
	}

	headers, _ := wire.ViewContentHeader(out.header).HeaderTable()
	return followRejection(model, out.queue, routing.Message{Key: out.key, Headers: headers})
}

func followRejection(model *routing.Model, target string, m routing.Message) *secondFailure {
	next, complete := model.DeadLetter(target, routing.Rejected, m).Certain()
	if !complete {
		return nil
	}

	path := &secondFailure{dropped: len(next) == 0}
	for _, name := range next {
		queue, _ := model.Queue(name)
		switch {
		case name == target:
		case slices.ContainsFunc(queue.DeadLettering, func(d routing.DeadLettering) bool { return d.HasTTL && d.Exchange.Set }):
			path.waits = append(path.waits, name)
		default:
			path.rests = append(path.rests, name)
		}
	}
	return path
}

// dropWarnings names the targets that would lose a message which fails again.
func (p *queuePlan) dropWarnings() (warnings []string) {
	for _, t := range p.targets {
		dropped := 0
		for _, it := range t.items {
			if it.second != nil && it.second.dropped {
				dropped++
			}
		}

		if dropped > 0 {
			warnings = append(warnings, fmt.Sprintf("A second failure would be dropped (%s): what queue %q rejects reaches no "+
				"dead-letter queue. Only the journal would have those messages then.", plural.Of(dropped, "message"), t.queue))
		}
	}
	return warnings
}
