package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// Failures is the failed messages of a view by cause, the most frequent first.
type Failures struct {
	Groups []FailureGroup
	// Matched counts the messages that match, Failed those that record a failure, and Other those that
	// are in no group because there were too many causes, or a filter cannot name their value.
	Matched, Failed, Other uint64
	// Truncated, Unrecorded and Ungrouped are those of [query.Causes].
	Truncated, Unrecorded, Ungrouped uint64
	// Undecided counts the messages that may match too.
	Undecided uint64
	// Limited is counted for [Query.CountingLimited].
	Limited uint64
	// Axis is the time that each group's bars cover.
	Axis     query.Axis
	Coverage Coverage
	// Explained is set once the groups have their insights.
	Explained bool
}

// FailureGroup is the messages of one cause in all sources.
type FailureGroup struct {
	query.Cause
	query.Timeline
	// Publishers are the values of $publisher, the most frequent first.
	Publishers []string
	Example    Key
	// Text is the template with the values that all of its messages share.
	Text string
	// Origin is where it has failed, if that was looked up.
	Origin Origin
	// Insight is zero until [View.Explain] sets it.
	Insight
	explained bool
}

// Keep leaves the first n groups, and counts the messages of the rest as Other.
func (f *Failures) Keep(n int) {
	n = min(n, len(f.Groups))
	for _, g := range f.Groups[n:] {
		f.Other += g.Count
	}
	f.Groups = f.Groups[:n]
}

// TimedOut reports whether some stored messages were not searched.
func (f *Failures) TimedOut() bool { return f.Coverage.Why == ShortOfTime }

// An axis has at least fewestAxisBars. That of failures has up to causeBars.
const fewestAxisBars, causeBars = 30, 75

// Failures groups the failed messages that match q, until ctx is done or limit is over. It lists the
// 1,000 most frequent causes, or q.Limit if that is more. It waits for a query slot.
func (v View) Failures(ctx context.Context, q Query, limit time.Duration) (Failures, error) {
	key := v.failuresKey(q)
	if last := v.set.lastFailures.Load(); last != nil && last.key == key && key != "" {
		found := last.Failures
		found.Groups = slices.Clone(found.Groups)
		found.Coverage = v.CoverageOf(q).WithTruncated(found.Truncated).WithTruncated(found.Limited)
		return found, nil
	}
	found, err := v.groupFailures(ctx, q, limit)
	if err == nil && !found.TimedOut() {
		last := &keyedFailures{key, found}
		last.Groups = slices.Clone(found.Groups) // the caller adds insights to its own
		v.set.lastFailures.Store(last)
	}
	return found, err
}

// keyedFailures is the last result of Failures, which serves a reload.
type keyedFailures struct {
	key string
	Failures
}

// failuresKey is equal while q has the same answer. It is empty if that cannot be told.
func (v View) failuresKey(q Query) string {
	filter, r := cmp.Or(q.Filter, v.set.all), q.whole()
	if !filter.Repeatable() || (q.By != nil && (q.By.String() == "$left" || q.By.String() == skippedProperty)) {
		return ""
	}
	key := fmt.Sprintf("%q %v %p %v %v %d %d %t", filter, q.By, r.Dialect, r.From, r.To, q.Limit, v.omissionKey(&q), q.limits != nil)
	for i, m := range v.members {
		key += fmt.Sprintf(" %d %p %d %d", m.ordinal, m.dialect(), v.snaps[i].First(), v.snaps[i].Last())
	}
	return key
}

func (v View) groupFailures(ctx context.Context, q Query, limit time.Duration) (Failures, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return Failures{}, err
	}
	defer end()
	axis := axisOver(v.span(ctx, q, nil, limit), causeBars)
	r := q.whole()
	r.Limits = q.limits
	causes, err := v.parts(q.Filter, r).Causes(ctx, q.By, axis, q.Limit)
	if !timedOutOrNil(err) {
		return Failures{}, err
	}
	found := Failures{
		Matched: causes.Matched, Failed: causes.Failed, Other: causes.Other, Ungrouped: causes.Ungrouped,
		Truncated: causes.Truncated, Unrecorded: causes.Unrecorded, Undecided: causes.Damaged, Axis: axis, Limited: causes.Limited,
	}
	for cause, g := range causes.Groups {
		example := Key{Seq: g.Example}
		if v.set.Several() {
			example.Source = v.members[g.Part].Name
		}
		found.Groups = append(found.Groups, FailureGroup{
			Cause: cause, Timeline: g.Timeline, Publishers: byCount(g.Publishers), Example: example, Text: g.Text,
		})
	}
	slices.SortFunc(found.Groups, func(a, b FailureGroup) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), a.Compare(b.Cause))
	})
	found.Coverage = v.CoverageOf(q).WithTruncated(found.Truncated)
	if err != nil {
		found.Coverage.TimedOut(causes.Scanned + causes.Skipped + causes.Answered)
	}
	found.Coverage = found.Coverage.WithTruncated(found.Limited)
	return found, nil
}

// whole is the request for all matches of q, without cursors or a limit.
func (q *Query) whole() scanRequest {
	r := q.request()
	return scanRequest{PageRequest: query.PageRequest{Dialect: r.Dialect, From: r.From, To: r.To, OmitNoTime: r.OmitNoTime}}
}

func timedOutOrNil(err error) bool { return err == nil || errors.Is(err, context.DeadlineExceeded) }

func byCount(counts map[string]uint64) (names []string) {
	for name := range counts {
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), strings.Compare(a, b))
	})
	return names
}
