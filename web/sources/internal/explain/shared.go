package explain

import (
	"cmp"
	"context"
	"math/bits"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/stamps"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// What the messages of a group share is found in two passes, which ride on those of the explanations.
//
// One table of all values would not do: the ids of a large group would fill it, and crowd out a small group. So the
// first pass collects candidates from a sample of each group, which is the whole group if that is small
// (shared_sample.go). The second counts each candidate in all failures (shared_count.go). A sample thus decides only
// which values are counted, and never a count.

// SharedByCause returns what the messages of in.Groups share, which are all groups of one cause. It is for a cause
// that [Groups] does not cover.
func SharedByCause(ctx context.Context, in Input) (query.Shared, query.TimesOf, error) {
	sample := newValueSample(&in)
	if err := in.inspect(ctx, func() func(*query.Inspection) { return sample.add }); err != nil {
		return query.Shared{}, 0, err
	}

	counts := sample.candidates()
	err := counts.during(ctx, &in, func() func(*query.Inspection) { return func(*query.Inspection) {} })
	cause := counts.causeOf[0]
	return counts.shared(cause), counts.total.timesOf[cause], err
}

// shared returns the most frequent value of each field in a subject.
func (c *valueCounts) shared(subject int) query.Shared {
	cause := c.causeOf[subject]
	messages := c.total.counts[subject]
	result := query.Shared{Others: c.total.failed - c.total.counts[cause], Partial: c.partial[subject]}

	for path, field := range c.fields {
		key, count := c.mostFrequent(field, subject)
		if count == 0 {
			continue
		}

		value := field.values[key]
		v := query.NewSharedValue(path, key, bits.OnesCount32(c.total.kinds[field.index]) > 1)
		v.Count = count
		v.OtherCount = c.total.counts[value.inAll] - c.total.counts[value.counterIn(cause)]

		switch {
		case value.recordsFailure, isBookkeeping(path), value.isTime(&v), field.isID(&v, messages):
			v.Fold = query.FoldedIncidental
		case result.Others > 0 && v.Count == messages && v.OtherCount == result.Others:
			v.Fold = query.FoldedSame
		}
		result.Values = append(result.Values, v)
	}

	lead := func(v query.SharedValue) float64 {
		return float64(v.Count)/float64(messages) - float64(v.OtherCount)/float64(max(result.Others, 1))
	}
	slices.SortFunc(result.Values, func(a, b query.SharedValue) int {
		return cmp.Or(cmp.Compare(a.Fold, b.Fold), cmp.Compare(lead(b), lead(a)), cmp.Compare(b.Count, a.Count), compareFields(a.Path, b.Path))
	})
	return within(result, sharedBytes/len(c.causeOf))
}

// sharedBytes limits the values of all subjects together, since several results are cached.
const sharedBytes = 2 << 20

// within drops the last values until the rest fit into some bytes.
func within(s query.Shared, bytes int) query.Shared {
	for i, v := range s.Values {
		if bytes -= sampledValueOverhead + len(v.Path) + len(v.Value) + len(v.Filter); bytes < 0 {
			s.Values = slices.Clone(s.Values[:i])
			s.Partial = true
			break
		}
	}
	return s
}

func (c *valueCounts) mostFrequent(field *countedField, subject int) (key string, count uint64) {
	for _, candidate := range field.keysOf[subject] {
		n := c.total.counts[field.values[candidate].counterIn(subject)]
		if n > count || (n == count && candidate < key) {
			key, count = candidate, n
		}
	}
	return key, count
}

// compareFields puts headers before properties.
func compareFields(a, b string) int {
	rank := func(path string) int {
		switch {
		case !strings.HasPrefix(path, "$"):
			return 0
		case path == "$type", path == contrast.PublisherPath, path == "$failure.routing_key":
			return 1
		}
		return 2
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), strings.Compare(a, b))
}

func isBookkeeping(path string) bool {
	return slices.Contains([]string{"$message_id", "$correlation_id", "$reply_to", "x-stream-offset"}, path) ||
		stamps.Named(path) || query.EchoesFailure(path)
}

func (s *sampledValue) isTime(v *query.SharedValue) bool {
	return s.timestamp || contrast.IsNear(v.Value, s.second)
}

// isID goes by the counts, and not by the name: a tenant-id that a whole cause shares is the answer.
func (f *countedField) isID(v *query.SharedValue, messages uint64) bool {
	const (
		mostCopies = 3  // of a message, on average
		rareIn     = 10 // a value of fewer than one message in so many
	)

	switch {
	case messages == 1:
		return v.OtherCount == 0 && f.occurrences > 1 && 4*f.distinct > 3*f.occurrences
	case v.Count == 1:
		return f.distinct > 1
	}
	return mostCopies*f.distinct > f.occurrences && rareIn*v.Count < messages
}
