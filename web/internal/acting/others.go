package acting

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/sources"
)

// selectionAt returns q in the form in which a plan applies it to the queue of one source.
func selectionAt(ctx context.Context, v sources.View, q sources.Query) (s actionplan.Selection) {
	filter := q.FilterWithRange()
	s.From = q.From
	s.To = q.To

	// The conditions that the queue can judge rule most messages out, even if another condition is an obstacle.
	var portable []string
	for _, condition := range filter.Conjuncts() {
		text, obstacle := portableCondition(v, condition)
		switch {
		case obstacle != "" && strings.EqualFold(condition, notSkipped):
			s.Leave = v.Leaving()
		case obstacle != "":
			s.Obstacle = cmp.Or(s.Obstacle, obstacle)
		case text != "":
			portable = append(portable, text)
		}
	}

	var err error
	if s.Filter, err = query.Compile(strings.Join(portable, " AND ")); err != nil {
		s.Filter, _ = query.Compile("") // it cannot fail
		s.Obstacle = longFilter
	}

	if s.Obstacle != "" || slices.Contains(filter.Properties(), "$time") {
		s.EachStored = func(do func(archive.Message)) error {
			inQueue, err := query.Compile(actionable(v.Status()))
			if err != nil {
				return err
			}
			return v.EachStored(ctx, sources.Query{Filter: inQueue}, func(m archive.Message) error {
				do(m)
				return nil
			})
		}
	}
	return s
}

const (
	longFilter = "a filter of this length"
	// notSkipped is the condition that sources.View.CountingOnce adds.
	notSkipped = "$skipped = false"
)

func portableCondition(v sources.View, condition string) (text, obstacle string) {
	filter, err := query.Compile(condition)
	if err != nil {
		return "", longFilter
	}
	return v.PortableFilter(sources.Query{Filter: filter})
}

// lacksMessages reports whether the queue of a source is known to have messages that the page has not stored, or may have.
func lacksMessages(v sources.View) bool { return v.CoverageOf(sources.Query{}).Why != "" }

// addUnmatched decides about the sources in which no stored message matches, although their queues may have matches.
// It returns the sources that the plan reads, and those that it only names.
//
// A source is only named if reading it would cost its messages a delivery, or would get a request refused that the
// stored matches allow: a move and a delete take one queue, and a queue takes one action.
func addUnmatched(
	desk *action.Desk, verb action.Verb, matched, unmatched []choice, include bool,
) (read []choice, unread []actionplan.UnreadSource) {
	// The page may not have read a queue again since a plan left matches there. A move or delete of those must find that queue first.
	var candidates []choice
	for _, c := range unmatched {
		switch {
		case onlyCopied(c.view.Status()) && !c.copyMatches:
		case hasOmitted(desk, c.Source):
			candidates = slices.Insert(candidates, 0, c)
		case c.copyMatches || lacksMessages(c.view):
			candidates = append(candidates, c)
		case len(matched) == 0 && len(unmatched) == 1 && !PlanCountsDelivery(c.view): // the page notices arrivals only after a delay
			candidates = append(candidates, c)
		}
	}

	read = matched
	for _, c := range candidates {
		inUse := onlyCopied(c.view.Status())
		possible := !inUse && (verb == action.Redrive || len(read) == 0)
		harmless := !PlanCountsDelivery(c.view) && !busy(desk, c.Source, matched)
		if possible && (include || harmless || len(read) == 0) {
			read = append(read, c)
		} else {
			unread = append(unread, actionplan.UnreadSource{Name: cmp.Or(c.view.Labels()[c.Source], c.Source), Offered: possible})
		}
	}
	return read, unread
}

// hasOmitted reports whether the latest plan for a source has left out matches.
func hasOmitted(desk *action.Desk, source string) bool {
	for _, j := range desk.Jobs() {
		if at := slices.Index(j.Sources, source); at >= 0 {
			return j.Queues[at].Others > 0
		}
	}
	return false
}

// busy reports whether a source has an action that a plan for the matched sources would not meet anyway.
func busy(desk *action.Desk, source string, matched []choice) bool {
	return slices.ContainsFunc(desk.Jobs(), func(j action.Job) bool {
		met := slices.ContainsFunc(matched, func(c choice) bool { return slices.Contains(j.Sources, c.Source) })
		return j.Stage != action.Ended && !met && slices.Contains(j.Sources, source)
	})
}
