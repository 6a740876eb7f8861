package sources

import (
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// ReadingProperty returns a property of q that describes one reading of a queue and not the message, or "".
// With such a property the same query selects other messages in the next reading: every message is
// redelivered, has just been received, and has a new number.
func (q *Query) ReadingProperty() string {
	if q.Filter == nil {
		return ""
	}
	for _, name := range q.FilterWithRange().Properties() {
		switch name {
		case "$received", "$redelivered", "$seq", "$left", skippedProperty, "$no_time", "$delivery_tag", "$consumer_tag":
			return name
		}
	}
	return ""
}

// PortableFilter returns the filter that selects the matches of q when another process reads the queue of the
// only source of v. If there is none, obstacle names the part of q that has a meaning only here.
func (v View) PortableFilter(q Query) (filter, obstacle string) {
	// What a new reading finds has not left the queue.
	conditions := slices.DeleteFunc(q.FilterWithRange().Conjuncts(), func(c string) bool {
		if strings.EqualFold(c, notSkipped) {
			return !v.Skips()
		}
		return strings.EqualFold(c, "NOT $left = true") || strings.EqualFold(c, InQueue) || strings.EqualFold(c, "NOT $left")
	})
	f, err := query.Compile(strings.Join(conditions, " AND "))
	if err != nil {
		return "", "a filter of this length"
	}
	origin := v.members[0].Archive.Origin()
	switch rest := (Query{Filter: f}); {
	case rest.ReadingProperty() != "":
		return "", rest.ReadingProperty()
	case f.NeedsContract():
		return "", "violates()"
	case origin.Source != Name(origin.Queue) && slices.Contains(f.Properties(), "$source"):
		return "", "$source"
	}
	return f.String(), ""
}

// ReadsWithheld reports whether q reads something that the only source of v has not stored of a queued message: a
// redacted value, or the rest of a body. Another process may then select other messages. undecided says that q
// has left some messages undecided.
func (v View) ReadsWithheld(ctx context.Context, q Query, undecided bool) (bool, error) {
	stored := v.members[0].Archive
	filter := q.FilterWithRange()
	if filter.ByShape() || (stored.Redaction() == nil && !undecided) {
		return false, nil
	}

	inQueue, err := query.Compile(InQueue)
	if err != nil {
		return false, err
	}

	var scratch query.Scratch
	readsRedacted := filter.ReadsRedacted(q.Dialect)
	for m := range stored.Snapshot().Forward(0) {
		if ctx.Err() != nil {
			break
		}
		if inQueue.Match(m, q.Dialect, &scratch) != query.Yes {
			continue
		}

		truncated := uint64(len(m.Body())) < m.BodySize()
		if readsRedacted(m) || (truncated && filter.Match(m, q.Dialect, &scratch) == query.Damaged) {
			return true, nil
		}
	}
	return false, ctx.Err()
}
