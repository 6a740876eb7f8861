package sources

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// scanRequest says which messages of a view to look at, and how. Its Before and After are not used:
// Under and Over take their place.
type scanRequest struct {
	query.PageRequest
	// Under and Over are places that the messages are below and above; nil: there is none.
	Under, Over Position
	// Clock is the time that a histogram is over; nil: that of receipt.
	Clock *query.Operand
}

// Page is some of the messages that match.
type Page struct {
	query.Page
	// Next is the place to go on from, as the next request's Under, or its Over where the order is
	// oldest first; nil: there is nothing further.
	Next Position
	// Resume takes the place of Next for a sorted page: it is the next query's Resume, or nil after
	// the last match. Following it gives every match only while each page is Complete.
	Resume *SortCursor
}

// defaultLimit is that of query.PageRequest.
const defaultLimit = 100

// page is a page in the order of the request.
func (v View) page(ctx context.Context, f *query.Filter, r scanRequest) (Page, error) {
	r.Budget = cmp.Or(r.Budget, v.set.Budget)
	f = cmp.Or(f, v.set.all)
	if len(v.members) == 1 {
		found, err := f.Page(ctx, v.snaps[0], v.scan(0, r))
		p := Page{Page: found}
		if found.Next != 0 {
			p.Next = Position{boundary(found.Next, r.Ascending)}
		}
		return p, err
	}
	return v.merge(ctx, f, r)
}

// boundary is where a page ended, as a place.
func boundary(next uint64, ascending bool) uint64 {
	if ascending {
		return next
	}
	return next - 1
}

// scan is r for one of the sources.
func (v View) scan(i int, r scanRequest) query.PageRequest {
	one := r.PageRequest
	one.ArchiveDialect = v.members[i].Archive.Dialect()
	if one.Dialect == nil {
		one.Dialect = v.members[i].ownDialect()
	}
	one.Now = v.set.Now
	one.Before, one.After = 0, 0
	if r.Under != nil {
		one.Before = min(r.Under[i], math.MaxUint64-1) + 1
	}
	if r.Over != nil {
		one.After = r.Over[i]
		if !r.Ascending && r.Under == nil {
			one.Before = v.snaps[i].Last() + 1
		}
	}
	return one
}

// parts returns the matches of f in each source, to be counted together.
func (v View) parts(f *query.Filter, r scanRequest) query.Parts {
	parts := make(query.Parts, len(v.snaps))
	for i, snap := range v.snaps {
		parts[i] = query.Part{Filter: cmp.Or(f, v.set.all), Snapshot: snap, Request: v.scan(i, r)}
	}
	return parts
}

// flow is the matches of one source, in order, found a few at a time.
type flow struct {
	found []archive.Message // the next ones
	next  uint64            // where to look for more; 0: nowhere
	more  int               // how many to look for
	at    int64             // when the first of found was received, in Unix nanoseconds
	// enough: what is at next or behind it is not on this page.
	enough bool
}

// pass goes on behind the first match.
func (f *flow) pass() {
	f.found = f.found[1:]
	f.measure()
}

func (f *flow) measure() {
	if len(f.found) > 0 {
		f.at = f.found[0].ReceivedUnixNano()
	}
}

// wants reports whether the next match is not known and there may be one.
func (f flow) wants() bool { return f.found == nil || len(f.found) == 0 && f.next != 0 && !f.enough }

// least is how many matches of each source are looked for first. With many sources most of what is
// looked for beyond that would not be shown.
const least = 2

// merge is a page over several sources: each time the newest of the next messages of all, or the
// oldest. What is shown of a source is in its own order whatever its clock has done.
func (v View) merge(ctx context.Context, f *query.Filter, r scanRequest) (p Page, _ error) {
	begun := v.set.Now()
	budget := cmp.Or(r.Budget, query.DefaultBudget)
	limit := cmp.Or(max(r.Limit, 0), defaultLimit)
	p.Filter, p.Keys = f.String(), f.Keys()
	var scratch query.Scratch
	flows := make([]flow, len(v.members))
	fetch := func(i int, within time.Duration) error {
		one := v.scan(i, r)
		one.Limit, one.Budget = flows[i].more, max(within, 1)
		one.Bytes = query.PageBytes / len(flows)
		if flows[i].next != 0 && r.Ascending {
			one.After = flows[i].next
		} else if flows[i].next != 0 {
			one.Before = flows[i].next
		}
		var behind uint64
		if end := endOf(flows, limit-len(p.Messages), r.Ascending); end != 0 {
			if behind = until(&one, v.snaps[i], end); behind != 0 && behind == flows[i].next {
				flows[i].enough = true
				return nil
			}
		}
		found, err := f.Page(ctx, v.snaps[i], one)
		first := flows[i].found == nil
		flows[i] = flow{found: found.Messages, next: found.Next, more: min(2*flows[i].more, limit)}
		if found.Next == 0 && behind != 0 {
			flows[i].next, flows[i].enough = behind, true
		}
		flows[i].measure()
		if flows[i].found == nil {
			flows[i].found = []archive.Message{}
		}
		add(&p.Explain, found.Explain, first)
		return err
	}
	for i := range flows {
		flows[i].more = max(least, limit/len(flows)+1)
	}
	// heads has the next match of each source found, as far as there is one and time for it.
	heads := func() (ok bool, err error) {
		for i := range flows {
			for flows[i].wants() {
				left := budget - v.set.Now().Sub(begun)
				if flows[i].found != nil && left <= 0 {
					return false, nil
				}
				if flows[i].found == nil {
					left /= time.Duration(len(flows) - i) // so that each gets its turn
				}
				if err := fetch(i, left); err != nil {
					return false, err
				}
				if flows[i].wants() {
					break
				}
			}
		}
		return !slices.ContainsFunc(flows, flow.wants), nil
	}
	copied := 0
	for len(p.Messages) < limit && copied <= query.PageBytes {
		ok, err := heads()
		if err != nil {
			return p, err
		}
		if !ok && budget > v.set.Now().Sub(begun) {
			continue
		}
		at := -1
		for i := range flows {
			if len(flows[i].found) > 0 && (at < 0 || flows[i].ahead(flows[at], r.Ascending)) {
				at = i
			}
		}
		if !ok || at < 0 {
			break
		}
		m := flows[at].found[0]
		flows[at].pass()
		copied += m.OwnBytes()
		p.Messages = append(p.Messages, m)
		if !r.IncludeDamaged || f.Match(m, cmp.Or(r.Dialect, v.members[at].dialect()), &scratch) == query.Yes {
			p.Matched++
		}
	}
	p.Elapsed = v.set.Now().Sub(begun)
	p.Next = v.rest(flows, r)
	p.Complete = p.Next == nil
	p.Cut = !p.Complete && copied > query.PageBytes && len(p.Messages) < limit
	return p, nil
}

// endOf is when the last message of a page was received, if as many more matches are known as it
// has room for: what is found later can only come before it. 0: there are fewer.
func endOf(flows []flow, limit int, ascending bool) int64 {
	known := 0
	for _, f := range flows {
		known += len(f.found)
	}
	if known < limit {
		return 0
	}
	times := make([]int64, 0, known)
	for _, f := range flows {
		for _, m := range f.found {
			times = append(times, m.ReceivedUnixNano())
		}
	}
	slices.Sort(times)
	if ascending {
		return times[limit-1]
	}
	return times[len(times)-limit]
}

// until has a request end with the messages received at a time, and returns where to go on behind
// them: where the request begins, if it has none of them. 0: it ends there, or before, by itself.
func until(r *query.PageRequest, s archive.Snapshot, unixNano int64) (behind uint64) {
	if r.Ascending {
		last := lastUntil(s, unixNano, true)
		if behind = max(last, r.After); last >= s.Last() || r.Before > 0 && last+1 >= r.Before || behind == 0 {
			return 0
		}
		r.Before = last + 1
		return behind
	}
	below := lastUntil(s, unixNano, false)
	if below < s.First() || below <= r.After {
		return 0
	}
	r.After = below
	if r.Before == 0 {
		r.Before = s.Last() + 1
	}
	return min(below+1, r.Before)
}

// ahead reports whether the next match of f comes before that of an earlier source in a page.
func (f flow) ahead(of flow, ascending bool) bool {
	if ascending {
		return f.at < of.at
	}
	return f.at >= of.at
}

// rest is where the flows go on; nil: all have ended.
func (v View) rest(flows []flow, r scanRequest) Position {
	p := make(Position, len(flows))
	further := false
	for i, f := range flows {
		switch {
		case len(f.found) > 0 && r.Ascending:
			p[i] = f.found[0].Seq() - 1
		case len(f.found) > 0:
			p[i] = f.found[0].Seq()
		case f.next != 0:
			p[i] = boundary(f.next, r.Ascending)
		case r.Ascending:
			p[i] = v.snaps[i].Last()
			if r.Under != nil {
				p[i] = min(p[i], r.Under[i])
			}
		}
		further = further || len(f.found) > 0 || f.next != 0
	}
	if !further {
		return nil
	}
	return p
}

// add adds what one source cost. Its shapes are counted once.
func add(to *query.Explain, of query.Explain, first bool) {
	if !first {
		of.Shapes, of.ShapesMatched = 0, 0
	}
	of.Elapsed = 0
	to.Add(of)
}
