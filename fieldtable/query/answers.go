package query

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// answers decides the messages of sealed segments by the plan of a filter. It belongs to one
// goroutine.
type answers struct {
	plan  plan
	union truths          // that look found
	asks  []*columnReader // what the plan asks
	// Memory of all, candidates and every.
	truths        []truths
	some, indexes []int32
	dictionaries  []*planColumn
	// answered counts the messages that were not looked at because of a column.
	answered uint64

	cache  matchCache
	cached cachedMatches // of the segment that look was called with last; nil: the plan has answered
}

// mostColumns is how many columns a filter may ask. With more names, one pass over each message
// finds all of them sooner than a pass for each.
const mostColumns = 16

// answers returns those of x's filter. They are nil where it would ask too many columns, or none
// and shapes do not settle it, unless its matches can be cached.
func (r *PageRequest) answers(x *Matcher, s archive.Snapshot, columns archive.Columns) *answers {
	if r.plain {
		return nil
	}
	p := planner{matcher: x, request: r, snapshot: s, columns: columns}
	a := &answers{plan: p.plan(x.filter.root), cache: r.matchCache(x, columns)}
	a.asks = p.readers
	settled := x.filter.MatchesAll() || x.shaped && x.filter.byShape
	if n := len(a.asks); n > mostColumns || n == 0 && !settled && !p.damage && !p.indexed && !p.marks {
		if !a.cache.enabled() {
			return nil
		}
		a.plan, a.asks = p.byShape(x.filter.root), nil
	}
	return a
}

// look finds the columns for t. some is false where none of its messages can match. ok is false
// where the segment still grows.
func (a *answers) look(t *stretch) (some, ok bool) {
	if a == nil || !t.segment.Sealed() {
		return false, false
	}
	if a.cached = a.cache.get(t.segment); a.cached != nil {
		a.union = a.cached.union()
	} else {
		a.union = a.plan.look(t)
	}
	return a.union&isYes != 0, true
}

// all returns the truths of all messages of the segment that look was called with last. They are
// valid until the next call. Where one has isOpen, the message has to be read.
func (a *answers) all(t *stretch) []truths {
	n := t.segment.Len()
	a.truths = slices.Grow(a.truths[:0], n)[:n]
	switch {
	case a.cached != nil:
		a.cached.fill(a.truths)
	case a.union == isYes:
		fillWith(a.truths, isYes)
	default:
		a.plan.fill(a.truths)
	}
	return a.truths
}

// candidates returns the indexes of the messages of t that may match by their truths, ascending.
// They are valid until the next call.
func (a *answers) candidates(t *stretch, all []truths) []int32 {
	a.some = slices.Grow(a.some[:0], len(all))
	some, n := a.some[:len(all)], uint64(0)
	lo := t.lo
	for i, truth := range all[lo:t.hi] {
		some[n] = int32(lo + i)
		n += truth.yes()
	}
	return some[:n]
}

// sift is all and candidates for who needs the truths of the candidates only. The most usual filters are conditions on
// dictionaries, joined by AND. For them it takes one pass over the segment, and reads no codes once no candidate is left.
func (a *answers) sift(t *stretch) (all []truths, candidates []int32) {
	if a.cached != nil {
		return a.siftCached(t)
	}
	var ok bool
	if a.dictionaries, ok = appendDictionaries(a.dictionaries[:0], a.plan); !ok || len(a.dictionaries) == 0 {
		all = a.all(t)
		return all, a.candidates(t, all)
	}

	slices.SortStableFunc(a.dictionaries, func(x, y *planColumn) int { return cmp.Compare(x.mayMatch(), y.mayMatch()) })
	all, candidates = a.siftFirst(t, a.dictionaries[0])
	for _, p := range a.dictionaries[1:] {
		if len(candidates) == 0 {
			break
		}
		codes := p.column.Codes()
		candidates = slices.DeleteFunc(candidates, func(i int32) bool {
			all[i] = andOpen(all[i], p.byCode[codes[i]])
			return all[i]&isYes == 0
		})
	}
	return all, candidates
}

// appendDictionaries appends the conditions that p joins by AND. ok is false unless each has a dictionary.
func appendDictionaries(dst []*planColumn, p plan) (_ []*planColumn, ok bool) {
	switch p := beneathIndex(p).(type) {
	case *planColumn:
		return append(dst, p), p.column != nil && !p.column.Keyed()
	case *planJunction:
		ok = !p.or
		for i := 0; i < p.looked && ok; i++ {
			if p.truths[i] != isYes {
				dst, ok = appendDictionaries(dst, p.of[i])
			}
		}
	}
	return dst, ok
}

func (a *answers) siftFirst(t *stretch, p *planColumn) (all []truths, candidates []int32) {
	codes, byCode := p.column.Codes(), p.byCode
	a.truths, a.some = slices.Grow(a.truths[:0], len(codes)), slices.Grow(a.some[:0], len(codes))
	all, candidates = a.truths[:len(codes)], a.some[:len(codes)]
	lo, n := t.lo, uint64(0)
	for i, code := range codes[lo:t.hi] {
		candidates[n] = int32(lo + i)
		n += byCode[code].yes()
	}
	for _, i := range candidates[:n] {
		all[i] = byCode[codes[i]]
	}
	return all, candidates[:n]
}

func (a *answers) siftCached(t *stretch) (all []truths, candidates []int32) {
	a.truths = slices.Grow(a.truths[:0], t.segment.Len())
	all = a.truths[:t.segment.Len()]
	a.some = a.some[:0]
	for i, truth := range a.cached.each {
		if i >= t.lo && i < t.hi {
			all[i] = truth
			a.some = append(a.some, int32(i)) // #nosec G115 -- an index
		}
	}
	return all, a.some
}

// readsMany reports whether a good part of the messages of t, which look was called with last, has to be read, and
// the result could be cached.
func (a *answers) readsMany(t *stretch) bool {
	if !a.cache.enabled() || a.union&isOpen == 0 {
		return false
	}
	open := 0
	for _, truth := range a.all(t) {
		open += int(truth & isOpen / isOpen)
	}
	return open > t.segment.Len()/16
}

// every returns the indexes of all messages of t. They must not be changed.
func (a *answers) every(t *stretch) []int32 {
	a.indexes = slices.Grow(a.indexes, max(t.hi-len(a.indexes), 0))
	for i := len(a.indexes); i < t.hi; i++ {
		a.indexes = append(a.indexes, int32(i))
	}
	return a.indexes[t.lo:t.hi]
}

// count is how many messages of the segment that look was called with last match, and how many may
// for damage, where a dictionary tells.
func (a *answers) count() (n, damaged uint64, ok bool) {
	if a.cached != nil {
		n, damaged = a.cached.counts()
		return n, damaged, true
	}
	p, not := a.plan, false
	if negation, ok := p.(*planNegation); ok {
		p, not = negation.of, true
	}
	if words, ok := p.(*planWords); ok && words.used {
		return 0, words.undecided, words.union&isOpen == 0
	}
	if column, ok := beneathIndex(p).(*planColumn); ok {
		return column.count(not)
	}
	return 0, 0, false
}

// explain adds what columns did.
func (a *answers) explain(e *Explain) {
	if a == nil {
		return
	}
	asked := slices.DeleteFunc(slices.Clone(a.asks), func(r *columnReader) bool { return !r.asked })
	if len(asked) == 0 {
		e.Skipped += a.answered
		return
	}
	e.Answered += a.answered
	for _, r := range asked {
		e.BytesRead += r.scratch.bytesRead // to build them
		if a.answered > 0 && !slices.Contains(e.Columns, r.name.Name) {
			e.Columns = append(e.Columns, r.name.Name)
		}
	}
}
