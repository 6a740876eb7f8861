package action

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/plural"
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
	published map[fingerprint]int
	// doneWithinLimit counts what continued runs with the same limit have done.
	doneWithinLimit int
}

// unfinished leaves out a run that cannot be read, or that is still going on.
func (j journal) unfinished(now *Record) *interrupted {
	all := &interrupted{published: map[fingerprint]int{}}
	records, _ := j.list()
	for _, r := range records {
		if r.Finished || !r.sameEffect(now) {
			continue
		}
		if e, r, err := j.open(r.ID); err == nil {
			all.read(e, &r, now)
			e.close()
		}
	}
	return all
}

func (all *interrupted) read(e *entry, r, now *Record) {
	states, err := e.states(r.ID)
	if err != nil {
		return
	}
	if r.Filter == now.Filter {
		all.continued = append(all.continued, r.ID)
		if r.Limit > 0 && r.Limit == now.Limit {
			all.doneWithinLimit += states.count(done) - states.count(restored)
		}
	}
	if r.Verb == Delete {
		return
	}
	inFlight := map[string]int{} // by target, since each is sent in its own order
	_ = e.eachOriginal(func(o original) error {
		switch s := states[o.N]; {
		case s.has(done), s.has(unconfirmed):
			all.published[o.Print]++
		case !s.settled() && r.ownResult() == nil && (r.To == "" || inFlight[r.To] < maxInFlight):
			target := cmp.Or(r.To, e.targetOf(&o))
			inFlight[target]++
			if inFlight[target] <= maxInFlight {
				all.published[o.Print]++
			}
		}
		return nil
	})
}

// mayHavePublished reports true for as many messages with this fingerprint as may have been published.
func (all *interrupted) mayHavePublished(sum fingerprint) bool {
	if all.published[sum] == 0 {
		return false
	}
	all.published[sum]--
	return true
}

func (all *interrupted) notes(p *Plan) (notes []string) {
	if n := len(all.continued); n > 0 {
		notes = append(notes, fmt.Sprintf("This goes on with the interrupted action %s.", all.continued[n-1]))
	}
	if all.doneWithinLimit > 0 {
		notes = append(notes, fmt.Sprintf("The limit includes the %s that it has %s.", plural.Of(all.doneWithinLimit, "message"), p.Verb.past()))
	}
	return append(notes, p.repeats()...)
}

// repeats names the planned messages that may then be in their target twice.
func (p *Plan) repeats() []string {
	names := p.named(func(it *item) bool { return it.repeat })
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("An interrupted run may have published %s like these, which are published again: %s",
		plural.Of(len(names), "message"), listed(names))}
}

// finish records that a later run has completed the continued ones.
func (all *interrupted) finish(j journal) (err error) {
	for _, id := range all.continued {
		e, r, unopened := j.open(id)
		if unopened != nil { // it is being restored, or was deleted
			continue
		}
		r.Finished = true
		err = errors.Join(err, e.save(&r))
		e.close()
	}
	return err
}
