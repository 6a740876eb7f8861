package sources

import (
	"context"
	"math"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// BodyCount says which bodies of a range [View.Copy] would not return whole.
type BodyCount struct {
	// Cut is how many lack a part. TooLarge of them are stored whole, but exceed Config.WholeBodies.
	Cut, TooLarge int
	Redacted      int
	// Spare is how many are whole only thanks to spare memory; see [View.WithoutSpareBodies].
	Spare int
	// CutIn names the sources that have a cut body.
	CutIn []string
	// Largest is the whole size of the largest body that exceeds what a filter reads.
	Largest uint64
	// OldestSpare is the oldest message that spare memory completes, and so the first to lose its rest. Its Seq may be 0.
	OldestSpare Key
}

// IsCut reports whether m lacks a part of its body for another reason than redaction.
func IsCut(m archive.Message) bool {
	return uint64(len(m.Body())) < m.BodySize() && !m.BodyRedacted()
}

// CopiesWhole reports whether [View.Copy] would now return all of a body that is not redacted.
func (v View) CopiesWhole(m archive.Message) bool {
	return !IsCut(m) || (m.BodySize() <= v.set.WholeBodies && v.Body(m) != nil)
}

// CountBodies is [View.LastMatches], and counts the bodies of that range in the same scan.
func (v View) CountBodies(ctx context.Context, q Query, most int) (over Range, count BodyCount, err error) {
	v = v.At(nil) // snapshots keep what is evicted meanwhile
	over, err = v.lastMatches(ctx, q, most, func(m archive.Message) { count.add(v, m) })
	return over, count, err
}

// add takes the messages from the newest to the oldest.
func (c *BodyCount) add(v View, m archive.Message) {
	if m.BodyRedacted() {
		c.Redacted++
	}
	if !IsCut(m) {
		return
	}

	c.Largest = max(c.Largest, m.BodySize())
	from := v.members[v.of(m)]
	if v.CopiesWhole(m) {
		if from.hasSpareBodies() {
			c.Spare++
			c.OldestSpare = v.Key(m)
		}
		return
	}

	c.Cut++
	if v.Body(m) != nil {
		c.TooLarge++
	}
	if !slices.Contains(c.CutIn, from.Name) {
		c.CutIn = append(c.CutIn, from.Name)
	}
}

// WithoutSpareBodies returns a view whose copies do not depend on how much memory is spare.
func (v View) WithoutSpareBodies() View {
	v.noSpareBodies = true
	return v
}

// SureBodyLimit returns up to which size every source has a body whole in the copies of [View.WithoutSpareBodies].
func (v View) SureBodyLimit() int {
	least := math.MaxInt
	for _, m := range v.members {
		limit := m.Archive.BodyLimit()
		if m.Bodies != nil && !m.hasSpareBodies() {
			limit = max(limit, int(v.set.WholeBodies&math.MaxInt))
		}
		least = min(least, limit)
	}
	return least
}

// WithBodyPrefixes returns a view whose copies have only the part of a body that a filter reads.
func (v View) WithBodyPrefixes() View {
	v.onlyPrefixes = true
	return v
}

func (s *Source) hasSpareBodies() bool { return s.Archive.WholeBodyLimit() > 0 }
