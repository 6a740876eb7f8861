package sources

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources/internal/explain"
)

// Insight says since when a group of failures is rising, and has the explanations of that.
type Insight = explain.Insight

// Explanation is a filter that sets many messages of a group apart, with its count and in words.
type Explanation = explain.Explanation

// Explain sets the insights of the largest groups that [View.Failures] has found for q, and then found.Explained.
// If limit is over first, it sets none. Sources outside v that hold healthy traffic serve as a baseline.
func (v View) Explain(ctx context.Context, q Query, found *Failures, limit time.Duration) error {
	if v.Explained(q, found) || found.TimedOut() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case v.set.explaining <- struct{}{}:
		defer func() { <-v.set.explaining }()
	case <-ctx.Done():
		return unlessTimedOut(ctx.Err())
	}
	if v.Explained(q, found) { // by the request that had the slot
		return nil
	}
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return err
	}
	defer end()
	in := explainInput(q, v.withOrigins(found.Groups...), func(visit func(View) error) error { return visit(v) })
	in.Scanned = slices.ContainsFunc(v.members, (*member).readsBacklog)
	in.Healthy = v.healthyOutside().baselines(q)
	in.Places = v.set.placesOfArchives()
	in.Left = v.hiddenAsLeft(q)
	in.Taken = v.takenEarlier(found.Groups)
	if q.selectsAll() && (found.Unrecorded > 0 || len(in.Healthy) > 0) {
		in.Unfiltered = nil
	}
	insights, err := explain.Groups(ctx, in)
	if err == nil {
		v.set.insights.Add(v.insightKey(q, found), insights)
		found.setInsights(insights)
	}
	return unlessTimedOut(err)
}

// selectsAll reports whether q has neither a filter nor a range of time.
func (q *Query) selectsAll() bool {
	return (q.Filter == nil || q.Filter.MatchesAll()) && q.From.IsZero() && q.To.IsZero()
}

// hiddenAsLeft returns the messages that q would match if they were still in their queue.
func (v View) hiddenAsLeft(q Query) query.Parts {
	conditions := cmp.Or(q.Filter, v.set.all).Conjuncts()
	if !slices.Contains(conditions, InQueue) {
		return nil
	}

	text := "$left = true"
	for _, condition := range conditions {
		if condition != InQueue {
			text = query.Conjoin(text, condition)
		}
	}
	filter, err := query.Compile(text)
	if err != nil {
		return nil
	}
	return v.parts(filter, q.whole())
}

// takenEarlier returns explain.Input.Taken. Unlike the stored messages, the journal outlasts a restart.
func (v View) takenEarlier(groups []FailureGroup) map[int]time.Time {
	if v.set.Taken == nil {
		return nil
	}

	taken := v.set.Taken(v)
	earlier := map[int]time.Time{}
	for i, g := range groups[:min(len(groups), explain.MaxGroups)] {
		if at, ok := taken[g.ID]; ok && at.Before(g.First) {
			earlier[i] = at
		}
	}
	return earlier
}

// Explained is Explain if its result is cached, and reports whether it was.
func (v View) Explained(q Query, found *Failures) bool {
	if insights, ok := v.set.insights.Get(v.insightKey(q, found)); ok || len(found.Groups) == 0 {
		found.setInsights(insights)
	}
	return found.Explained
}

// CountShared sets what the messages of a cause share, if Explain has left out some of its groups as too small. It sets
// nothing if limit is over first.
func (v View) CountShared(ctx context.Context, q Query, c *CauseOverview, limit time.Duration) error {
	if c.Queues[len(c.Queues)-1].explained {
		return nil
	}
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return err
	}
	defer end()

	shared, timesOf, err := explain.SharedByCause(ctx, explainInput(q, c.Queues, func(visit func(View) error) error { return visit(v) }))
	if err == nil {
		c.Shared, c.TimesOf = shared, timesOf
	}
	return unlessTimedOut(err)
}

// ExplainBatches is Explain for a reader that keeps no view of all messages. batches shows them in the same order each
// time that it is called. groups are sorted by falling count.
//
// healthy is the baseline, and may be zero. If it was copied after the batches were read, later shows the dead letters
// after the copy, whose originals are not healthy. Otherwise later is nil.
func ExplainBatches(
	ctx context.Context, q Query, groups []FailureGroup, batches, later func(visit func(View) error) error, healthy View,
) error {
	in := explainInput(q, groups, batches)
	in.Healthy = healthy.baselines(q)
	if later != nil {
		in.Unfiltered = explainInput(q, nil, later).Unfiltered
	}

	insights, err := explain.Groups(ctx, in)
	if err == nil {
		(&Failures{Groups: groups}).setInsights(insights)
	}
	return err
}

func explainInput(q Query, groups []FailureGroup, views func(visit func(View) error) error) explain.Input {
	q.OmitNoTime = true // or the moment of reading a backlog would pass for a rise
	in := explain.Input{By: q.By, Messages: func(visit func(query.Parts) error) error {
		return views(func(v View) error { return visit(v.parts(q.Filter, q.whole())) })
	}}
	in.Unfiltered = func(visit func(query.Parts) error) error {
		return views(func(v View) error { return visit(v.unfiltered(q)) })
	}

	for _, g := range groups {
		in.Origins = append(in.Origins, g.Origin)
		in.Groups, in.Counts = append(in.Groups, g.Cause), append(in.Counts, g.Count)
	}
	return in
}

// unfiltered returns all messages, in the dialect of q.
func (v View) unfiltered(q Query) query.Parts {
	return v.parts(nil, (&Query{Dialect: q.Dialect}).whole())
}

func (v View) baselines(q Query) (list []explain.Baseline) {
	for i, part := range v.unfiltered(q) {
		b := explain.Baseline{Part: part}
		if m := v.members[i]; m.Status().Mode == source.Copy {
			b.Copies = m.Archive.Origin().Queue
		}
		list = append(list, b)
	}
	return list
}

func (f *Failures) setInsights(insights []Insight) {
	for i := range min(len(insights), len(f.Groups)) {
		g := &f.Groups[i]
		g.Insight = insights[i]
		g.explained = true
		g.New = g.New && g.NoTime.Count == 0 // those may be of any age
	}
	f.Explained = true
}

func unlessTimedOut(err error) error {
	if timedOutOrNil(err) {
		return nil
	}
	return err
}

func (m *member) peeks() bool { return m.Status().Mode == source.Peek }

// readsBacklog reports whether some messages had been waiting, so that their time of receipt says nothing.
func (m *member) readsBacklog() bool {
	s := m.Status()
	return s.Mode == source.Peek || (s.CopiesQueue() && s.GivenBack > 0)
}

// healthyOutside returns the other sources that may hold messages which did not fail.
func (v View) healthyOutside() View {
	others := View{set: v.set, names: v.names}
	for _, m := range append(v.baselineMembers(), *v.set.members.Load()...) {
		if !slices.Contains(v.members, m) && !m.peeks() {
			others.members, others.snaps = append(others.members, m), append(others.snaps, m.Archive.Snapshot())
		}
	}
	return others
}

const mostCachedInsights = 8

// insightKey is equal while the same messages have failed. Healthy traffic never stops, so it counts only each time
// that it doubles.
func (v View) insightKey(q Query, found *Failures) (key [sha256.Size]byte) {
	h, r := sha256.New(), q.whole()
	_, _ = fmt.Fprintf(h, "%q %p %d", cmp.Or(q.Filter, v.set.all), r.Dialect, bits.Len64(found.Matched-found.Failed+v.healthyOutside().Kept()))
	_, _ = fmt.Fprintf(h, " %d", v.omissionKey(&q))
	for _, m := range v.members {
		_, _ = fmt.Fprintf(h, " %d %p", m.ordinal, m.dialect())
	}
	for _, m := range v.baselineMembers() {
		_, _ = fmt.Fprintf(h, " %d", m.Archive.Stats().Oldest.UnixNano())
	}
	for _, g := range found.Groups[:min(len(found.Groups), explain.MaxGroups)] {
		_, _ = fmt.Fprintf(h, " %q %d %d %d %d", g.Filter(), g.Count, g.First.UnixNano(), g.Last.UnixNano(), g.Example.Seq)
		_, _ = fmt.Fprintf(h, " %q", v.originOf(&g).Compared)
	}
	h.Sum(key[:0])
	return key
}
