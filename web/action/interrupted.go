package action

import (
	"errors"
	"slices"
)

// interrupted is what the journal knows from the runs of the same action that did not finish.
//
// Such a run may have had a message confirmed, and have died before the broker got the acknowledgement; a
// broker that crashes can also forget acknowledgements. The message is then still in the queue, and must
// only be removed. But it is known by its fingerprint alone, so with an identical twin around it is
// published again.
type interrupted struct {
	entries []*entry
	records []Record
	// confirmed are the messages without a twin that need not be published again.
	confirmed map[fingerprint]bool
	// doubtful are those that may have been published.
	doubtful map[fingerprint]bool
	// doneWithinLimit counts what runs with the same filter and limit have done.
	doneWithinLimit int
}

func unfinished(journal string, now *Record) (*interrupted, error) {
	all := &interrupted{confirmed: map[fingerprint]bool{}, doubtful: map[fingerprint]bool{}}
	records, _ := List(journal) // without an unreadable one, its messages are published again
	for _, r := range records {
		if r.Finished || !r.sameEffect(now) {
			continue
		}
		e, err := openEntry(journal, r.ID)
		if errors.Is(err, errInUse) { // it is still running, and holds its messages
			continue
		}
		if err == nil {
			all.entries, all.records = append(all.entries, e), append(all.records, r)
			err = all.read(e, &r, now)
		}
		if err != nil {
			all.close()
			return nil, err
		}
	}
	return all, nil
}

func (all *interrupted) read(e *entry, r, now *Record) error {
	states, err := e.states()
	if err != nil {
		return err
	}
	crashed := !slices.ContainsFunc(r.Runs, func(run Result) bool { return run.Verb == r.Verb })
	inFlight := map[string]int{} // by target, since each is sent in its own order
	var into inbox
	x := execution{Request: Request{Verb: r.Verb, To: r.To}, record: *r}
	return e.eachOriginal(func(o original) error {
		switch s := states[o.N]; {
		case s.has(restored): // what is in the queue now is a new message
			delete(all.confirmed, o.Print)
		case s.has(done):
			all.confirmed[o.Print], all.doubtful[o.Print] = !s.has(twin), s.has(twin)
			if r.Filter == now.Filter && r.Limit == now.Limit {
				all.doneWithinLimit++
			}
		case s.has(unconfirmed):
			all.doubtful[o.Print] = true
		case crashed && r.Verb != Delete && !s.has(failed) && !s.has(doneEarlier) && (r.To == "" || inFlight[r.To] < maxInFlight):
			m, err := e.readOriginal(&o, &into)
			if err != nil {
				return err
			}
			out, _ := x.prepare(m, sender{impersonates: true})
			if inFlight[out.queue]++; inFlight[out.queue] <= maxInFlight {
				all.doubtful[o.Print] = true
			}
		}
		return nil
	})
}

func (all *interrupted) ids() (ids []string) {
	for _, r := range all.records {
		ids = append(ids, r.ID)
	}
	return ids
}

// finish records that a later run has completed them.
func (all *interrupted) finish() (err error) {
	for i, e := range all.entries {
		all.records[i].Finished = true
		err = errors.Join(err, e.save(&all.records[i]))
	}
	return err
}

func (all *interrupted) close() {
	for _, e := range all.entries {
		e.close()
	}
}
