package action

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// interruptedRun is the error of a restore in the journal until that restore ends. The word is a stored format.
const interruptedRun = "interrupted"

// planRestore plans to publish the originals that one action has taken to their queue.
func (q *queueRun) planRestore(ctx context.Context) error {
	found, err := findRecord(q.journal, q.ID)
	if err != nil {
		return err
	}
	if q.entry, q.record, err = openRecord(q.journal, found.ID); err != nil {
		return err
	}

	p := newPlan(Restore, &q.record)
	p.RestoredID, p.RestoredVerb = q.record.ID, string(q.record.Verb)
	if err := q.checkSameBroker(ctx, p); err != nil {
		return err
	}
	if err := q.selectOriginals(ctx, p); err != nil {
		return err
	}

	p.complete()
	q.plan = p
	return nil
}

// checkSameBroker keeps a restore at another broker from marking the messages as restored, after which their
// own broker would never get them.
func (q *queueRun) checkSameBroker(ctx context.Context, p *queuePlan) (err error) {
	was, here := &q.record, newRecord(q.Request, q.broker)
	if here.VHost != was.VHost {
		return UsageError(fmt.Sprintf("action %s was in vhost %q, and this URL names %q", was.ID, was.VHost, here.VHost))
	}
	if here.Cluster, err = q.broker.Cluster(ctx); err != nil {
		return err
	}
	// Each node of a cluster without a cluster_name tells its own name instead, such as rabbit@host.
	nodeNames := strings.Contains(was.Cluster, "@") && strings.Contains(here.Cluster, "@")
	switch named := was.Cluster != "" && here.Cluster != ""; {
	case named && was.Cluster != here.Cluster && !(nodeNames && q.SameBroker):
		text := fmt.Sprintf("action %s was on cluster %q at %s, and %s is cluster %q; to send its messages there, "+
			"use headerglass publish", was.ID, was.Cluster, was.Broker, here.Broker, here.Cluster)
		if nodeNames {
			text += ", or add --same-broker if these are two nodes of one cluster"
		}
		return UsageError(text)
	case here.Broker == was.Broker:
	case named || q.SameBroker:
		p.Warnings = append(p.Warnings, fmt.Sprintf("The messages were taken at %s, and go to %s.", was.Broker, here.Broker))
	default:
		p.question = fmt.Sprintf("The messages were taken at %s, and go to %s. Nothing tells whether that is the same broker.", was.Broker, here.Broker)
	}
	return nil
}

func (q *queueRun) selectOriginals(ctx context.Context, p *queuePlan) error {
	states, err := q.journal.States(q.record.ID)
	if err != nil {
		return err
	}
	var as sender
	as.name, as.impersonates = q.broker.User(ctx)
	// The log is synced before each acknowledgement, so it is whole if it has what the action has reported.
	result := q.record.ownResult()
	cut := result != nil && states.Count(journal.Done) < result.Done
	runs := q.record.Runs
	crashed := len(runs) > 0 && runs[len(runs)-1].Verb == Restore && runs[len(runs)-1].Error == interruptedRun
	var unknown unknownStates
	planned := 0
	rows := newRowKeeper(q.listRules, q.record.Queue)
	err = q.entry.EachOriginal(func(o journal.Original) error {
		if _, lost := slices.BinarySearch(q.record.Lost, o.N); !lost && strings.HasSuffix(q.ID, lostSuffix) {
			return nil
		}

		s := states[o.N]
		isUnknown := !s.Settled() && (cut || result == nil)
		if !isUnknown && (!s.Has(journal.Done) || s.Has(journal.Restored) || q.budget.reached(planned)) {
			return nil
		}
		m, err := q.entry.ReadOriginal(&o, &q.inbox)
		if err != nil {
			return err
		}
		if isUnknown {
			unknown.add(o.N, q.censor.nameOf(m))
			return nil
		}
		it := &item{Original: o, name: q.censor.nameOf(m), repeat: s.Has(journal.Unconfirmed) || (crashed && planned < maxInFlight)}
		if out, reason := q.prepare(ctx, m, q.record.Queue, as); reason == "" {
			rows.keep(m, it, p.add(it, &out))
			planned++
		} else {
			p.Refused.Add(it.name, reason)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := q.checkTargets(ctx, p, q.promised); err != nil {
		return err
	}
	p.rows = rows.first()
	q.addRestoreNotes(p, planned)
	p.Warnings, p.Partial = append(p.Warnings, unknown.notes(cut)...), cut
	return nil
}

func (q *queueRun) addRestoreNotes(p *queuePlan, planned int) {
	r := &q.record
	if planned > 0 && r.Verb != Delete {
		p.Warnings = append(p.Warnings, fmt.Sprintf("The messages that were %s also remain where they were sent.", r.Verb.past()))
	}
	if result := r.ownResult(); planned > 0 && (result == nil || (result.Error != "" && !result.Certain)) {
		p.Warnings = append(p.Warnings, fmt.Sprintf("The action did not finish, so the last %s that it took may still be in the queue too.",
			plural.Of(maxInFlight, "message")))
	}
	if len(r.Continues) > 0 {
		p.Warnings = append(p.Warnings, "What the interrupted runs before it took is not included. Restore those by their own ids: "+
			strings.Join(r.Continues, ", "))
	}
	p.Warnings = append(p.Warnings, p.repeats()...)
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
	why := "The action was interrupted, and unless " + journal.StatesFile + " has lost lines, these never left the queue"
	if cut {
		why = journal.StatesFile + " has lost lines, so these may have been taken"
	}
	var ranges []string
	for _, r := range u.lines {
		ranges = append(ranges, strings.TrimSuffix(fmt.Sprintf("%d-%d", r[0], r[1]), fmt.Sprintf("-%d", r[0])))
	}
	return []string{
		fmt.Sprintf("The state of %s is unknown, so they are not restored. %s: %s", plural.Of(len(u.names), "message"), why, actionplan.Listed(u.names)),
		fmt.Sprintf("They are lines %s of %s, which headerglass publish can send.", strings.Join(ranges, ", "), journal.OriginalsFile),
	}
}
