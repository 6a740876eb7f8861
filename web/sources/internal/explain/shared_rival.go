package explain

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// The other failures are no healthy messages. If one cause has retries as a string, all messages of the next have it as
// an int32, "and none of the others does". Two causes that each agree on a value of their own look alike from both
// sides, so that difference alone blames neither. A cause is therefore held against its rival, the largest other cause.

// nearlyAll is the share of some messages that stands for all of them.
const nearlyAll = 0.9

// side is the cause that a difference in a field speaks against.
type side uint8

const (
	ownSide side = iota
	eitherSide
	rivalSide
)

// largestCauses returns the subjects of two causes, of which one is the rival of any cause. There may be fewer.
func largestCauses(causeOf []int, counts []uint64) []int {
	sizes := make([]uint64, len(causeOf))
	for g, n := range counts {
		sizes[causeOf[g]] += n
	}

	causes := slices.Compact(slices.Sorted(slices.Values(causeOf)))
	slices.SortStableFunc(causes, func(a, b int) int { return cmp.Compare(sizes[b], sizes[a]) })
	return causes[:min(len(causes), 2)]
}

// noteFindings keeps the fields that explain each cause, but for those that it lacks.
func (c *valueCounts) noteFindings(results []contrast.Result) {
	for g, r := range results {
		c.remnant[c.causeOf[g]] = c.remnant[c.causeOf[g]] || r.Remnant
		for _, f := range r.Findings {
			for _, cond := range f.Conditions {
				if cond.Test != contrast.Missing {
					c.explainedBy[c.causeOf[g]] = append(c.explainedBy[c.causeOf[g]], cond.Path)
				}
			}
		}
	}
}

// sideOf judges the most frequent value of a field in a cause. others counts the failures of other causes.
func (c *valueCounts) sideOf(cause int, field *countedField, key string, others uint64) side {
	rank := slices.IndexFunc(c.largest, func(other int) bool { return other != cause })
	if rank < 0 || isBlank(key) || c.isBlamed(cause, field) {
		return ownSide
	}

	rival := c.largest[rank]
	rivals := float64(c.total.counts[rival])
	value := field.values[key]
	inRival := c.countIn(value, rival)
	if float64(inRival) > (1-nearlyAll)*rivals || c.othersSideWith(cause, rival, value, others) {
		return ownSide
	}

	_, agreeing := c.mostFrequent(field, rival)
	ofSameType := c.total.counts[field.inLargest[query.KindOfKey(key)]+rank]
	switch {
	case c.isBlamed(rival, field):
		return rivalSide
	case float64(agreeing) >= nearlyAll*rivals, float64(ofSameType) <= (1-nearlyAll)*rivals:
		return eitherSide
	}
	return ownSide
}

// othersSideWith reports whether most failures of further causes lack a value too, as the rival's do.
func (c *valueCounts) othersSideWith(cause, rival int, value *countedValue, others uint64) bool {
	const fewestFurther = 3

	further := float64(others) - float64(c.total.counts[rival])
	with := float64(c.total.counts[value.inAll]) - float64(c.countIn(value, cause)+c.countIn(value, rival))
	return further >= fewestFurther && 2*with < further
}

// isBlamed reports whether a field is in an explanation of a cause, or is no number where its error asks for one.
func (c *valueCounts) isBlamed(cause int, field *countedField) bool {
	if slices.Contains(c.explainedBy[cause], field.path) {
		return true
	}

	key, count := c.mostFrequent(field, cause)
	if count == 0 || !c.widths[cause].Named {
		return false
	}
	numbers := c.numberKindsOf(field)
	if query.IsNumberKind(query.KindOfKey(key)) {
		return len(numbers) > 1 && len(numbers) == bits.OnesCount32(c.total.kinds[field.index])
	}
	return len(numbers) > 0
}

func (c *valueCounts) numberKindsOf(field *countedField) (kinds []fieldtable.Kind) {
	for kind := range fieldtable.KindArray {
		if query.IsNumberKind(kind) && c.total.kinds[field.index]&(1<<kind) != 0 {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// inOtherWidths counts the other failures that have the same number in another width, if a worker may have changed that.
func (c *valueCounts) inOtherWidths(cause int, field *countedField, key string) (n uint64) {
	republished := slices.ContainsFunc(c.widths, func(w query.Widths) bool { return w.Republished })
	if !republished || c.widths[cause].Named || !query.IsNumberKind(query.KindOfKey(key)) {
		return 0
	}

	for _, kind := range c.numberKindsOf(field) {
		if other := field.values[query.KeyAs(key, kind)]; other != nil && kind != query.KindOfKey(key) {
			n += c.total.counts[other.inAll] - c.countIn(other, cause)
		}
	}
	return n
}

// isBlank reports whether a value is null or an empty text, which stands out by itself.
func isBlank(key string) bool {
	return query.KindOfKey(key) == fieldtable.KindVoid || query.NewSharedValue("", key, false).Value == ""
}
