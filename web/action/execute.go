package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// maxInFlight is how many messages may be published while the journal does not yet have their confirms.
// It is therefore the most that one crash can make a second run publish again.
const maxInFlight = 100

// execution is one run of a request.
type execution struct {
	Request
	report *Report
	record Record
	entry  *entry // nil in a dry run, and for Restore
	held   Held   // nil for Restore
	inbox  inbox

	failures refusals
	// again are the messages that may now be in their target twice, and unsure those that may be there once.
	again, unsure []string
}

// carryOut acts on the plan of a redrive, a move or a delete.
func (x *execution) carryOut(ctx context.Context, p *Plan, held Held, earlier *interrupted) error {
	x.held, x.record.Planned, x.record.Refused, x.record.Continues = held, p.Count, p.refused.lines("could not go"), earlier.ids()
	var twins []*item
	for _, t := range p.targets {
		for _, it := range t.items {
			if it.state == twin {
				twins = append(twins, it)
			}
		}
	}
	if err := x.entry.begin(&x.record, twins); err != nil {
		return err
	}
	x.report.ID = x.record.ID
	err := x.remove(ctx, p.sentBefore, doneEarlier)
	if err == nil {
		err = x.sendAll(ctx, p)
	}
	// Unless it is certain what was published and acknowledged, the next run has to go on with this one.
	syncErr := held.Sync()
	x.record.Finished = syncErr == nil && len(x.unsure) == 0 && (err == nil || stopped(err))
	x.record.Runs = append(x.record.Runs, x.summary(cmp.Or(err, syncErr)))
	saveErr := x.entry.save(&x.record)
	if saveErr == nil && err == nil && x.record.Finished && !p.partial {
		saveErr = earlier.finish()
	}
	return cmp.Or(err, syncErr, saveErr)
}

// summary completes the report, and returns the same for the journal.
func (x *execution) summary(err error) Result {
	r := x.report
	r.Failed += x.failures.total
	r.Lines = append(x.failures.lines("failed, and nothing was removed"), fmt.Sprintf("%s %s.", plural.Of(r.Done, "message"), x.Verb.past()))
	if len(x.again) > 0 {
		r.Lines = append(r.Lines, "The interrupted run may have published these too: "+strings.Join(x.again, ", "))
	}
	if len(x.unsure) > 0 {
		r.Lines = append(r.Lines, "These were sent but not confirmed, so running it again may publish them twice: "+strings.Join(x.unsure, ", "))
	}
	result := Result{Verb: x.Verb, User: x.User, Ended: time.Now(), Done: r.Done, Failed: r.Failed, Lines: r.Lines}
	if err != nil {
		result.Error = err.Error()
	}
	return result
}

func (x *execution) sendAll(ctx context.Context, p *Plan) error {
	for _, queue := range slices.Sorted(maps.Keys(p.targets)) {
		var err error
		if t := p.targets[queue]; x.Verb == Delete {
			err = x.remove(ctx, t.items, done)
		} else {
			err = x.sendTo(ctx, queue, t)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// remove acknowledges messages without publishing them.
func (x *execution) remove(ctx context.Context, items []*item, as state) error {
	size, start := 1000, time.Now()
	if x.Rate > 0 {
		size = int(min(x.Rate/10, 999)) + 1
	}
	for i := 0; i < len(items); i += size {
		if x.Rate > 0 {
			select {
			case <-ctx.Done():
			case <-time.After(time.Until(start.Add(time.Duration(float64(i) / x.Rate * float64(time.Second))))):
			}
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		batch := items[i:min(i+size, len(items))]
		for _, it := range batch {
			it.state = as
		}
		if err := x.settle(batch); err != nil {
			return err
		}
	}
	return nil
}

// settle syncs the new states of messages to the journal, and only then acknowledges those that are done.
func (x *execution) settle(items []*item) error {
	if err := logStates(items); err != nil {
		return err
	}
	var tags []uint64
	for _, it := range items {
		if it.state == done || it.state == doneEarlier || it.state == restored {
			tags = append(tags, it.tag)
		}
	}
	if x.report.Done += len(tags); x.Progress != nil {
		x.Progress(x.report.Done + x.failures.total)
	}
	if x.held == nil {
		return nil
	}
	return x.held.Ack(tags)
}

// sendTo publishes the messages for one queue. Targets are never mixed: a basic.return does not name its
// message, and two that differ only in their target could be taken for each other.
func (x *execution) sendTo(ctx context.Context, queue string, t *target) error {
	route := Route{Queue: queue, OwnExchange: t.ownExchange, Owner: x.record.ID, Rate: x.Rate, InFlight: maxInFlight}
	if len(x.record.Continues) > 0 {
		route.Owner = x.record.Continues[0]
	}
	for items := t.items; len(items) > 0; {
		rejected, err := x.publish(ctx, route, items)
		items = slices.DeleteFunc(items, func(it *item) bool { return it.state != "" && it.state != twin })
		if errors.Is(err, ErrNoRoute) {
			for _, it := range items {
				x.failures.add(it.name, err.Error())
			}
			return nil
		}
		if !rejected {
			return err
		}
	}
	return nil
}

type settlement struct {
	*item
	Outcome
}

// publish sends messages over one connection. rejected reports that the broker closed it because of one
// message, so that the others can go over the next.
func (x *execution) publish(parent context.Context, route Route, items []*item) (rejected bool, err error) {
	ctx, stop := context.WithCancelCause(parent)
	defer stop(nil)
	route.Blocked = func(reason string) { // what is held here may be the cause
		stop(fmt.Errorf("%w: the broker has blocked publishing (%s)", ErrStopped, reason))
	}
	// A message takes a slot before it is sent, and frees it when its outcome is in the journal.
	slots, outcomes := make(chan struct{}, maxInFlight), make(chan settlement, maxInFlight)
	var settling sync.WaitGroup
	var ended atomic.Bool
	settling.Go(func() { rejected = x.settleAll(outcomes, slots, stop) })
	err = x.Broker.Send(ctx, route, func(yield func(Message) bool) {
		for _, it := range items {
			select {
			case slots <- struct{}{}:
			case <-ctx.Done():
			}
			if ctx.Err() != nil || ended.Load() {
				return
			}
			out, err := x.load(it)
			if err != nil {
				stop(err)
			}
			if err != nil || !yield(out.publication(route.OwnExchange)) {
				return
			}
		}
	}, func(o Outcome) {
		if o.Fate == Unsent {
			ended.Store(true)
		}
		outcomes <- settlement{items[o.Index], o}
	})
	close(outcomes)
	if settling.Wait(); ctx.Err() != nil {
		return false, context.Cause(ctx)
	}
	return rejected, err
}

// load reads a message back from the journal, so that nothing is published that is not in it.
func (x *execution) load(it *item) (outgoing, error) {
	m, err := it.entry.readOriginal(&it.original, &x.inbox)
	if err != nil {
		return outgoing{}, err
	}
	out, reason := x.prepare(m, sender{impersonates: true}) // the plan has checked the user
	if reason != "" {
		return out, fmt.Errorf("message %s of the plan cannot go: %s", it.name, reason)
	}
	return out, nil
}

// settleAll settles outcomes in batches, one sync for as many as have arrived, until the channel is closed.
func (x *execution) settleAll(outcomes <-chan settlement, slots <-chan struct{}, stop context.CancelCauseFunc) (rejected bool) {
	var batch []*item
	taken := 0
	for o := range outcomes {
		if taken, rejected = taken+1, rejected || o.Fatal; o.Fate != Unsent {
			x.note(o)
			batch = append(batch, o.item)
		}
		if len(outcomes) > 0 {
			continue
		}
		if err := x.settle(batch); err != nil {
			stop(err)
		}
		for batch = batch[:0]; taken > 0; taken-- {
			<-slots
		}
	}
	return rejected
}

func (x *execution) note(o settlement) {
	restoring := x.Verb == Restore
	switch o.Fate {
	case Confirmed:
		if o.state = done; restoring {
			o.state = restored
		}
		if o.doubtful && len(x.again) < 10*maxInFlight {
			x.again = append(x.again, o.name)
		}
	case Unknown:
		o.state, x.unsure = unconfirmed, append(x.unsure, o.name)
		if o.Fatal {
			x.failures.add(o.name, o.Reason)
		}
	default:
		o.state = failed
		x.failures.add(o.name, o.Reason)
	}
}
