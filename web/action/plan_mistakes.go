package action

import (
	"github.com/headerglass/headerglass/fieldtable/source"
)

// countMistaken returns how many planned messages the filter would leave out if its known mistakes were corrected.
//
// A hint is known only once the queue is read, so the messages are read again from the journal. A dry run has none,
// and needs no consent. On a page, the user has seen the hints beside the list, and always confirms.
func (s *selector) countMistaken() (mistaken int, err error) {
	q := s.q
	if q.entry == nil || q.Chosen != nil || s.plan.Count == 0 || q.accepts(source.RiskFilter) {
		return 0, nil
	}

	// No message has the counter before its first redrive, which a scheduled redrive tests for.
	corrections := s.hinter.Corrections(counterHeader)
	if len(corrections) == 0 {
		return 0, nil
	}
	if err := q.entry.Flush(); err != nil {
		return 0, err
	}

	for _, t := range s.plan.targets {
		for _, it := range t.items {
			m, err := q.entry.ReadOriginal(&it.Original, &q.inbox)
			if err != nil {
				return 0, err
			}

			m = q.filtered(m)
			for _, corrected := range corrections {
				if !s.filter.matches(corrected, m) {
					mistaken++
					break
				}
			}
		}
	}
	return mistaken, nil
}
