package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// restore publishes the originals of an action, and of those that it went on with, to their queue.
func (x *execution) restore(ctx context.Context) (err error) {
	if x.record, err = Find(x.Journal, x.ID); err != nil {
		return err
	}
	here := newRecord(&x.Request)
	if here.VHost != x.record.VHost {
		return UsageError(fmt.Sprintf("action %s was in vhost %q, and this URL names %q", x.record.ID, x.record.VHost, here.VHost))
	}
	p := newPlan(Restore)
	var as sender
	as.name, as.impersonates = x.Broker.User(ctx)
	var own *entry
	for _, id := range append(slices.Clone(x.record.Continues), x.record.ID) {
		if own, err = openEntry(x.Journal, id); err != nil {
			return err
		}
		defer own.close()
		if err := x.planRestore(p, own, as); err != nil {
			return err
		}
	}
	if err := x.checkTargets(ctx, p); err != nil {
		return err
	}
	x.addRestoreNotes(p, here.Broker)
	p.describe(fmt.Sprintf("Action %s: %s of queue %q in vhost %q.", x.record.ID, x.record.Verb, x.record.Queue, x.record.VHost))
	if err := x.confirm(ctx, p); err != nil || x.DryRun || p.Count == 0 {
		return err
	}
	// Until it is replaced, this tells the next restore that one was interrupted.
	x.record.Runs = append(x.record.Runs, Result{Verb: Restore, User: x.User, Error: "interrupted"})
	if err := own.save(&x.record); err != nil {
		return err
	}
	x.report.ID = x.record.ID
	err = x.sendAll(ctx, p)
	x.record.Runs[len(x.record.Runs)-1] = x.summary(err)
	return cmp.Or(err, own.save(&x.record))
}

func (x *execution) planRestore(p *Plan, e *entry, as sender) error {
	states, err := e.states()
	if err != nil {
		return err
	}
	runs := x.record.Runs
	interrupted := len(runs) > 0 && runs[len(runs)-1].Verb == Restore && runs[len(runs)-1].Error != ""
	return e.eachOriginal(func(o original) error {
		planned := 0
		if t := p.targets[x.record.Queue]; t != nil {
			planned = len(t.items)
		}
		if s := states[o.N]; !s.has(done) || s.has(restored) || x.Limit > 0 && planned >= x.Limit {
			return nil
		}
		m, err := e.readOriginal(&o, &x.inbox)
		if err != nil {
			return err
		}
		it := &item{entry: e, original: o, bodyBytes: len(m.Body()), name: nameOf(m), doubtful: interrupted && planned < maxInFlight}
		if out, reason := x.prepare(m, as); reason == "" {
			p.add(it, &out)
		} else {
			p.refused.add(it.name, reason)
		}
		return nil
	})
}

func (x *execution) addRestoreNotes(p *Plan, address string) {
	if t := p.targets[x.record.Queue]; t == nil || len(t.items) == 0 {
		return
	}
	if x.record.Verb != Delete {
		p.notes = append(p.notes, fmt.Sprintf("The copies that were %s remain where they were sent.", x.record.Verb.past()))
	}
	if address != x.record.Broker {
		p.notes = append(p.notes, fmt.Sprintf("The messages were taken at %s, and go to %s.", x.record.Broker, address))
	}
	if !x.record.Finished {
		p.notes = append(p.notes, fmt.Sprintf("The action did not finish, so the last %s that it took may still be in the queue too.",
			plural.Of(maxInFlight, "message")))
	}
}
