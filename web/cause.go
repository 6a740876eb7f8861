package web

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/failures"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// causePage returns what a list of one cause has above its messages, or nil for any other list. It is about the
// whole cause, whatever else the list is filtered by. Unless the URL chooses columns, req gets those of the cause.
func (s *Server) causePage(r *http.Request, req *params.Request) (*failures.CausePage, error) {
	if req.Cause == "" {
		return nil, nil
	}
	_, refused := s.operator(r)
	p := &failures.CausePage{Acts: acting.Offered(req.View), Plans: refused == nil}
	largest, err := findCause(r.Context(), *req, p)
	if err != nil {
		return nil, err
	}
	if largest != nil {
		p.Live = s.liveComparison(req.View, largest)
	}
	if f := latestFailure(r.Context(), req); f != nil {
		p.Stack = limitedStack(f)
		if p.Count == 0 {
			p.Cause = causeOf(f)
		}
	}
	if p.Sources, err = holdingCause(r.Context(), req, req.Cause, req.Left || p.Gone); err != nil {
		return nil, err
	}
	if p.Plans {
		p.Actions = s.actionsOn(req.View, req.Cause)
	}
	if !r.URL.Query().Has("cols") {
		err = req.SetColumns(causeColumns(p, req.Columns))
	}
	return p, err
}

// findCause describes the cause by its messages in the queue. After a redrive there are none, and those that have left
// still tell when and why it happened. It returns the cause's largest group, or nil.
func findCause(ctx context.Context, req params.Request, p *failures.CausePage) (largest *sources.FailureGroup, err error) {
	all, err := sources.QueryText{}.Compile()
	if err != nil {
		return nil, err
	}
	all.Dialect = req.Query.Dialect
	if req.Source == "" {
		if all.Filter, err = req.View.CountingOnce(all.Filter); err != nil {
			return nil, err
		}
	}

	found, err := findFailures(ctx, &req, all, true) // the other causes are its controls
	if err != nil {
		return nil, err
	}

	p.Axis = found.Axis
	causes := found.ByCause()
	if i := slices.IndexFunc(causes, func(c sources.CauseOverview) bool { return c.ID == req.Cause }); i >= 0 {
		if found.Explained {
			all = omittingNoTime(all)
			all.Filter, _ = withoutLeft(&req, all.Filter)
			err = req.View.CountShared(ctx, all, &causes[i], failuresTime)
		}
		p.Group = groupOf(&causes[i])
		largest = &causes[i].Queues[0]
	} else if !req.Left && req.View.Status().Left > 0 {
		req.Left = true
		largest, err = findCause(ctx, req, p)
		p.Gone, p.Acts = p.Count > 0, false
	}
	return largest, err
}

// causeColumns keeps the id among the usual columns of a backlog, since the others say the cause again.
func causeColumns(p *failures.CausePage, usual []string) []string {
	columns := slices.DeleteFunc(slices.Clone(usual), func(path string) bool { return strings.HasPrefix(path, "$failure.") })
	if strings.Contains(p.Template, "#") {
		columns = append(columns, "$failure.root_message")
	}
	if len(p.Queues) > 1 {
		columns = append(columns, "$failure.queue")
	}
	return append(columns, p.Columns()...)
}

// latestFailure returns that of the newest message of the request's cause, in the queue or not, or nil.
func latestFailure(ctx context.Context, req *params.Request) *query.Failure {
	q, err := sources.QueryText{Filter: sources.OfCause(req.Cause)}.Compile()
	if err != nil {
		return nil
	}
	q.Dialect, q.Limit = req.Query.Dialect, 1
	page, _ := req.View.Run(ctx, q) // the page is of use without it
	if len(page.Messages) == 0 {
		return nil
	}
	return query.FailureOf(page.Messages[0], req.DialectOf(page.Messages[0]))
}

// causeOf has what the title of a cause needs.
func causeOf(f *query.Failure) query.Cause {
	c := query.Cause{ID: f.Cause, Reason: f.Reason, Queue: f.Queue, Type: f.RootType}
	if c.Type == "" {
		c.Template, _, _ = strings.Cut(f.RootMessage, "\n")
	}
	return c
}

func limitedStack(f *query.Failure) []query.StackPart {
	left := 300 // lines
	parts := f.StackParts()
	for i := range parts {
		if left -= len(parts[i].Lines); left < 0 {
			parts[i].Lines = append(parts[i].Lines[:len(parts[i].Lines)+left], "…")
			return parts[:i+1]
		}
	}
	return parts
}

// recordsOf returns the entries of the journal about the queues of v, the latest first.
func (s *Server) recordsOf(v sources.View) []action.Record {
	if s.cfg.Actions == nil {
		return nil
	}

	records, _ := action.List(s.cfg.Actions.Journal) // headerglass journal names what cannot be read
	slices.Reverse(records)
	return slices.DeleteFunc(records, func(r action.Record) bool {
		_, match := v.SourceAt(r.Place())
		return !match.Same()
	})
}

// takenFrom is sources.Config.Taken.
func (s *Server) takenFrom(v sources.View) map[string]time.Time {
	earliest := map[string]time.Time{}
	for _, r := range s.recordsOf(v) {
		for cause, taken := range r.Taken {
			if at, known := earliest[cause]; !known || taken.First.Before(at) {
				earliest[cause] = taken.First
			}
		}
	}
	return earliest
}

// actionsOn returns the latest entries of the journal that took messages of a cause from the queues of v. A cause has
// the same id wherever the same code fails.
func (s *Server) actionsOn(v sources.View, cause string) (list []failures.Action) {
	const most = 10
	for _, r := range s.recordsOf(v) {
		taken, isRecorded := r.Taken[cause]
		if len(list) == most || (!isRecorded && !selectsOnly(r.Filter, cause)) {
			continue
		}

		a := failures.Action{ID: r.ID, Verb: string(r.Verb), User: r.UserLabel(), Started: r.Started}
		if _, single := v.Single(); !single {
			from, _ := v.SourceAt(r.Place())
			a.Remarks = append(a.Remarks, "from "+v.Label(from))
		}
		for _, edit := range r.Edits {
			name, _, _ := strings.Cut(edit, `"`) // the value may be one that the page redacts
			a.Remarks = append(a.Remarks, strings.TrimSpace(name))
		}
		for _, run := range r.Runs {
			if run.Verb == action.Restore {
				a.Remarks = append(a.Remarks, "restored")
			} else {
				a.Done = cmp.Or(taken.Count, run.Done)
				if run.Error != "" {
					a.Remarks = append(a.Remarks, "it ended before the other "+kit.Num(r.Planned-run.Done))
				}
			}
		}
		list = append(list, a)
	}
	return list
}

// selectsOnly reports whether all matches of a filter have a cause. That decides where an entry has not recorded it.
func selectsOnly(text, cause string) bool {
	filter, err := query.Compile(text)
	return err == nil && slices.Contains(filter.Conjuncts(), sources.OfCause(cause))
}

// wayBack leads from an action to where its messages were chosen.
func wayBack(ctx context.Context, req *params.Request, f *shell.Frame) shell.WayBack {
	if req.Cause == "" {
		return f.ToMessages()
	}
	return shell.WayBack{Title: cmp.Or(causeTitle(ctx, *req, req.Cause), "Cause"), URL: f.Links.Cause(req.Cause)}
}

// causeTitle returns "" if no stored message has the cause.
func causeTitle(ctx context.Context, req params.Request, id string) string {
	req.Cause = id
	if failure := latestFailure(ctx, &req); failure != nil {
		return failures.Title(causeOf(failure))
	}
	return ""
}
