package sources

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// namesFor is how long a count of the names serves.
const namesFor = time.Second

func newNames(now func() time.Time) names {
	return names{now: now, hints: newCache[hintKey, timedHints](mostCachedHints)}
}

// names holds the count of header names that pages and live feeds of one view share.
type names struct {
	now   func() time.Time
	hints *lru.Cache[hintKey, timedHints]

	properties propertyScan

	mu     sync.Mutex
	at     time.Time   // guarded by mu; when they were counted
	end    Position    // guarded by mu; the newest messages then
	counts query.Names // guarded by mu; never changed, only replaced
}

// Names are the header names that are kept and how many messages carry each, the most frequent
// first, as of now or up to a second before. The result must not be changed.
func (v View) Names() []archive.KeyCount {
	return v.AllNames().Keys
}

// AllNames are the names of everything kept, with how many messages there are and how many are
// damaged, as of the same time.
func (v View) AllNames() query.Names {
	n := v.names
	n.mu.Lock()
	defer n.mu.Unlock()
	now, end := n.now(), v.End()
	// The first arrivals bring most of the names, so a count of few messages does not outlast one.
	serves := n.counts.Matched >= hintsSettleAt && now.Sub(n.at) < namesFor
	if n.at.IsZero() || !slices.Equal(end, n.end) && !serves {
		n.at, n.end = now, end
		n.counts = v.countAll()
	}
	return n.counts
}

// CountNames counts the names anew. It waits its turn as Find does.
func (v View) CountNames(ctx context.Context) ([]archive.KeyCount, error) {
	release, err := v.set.Queries.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	return v.countNames(), nil
}

func (v View) countNames() []archive.KeyCount {
	if len(v.snaps) == 1 {
		return v.snaps[0].Keys()
	}
	var all nameTotals
	for _, snap := range v.snaps {
		all.add(snap.Keys())
	}
	return all.list()
}

// countAll counts names and messages. For several sources it adds up their cached counts.
func (v View) countAll() query.Names {
	if len(v.snaps) == 1 {
		return query.Names{Keys: v.snaps[0].Keys(), Matched: v.Kept(), Damaged: v.snaps[0].Damaged(), Complete: true}
	}

	var all nameTotals
	sum := query.Names{Complete: true}
	for i := range v.members {
		all.addNames(&sum, v.alone(i).AllNames())
	}
	sum.Keys = all.list()
	return sum
}

// matchedNames are the names of the messages that match.
func (v View) matchedNames(ctx context.Context, f *query.Filter, r scanRequest) (sum query.Names, err error) {
	if len(v.snaps) == 1 {
		return f.Names(ctx, v.snaps[0], v.scan(0, r))
	}
	var all nameTotals
	sum.Complete = true
	for i, snap := range v.snaps {
		one, err := f.Names(ctx, snap, v.scan(i, r))
		all.addNames(&sum, one)
		sum.Add(one.Explain)
		if err != nil {
			return sum, err
		}
	}
	sum.Keys = all.list()
	return sum, nil
}

// HeaderNames counts the header names of the matches of q, until ctx is done or limit is over. It waits for
// a query slot.
func (v View) HeaderNames(ctx context.Context, q Query, limit time.Duration) (query.Names, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return query.Names{}, err
	}
	defer end()
	names, err := v.matchedNames(ctx, q.Filter, q.whole())
	if errors.Is(err, context.DeadlineExceeded) {
		err = nil
	}
	return names, err
}

// namesOf are the names of some messages.
func (v View) namesOf(ms []archive.Message) (sum query.Names) {
	if len(v.snaps) == 1 {
		return query.NamesOf(v.snaps[0], ms)
	}
	apart := make([][]archive.Message, len(v.snaps))
	for _, m := range ms {
		if i := v.of(m); i >= 0 {
			apart[i] = append(apart[i], m)
		}
	}
	var all nameTotals
	sum.Complete = true
	for i, snap := range v.snaps {
		all.addNames(&sum, query.NamesOf(snap, apart[i]))
	}
	sum.Keys = all.list()
	return sum
}

// nameTotals adds up the names of several sources.
type nameTotals struct {
	at  map[string]int // into all
	all []archive.KeyCount
}

func (t *nameTotals) addNames(sum *query.Names, one query.Names) {
	sum.Matched += one.Matched
	sum.Damaged += one.Damaged
	sum.Complete = sum.Complete && one.Complete
	t.add(one.Keys)
}

func (t *nameTotals) add(keys []archive.KeyCount) {
	if t.at == nil {
		t.at = make(map[string]int)
	}
	for _, k := range keys {
		i, ok := t.at[k.Key]
		if !ok {
			if len(t.all) < archive.MaxKeys {
				t.at[k.Key] = len(t.all)
				k.Tags = maps.Clone(k.Tags)
				t.all = append(t.all, k)
			}
			continue
		}
		t.all[i].Count += k.Count
		t.all[i].Most = max(t.all[i].Most, k.Most)
		for tag, n := range k.Tags {
			t.all[i].Tags[tag] += n
		}
	}
}

// list is the most frequent first.
func (t *nameTotals) list() []archive.KeyCount {
	slices.SortFunc(t.all, func(a, b archive.KeyCount) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(a.Key, b.Key))
	})
	return t.all
}

// Complete offers names for the word that ends at a byte of a filter, at most most; see
// [query.Complete]. The fields of $trace are offered only where there are traces.
func (v View) Complete(filter string, at, most int) (items []query.Completion, start int) {
	items, start = v.completeAny(filter, at, most+min(len(archive.TraceFields()), math.MaxInt-most))
	isOfTrace := func(c query.Completion) bool { return strings.HasPrefix(c.Insert, "$trace.") }
	if slices.ContainsFunc(items, isOfTrace) && !v.HasTraces() {
		items = slices.DeleteFunc(items, isOfTrace)
	}
	return items[:min(most, len(items))], start
}

func (v View) completeAny(filter string, at, most int) (items []query.Completion, start int) {
	if len(v.snaps) == 1 {
		return query.Complete(v.snaps[0], filter, at, most)
	}
	seen := make(map[string]int)
	for _, snap := range v.snaps {
		var some []query.Completion
		some, start = query.Complete(snap, filter, at, most)
		for _, c := range some {
			if i, ok := seen[c.Insert]; ok {
				items[i].Count += c.Count
				continue
			}
			seen[c.Insert] = len(items)
			items = append(items, c)
		}
	}
	slices.SortStableFunc(items, func(a, b query.Completion) int { return cmp.Compare(b.Count, a.Count) })
	return items[:min(most, len(items))], start
}

// completeTime is how long values are counted while somebody types.
const completeTime = 100 * time.Millisecond

// CompleteValue offers the most frequent values that begin like one, at most most. Where time runs
// out, they are those of the newest messages. It waits its turn as Find does.
func (v View) CompleteValue(ctx context.Context, typed query.UnfinishedValue, most int) ([]query.Completion, error) {
	ctx, end, err := v.ask(ctx, completeTime)
	if err != nil {
		return nil, err
	}
	defer end()
	facet, err := v.facet(ctx, typed.Filter, scanRequest{}, typed.Operand, most)
	if errors.Is(err, context.DeadlineExceeded) {
		err = nil
	}
	return typed.Completions(facet), err
}
