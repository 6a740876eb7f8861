package sources

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// BodyCount says which bodies of a range [View.Copy] would not return whole.
type BodyCount struct {
	// Cut is how many lack a part. TooLarge of them are stored whole, but exceed Config.WholeBodies.
	Cut, TooLarge int
	Redacted      int
	// CutIn names the sources that have a cut body.
	CutIn []string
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

	from := v.members[v.of(m)]
	if v.CopiesWhole(m) {
		if from.hasSpareBodies() {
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

func (s *Source) hasSpareBodies() bool { return s.Archive.WholeBodyLimit() > 0 }
