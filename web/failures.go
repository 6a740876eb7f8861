package web

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/failures"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	maxFailureRows = 100
	// failuresTime is longer than a list's limit, because a part of the causes is of little use.
	failuresTime = 10 * time.Second
	// explainedAtOnce is how many messages are explained in less time than a second request would take.
	explainedAtOnce = 2000
)

// serveFailures serves the failed messages that match, by cause. The page asks again for the explanations.
func (s *Server) serveFailures(w http.ResponseWriter, r *http.Request) error {
	req, err := s.parsePage(r)
	if err = cmp.Or(err, req.FilterErr); err != nil {
		return err
	}
	current := s.keepCurrent(&req, "") // first, so that a change during the search is not missed
	found, err := findFailures(r.Context(), &req, req.Query, req.Longer || req.View.Kept() <= explainedAtOnce)
	if err != nil {
		return err
	}
	p := failures.Page{
		Frame: s.frame(&req), Matched: found.Matched, Failed: found.Failed, Other: found.Other, Axis: found.Axis,
		Truncated: found.Truncated, Unrecorded: found.Unrecorded,
		TimedOut: found.TimedOut(), Unexplained: !found.Explained, Complete: found.Coverage.Why == "",
	}
	inQueue := req.Query
	inQueue.Filter, _ = withoutLeft(&req, inQueue.Filter)
	if p.NoTime, err = req.View.CountNoTime(r.Context(), inQueue, failures.Failed, failuresTime); err != nil {
		return err
	}
	p.Hints = selectionHints(r.Context(), &req, found.Matched)
	p.Title, p.Section = "Failures", shell.SectionFailures
	p.Current = s.stillCurrent(current, req.View, p.Broker)
	p.Reminders = s.reminders(r)
	if !p.Broker.Loading() && req.View.Kept() > explainedAtOnce {
		p.Current.URL = p.Links.Explained()
		p.Current.Completes = p.Unexplained && !req.Longer
	}
	// The tab may stay open across a restart.
	p.Current.URL = p.Links.PlacedAlone(cmp.Or(p.Current.URL, p.Links.Regrouped(req.By)))

	var groups []failures.Group
	for _, c := range found.ByCause() {
		c.Value = labelledValue(&req, c.Value)
		groups = append(groups, groupOf(&c))
	}
	for i, g := range failures.Fold(groups) {
		if i < maxFailureRows {
			p.Groups = append(p.Groups, g)
		} else {
			p.Other += g.Count
		}
	}
	return s.render(w, r, http.StatusOK, failures.Document(p))
}

// findFailures groups the matches of q that are still in their queue, unless the request asks for others too.
func findFailures(ctx context.Context, req *params.Request, q sources.Query, explain bool) (sources.Failures, error) {
	q = omittingNoTime(q)
	q.Filter, _ = withoutLeft(req, q.Filter)
	found, err := req.View.Failures(ctx, q, failuresTime)
	if err == nil && !req.View.Explained(q, &found) && explain {
		err = req.View.Explain(ctx, q, &found, failuresTime)
	}
	return found, err
}

func groupOf(c *sources.CauseOverview) failures.Group {
	g := failures.Group{
		Cause: c.Cause, Text: c.Text, Timeline: c.Timeline, Publishers: c.Publishers,
		Trend:     failures.Trend{Since: c.Since, Until: c.Until, Factor: c.Factor, New: c.New, Ended: c.Ended},
		Explained: failures.Part{Queues: c.Explained.Queues, Count: c.Explained.Count, During: c.Explained.During},
		Common:    len(c.Explanations) == 0,
		Baseline:  c.Baseline,
		Shared:    c.Shared, TimesOf: c.TimesOf,
	}
	for _, q := range c.Queues {
		g.Queues = append(g.Queues, failures.QueueCount{Name: q.Queue, Filter: sources.FailedIn(q.Queue), Count: q.Count})
	}
	for _, e := range slices.Concat(c.Explanations, c.Oddities) {
		shown := failures.Explanation{
			Filter: query.Conjoin(c.Explained.Filter, e.Filter), Count: e.Count, During: e.During, Repeats: e.Repeats, Blank: e.Blank,
		}
		for _, clause := range e.Clauses {
			shown.Clauses = append(shown.Clauses, failures.Clause(clause))
		}
		g.Explanations = append(g.Explanations, shown)
	}
	return g
}
