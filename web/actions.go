package web

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

var errNoActions = errors.New("web: actions are switched off")

// operator returns who is recorded for the actions of a request, or why it may take none.
func (s *Server) operator(r *http.Request) (user string, err error) {
	if s.cfg.Actions == nil {
		return "", errNoActions
	}
	return s.operatorOf(r)
}

// operatorOf is operator, whichever changes are switched on.
func (s *Server) operatorOf(r *http.Request) (user string, err error) {
	if s.cfg.Guard == nil {
		return "the page, from " + clientOf(r), nil
	}
	v := gate.Of(r.Context())
	if v.Role != access.Operator {
		return "", gate.ErrRole
	}
	return v.User, nil
}

// switchedOff returns the error of a route for operators that no role would be enough for, or nil.
func (s *Server) switchedOff(path string) error {
	switch sends := strings.HasSuffix(path, address.PathSend); {
	case sends && s.cfg.Send == nil:
		return errNoSend
	case !sends && s.cfg.Actions == nil:
		return errNoActions
	}
	return nil
}

func (s *Server) mayAct(r *http.Request) bool {
	_, refused := s.operator(r)
	return refused == nil
}

// serveActions serves the choice of messages, or with an id the plan, the progress or the result of an action.
func (s *Server) serveActions(w http.ResponseWriter, r *http.Request) error {
	id := r.URL.Query().Get("id")
	req, err := s.parseAction(r, id != "")
	if err != nil {
		return err
	}
	_, refused := s.operator(r)
	if id != "" {
		if refused != nil {
			return refused
		}
		return s.serveJob(w, r, &req, id)
	}
	c, err := s.choicePage(r, &req, r.URL.Query()["m"])
	if err != nil {
		return err
	}
	return s.render(w, r, http.StatusOK, actions.ChoiceDocument(c))
}

// choicePage is for the messages that the fields m name, or without those for the matches of the filter.
func (s *Server) choicePage(r *http.Request, req *params.Request, chosen []string) (actions.Choice, error) {
	c := actions.Choice{Frame: s.frame(req), TrialWait: action.DefaultTrialWait}
	c.Title, c.Back = "Redrive, move or delete", wayBack(r.Context(), req, &c.Frame)
	if _, refused := s.operator(r); refused != nil {
		c.Refusal = s.failureOf(refused).Msg
	} else {
		c.TrialWait = cmp.Or(s.cfg.Actions.TrialWait, c.TrialWait)
	}

	if len(chosen) > 0 {
		err := acting.DescribeChosen(r.Context(), req.View, chosen, &c)
		return c, actionError(err)
	}
	err := acting.Describe(r.Context(), req, &c)
	return c, err
}

// parseAction is Parse, except that a request which is only about a job outlasts the job's queue and filter.
func (s *Server) parseAction(r *http.Request, onJob bool) (params.Request, error) {
	req, err := s.params.Parse(r)
	if !onJob || !(errors.Is(err, sources.ErrNoSource) || errors.Is(err, params.ErrForgotten)) {
		return req, err
	}

	state, _ := address.Parse(r.URL.Query())
	state.Local = params.LocalZone(r)
	req, err = s.params.SelectSource("", state)
	req.Source = chi.URLParam(r, "source") // its links offer to open the queue again
	return req, err
}

func (s *Server) serveJob(w http.ResponseWriter, r *http.Request, req *params.Request, id string) error {
	j, unknown := acting.Await(r.Context(), s.cfg.Actions, id)
	if err := respond.Resume(r.Context()); err != nil {
		return err
	}
	// Beside a namesake, the page's links and its Plan again would be for that queue.
	if unknown != nil || j.Forgotten || (j.Stage == action.Ended && s.isNamesake(&j, req.Source)) {
		return s.serveForgottenJob(w, r, id)
	}

	p, err := s.jobPage(r, req, &j)
	if err != nil {
		return err
	}
	return s.render(w, r, http.StatusOK, actions.JobDocument(p))
}

func (s *Server) jobPage(r *http.Request, req *params.Request, j *action.Job) (actions.Job, error) {
	p := acting.DescribeJob(j)
	p.Frame = s.frame(req)
	back := p.Frame
	if req.Cause != "" && j.Confirmed {
		back.Links = back.Links.Unfiltered()
	}
	p.Back = wayBack(r.Context(), req, &back)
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
	p.Heartbeat = p.Heartbeat && (req.Source == "" || slices.Contains(p.SourceNames, req.Source))
	if j.Error != "" {
		p.Error = sentence(errors.New(j.Error))
	}
	if j.Verb != action.Restore && j.Report.Done > 0 {
		p.Restorable = j.Report.ID
	}
	err := s.addResult(r, req, j, &p)
	return p, err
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

	p := actions.Activity{Frame: s.frame(&req), Job: r.URL.Query().Get("id")}
	p.Title = "Activity"
	acting.DescribeActivity(s.cfg.Actions.Journal, req.View, func(id string) string { return causeTitle(r.Context(), req, id) }, &p)
	return s.render(w, r, http.StatusOK, actions.ActivityDocument(p))
}

// serveActionList serves the latest actions as JSON.
func (s *Server) serveActionList(w http.ResponseWriter, r *http.Request) error {
	if _, err := s.operator(r); err != nil {
		return err
	}
	if _, err := s.parseAction(r, r.URL.Query().Get("id") != ""); err != nil {
		return err
	}
	id := r.URL.Query().Get("id")
	if id == "" {
		return api.WriteActions(w, s.token, s.cfg.Actions.Jobs(), nil)
	}

	j, err := acting.Await(r.Context(), s.cfg.Actions, id)
	if err != nil {
		return actionError(err)
	}
	returns, err := s.returnsOf(r.Context(), &j)
	if err != nil {
		return err
	}
	return api.WriteActions(w, s.token, []action.Job{j}, returns)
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
