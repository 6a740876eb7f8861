// Package heavy counts by key in bounded memory, without losing a frequent key.
//
// A table that keeps the first keys it meets loses a frequent key that comes after many rare ones. A table
// that evicts keys loses their counts and payloads. So counting takes up to two passes over the same input:
//
//  1. The first keys get an entry each. Once the table is full, further keys are only hashed, and the hashes
//     are counted in a Misra-Gries summary. If the table never overflows, the result is exact and final.
//  2. [Table.Recount] returns an empty table that admits only the keys with the highest estimates. The input
//     is added again, which gives the exact count and payload of each of these keys.
//
// With a capacity of k and a total count of n, every key whose count exceeds n/(k+1) is kept, in any order of
// input and however it is divided among forks. Up to 32,768 distinct keys the estimates are exact, so the kept
// keys are the k most frequent, and the same in every run.
package heavy

import (
	"cmp"
	"hash/crc32"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
)

// Entry is what a table has of one key.
type Entry[P any] struct {
	Key     string
	Count   uint64
	Payload P
}

// Table counts by key, and keeps a payload for each. A key is any byte string, so a caller can encode any
// number of fields in it. A table belongs to one goroutine; see Fork.
type Table[P any] struct {
	capacity int
	merge    func(into, from *P)
	seed     maphash.Seed
	entries  map[string]*Entry[P]
	unused   []Entry[P] // allocated in blocks
	overflow summary    // the keys without an entry; empty in the second pass
	// chosen has the hashes that the second pass admits, and is nil in the first. Forks share it and only read it.
	chosen map[uint64]struct{}
}

// New returns a table for the first pass. merge adds one payload of a key to another, and may be nil.
func New[P any](capacity int, merge func(into, from *P)) *Table[P] {
	first := Table[P]{capacity: capacity, merge: merge, seed: maphash.MakeSeed()}
	return first.Fork()
}

// Fork returns an empty table of the same pass, for another goroutine. Merge adds its result to t.
func (t *Table[P]) Fork() *Table[P] {
	return &Table[P]{
		capacity: t.capacity, merge: t.merge, seed: t.seed, chosen: t.chosen,
		entries: map[string]*Entry[P]{}, overflow: summary{size: max(t.capacity, minSummary)},
	}
}

// Add counts a key n times, and returns its entry, or nil if the table does not keep the key. A new entry has
// the zero payload. The pointer stays valid, and a caller may raise its Count instead of calling Add again.
// Only a new entry allocates.
func (t *Table[P]) Add(key []byte, n uint64) *Entry[P] {
	e := t.entries[string(key)]
	if e == nil {
		if !t.admit(key, n) {
			return nil
		}
		if len(t.unused) == 0 {
			t.unused = make([]Entry[P], min(len(t.entries)+1, 256))
		}
		e, t.unused = &t.unused[0], t.unused[1:]
		e.Key = string(key)
		t.entries[e.Key] = e
	}
	e.Count += n
	return e
}

// admit reports whether a new key gets an entry. If not, the first pass counts it in the summary.
func (t *Table[P]) admit(key []byte, n uint64) bool {
	if t.chosen != nil {
		_, ok := t.chosen[t.hash(key)]
		return ok
	}
	if len(t.entries) < t.capacity {
		return true
	}
	t.overflow.add(t.hash(key), n)
	return false
}

// hash has a fixed upper half, so that equal estimates are ordered alike in every run. Its lower half is
// seeded, so that a publisher cannot make up many keys that the second pass takes for one.
func (t *Table[P]) hash(key []byte) uint64 {
	return uint64(crc32.ChecksumIEEE(key))<<32 | maphash.Bytes(t.seed, key)>>32
}

// Merge adds another table to t, and takes over its entries: other must not be used again. other is a fork
// of t, or the table whose Recount returned t.
func (t *Table[P]) Merge(other *Table[P]) {
	if len(t.entries) == 0 && (t.chosen == nil) == (other.chosen == nil) {
		t.entries, t.overflow = other.entries, other.overflow
		return
	}
	var key []byte
	for _, e := range other.entries {
		if have := t.entries[e.Key]; have != nil {
			have.Count += e.Count
			if t.merge != nil {
				t.merge(&have.Payload, &e.Payload)
			}
			continue
		}
		key = append(key[:0], e.Key...)
		if t.admit(key, e.Count) {
			t.entries[e.Key] = e
		}
	}
	if t.chosen == nil {
		t.overflow.merge(&other.overflow)
	}
}

// Overflowed reports whether the first pass has met more distinct keys than the capacity. Its counts may then
// be too low, and frequent keys may be missing.
func (t *Table[P]) Overflowed() bool { return t.overflow.counts != nil }

// Recount returns the table for the second pass. t is that of the first, with all its forks merged.
func (t *Table[P]) Recount() *Table[P] {
	estimates := make(map[uint64]uint64, len(t.overflow.counts)+len(t.entries))
	maps.Copy(estimates, t.overflow.counts)
	var key []byte
	for _, e := range t.entries {
		key = append(key[:0], e.Key...)
		estimates[t.hash(key)] += e.Count
	}
	type estimate struct{ hash, count uint64 }
	ranked := make([]estimate, 0, len(estimates))
	for hash, count := range estimates {
		ranked = append(ranked, estimate{hash, count})
	}
	slices.SortFunc(ranked, func(a, b estimate) int {
		return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.hash, b.hash))
	})
	ranked = ranked[:min(len(ranked), t.capacity)]
	second := t.Fork()
	second.chosen = make(map[uint64]struct{}, len(ranked))
	for _, e := range ranked {
		second.chosen[e.hash] = struct{}{}
	}
	return second
}

// Salvage improves a second pass that was cut short with the entries of the first. Both counts of a key may
// be too low, so the higher one is kept.
func (t *Table[P]) Salvage(first *Table[P]) {
	for key, e := range first.entries {
		if have := t.entries[key]; have == nil || have.Count < e.Count {
			t.entries[key] = e
		}
	}
}

// Entries returns the entries, the most frequent first, and equally frequent ones in the order of their keys.
func (t *Table[P]) Entries() []*Entry[P] {
	entries := slices.AppendSeq(make([]*Entry[P], 0, len(t.entries)), maps.Values(t.entries))
	slices.SortFunc(entries, func(a, b *Entry[P]) int {
		if a.Count != b.Count {
			return cmp.Compare(b.Count, a.Count)
		}
		return strings.Compare(a.Key, b.Key)
	})
	return entries
}
