// Package acting turns the requests of the page and of the API into the steps of an action.
package acting

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// settleTime is how long a response waits for a job, so that a short step needs no second request.
const settleTime = 1500 * time.Millisecond

// Step carries out what a form asks for, on the job with this id or on a new one, and returns the job.
func Step(
	ctx context.Context, desk *action.Desk, req *params.Request, user, id string, form url.Values, audit Audit,
) (job action.Job, err error) {
	job, _ = desk.Await(ctx, id, 0)
	if err := audit.begin(req, form, job); err != nil {
		return job, err
	}
	defer func() { audit.refused(err) }()
	switch do := form.Get("do"); do {
	case "confirm":
		count, _ := strconv.Atoi(form.Get("count"))
		err = desk.Confirm(id, user, count)
	case "stop":
		desk.Stop(id)
		desk.Await(ctx, id, settleTime, action.Planned)
	case "restore":
		if job.Report.ID == "" {
			return job, action.ErrNoJob
		}
		id, err = desk.Plan(job.Source, action.Request{Verb: action.Restore, ID: job.Report.ID, User: user, Ended: audit.ended})
	default:
		id, err = plan(ctx, desk, req, action.Request{Verb: action.Verb(do), User: user, Ended: audit.ended}, form)
	}
	if err != nil {
		return job, err
	}
	return Await(ctx, desk, id)
}

// Await returns a job, after giving it a moment to reach its next stage.
func Await(ctx context.Context, desk *action.Desk, id string) (action.Job, error) {
	job, ok := desk.Await(ctx, id, settleTime, action.Planning, action.Running)
	if !ok {
		return job, action.ErrNoJob
	}
	return job, nil
}

// Peeks reports whether a view is of one source on whose queue actions can be taken.
func Peeks(v sources.View) bool {
	_, single := v.Single()
	return single && v.Status().Mode == source.Peek && !v.Status().Browsing
}

// plan chooses what the explorer shows: the ticked messages, or else all that match.
func plan(ctx context.Context, desk *action.Desk, req *params.Request, r action.Request, form url.Values) (id string, err error) {
	if !Peeks(req.View) {
		return "", action.UsageError("actions need one source that peeks at a queue")
	}
	if r.To = form.Get("to"); r.Verb == action.Delete {
		r.To = ""
	}
	if r.Verb == action.Redrive {
		if r.Edits, err = action.ParseEdits(form["set"], form["unset"]); err != nil {
			return "", err
		}
		if r.Trial, err = strconv.Atoi(cmp.Or(form.Get("trial"), "0")); err != nil {
			return "", action.UsageError("trial must be a number of messages")
		}
		if r.TrialWait, err = time.ParseDuration(cmp.Or(form.Get("trial_wait"), "0")); err != nil {
			return "", action.UsageError("trial_wait must be a duration, such as 30s")
		}
	}
	r.Dialect = req.Query.Dialect
	r.Chosen = action.NewChosen(req.View.Archives()[0])
	add := func(m archive.Message) error {
		if !m.Left() { // its twin may still be there, and was not chosen
			r.Chosen.Add(m)
		}
		return nil
	}
	name, _ := req.View.Single()
	for _, text := range slices.Compact(slices.Sorted(slices.Values(form["m"]))) {
		seq, _ := strconv.ParseUint(text, 10, 64)
		m, err := req.View.Get(sources.Key{Source: name, Seq: seq})
		if err != nil {
			return "", errors.Join(action.UsageError("a ticked message is no longer stored"), err)
		}
		_ = add(m)
	}
	if !form.Has("m") {
		if r.Filter = req.Query.Filter; r.Filter.MatchesAll() {
			r.Filter = nil
		}
		if err := req.View.EachStored(ctx, req.Query, add); err != nil {
			return "", err
		}
	}
	if r.Chosen.Len() == 0 {
		return "", action.UsageError(cmp.Or(req.Query.Hint(), "none of these messages is in the queue"))
	}
	return desk.Plan(name, r)
}

// listedRows is how many messages can be ticked.
const listedRows = 100

// Describe fills in the messages of the page on which they are chosen.
func Describe(ctx context.Context, req *params.Request, c *actions.Choice) error {
	q := req.Query
	c.Filter = req.Q
	if !q.From.IsZero() || !q.To.IsZero() {
		c.Filter = q.FilterWithRange().String()
	}
	c.Command.Filter, c.Command.Obstacle = req.View.PortableFilter(q)
	if d := q.Dialect; d != nil && d != sources.DialectAt(req.View.Broker().Product) {
		c.Command.Dialect = d.Name()
	}
	q.Limit, q.Order = listedRows, nil
	var err error
	if q.Filter, err = query.Compile(query.Conjoin(q.Filter.String(), "NOT $left")); err != nil {
		return err
	}
	n, _, err := req.View.Count(ctx, q, 10*time.Second)
	if err != nil {
		return err
	}
	c.Matches = n.Matched
	page, err := req.View.Run(ctx, q)
	for _, m := range page.Messages {
		id, _ := m.Header().Property("message_id")
		row := actions.Row{Seq: m.Seq(), ID: string(id.Raw)}
		if f := query.FailureOf(m, req.DialectOf(m)); f != nil {
			row.Cause = f.Reason + " " + f.Type + " " + f.Message[:min(len(f.Message), 120)]
		}
		c.Rows = append(c.Rows, row)
	}
	return err
}
