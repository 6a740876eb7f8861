package action

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// interruptedRun is the error of a restore in the journal until that restore ends.
const interruptedRun = "interrupted"

// restore publishes the originals that one action has taken to their queue.
func (x *execution) restore(ctx context.Context) error {
	found, err := x.journal.find(x.ID)
	if err != nil {
		return err
	}
	if x.entry, x.record, err = x.journal.open(found.ID); err != nil {
		return err
	}
	defer x.entry.close()
	p := newPlan(Restore)
	if err := x.checkSameBroker(ctx, p); err != nil {
		return err
	}
	if err := x.planRestore(ctx, p); err != nil {
		return err
	}
	p.describe(fmt.Sprintf("Action %s: %s of queue %q in vhost %q.", x.record.ID, x.record.Verb, x.record.Queue, x.record.VHost))
	if err := x.confirm(ctx, p); err != nil || x.DryRun || p.Count == 0 {
		x.report.Lines = []string{x.unchanged(false)}
		return err
	}
	x.record.Runs = append(x.record.Runs, Result{Verb: Restore, User: x.User, Error: interruptedRun})
	if err := x.entry.save(&x.record); err != nil {
		return err
	}
	x.report.ID = x.record.ID
	err = x.sendAll(ctx, p)
	x.summarize()
	x.record.Runs[len(x.record.Runs)-1] = x.result(err)
	return cmp.Or(err, x.entry.save(&x.record))
}

// checkSameBroker keeps a restore at another broker from marking the messages as restored, after which their
// own broker would never get them.
func (x *execution) checkSameBroker(ctx context.Context, p *Plan) (err error) {
	was, here := &x.record, newRecord(&x.Request)
	if here.VHost != was.VHost {
		return UsageError(fmt.Sprintf("action %s was in vhost %q, and this URL names %q", was.ID, was.VHost, here.VHost))
	}
	if here.Cluster, err = x.cluster(ctx); err != nil {
		return err
	}
	// Each node of a cluster without a cluster_name tells its own name instead, such as rabbit@host.
	nodeNames := strings.Contains(was.Cluster, "@") && strings.Contains(here.Cluster, "@")
	switch named := was.Cluster != "" && here.Cluster != ""; {
	case named && was.Cluster != here.Cluster && !(nodeNames && x.SameBroker):
		text := fmt.Sprintf("action %s was on cluster %q at %s, and %s is cluster %q; to copy its messages there, "+
			"use headerglass publish", was.ID, was.Cluster, was.Broker, here.Broker, here.Cluster)
		if nodeNames {
			text += ", or add --same-broker if these are two nodes of one cluster"
		}
		return UsageError(text)
	case here.Broker == was.Broker:
	case named || x.SameBroker:
		p.notes = append(p.notes, fmt.Sprintf("The messages were taken at %s, and go to %s.", was.Broker, here.Broker))
	default:
		p.Question = fmt.Sprintf("The messages were taken at %s, and go to %s. Nothing tells whether that is the same broker.", was.Broker, here.Broker)
	}
	return nil
}

func (x *execution) planRestore(ctx context.Context, p *Plan) error {
	states, err := x.journal.states(x.record.ID)
	if err != nil {
		return err
	}
	var as sender
	as.name, as.impersonates = x.Broker.User(ctx)
	// The log is synced before each acknowledgement, so it is whole if it has what the action has reported.
	result := x.record.ownResult()
	cut := result != nil && states.count(done) < result.Done
	runs := x.record.Runs
	crashed := len(runs) > 0 && runs[len(runs)-1].Verb == Restore && runs[len(runs)-1].Error == interruptedRun
	var unknown unknownStates
	planned := 0
	err = x.entry.eachOriginal(func(o original) error {
		s := states[o.N]
		isUnknown := !s.settled() && (cut || result == nil)
		if !isUnknown && (!s.has(done) || s.has(restored) || (x.Limit > 0 && planned >= x.Limit)) {
			return nil
		}
		m, err := x.entry.readOriginal(&o, &x.inbox)
		if err != nil {
			return err
		}
		if isUnknown {
			unknown.add(o.N, x.censor.nameOf(m))
			return nil
		}
		it := &item{original: o, name: x.censor.nameOf(m), repeat: s.has(unconfirmed) || (crashed && planned < maxInFlight)}
		if out, reason := x.prepare(ctx, m, x.record.Queue, as); reason == "" {
			p.add(it, &out)
			planned++
		} else {
			p.refused.add(it.name, reason)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := x.checkTargets(ctx, p); err != nil {
		return err
	}
	x.addRestoreNotes(p, planned)
	p.notes, p.partial = append(p.notes, unknown.notes(cut)...), cut
	return nil
}

func (x *execution) addRestoreNotes(p *Plan, planned int) {
	r := &x.record
	if planned > 0 && r.Verb != Delete {
		p.notes = append(p.notes, fmt.Sprintf("The copies that were %s remain where they were sent.", r.Verb.past()))
	}
	if result := r.ownResult(); planned > 0 && (result == nil || result.Error != "") {
		p.notes = append(p.notes, fmt.Sprintf("The action did not finish, so the last %s that it took may still be in the queue too.",
			plural.Of(maxInFlight, "message")))
	}
	if len(r.Continues) > 0 {
		p.notes = append(p.notes, "What the interrupted runs before it took is not included. Restore those by their own ids: "+
			strings.Join(r.Continues, ", "))
	}
	p.notes = append(p.notes, p.repeats()...)
}

// unknownStates are the originals of which the log says nothing.
type unknownStates struct {
	names []string
	lines [][2]int // of originalsFile, as ranges, since there may be too many to list their names
}

func (u *unknownStates) add(line int, name string) {
	u.names = append(u.names, name)
	if n := len(u.lines); n > 0 && u.lines[n-1][1] == line-1 {
		u.lines[n-1][1] = line
	} else {
		u.lines = append(u.lines, [2]int{line, line})
	}
}

func (u *unknownStates) notes(cut bool) []string {
	if len(u.names) == 0 {
		return nil
	}
	why := "The action was interrupted, and unless " + statesFile + " has lost lines, these never left the queue"
	if cut {
		why = statesFile + " has lost lines, so these may have been taken"
	}
	var ranges []string
	for _, r := range u.lines {
		ranges = append(ranges, strings.TrimSuffix(fmt.Sprintf("%d-%d", r[0], r[1]), fmt.Sprintf("-%d", r[0])))
	}
	return []string{
		fmt.Sprintf("The state of %s is unknown, so they are not restored. %s: %s", plural.Of(len(u.names), "message"), why, listed(u.names)),
		fmt.Sprintf("They are lines %s of %s, which headerglass publish can send.", strings.Join(ranges, ", "), originalsFile),
	}
}
