package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/action"
)

// The promises of the manual.
const (
	mostDuplicates = 100
	// forgottenAcks is how many applied acknowledgements a crash of the model's broker can undo.
	forgottenAcks = 150
)

var (
	errLost       = errors.New("a message is lost")
	errDuplicates = errors.New("too many duplicates")
	errReport     = errors.New("the report is not true")
	errOrder      = errors.New("the order is not kept")
	errRestore    = errors.New("restore does not undo exactly one action")
)

// growth returns by how much the action has changed these queues.
func (o *outcome) growth(names ...string) tally {
	grown := o.after.tally(names...)
	for _, name := range names {
		grown.add(o.before[name], -1)
		grown.add(o.added[name], -1)
	}
	return grown
}

func (o *outcome) reportSeen() bool { return o.struck != killed && o.struck != powerLost }

// undisturbed reports whether nothing has broken, so that the action must end in good order.
func (o *outcome) undisturbed() bool {
	return slices.Contains([]fault{noFault, interrupted, arrivals, competitor, colleague, declined}, o.struck)
}

func (s *simulation) check(o *outcome) error {
	var err error
	if o.verb == action.Restore {
		err = s.checkRestore(o)
	} else {
		err = cmp.Or(s.checkDuplicates(o), s.checkReport(o), s.checkOrder(o), checkTargets(o))
		s.remember(o)
	}
	return cmp.Or(s.checkLosses(o), err, checkUnchanged(o))
}

// overflowed reports whether the target may have dropped or copied messages where the action could not know.
func (s *simulation) overflowed(o *outcome, overflow string) bool {
	l := s.setup.limit
	return l.overflow == overflow && (l.hidden || overflow != "drop-head") && len(o.after[work]) >= l.messages &&
		(o.verb == action.Move || o.verb == action.Redrive) && !o.dryRun
}

func (s *simulation) checkLosses(o *outcome) error {
	have := o.after.tally(queueNames()...)
	for _, m := range slices.Sorted(maps.Keys(s.owed)) {
		switch {
		case have[m] >= s.owed[m]:
		case !s.overflowed(o, "drop-head"):
			return fmt.Errorf("%w: the queues have %d of message %d, want %d", errLost, have[m], m, s.owed[m])
		case o.reportSeen() && o.err == nil && o.struck != competitor: // an arrival can hide one from the count
			return fmt.Errorf("%w: a hidden limit has dropped message %d, and the action has succeeded", errReport, m)
		default:
			s.owed[m] = have[m]
		}
	}
	return nil
}

// remember notes what a restore will have to undo, and forgives what a confirmed delete has taken.
func (s *simulation) remember(o *outcome) {
	past := &pastAction{id: o.report.ID, removed: tally{}, forgiven: tally{}}
	if past.id == "" {
		return
	}
	gone := o.growth(dlq)
	if o.struck == colleague { // what the colleague has moved is in other
		gone = o.growth(dlq, other)
		past.slack = len(o.before[dlq]) + len(o.added[dlq])
	}
	for m, n := range gone {
		if n < 0 && o.selects(m) {
			past.removed[m] = -n
		}
		if n < 0 && o.selects(m) && o.verb == action.Delete {
			past.forgiven[m] = min(-n, s.owed[m])
			s.owed[m] -= past.forgiven[m]
		}
	}
	if !o.undisturbed() || s.overflowed(o, "reject-publish-dlx") {
		past.slack = o.allowedDuplicates()
	}
	s.actions = append(s.actions, past)
}

func (o *outcome) allowedDuplicates() int {
	if o.struck == brokerCrashes {
		return mostDuplicates + forgottenAcks
	}
	return mostDuplicates
}

func (s *simulation) checkDuplicates(o *outcome) error {
	allowed, copied := 0, s.overflowed(o, "reject-publish-dlx")
	if !o.undisturbed() || copied {
		allowed = o.allowedDuplicates()
	}
	if (o.struck == colleague && o.verb == action.Delete) || (!o.undisturbed() && o.verb == action.Delete) {
		allowed = 0
	}
	grown := o.growth(queueNames()...).sum()
	switch {
	case grown > allowed:
		return fmt.Errorf("%w: %d, where %d are allowed", errDuplicates, grown, allowed)
	case grown > 0 && o.reportSeen() && o.struck != brokerCrashes && !strings.Contains(o.said(), "twice"):
		return fmt.Errorf("%w: it does not mention %d duplicates", errReport, grown)
	}
	return nil
}

func (s *simulation) checkReport(o *outcome) error {
	if !o.reportSeen() || o.struck == colleague || s.overflowed(o, "drop-head") {
		return nil
	}
	left := -o.growth(dlq).sum()
	arrived := o.growth(work, other).sum()
	done := o.report.Done
	if o.verb == action.Delete {
		arrived = left
	}
	if s.overflowed(o, "reject-publish-dlx") {
		left = arrived // copies of the refused ones have come back
	}
	switch {
	case o.undisturbed() && o.struck != declined && o.err != nil:
		return fmt.Errorf("%w: nothing went wrong, and it fails", errReport)
	case o.struck == brokerCrashes && o.err == nil && strings.Contains(o.said(), "as expected"):
		return nil // it crashed after the count
	case o.err == nil && (left != done || arrived != done), o.struck != brokerCrashes && (left < done || arrived < done):
		return fmt.Errorf("%w: %d are called done, %d have left the queue, and %d have arrived", errReport, done, left, arrived)
	case o.err != nil || o.dryRun || o.limit > 0 || o.report.Partial || o.report.Failed > 0:
		return nil
	}
	for _, m := range o.after[dlq] {
		if o.selects(m) && !slices.Contains(o.added[dlq], m) {
			return fmt.Errorf("%w: it has succeeded, and message %d is still in the queue", errReport, m)
		}
	}
	return nil
}

func (s *simulation) checkOrder(o *outcome) error {
	if (!o.undisturbed() && s.setup.quorum) || o.struck == colleague {
		return nil
	}
	before := slices.DeleteFunc(slices.Concat(o.before[dlq], o.added[dlq]), o.selects)
	if after := slices.DeleteFunc(slices.Clone(o.after[dlq]), o.selects); !slices.Equal(before, after) {
		return fmt.Errorf("%w: the others were %v, and are %v", errOrder, before, after)
	}
	return nil
}

func checkTargets(o *outcome) error {
	if o.struck == colleague {
		return nil
	}
	if taken := -o.growth(dlq).sum(); o.limit > 0 && taken > o.limit {
		return fmt.Errorf("%w: %d were taken", errLimit, taken)
	}

	for _, queue := range []string{work, other} {
		for m, n := range o.growth(queue) {
			want := work
			if o.verb == action.Redrive {
				want = m.origin()
			}
			if n > 0 && (queue != want || !o.selects(m)) {
				return fmt.Errorf("%w: message %d is in %s", errTarget, m, queue)
			}
		}
	}
	return nil
}

func checkUnchanged(o *outcome) error {
	claimed := o.reportSeen() && strings.Contains(o.said(), "Nothing was changed")
	if o.struck == colleague || (!claimed && !o.dryRun && o.struck != declined) {
		return nil
	}
	for _, name := range queueNames() {
		for m, n := range o.growth(name) {
			if n != 0 {
				return fmt.Errorf("%w: nothing was to change, and %s has %+d of message %d", errReport, name, n, m)
			}
		}
	}
	return nil
}

func (s *simulation) checkRestore(o *outcome) error {
	past, grown := s.actions[len(s.actions)-1-o.first], o.growth(queueNames()...)
	if o.reportSeen() && o.err == nil && grown.sum() != o.report.Done {
		return fmt.Errorf("%w: %d are called restored, and %d are", errReport, o.report.Done, grown.sum())
	}
	whole := o.reportSeen() && o.err == nil && !o.dryRun && !o.report.Partial
	for m, n := range grown {
		back := min(max(n, 0), past.removed[m])
		past.removed[m] -= back
		past.slack -= n - back
		s.owed[m] += min(back, past.forgiven[m])
		past.forgiven[m] -= min(back, past.forgiven[m])
	}
	switch {
	case past.slack < 0:
		return fmt.Errorf("%w: it has published %d that the action did not take", errRestore, -past.slack)
	case whole && past.removed.sum() > 0:
		return fmt.Errorf("%w: %d that the action took are not back", errRestore, past.removed.sum())
	case !o.undisturbed():
		past.slack += mostDuplicates
	}
	return nil
}
