// Package explain says since when each group of failed messages is rising, and what sets its messages apart.
//
// It makes three passes, in bounded memory: for a sample of the times, for a sample of the fields, and to count exactly
// what each explanation selects. Package contrast does the statistics in between. A history's index has the group and
// the time of each message, so there a pass reads only the messages that it needs.
package explain

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// MaxGroups is how many groups are explained, the largest first.
const MaxGroups = 200

// Input is the messages and their groups.
type Input struct {
	// Messages shows all messages to visit, in one call or several. It is called once for each pass.
	Messages func(visit func(query.Parts) error) error
	// Unfiltered is Messages with those that the filter leaves out, whose originals are no baseline either. If it is
	// nil, the first pass finds the originals in Messages. That saves a pass, but is wasted without healthy messages.
	Unfiltered func(visit func(query.Parts) error) error
	// Left has the messages that Messages lacks because they have left their queue.
	Left query.Parts
	// Taken has, by the index of a group, the time of an older failure that an action has taken.
	Taken map[int]time.Time
	// Healthy has further messages, of which those that did not fail are a baseline.
	Healthy []Baseline
	By      *query.Operand
	Groups  []query.Cause
	// Counts has the size of each group.
	Counts []uint64
	// Scanned is set if messages arrived when a queue was scanned, so that their arrival says nothing.
	Scanned bool
	// Origins has that of each group.
	Origins []Origin
	// Places names the broker and the virtual host of each source that has them.
	Places map[*archive.Origin]string
}

// Insight is what is known about one group beyond its count.
type Insight struct {
	// Since is when it began to fail more often, or zero. Until is zero while that lasts.
	Since, Until time.Time
	// Factor is how many times as often it failed then, and During counts those messages.
	Factor float64
	During uint64
	// New is set if it has no past although older failures are known. Ended is set if it has stopped.
	New, Ended bool
	// Explanations has at most five, the best first. Oddities is for a group without explanations, and has what
	// stands out in its messages, such as a field of the body that is null in all messages.
	Explanations, Oddities []Explanation
	// Shared is about this group. SharedByCause is set in the first of several groups of a cause, and is about all of
	// them that were explained.
	Shared        query.Shared
	SharedByCause *query.Shared
	TimesOf       query.TimesOf
	// Baseline is how many healthy messages it was compared with.
	Baseline int
}

// dropSharedOddities leaves a plain value to Shared, which also says whether it is only the lack of another cause's
// defect. Beside healthy messages it is more than that.
func (in *Insight) dropSharedOddities() {
	in.Oddities = slices.DeleteFunc(in.Oddities, func(e Explanation) bool {
		listed := slices.ContainsFunc(in.Shared.Values, func(v query.SharedValue) bool { return v.Path == e.Clauses[0].Path })
		return listed && !e.Blank && in.Baseline == 0
	})
}

func filtersOf(list []Explanation) (filters []string) {
	for i := range list {
		filters = append(filters, list[i].Filter)
	}
	return filters
}

// FurtherValues returns the first values that the messages share, but for those that an explanation or an oddity says.
func (in Insight) FurtherValues() []query.SharedValue {
	return in.Shared.Leading(filtersOf(slices.Concat(in.Explanations, in.Oddities))...)
}

// InCommon returns the oddities, and then the first other values that the messages share.
func (in Insight) InCommon() []Explanation {
	list := slices.Clone(in.Oddities)
	for _, v := range in.Shared.Leading(filtersOf(list)...) {
		list = append(list, Explanation{
			Filter: v.Filter, Text: v.Path + " " + v.Says(), Clauses: []Clause{{Path: v.Path, Says: v.Says()}}, Count: v.Count, Shared: &v,
		})
	}
	return list
}

// Explanation is a property of many messages of a group.
type Explanation struct {
	Filter string
	// Text is the filter in words, and Clauses has its parts: two for a pair of conditions.
	Text    string
	Clauses []Clause
	// Count is how many messages of the group the filter selects, and During how many of those are in the rise.
	Count, During uint64
	// Repeats is set if it selects about the same messages as the explanation before it.
	Repeats bool
	// Blank is set for an oddity that is a null, an empty text or an empty array.
	Blank bool
	// Shared is set if it is the most frequent value of a field.
	Shared *query.SharedValue
}

// Clause is one condition, such as "retries" and "is a string, was int32".
type Clause struct {
	Path, Says string
	// Restore is the type that a header had before, if converting it may repair the message.
	Restore string
}

// Groups returns an insight for each group, or for the first MaxGroups. The error is that of ctx or of in.Messages.
func Groups(ctx context.Context, in Input) ([]Insight, error) {
	in.Groups = in.Groups[:min(len(in.Groups), MaxGroups)]
	if len(in.Groups) == 0 {
		return nil, nil
	}
	seen, err := takeCensus(ctx, &in)
	if err != nil {
		return nil, err
	}
	times := seen.times(&in)
	if err := seen.addLeft(ctx, &in, times); err != nil {
		return nil, err
	}
	study := contrast.NewStudy(times, seen.observed(), seen.realTime)
	values := seen.values.candidates()
	sample, err := takeSample(ctx, &in, seen, study, values)
	if err != nil {
		return nil, err
	}
	results, err := study.Explain(ctx, sample)
	if err != nil {
		return nil, err
	}

	values.noteFindings(results)
	insights, err := countExactly(ctx, &in, results)
	for g := range insights {
		insights[g].TimesOf = values.total.timesOf[g]
		insights[g].Shared = values.shared(g)
		insights[g].dropSharedOddities()
		if cause := values.causeOf[g]; cause != g && slices.Index(values.causeOf, cause) == g {
			insights[g].SharedByCause = new(values.shared(cause))
		}
	}
	return insights, err
}

// inspect makes one pass over the messages. See [query.Parts.Inspect].
func (in *Input) inspect(ctx context.Context, wanted func(*query.Synopsis) bool, newVisitor func() func(*query.Inspection)) error {
	return in.Messages(func(p query.Parts) error { return p.Inspect(ctx, in.By, in.Groups, wanted, newVisitor) })
}

// forAllWorkers returns a newVisitor whose workers share one visitor.
func forAllWorkers(visit func(*query.Inspection)) func() func(*query.Inspection) {
	return func() func(*query.Inspection) { return visit }
}

func isHealthy(s *query.Synopsis) bool { return !s.Failed }

func hasFailed(s *query.Synopsis) bool { return s.Failed }

// priority is a number from 0 to 1 that decides whether a message is sampled. It depends on the message's position
// and not on its bytes, because a queue can hold thousands of equal messages. The mixing is that of SplitMix64.
func priority(seq uint64) float64 {
	x := seq * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return float64((x^x>>31)>>11) / (1 << 53)
}
