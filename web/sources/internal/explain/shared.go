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
	isSampled := func(s *query.Synopsis) bool { return sample.standsFor(s) > 0 }
	if err := in.inspect(ctx, isSampled, forAllWorkers(sample.add)); err != nil {
		return query.Shared{}, 0, err
	}

	counts := sample.candidates()
	err := counts.during(ctx, &in, hasFailed, forAllWorkers(func(*query.Inspection) {}))
	cause := counts.causeOf[0]
	return counts.shared(cause), counts.total.timesOf[cause], err
}

// rankedValue is a value with what decides its place.
type rankedValue struct {
	query.SharedValue
	// weight is by how much its share is above that among the other failures, less if that says little.
	weight float64
	// last is set if it only says how all of the messages were sent.
	last bool
	// depth and position are those of a field of a body.
	depth, position int
}

// discount is the part of its weight that a value keeps if it says little.
const discount = 0.5

// shared returns the most frequent value of each field in a subject.
func (c *valueCounts) shared(subject int) query.Shared {
	result := query.Shared{Others: c.total.failed - c.total.counts[c.causeOf[subject]], Partial: c.partial[subject]}

	var ranked []rankedValue
	for _, field := range c.fields {
		if key, count := c.mostFrequent(field, subject); count > 0 {
			ranked = append(ranked, c.rank(subject, field, key, result.Others))
		}
	}
	slices.SortFunc(ranked, compareRanked)

	// A body has many constants, which must not push aside a header that most of the messages share.
	inBody := 0
	for i := range ranked {
		if query.IsBodyField(ranked[i].Path) {
			inBody++
			if inBody > 1 {
				ranked[i].weight *= discount
			}
		}
	}
	slices.SortFunc(ranked, compareRanked)

	for i := range ranked {
		result.Values = append(result.Values, ranked[i].SharedValue)
	}
	return within(result, sharedBytes/len(c.causeOf))
}

// rank describes the most frequent value of a field in a subject. others counts the failures of other causes.
func (c *valueCounts) rank(subject int, field *countedField, key string, others uint64) rankedValue {
	cause := c.causeOf[subject]
	messages := c.total.counts[subject]
	value := field.values[key]

	v := rankedValue{SharedValue: query.NewSharedValue(field.path, key, bits.OnesCount32(c.total.kinds[field.index]) > 1)}
	v.Count = c.countIn(value, subject)
	v.OtherCount = c.total.counts[value.inAll] - c.countIn(value, cause)
	if query.IsBodyField(v.Path) {
		v.depth = strings.Count(v.Path, ".")
		v.position = value.position
	}

	share := float64(v.Count) / float64(messages)
	otherShare := float64(v.OtherCount+c.inOtherWidths(cause, field, key)) / float64(max(others, 1))
	against := c.sideOf(cause, field, key, others)
	v.weight = share - otherShare
	if against == eitherSide {
		v.weight *= discount
	}
	v.last = isTransport(v.Path) && share >= nearlyAll && (others == 0 || against == eitherSide)

	switch {
	case value.recordsFailure, isBookkeeping(v.Path), value.isTime(&v.SharedValue, share), field.isID(&v.SharedValue, messages):
		v.Fold = query.FoldedIncidental
	case share <= otherShare:
		v.Fold = query.FoldedSame
	case against == rivalSide:
		v.Fold = query.FoldedOthersDefect
	case !c.remnant[cause]:
		v.SetsApart = against == ownSide && others > 1 && v.Count >= fewestToTell(v.Path) && share > 0.5 && otherShare < 0.5
	}
	return v
}

// fewestToTell returns how many messages must share a value. Among the many fields of a body, a few do so by chance.
func fewestToTell(path string) uint64 {
	const inHeader, inBody = 2, 5

	if query.IsBodyField(path) {
		return inBody
	}
	return inHeader
}

func compareRanked(a, b rankedValue) int {
	if a.Fold == b.Fold && a.last != b.last {
		if a.last {
			return 1
		}
		return -1
	}

	return cmp.Or(cmp.Compare(a.Fold, b.Fold), cmp.Compare(b.weight, a.weight), cmp.Compare(b.Count, a.Count),
		cmp.Compare(a.depth, b.depth), cmp.Compare(a.position, b.position), compareFields(a.Path, b.Path))
}

// isTransport reports whether a field says how a message was sent, and not what it is.
func isTransport(path string) bool {
	return strings.HasPrefix(path, "$") && path != "$type" && !query.IsBodyField(path)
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
		n := c.countIn(field.values[candidate], subject)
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
		stamps.Named(path) || query.EchoesFailure(path) || query.CountsOwnRetries(path)
}

// isTime is false for a day that all messages share, since releases are named so.
func (s *sampledValue) isTime(v *query.SharedValue, share float64) bool {
	isDay := contrast.IsNearDate(v.Value, s.second) && !strings.Contains(v.Value, ":")
	if isDay && v.Count > 1 && share >= nearlyAll {
		return s.timestamp
	}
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
