package action

import (
	"cmp"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/stamps"
	"github.com/headerglass/headerglass/web/sources"
)

// otherMatches applies a page's filter to the messages of a queue that the page has not chosen.
//
// It judges a redacted copy, as the page would have. If it judged the original, the count in the plan would tell
// an operator whether a guess of a redacted value is right.
type otherMatches struct {
	actionplan.Selection
	stored   []identity
	redacted sources.Batch
	scratch  query.Scratch

	// unmet counts the stored messages that the current reading has not delivered yet.
	unmet map[journal.Fingerprint]int
}

// SelectedBy says that the chosen messages are the stored matches of a filter, and were not picked one by one.
// A plan then counts the other matches in the queue, and is partial unless it includes them.
func (c *Chosen) SelectedBy(s actionplan.Selection) error {
	c.others = &otherMatches{Selection: s, redacted: sources.Batch{Origin: c.origin, Redact: c.shadow.Redact}}
	c.others.EachStored = nil // it would keep the explorer's evicted messages in memory
	if s.EachStored == nil {
		return nil
	}

	return s.EachStored(func(m archive.Message) {
		c.others.stored = append(c.others.stored, c.identityOfStored(m))
	})
}

func (o *otherMatches) expect(queue stamps.Set) {
	o.unmet = make(map[journal.Fingerprint]int, len(o.stored))
	for _, id := range o.stored {
		o.unmet[id.in(queue, stamps.No)]++
	}
}

// meet reports whether the page is known to have stored a delivered message. Identical twins are handled by count.
func (o *otherMatches) meet(key journal.Fingerprint) (stored bool) {
	if o.unmet[key] == 0 {
		return false
	}
	o.unmet[key]--
	return true
}

// judge returns the filter's verdict. If the verdict depends on something that only a stored message has, obstacle names that.
func (o *otherMatches) judge(m archive.Message, d *fieldtable.Dialect) (verdict query.Verdict, obstacle string) {
	if o.Leave != nil && o.Leave(m) != "" {
		return query.No, ""
	}

	shown, err := copyInto(&o.redacted, m)
	if err != nil {
		return query.Damaged, ""
	}

	verdict = o.Filter.MatchQueued(shown, d, &o.scratch)
	switch {
	case verdict == query.Yes:
		return verdict, o.Obstacle
	case verdict == query.Damaged && o.Filter.Match(shown, d, &o.scratch) != query.Damaged:
		return verdict, cmp.Or(o.Obstacle, "the $time of a message that records none")
	}
	return verdict, ""
}
