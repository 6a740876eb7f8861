package sources

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// Traits returns for each cause the header values that at least half of its messages have, and clearly
// fewer of the other matches of q. The candidates are the values of each group's example. If limit is
// over before all are counted, there are none.
func (v View) Traits(ctx context.Context, q Query, found *Failures, limit time.Duration) map[query.Cause][]query.Trait {
	const perGroup, leastDifference = 2, 0.3
	var traits []query.Trait
	sizes := map[query.Cause]uint64{}
	for _, g := range found.Groups {
		if m, err := v.Get(g.Example); err == nil && g.Count > 1 && g.Count < found.Matched {
			traits = append(traits, query.TraitsOf(m, cmp.Or(q.Dialect, v.members[v.of(m)].ownDialect()), g.Cause)...)
			sizes[g.Cause] = g.Count
		}
	}
	traits = slices.DeleteFunc(traits, func(t query.Trait) bool { return repeatsCause(t.Name) })
	if len(traits) == 0 || found.TimedOut() || v.countTraits(ctx, q, traits, limit) != nil {
		return nil
	}
	difference := func(t query.Trait) float64 {
		size := sizes[t.Cause]
		return float64(t.Count)/float64(size) - float64(t.All-t.Count)/float64(found.Matched-size)
	}
	slices.SortStableFunc(traits, func(a, b query.Trait) int { return cmp.Compare(difference(b), difference(a)) })
	typical := map[query.Cause][]query.Trait{}
	for _, t := range traits {
		if len(typical[t.Cause]) < perGroup && t.Count > 1 && 2*t.Count >= sizes[t.Cause] && difference(t) >= leastDifference {
			typical[t.Cause] = append(typical[t.Cause], t)
		}
	}
	return typical
}

func (v View) countTraits(ctx context.Context, q Query, traits []query.Trait, limit time.Duration) error {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return err
	}
	defer end()
	for i, snap := range v.snaps {
		if err := q.Filter.CountTraits(ctx, snap, v.scan(i, q.whole()), traits); err != nil {
			return err
		}
	}
	return nil
}

// repeatsCause reports whether a header says again what a group's cause or publishers say.
func repeatsCause(header string) bool {
	name := strings.ToLower(header)
	return name == "origin" || slices.ContainsFunc(
		[]string{"death", "exception", "fault-", "failedq", "error-details", "mt-reason", "source-queue"},
		func(part string) bool { return strings.Contains(name, part) })
}
