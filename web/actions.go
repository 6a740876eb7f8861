package web

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
)

// maxActionFormBytes has room for the 1,000 rows that can be chosen in the list, each with the longest name of a source.
const maxActionFormBytes = 160 << 10

var errNoActions = errors.New("web: actions are switched off")

// operator returns who is recorded for the actions of a request, or why it may take none.
func (s *Server) operator(r *http.Request) (user string, err error) {
	switch {
	case s.cfg.Actions == nil:
		return "", errNoActions
	case s.cfg.Guard == nil:
		return "the page, from " + clientOf(r), nil
	}
	v := gate.Of(r.Context())
	if v.Role != access.Operator {
		return "", gate.ErrRole
	}
	return v.User, nil
}

func (s *Server) mayAct(r *http.Request) bool {
	_, refused := s.operator(r)
	return refused == nil
}

// serveActions serves the choice of messages, or with an id the plan, the progress or the result of an action.
func (s *Server) serveActions(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}
	_, refused := s.operator(r)
	if id := r.URL.Query().Get("id"); id != "" {
		if refused != nil {
			return refused
		}
		return s.serveJob(w, r, &req, id)
	}
	c := actions.Choice{Frame: s.frame(&req), TrialWait: action.DefaultTrialWait}
	c.Title, c.Back = "Redrive, move or delete", wayBack(r.Context(), &req, &c.Frame)
	if refused != nil {
		c.Refusal = s.failureOf(refused).Msg
	} else {
		c.TrialWait = cmp.Or(s.cfg.Actions.TrialWait, c.TrialWait)
	}
	if err := acting.Describe(r.Context(), &req, &c); err != nil {
		return err
	}
	return s.render(w, r, http.StatusOK, actions.ChoiceDocument(c))
}

func (s *Server) serveJob(w http.ResponseWriter, r *http.Request, req *params.Request, id string) error {
	j, err := acting.Await(r.Context(), s.cfg.Actions, id)
	if err != nil {
		return actionError(err)
	}
	if err := respond.Resume(r.Context()); err != nil {
		return err
	}
	return s.render(w, r, http.StatusOK, actions.JobDocument(s.jobPage(r, req, &j)))
}

func (s *Server) jobPage(r *http.Request, req *params.Request, j *action.Job) actions.Job {
	p := acting.DescribeJob(j)
	p.Frame = s.frame(req)
	p.Back = wayBack(r.Context(), req, &p.Frame)
	p.Rows = planRows(r.Context(), req, j)
	p.TrialWait = cmp.Or(s.cfg.Actions.TrialWait, action.DefaultTrialWait)

	// The filter selects what has just been sent, so every page under it would be empty.
	p.Selection = new(p.Links)
	p.Links = p.Links.WithoutCause().Unfiltered().Anytime()
	p.Onward = shell.WayBack{Title: "Failures", URL: p.Links.Failures()}
	if p.NoFailures {
		p.Onward = p.ToMessages()
	}

	p.Title = p.Verb
	p.Reload = j.Stage == action.Planning || j.Stage == action.Running
	p.Acting = true
	if j.Error != "" {
		p.Error = sentence(errors.New(j.Error))
	}
	if j.Verb != action.Restore && j.Report.Done > 0 {
		p.Restorable = j.Report.ID
	}
	return p
}

// refusedStep shows err in the form of the job that it came from, with the options as they were typed.
func (s *Server) refusedStep(r *http.Request, req *params.Request, j *action.Job, err error) error {
	// At the other stages the page reloads itself, which would post the form again.
	if j.Stage != action.Planned && j.Stage != action.Ended {
		return err
	}

	return &shownError{err, func(f failure) (templ.Component, error) {
		p := s.jobPage(r, req, j)
		p.Refusal = f.Msg
		p.Edited = acting.EditedOptions(j, r.PostForm)
		return actions.JobDocument(p), nil
	}}
}

// reminders returns the links to the actions that an operator may want to return to.
func (s *Server) reminders(r *http.Request) []shell.WayBack {
	if _, refused := s.operator(r); refused != nil {
		return nil
	}
	return acting.Reminders(s.cfg.Actions, s.base)
}

// serveActivity serves the actions of the journal.
func (s *Server) serveActivity(w http.ResponseWriter, r *http.Request) error {
	if _, err := s.operator(r); err != nil {
		return err
	}
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}

	p := actions.Activity{Frame: s.frame(&req)}
	p.Title = "Activity"
	acting.DescribeActivity(s.cfg.Actions.Journal, req.View, func(id string) string { return causeTitle(r.Context(), req, id) }, &p)
	return s.render(w, r, http.StatusOK, actions.ActivityDocument(p))
}

// serveActionList serves the latest actions as JSON.
func (s *Server) serveActionList(w http.ResponseWriter, r *http.Request) error {
	if _, err := s.operator(r); err != nil {
		return err
	}
	if _, err := s.params.Parse(r); err != nil {
		return err
	}
	jobs := s.cfg.Actions.Jobs()
	if id := r.URL.Query().Get("id"); id != "" {
		j, err := acting.Await(r.Context(), s.cfg.Actions, id)
		if err != nil {
			return actionError(err)
		}
		jobs = []action.Job{j}
	}
	return api.WriteActions(w, s.token, jobs)
}

// serveActionStep plans, confirms, stops or restores. As secure sees to, it comes from the same origin.
func (s *Server) serveActionStep(w http.ResponseWriter, r *http.Request) error {
	user, err := s.operator(r)
	if err != nil {
		return err
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxActionFormBytes)
	if err := r.ParseForm(); err != nil {
		return params.Invalid("form", "The form data is not valid.")
	}
	if !s.isToken(r.PostForm.Get("token")) {
		return errToken
	}
	if r.PostForm.Has("q") { // ignoring it would choose every message
		return params.Invalid("q", "The filter belongs in the URL, not in the form.")
	}
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}
	acting.RememberSelection(r.PostForm, s.links(&req))
	audit := acting.Audit{Log: s.cfg.Audit, Entry: gate.Entry(r, access.Entry{Event: access.EventAction})}
	operator := acting.Operator{Name: user, ReadableName: gate.Of(r.Context()).UserName, Anonymous: s.cfg.Guard == nil}
	j, err := acting.Step(r.Context(), s.cfg.Actions, &req, operator, r.Form.Get("id"), r.PostForm, audit)
	if errors.Is(err, acting.ErrNoMatch) && !r.PostForm.Has("m") && !api.Serves(s.relative(r.URL.Path)) { // an empty list is no mistake
		http.Redirect(w, r, s.links(&req).Actions(), http.StatusSeeOther) // #nosec G710 -- a path of this site
		return nil
	}
	if err != nil {
		return s.refusedStep(r, &req, &j, actionError(err))
	}
	s.logger.Info("an action was asked for", "step", r.PostForm.Get("do"), "action", string(j.Verb), "source", j.Source, "user", user)
	if api.Serves(s.relative(r.URL.Path)) {
		return api.WriteActions(w, s.token, []action.Job{j})
	}
	http.Redirect(w, r, s.links(&req).Job(j.ID), http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

func actionError(err error) error {
	if wrong, ok := errors.AsType[action.UsageError](err); ok {
		return params.Invalid("form", sentence(wrong))
	}
	if errors.Is(err, action.ErrBusy) || errors.Is(err, action.ErrNoJob) {
		return &sentenceError{errors.Join(errPick, err), sentence(err)}
	}
	return err
}
