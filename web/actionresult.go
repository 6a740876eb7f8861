package web

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// resultEvery is how often an open result asks when its queue was last counted, which no source announces.
const resultEvery = 5 * time.Second

// returnsOf returns nil unless the job is a redrive that has sent something.
func (s *Server) returnsOf(ctx context.Context, j *action.Job) (*action.Returns, error) {
	if j.Stage != action.Ended || j.Verb != action.Redrive || j.Report.Done == 0 {
		return nil, nil //nolint:nilnil // most jobs have none
	}

	open := func(name string) (sources.View, bool) {
		req, err := s.params.SelectSource(name, address.State{})
		return req.View, err == nil && !s.isNamesake(j, name)
	}
	if err := acting.AwaitCount(ctx, j, open); err != nil {
		return nil, err
	}
	return s.cfg.Actions.Returns(ctx, j.ID, open)
}

// addResult adds to the page of an ended job what has become of its messages, and what its summary needs.
func (s *Server) addResult(r *http.Request, req *params.Request, j *action.Job, p *actions.Job) error {
	if j.Stage != action.Ended || j.CameBack {
		return nil
	}
	p.Filter = acting.ShareableFilter(req, j)
	if req.Cause != "" {
		p.CauseTitle = causeTitle(r.Context(), *req, req.Cause)
	}

	current := s.keepCurrent(req, "") // first, so that a change during the look is not missed
	found, err := s.returnsOf(r.Context(), j)
	if found == nil || err != nil {
		return err
	}
	if !found.LookedAt.IsZero() {
		p.Current = current
		p.Current.Every = resultEvery
	}

	p.Returns = &actions.Returns{
		CameBack: found.CameBack, Unstored: found.Unstored, Doubtful: found.Doubtful, Unread: found.Unread, Incomplete: found.Incomplete,
		Others: found.Others, LookedAt: found.LookedAt, Elsewhere: found.Elsewhere, Dropped: found.Dropped,
	}
	for _, q := range found.Queues {
		if status := q.View.Status(); status.Refreshable() && (status.Unseen().Any() || status.Resumable) {
			automatic := found.CameBack < j.Report.Done && len(p.Holds) == 0 && acting.MayReread(r.Context(), q.View, time.Now())
			p.Returns.Stale = append(p.Returns.Stale, actions.StaleQueue{Source: q.Source, Status: status, Automatic: automatic})
		}
	}
	p.AfterReading = p.Selection.Job(j.ID)
	p.Report = slices.DeleteFunc(slices.Clone(p.Report), func(line string) bool { return slices.Contains(j.Routine, line) })
	return s.linkReturns(r.Context(), req, s.resultMark(j), found, p.Returns)
}

// resultMark is address.State.Result. It changes when a queue of the job is opened again, which renumbers its messages.
func (s *Server) resultMark(j *action.Job) string {
	sum := fnv.New32a()
	for _, name := range j.Sources {
		if v, err := s.sources.Of(name); err == nil {
			_, _ = fmt.Fprintln(sum, name, v.Ordinal())
		}
	}
	return fmt.Sprintf("%s.%x", j.ID, sum.Sum32())
}

// whileNumbersHold refuses the list of a result once the numbers in its filter may mean other messages.
func (s *Server) whileNumbersHold(next handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		mark := r.URL.Query().Get(address.ResultParameter)
		if mark == "" {
			return next(w, r)
		}

		id, _, _ := strings.Cut(mark, ".")
		if s.cfg.Actions != nil {
			if j, ok := s.cfg.Actions.Await(r.Context(), id, 0); ok && s.resultMark(&j) == mark {
				return next(w, r)
			}
		}

		problem := kit.Problem{
			Title:  "This link has ended",
			Msg:    "It listed the messages that came back of a redrive, by numbers that ended when their queue was closed.",
			Action: "Show the result of the redrive",
			URL:    address.Links{Base: s.base}.Job(id),
		}
		return &sentenceError{&problemError{errPlace, problem}, problem.Msg}
	}
}

// linkReturns takes the causes from the filter of the links, so that each count is that of the list it leads to.
func (s *Server) linkReturns(ctx context.Context, page *params.Request, mark string, found *action.Returns, shown *actions.Returns) error {
	queues := slices.DeleteFunc(slices.Clone(found.Queues), func(q action.QueueReturns) bool { return len(q.Seqs) == 0 })
	for _, q := range queues {
		shown.Left += q.Left
	}
	filter, err := acting.ReturnFilter(ctx, queues)
	if filter == "" || err != nil {
		return err
	}

	name := address.AllSources
	if len(queues) == 1 {
		name = queues[0].Source
	}
	state := address.State{Q: filter, Result: mark, Left: shown.Left > 0, Zone: page.Zone, Dialect: page.Dialect}
	req, err := s.params.SelectSource(name, state)
	if err != nil {
		return err
	}
	links := s.links(&req)
	shown.URL = links.Latest()

	q, err := sources.QueryText{Filter: filter, Dialect: page.Dialect}.Compile()
	if err != nil {
		return err
	}
	failed, err := req.View.Failures(ctx, q, failuresTime)
	if err != nil {
		return err
	}

	for _, c := range failed.ByCause() {
		g := groupOf(&c)
		shown.Causes = append(shown.Causes, actions.ReturnCause{
			Name: g.Name(), Message: g.Message(), URL: links.Cause(c.ID) + "#list", Count: c.Count, AsBefore: slices.Contains(found.Causes, c.ID),
		})
	}
	slices.SortStableFunc(shown.Causes, func(a, b actions.ReturnCause) int { return cmp.Compare(b.Count, a.Count) })
	shown.Causes = shown.Causes[:min(len(shown.Causes), maxFailureRows)]
	return nil
}
