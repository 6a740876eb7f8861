package action

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// trialShare is the part of a trial that goes from one queue to one target.
type trialShare struct {
	from *queueRun
	to   *target
	size int
}

func (s *trialShare) name() targetName { return targetName{s.from.plan.VHost, s.to.queue} }

// items are spread evenly over the messages that are still planned, and can still be sent.
func (s *trialShare) items() (items []*item) {
	all := slices.DeleteFunc(slices.Clone(s.to.items), (*item).overdue)
	if len(all) == 0 { // sending refuses them all, which ends the trial with the reason
		return slices.Clone(s.to.items)
	}

	size := min(s.size, len(all))
	for n := range size {
		items = append(items, all[(2*n+1)*len(all)/(2*size)])
	}
	return items
}

// planTrial gives each target one message, even if that takes more than were asked for.
func planTrial(r *run) *trial {
	t := &trial{run: r}
	t.allot(r.Trial)

	for _, share := range t.shares {
		t.size += share.size
	}
	for _, q := range r.sending() {
		t.blind = cmp.Or(t.blind, blindSpot(q))
	}
	return t
}

// blindSpot looks at every planned message for a drop, since the trial's own may have other routing keys.
func blindSpot(q *queueRun) string {
	for _, to := range q.plan.targets {
		for _, it := range to.items {
			if it.second.dropped {
				return it.second.blind
			}
		}
	}
	return ""
}

// allot replaces the shares by so many messages of the queues that the trial has not sent from yet.
func (t *trial) allot(size int) {
	t.shares = nil
	var candidates []*trialShare
	for _, q := range t.sending() {
		for _, to := range q.plan.targets {
			if len(to.items) > 0 && q.outcome.JournalID == "" {
				candidates = append(candidates, &trialShare{from: q, to: to})
			}
		}
	}

	tried := map[targetName]bool{}
	for _, target := range t.targets {
		tried[target.name] = true
	}
	for _, share := range candidates {
		if !tried[share.name()] {
			tried[share.name()] = true
			share.size = 1
			size--
		}
	}

	for ; size > 0 && len(candidates) > 0; size-- {
		neediest := slices.MinFunc(candidates, func(a, b *trialShare) int {
			return cmp.Compare(a.size*len(b.to.items), b.size*len(a.to.items))
		})
		neediest.size = min(neediest.size+1, len(neediest.to.items))
	}

	t.shares = slices.DeleteFunc(candidates, func(share *trialShare) bool { return share.size == 0 })
	for _, share := range t.shares {
		t.noteBlindSpots(share)
	}
}

func (t *trial) noteBlindSpots(share *trialShare) {
	for _, it := range share.items() {
		t.blind = cmp.Or(t.blind, it.second.blind)
		if !share.from.readWhole && slices.Contains(it.second.rests, share.from.Queue) {
			t.blind = "the queue was not read whole or has other consumers, so what comes back may not be seen"
		}
	}
}

// describe returns the trial's line in the plan.
func (t *trial) describe() string {
	line := fmt.Sprintf("Trial: %s first, spread over the selection. ", plural.Of(t.size, "message"))
	if t.size > t.Trial {
		line = fmt.Sprintf("Trial: %s first, one for each target. ", plural.Of(t.size, "message"))
	}

	switch wait := t.trialWait(); {
	case t.blind != "":
		return line + fmt.Sprintf("A failure could go unnoticed within %s, since %s. The trial therefore stops before the rest.", wait, t.blind)
	case t.ConfirmRest:
		return line + fmt.Sprintf("If consumers take them and none comes back within %s, you are asked about the rest.", wait)
	default:
		return line + fmt.Sprintf("If consumers take them and none comes back within %s, the rest follows.", wait)
	}
}
