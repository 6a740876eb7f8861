package web

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/queues"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// servePick opens a source or ends one, or has more looked at of one. As secure sees to, the form
// is a page's of this explorer; its token is of this run.
func (s *Server) servePick(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, 256<<10) // a copy's keys can be many
	if err := r.ParseForm(); err != nil {
		return params.Invalid("form", "The form data is not valid.")
	}
	form := r.PostForm
	action := source.PeekAction(form.Get("do"))
	steers := slices.Contains([]source.PeekAction{
		source.ReadMore, source.Refresh, source.ScanAll, source.StopScan, source.Release,
		source.AcceptCount, source.AcceptUnknownLimit, source.ShowNow,
		source.TakeSample, source.StopSampling, source.ReadBacklog, source.MarkUnused,
	}, action)
	// Without a source, these open the copy of an exchange.
	copies := action == source.AcceptCopy || action == source.WidenCopy
	steers = steers || (copies && (form.Has("source") || !form.Has("exchange")))
	if s.cfg.Pick == nil && !steers {
		return errNoPick
	}
	if copies && !s.mayCopy(r) {
		return errNoPick
	}
	accepts := func(risk source.Risk) bool { return slices.Contains(form["accept"], string(risk)) }
	if (action == source.AcceptUnknownLimit || accepts(source.RiskUnknownLimit)) && !s.rights(r).UnknownLimit {
		return gate.ErrRole
	}
	if !s.isToken(form.Get("token")) {
		return errToken
	}
	links := address.Links{Base: s.base}
	name := form.Get("source")
	audit := &gate.Of(r.Context()).Entry
	audit.Event = access.EventSource
	audit.Step = form.Get("do")
	audit.Source = cmp.Or(name, form.Get("queue"), form.Get("exchange"))
	if steers {
		return s.steerPeek(w, r, name, action)
	}

	respond.PauseWithoutMessages(r.Context())
	look := Look{VHost: form.Get("vhost"), Queue: form.Get("queue"), AcceptCount: accepts(source.RiskRedeliveryCount)}
	look.AcceptUnknownLimit = accepts(source.RiskUnknownLimit)
	then := pageOfSource(form.Get("then"))
	look.KeepOthers = isSearch(then)
	var err error
	switch do := form.Get("do"); {
	case do == "end":
		if err = s.cfg.Pick.End(name); err == nil {
			http.Redirect(w, r, links.Queues(), http.StatusSeeOther)
			return nil
		}
	case do == "all" && s.cfg.Overview != nil:
		if err := s.cfg.Overview.ReadAll(r.Context()); err != nil {
			return s.queuesPage(w, r, Look{}, &sentenceError{errPick, sentence(err)})
		}
		if s.primaryName() != "" {
			links.Scope = address.BesidePrimary
		}
		http.Redirect(w, r, links.Failures(), http.StatusSeeOther)
		return nil
	case do == "open", do == queues.OpenIfFree:
		if name = s.openAtOnce(r.Context(), look, do == queues.OpenIfFree); name == "" {
			dialog := links.QueuesIn(look.VHost, "look", look.Queue, "then", then)
			http.Redirect(w, r, dialog, http.StatusSeeOther) // #nosec G710 -- a path of this site
			return nil
		}
	case do == "look" && !form.Has("from") && !look.AcceptCount && s.sourceReading(look) != "":
		name = s.sourceReading(look)
	case do == "look":
		var q source.Queue
		if q, err = s.queue(r.Context(), look); err == nil {
			if look.Stream = q.Type == "stream"; look.Stream {
				look.From = form.Get("from")
			}
			name, err = s.openChecked(r.Context(), look)
		}
	case do == shell.OpenExchange, do == shell.OpenAllTraffic: // the source's own page asks about a risk
		look = Look{VHost: look.VHost, AllTraffic: true}
		if do == shell.OpenExchange {
			look = Look{VHost: look.VHost, Exchange: form.Get("exchange")}
		}
		name, err = s.cfg.Pick.Open(look)
	case copies:
		look = Look{VHost: look.VHost, Exchange: form.Get("exchange")}
		if look.Copy, err = copyRequest(form); err == nil {
			name, err = s.cfg.Pick.Open(look)
		}
	default:
		return params.Invalid("form", "The form data is not valid.")
	}
	if err != nil {
		if !errors.Is(err, errPick) {
			err = &sentenceError{errPick, sentence(err)}
		}
		return s.queuesPage(w, r, look, err)
	}
	first := s.pageAfterOpening(r.Context(), name, shell.Section(form.Get("back")) == shell.SectionFailures)
	if then != "" {
		first = s.base + address.PathSource + name + then
	}
	http.Redirect(w, r, first, http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

// opensExchangesOf reports whether the page may open the exchanges around the only source of a view.
func (s *Server) opensExchangesOf(v sources.View) bool {
	place := v.Place()
	reach := s.cfg.Reach
	return s.cfg.Pick != nil && reach != nil && reach.Hosts == place.Hosts && (reach.VHost == "" || reach.VHost == place.VHost)
}

// mayCopy reports whether the user may consent to a copy that has a risk.
func (s *Server) mayCopy(r *http.Request) bool { return s.rights(r).CopyRefusal == "" }

// isToken reports whether a form comes from a page of this run.
func (s *Server) isToken(given string) bool {
	return subtle.ConstantTimeCompare([]byte(given), []byte(s.token)) == 1
}

// steerPeek changes how far a source peeks, and leads back to the page that asked.
func (s *Server) steerPeek(w http.ResponseWriter, r *http.Request, name string, action source.PeekAction) error {
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}
	steered := s.sources
	if name == "" && !req.Together {
		steered = s.RootSources()
	}

	respond.Pause(r.Context())
	switch action {
	case source.ReadMore:
		err = steered.LookOn(name)
	case source.WidenCopy:
		var request *source.CopyRequest
		if request, err = copyRequest(r.PostForm); err == nil {
			err = steered.Widen(name, *request)
		}
	default:
		err = steered.Peek(name, action)
	}
	if err != nil {
		return &sentenceError{errPick, sentence(err)}
	}
	links := s.links(&req)
	links.Source = name
	back := links.MessageList()
	switch section := shell.Section(r.PostForm.Get("back")); {
	case s.thenURL(r) != "":
		s.awaitFirstMessages(r.Context(), name)
		back = s.thenURL(r)
	case (action == source.AcceptCount || action == source.AcceptUnknownLimit) && name != "":
		s.awaitFirstMessages(r.Context(), name)
		back = links.OfSource(name)
	case section == shell.SectionQueues:
		back = links.Queues()
	case section == "actions":
		awaitRelease(r.Context(), steered, name)
		back = links.Actions()
	case section == shell.SectionFailures && req.Cause == "":
		back = links.Failures()
	case section == shell.SectionBreakdown:
		back = links.Kinds()
	}
	http.Redirect(w, r, back, http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

// sourceReading returns the source that reads a queue already, as after a double click or the browser's Back, or "".
func (s *Server) sourceReading(l Look) string {
	if s.cfg.Overview != nil {
		return s.cfg.Overview.SourceOf(l.VHost, l.Queue)
	}
	return s.sources.Queues()[l.Queue]
}

// openAtOnce returns the source of a queue, or "" if there is something to ask or to refuse, which the dialog says.
func (s *Server) openAtOnce(ctx context.Context, l Look, onlyIfFree bool) (name string) {
	if name = s.sourceReading(l); name != "" {
		return name
	}

	q, err := s.queue(ctx, l)
	if err != nil {
		return ""
	}
	if q.Type == "stream" {
		l.Stream = true
		l.From = "first"
	}

	checked, err := s.preflight(ctx, l)
	if err != nil || checked.Verdict == source.Refuse || (onlyIfFree && disturbs(checked)) {
		return ""
	}
	name, _ = s.cfg.Pick.Open(l) // the dialog's attempt shows the error
	return name
}

// disturbs reports whether an application is known to notice the read. A queue with consumers is not read unasked.
func disturbs(checked source.Preflight) bool {
	return checked.Consumers == 0 && slices.ContainsFunc(checked.Findings, source.Finding.Disturbs)
}

// copyRequest reads the step of a source.CopyOffer. The field key has one key, as it is.
func copyRequest(form url.Values) (*source.CopyRequest, error) {
	keys, err := source.SplitKeys(form.Get("keys"))
	if form.Has("key") {
		keys = append(keys, form.Get("key"))
	}

	request := &source.CopyRequest{Keys: keys}
	for _, risk := range form["accept"] {
		request.Accept = append(request.Accept, source.Risk(risk))
	}
	return request, err
}

// openChecked opens a source unless the preflight check refuses it.
func (s *Server) openChecked(ctx context.Context, l Look) (name string, err error) {
	result, err := s.preflight(ctx, l)
	switch {
	case err != nil:
		return "", err
	case result.Verdict == source.Refuse:
		return "", &sentenceError{errPick, result.Refusal}
	}
	return s.cfg.Pick.Open(l)
}
