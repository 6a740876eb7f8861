package query

import (
	"context"
	"runtime"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// matchCache keeps a filter's verdicts for each sealed segment of a history among the columns, so that asking again,
// paging and a histogram read no message. The zero value keeps nothing.
//
// An entry has the number of matches and of undecided messages. Each of these messages follows as twice its distance
// from the one before, plus 1 if it is undecided.
type matchCache struct {
	columns archive.Columns
	name    archive.ColumnName
}

func (r *PageRequest) matchCache(x *Matcher, columns archive.Columns) matchCache {
	q := x.filter
	if !columns.Indexed() || r.WholeWords || q.MatchesAll() || !q.Repeatable() {
		return matchCache{}
	}
	return matchCache{columns, archive.ColumnName{Name: "matches, " + q.text, Dialect: x.dialect}}
}

func (c *matchCache) enabled() bool { return c.name.Name != "" }

// get returns nil if the segment has no entry.
func (c *matchCache) get(g archive.Segment) cachedMatches {
	return c.columns.FromIndex(g, c.name, func() []byte { return nil })
}

// put takes the final truths of all messages of the segment that may match.
func (c *matchCache) put(g archive.Segment, all []truths, candidates []int32) {
	c.columns.FromIndex(g, c.name, func() []byte {
		list := make([]byte, 0, len(candidates))
		yes := 0
		undecided := 0
		next := 0
		for _, i := range candidates {
			switch distance := 2 * (int(i) - next); all[i].verdict() {
			case Yes:
				list = appendCount(list, distance)
				yes = yes + 1
				next = int(i)
			case Damaged:
				list = appendCount(list, distance+1)
				undecided = undecided + 1
				next = int(i)
			}
		}
		return slices.Concat(appendCount(appendCount(nil, yes), undecided), list)
	})
}

type cachedMatches varints

func (m cachedMatches) counts() (yes, undecided uint64) {
	v := varints(m)
	return v.uint(), v.uint()
}

func (m cachedMatches) union() truths {
	union := isNo
	if yes, undecided := m.counts(); yes+undecided > 0 {
		union = noOrYes
	}
	return union
}

func (m cachedMatches) fill(out []truths) {
	fillWith(out, isNo)
	for i, truth := range m.each {
		out[i] = truth
	}
}

// each yields the index and the truths of each message that may match.
func (m cachedMatches) each(yield func(int, truths) bool) {
	v := varints(m)
	v.uint()
	v.uint()
	for i := 0; len(v) > 0; {
		n := v.count()
		i += n / 2
		truth := isYes
		if n%2 == 1 {
			truth = noOrYes
		}
		if !yield(i, truth) {
			return
		}
	}
}

// readAhead lets a page, which goes through the messages in order, use all cores when matches are rare: it scans the
// next segments into the match cache. Each time it takes twice as many, so that little is read in vain.
type readAhead struct {
	segments int  // that the last scan took; 0: the page has not read a whole segment yet
	useless  bool // the cache has no room
	explain  Explain
}

// fill scans from t on for at most limit, and reports whether the cache then has t.
func (a *readAhead) fill(ctx context.Context, x *Matcher, s archive.Snapshot, r PageRequest, t *stretch, cache *matchCache, limit time.Duration) bool {
	if a.useless || !cache.enabled() || !t.whole() {
		return false
	}
	if a.segments == 0 { // most pages are full after the first
		a.segments = runtime.GOMAXPROCS(0)
		return false
	}
	a.segments = min(2*a.segments, 64*runtime.GOMAXPROCS(0))
	first, span := t.segment.First(), uint64(a.segments)*t.len() // #nosec G115 -- positive
	if r.Ascending = r.ascending(); r.Ascending {
		r.After = first - 1
		if r.Before == 0 || r.Before > first+span {
			r.Before = first + span
		}
	} else {
		r.Before = first + t.len()
		r.After = max(r.After, r.Before-min(span+1, r.Before))
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	n, _ := x.filter.Count(ctx, s, r)
	a.explain.Scanned, a.explain.BytesRead = a.explain.Scanned+n.Scanned, a.explain.BytesRead+n.BytesRead
	a.useless = cache.get(t.segment) == nil
	return !a.useless
}

// addTo counts the messages that were read ahead as read, although the page has had them from the cache.
func (a *readAhead) addTo(e *Explain) {
	from := &e.Answered
	if *from == 0 {
		from = &e.Skipped
	}
	read := min(a.explain.Scanned, *from)
	*from = *from - read
	e.Scanned = e.Scanned + read
	e.BytesRead = e.BytesRead + a.explain.BytesRead
}
