package explain

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// tally counts the messages of a group that a filter selects.
type tally struct {
	contrast.Finding
	filter        *query.Filter // nil if it does not compile
	count, during atomic.Uint64
}

// groupTallies is the third pass for one group.
type groupTallies struct {
	rise     *contrast.Rise
	during   atomic.Uint64
	findings []tally
}

func countExactly(ctx context.Context, in *Input, results []contrast.Result) (insights []Insight, err error) {
	groups := make([]groupTallies, len(results))
	needed := false
	for g, r := range results {
		findings := slices.Concat(r.Findings, slices.DeleteFunc(r.Common, isSharedValue))
		groups[g].rise, groups[g].findings = r.Rise, make([]tally, len(findings))
		for i, f := range findings {
			t := &groups[g].findings[i]
			t.Finding = f
			t.filter, _ = query.Compile(filterOf(f.Conditions))
		}
		needed = needed || r.Rise != nil || len(findings) > 0
	}
	if needed {
		wanted := func(s *query.Synopsis) (hasFindings bool) {
			for _, g := range s.Groups {
				groups[g].during.Add(groups[g].inRise(s))
				hasFindings = hasFindings || len(groups[g].findings) > 0
			}
			return hasFindings
		}
		err = in.inspect(ctx, wanted, forAllWorkers(func(i *query.Inspection) {
			for _, g := range i.Groups {
				groups[g].add(i)
			}
		}))
	}
	for g, r := range results {
		insight := Insight{New: r.New, Ended: r.Ended, Baseline: r.Healthy, During: groups[g].during.Load()}
		if r.Rise != nil {
			insight.Since, insight.Factor = time.Unix(r.Rise.From, 0).UTC(), r.Rise.Factor
			if !r.Rise.Open {
				insight.Until = time.Unix(r.Rise.To-1, 0).UTC()
			}
		}
		insight.Explanations = confirmed(groups[g].findings[:len(r.Findings)], in.Counts[g])
		insight.Oddities = confirmed(groups[g].findings[len(r.Findings):], in.Counts[g])
		insights = append(insights, insight)
	}
	return insights, err
}

// isSharedValue reports whether the table of shared values has a finding already.
func isSharedValue(f contrast.Finding) bool {
	c := f.Conditions[0]
	return len(f.Conditions) == 1 && c.Section != contrast.Body && !c.Gone && (c.Test == contrast.Equal || c.Test == contrast.HasType)
}

// inRise returns 1 for a failure in the group's rise, and 0 for another.
func (g *groupTallies) inRise(s *query.Synopsis) uint64 {
	if g.rise != nil && !s.NoTime && g.rise.Contains(s.Second) {
		return 1
	}
	return 0
}

func (g *groupTallies) add(i *query.Inspection) {
	during := g.inRise(&i.Synopsis)
	for j := range g.findings {
		if t := &g.findings[j]; t.filter != nil && i.Matches(t.filter) {
			t.count.Add(1)
			t.during.Add(during)
		}
	}
}

// confirmed leaves out what the filter does not select as the sample did, as with a repeated header.
func confirmed(tallies []tally, messages uint64) (list []Explanation) {
	leadKept := false
	for i := range tallies {
		t := &tallies[i]
		kept := t.count.Load() > 0 && float64(t.count.Load()) >= t.Share*float64(messages)/2
		if kept {
			e := Explanation{Filter: filterOf(t.Conditions), Count: t.count.Load(), During: t.during.Load(), Repeats: t.Repeats && leadKept}
			e.Clauses, e.Text = wordsOf(t.Conditions)
			e.Blank = t.Blank
			list = append(list, e)
		}
		leadKept = kept || (t.Repeats && leadKept)
	}
	return list
}
