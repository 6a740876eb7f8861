package action

import (
	"cmp"
	"fmt"
	"slices"
)

// linkRecords tells each queue's record of the whole plan, since a queue with nothing to send gets no record.
func (r *run) linkRecords() {
	if r.Verb == Restore {
		return
	}

	var names, skipped []string
	for _, q := range r.queues {
		names = append(names, cmp.Or(q.Queue, q.part.Name))
		skipped = append(skipped, q.outcome.Skipped.Lines(fmt.Sprintf("of queue %q skipped", q.Queue))...)
	}

	for _, q := range r.sending() {
		q.record.Skipped = skipped
		q.record.Targets = q.plan.Targets()
		q.record.Causes = q.plan.causeNames()
		if r.planID != "" {
			q.record.Plan, q.record.Queues = r.planID, names
		}
	}
}

// sharesLimit reports whether a queue's record must stay unfinished until the whole plan has ended. After a kill in
// the second queue, what the first has sent still counts toward the limit.
func (c *common) sharesLimit() bool { return c.planID != "" && c.budget.limit > 0 }

// finishRecords marks the actions that no later run has to go on with.
func (r *run) finishRecords(err error, partial bool) error {
	if r.Verb == Restore {
		return nil
	}

	certain := !slices.ContainsFunc(r.queues, func(q *queueRun) bool { return !q.certain() })
	var ids []string
	for _, q := range r.queues {
		if certain && r.sharesLimit() && q.outcome.JournalID != "" {
			ids = append(ids, q.outcome.JournalID)
		}
		if !r.sharesLimit() && q.plan != nil && q.err == nil && q.certain() && !q.partial() {
			ids = append(ids, q.earlier.continued...)
		}
	}

	if certain && err == nil && (!partial || r.budget.reached(0)) {
		ids = appendNew(ids, r.budget.continued...)
	}
	return markFinished(r.journal, ids)
}
