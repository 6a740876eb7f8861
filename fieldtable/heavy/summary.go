package heavy

import "slices"

// minSummary is the least size of a summary. A full one of this size takes about 1.5 MiB.
const minSummary = 1 << 14

// summary is a Misra-Gries summary of hashes. An estimate is never too high. It is too low by at most the
// counts that the summary has forgotten, divided by size+1. The same holds after a merge.
type summary struct {
	size   int
	counts map[uint64]uint64 // nil until the first add
	sorted []uint64          // scratch
}

func (s *summary) add(hash, n uint64) {
	if s.counts == nil {
		s.counts = map[uint64]uint64{}
	}
	s.counts[hash] += n
	if len(s.counts)-s.size > s.size {
		s.shrink()
	}
}

// shrink subtracts the median from every count, which frees half of the summary at once. More than size
// counts lose the whole amount, and that bounds the error of each.
func (s *summary) shrink() {
	s.sorted = slices.Grow(s.sorted[:0], len(s.counts))
	for _, n := range s.counts {
		s.sorted = append(s.sorted, n)
	}
	slices.Sort(s.sorted)
	median := s.sorted[len(s.sorted)-1-s.size]
	if median == s.sorted[len(s.sorted)-1] { // as with ids, which all have the count 1
		clear(s.counts)
		return
	}
	for hash, n := range s.counts {
		if n <= median {
			delete(s.counts, hash)
		} else {
			s.counts[hash] = n - median
		}
	}
}

func (s *summary) merge(other *summary) {
	if s.counts == nil {
		*s = *other
		return
	}
	for hash, n := range other.counts {
		s.add(hash, n)
	}
}
