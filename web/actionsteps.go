package web

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
)

// maxActionFormBytes has room for the 1,000 rows that can be chosen in the list, each with the longest name of a source.
const maxActionFormBytes = 224 << 10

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
	if chosen := r.URL.Query()["m"]; len(chosen) > 0 && !r.PostForm.Has("m") { // ignoring it would choose every message
		r.PostForm["m"] = chosen
	}
	leaves := r.PostForm.Get("do") == acting.StepLeave
	if !s.isToken(r.PostForm.Get("token")) {
		if leaves { // the plan has ended with its run
			return s.leavePlan(w, r)
		}
		return s.staleForm(r)
	}
	if r.PostForm.Has("q") { // ignoring it would choose every message
		return params.Invalid("q", "The filter belongs in the URL, not in the form.")
	}
	req, err := s.parseAction(r, r.Form.Get("id") != "" && acting.IsOnJob(r.PostForm))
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
	if leaves && err == nil {
		return s.leavePlan(w, r)
	}
	if acting.IsRepeatedConfirmation(&j, r.PostForm, err) && !api.Serves(s.relative(r.URL.Path)) {
		err = nil
	}
	if err != nil {
		return s.refusedStep(r, &req, &j, err)
	}
	s.logger.Info("an action was asked for", "step", r.PostForm.Get("do"), "action", string(j.Verb), "source", j.Source, "user", user)
	if api.Serves(s.relative(r.URL.Path)) {
		return api.WriteActions(w, s.token, []action.Job{j}, nil)
	}
	http.Redirect(w, r, s.links(&req).Job(j.ID), http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

// staleForm refuses a form with a wrong token. If that asks for a plan, its page has a new form for the same messages.
func (s *Server) staleForm(r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil || r.Form.Has("id") || r.PostForm.Get("do") == "restore" {
		return errToken
	}

	return &shownError{errToken, func(failure) (templ.Component, error) {
		c, err := s.choicePage(r, &req, r.PostForm["m"])
		c.Notice = strings.TrimSpace("That page was from an earlier run of the explorer, so nothing was planned. You can plan it here. " + c.Notice)
		return actions.ChoiceDocument(c), err
	}}
}

// refusedStep shows a refusal in the form that it came from, with the options as they were typed.
func (s *Server) refusedStep(r *http.Request, req *params.Request, j *action.Job, refusal error) error {
	var field string
	if invalid, ok := errors.AsType[*action.OptionError](refusal); ok {
		field = invalid.Option
	}
	err := actionError(refusal)

	switch {
	case j.Stage == action.Planned, j.Stage == action.Ended: // at the other stages the page reloads itself, which would post again
		return &shownError{err, func(f failure) (templ.Component, error) {
			p, err := s.jobPage(r, req, j)
			p.Edited = acting.EditedOptions(j, r.PostForm)
			if field == "" {
				p.Refusal = f.Msg
			} else {
				p.Invalid = actions.InvalidField{Name: field, Reason: f.Msg}
			}
			return actions.JobDocument(p), err
		}}
	case j.ID == "" && field != "":
		return &shownError{err, func(f failure) (templ.Component, error) {
			c, err := s.choicePage(r, req, r.PostForm["m"])
			c.Edited = r.PostForm
			c.Invalid = actions.InvalidField{Name: field, Reason: f.Msg}
			return actions.ChoiceDocument(c), err
		}}
	}
	return err
}

func (s *Server) leavePlan(w http.ResponseWriter, r *http.Request) error {
	to := cmp.Or(s.thenURL(r), address.Links{Base: s.base}.Home())
	http.Redirect(w, r, to, http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}
