package action

import (
	"cmp"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// interrupted is what the journal knows from earlier runs with the same effect that did not finish.
//
// It never decides what is published or removed. A message with the fingerprint of one that such a run has
// published may be that message, whose acknowledgement was lost. It may as well be its twin, or the published
// copy that somebody has moved back, and then it is the only one. So it is published again, and only named.
type interrupted struct {
	// continued are the ids of the runs that also had the same filter.
	continued []string
	// published counts, by fingerprint, the messages that the runs have or may have published.
	published map[journal.Fingerprint]int
}

// unfinished leaves out a run that cannot be read, or that is still going on.
func unfinished(j journal.Journal, now *Record) *interrupted {
	all := &interrupted{published: map[journal.Fingerprint]int{}}
	records, _ := listRecords(j)
	for _, r := range records {
		if r.Finished || !r.sameEffect(now) {
			continue
		}
		if e, r, err := openRecord(j, r.ID); err == nil {
			all.read(e, &r, now)
			e.Close()
		}
	}
	return all
}

func (all *interrupted) read(e *journal.Entry, r, now *Record) {
	states, err := e.States(r.ID)
	if err != nil {
		return
	}
	if r.Filter == now.Filter {
		all.continued = append(all.continued, r.ID)
	}
	if r.Verb == Delete {
		return
	}
	inFlight := map[string]int{} // by target, since each is sent in its own order
	_ = e.EachOriginal(func(o journal.Original) error {
		switch s := states[o.N]; {
		case s.Has(journal.Done), s.Has(journal.Unconfirmed):
			all.published[o.Print]++
		case !s.Settled() && r.ownResult() == nil && (r.To == "" || inFlight[r.To] < maxInFlight):
			target := cmp.Or(r.To, e.TargetOf(&o))
			inFlight[target]++
			if inFlight[target] <= maxInFlight {
				all.published[o.Print]++
			}
		}
		return nil
	})
}

// mayHavePublished reports true for as many messages with this fingerprint as may have been published.
func (all *interrupted) mayHavePublished(sum journal.Fingerprint) bool {
	if all.published[sum] == 0 {
		return false
	}
	all.published[sum]--
	return true
}

func (all *interrupted) notes(p *queuePlan) (notes []string) {
	if n := len(all.continued); n > 0 {
		notes = append(notes, fmt.Sprintf("This goes on with the interrupted action %s.", all.continued[n-1]))
	}
	return append(notes, p.repeats()...)
}

// repeats names the planned messages that may then be in their target twice.
func (p *queuePlan) repeats() []string {
	names := p.named(func(it *item) bool { return it.repeat })
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("An interrupted run may have published %s like these, which are published again: %s",
		plural.Of(len(names), "message"), actionplan.Listed(names))}
}
