// Package acting turns the requests of the page and of the API into the steps of an action.
package acting

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
)

// settleTime is how long a response waits for a job, so that a short step needs no second request.
const settleTime = 1500 * time.Millisecond

// StepLeave is the step of a link that leads away from a plan. Unlike stop, it does not end what has been confirmed since.
const StepLeave = "leave"

// IsOnJob reports whether a step needs only its job, and not the list on which that was chosen.
func IsOnJob(form url.Values) bool {
	return slices.Contains([]string{"confirm", "confirm-all", "stop", "restore", StepLeave}, form.Get("do"))
}

// IsRepeatedConfirmation reports whether a step has failed only because the job had been confirmed, as by a double click.
func IsRepeatedConfirmation(job *action.Job, form url.Values, err error) bool {
	return errors.Is(err, action.ErrNoJob) && job.Confirmed && strings.HasPrefix(form.Get("do"), "confirm")
}

// Operator is who takes a step.
type Operator struct {
	Name string
	// ReadableName is set if Name is an opaque id.
	ReadableName string
	// Anonymous says that the server has no login.
	Anonymous bool
}

// Step carries out what a form asks for, on the job with this id or on a new one, and returns the job.
func Step(
	ctx context.Context, desk *action.Desk, req *params.Request, user Operator, id string, form url.Values, audit Audit,
) (job action.Job, err error) {
	job, _ = desk.Await(ctx, id, 0)
	if err := audit.begin(req, form, job); err != nil {
		return job, err
	}
	defer func() { audit.refused(err) }()

	r := action.Request{
		Verb: action.Verb(form.Get("do")), Ended: audit.ended,
		User: user.Name, UserName: user.ReadableName, Anonymous: user.Anonymous,
	}
	switch form.Get("do") {
	case "confirm", "confirm-all":
		if err = confirm(desk, &job, user.Name, form); errors.Is(err, action.ErrNoJob) {
			job, _ = desk.Await(ctx, id, 0) // the first click may have come since
		}
	case "stop":
		desk.Stop(id)
		respond.Pause(ctx)
		desk.Await(ctx, id, settleTime, action.Planned)
	case StepLeave:
		if desk.Abandon(id, user.Name) {
			respond.Pause(ctx)
			desk.Await(ctx, id, settleTime, action.Planning, action.Planned)
		}
		return job, nil
	case "restore":
		if form.Has("journal") {
			id, err = planRestore(ctx, desk, req.View, r, form.Get("journal"))
			break
		}
		if len(job.Undo()) == 0 {
			return job, action.ErrNoJob
		}
		respond.Pause(ctx)
		id, err = desk.Plan(job.Undo(), r)
	default:
		r.Asked = form
		id, err = plan(ctx, desk, req, r, form)
	}
	if err != nil {
		return job, err
	}
	return Await(ctx, desk, id)
}

// Await returns a job, after giving it a moment to reach its next stage. It leaves the request paused.
func Await(ctx context.Context, desk *action.Desk, id string) (action.Job, error) {
	respond.Pause(ctx)
	job, ok := desk.Await(ctx, id, settleTime, action.Planning, action.Running)
	if !ok {
		return job, action.ErrNoJob
	}
	return job, nil
}
