package web

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// frame is what every page has around its content.
func (s *Server) frame(req *params.Request) shell.Frame {
	var names []string
	if s.sources.Several() {
		names = s.sources.Names()
	}
	return shell.Frame{
		SourceNames:        names,
		OnlyQueues:         s.sources.OnlyQueues(),
		Heartbeat:          s.cfg.Pick != nil,
		PlanCountsDelivery: s.cfg.Actions != nil && acting.PlanCountsDelivery(req.View),
		Qualifier:          req.View.Qualifier(),
		OpensExchanges:     s.opensExchangesOf(req.View),
		NoFailures:         s.failed.None(req.View),
		HidesLeft:          req.HidesLeft,
		Holds:              acting.Holds(s.cfg.Actions, req.View, s.base),

		Tracing:   s.tracingNotice(),
		Links:     s.links(req),
		Assets:    s.assets,
		Broker:    req.View.Status(),
		Queues:    s.cfg.Queues != nil,
		Overview:  s.cfg.Overview != nil,
		NoSources: s.sources.Several() && len(names) == 0,
		Token:     s.token,
		Watch:     s.cfg.Watches != nil,
		Now:       s.cfg.Now(),
	}
}

// errorPage writes f as a page of its own, or as the inspector's content when
// a script asks for that.
func (s *Server) errorPage(w http.ResponseWriter, r *http.Request, f failure) {
	// The state in the address is worth keeping as far as it can be read; the
	// parse of a broken part is what may have failed.
	values, _ := url.ParseQuery(r.URL.RawQuery)
	q, bad := address.Parse(values)
	if len(bad) > 0 {
		q = address.State{}
	}
	q.Local = params.LocalZone(r)
	req := params.Request{State: q, View: s.params.Sources.View()}
	if errors.Is(f.Err, errPlace) { // the name in the URL may be that of another queue
		req, _ = s.params.SelectSource(s.nameOfAll(), address.State{Local: q.Local})
	} else if selected, err := s.params.Select(r, q); err == nil {
		req = selected
	}
	frame, problem := s.frame(&req), s.problem(req.View, f, req.Location())
	if errors.Is(f.Err, sources.ErrNoSource) {
		problem = cmp.Or(s.offerToOpen(r), problem)
	}
	if f.Status == http.StatusBadRequest && req.Source != "" && problem.URL == (address.Links{Base: s.base}).Home() {
		problem.URL = s.prefixOf(req.Source) + address.PathList
	}
	if own, ok := errors.AsType[*problemError](f.Err); ok {
		problem = &own.problem
	}
	if lacksMessage(f.Err) {
		problem.URL = frame.Links.MessageList()
	}
	if ambiguous, ok := errors.AsType[*sources.AmbiguousError](f.Err); ok {
		offerCandidates(problem, ambiguous, frame.Links)
	}
	if errors.Is(f.Err, sources.ErrUnread) && r.Method == http.MethodGet {
		frame.AfterReading = s.ownURL(r)
	}
	frame.Reload = errors.Is(f.Err, sources.ErrStillReading)
	frame.Title = problem.Title
	describeToScript(w.Header(), f, frame.Links)
	page := views.ErrorPage(frame, problem)
	if params.WantsPart(r) {
		page = views.InspectorPane(frame.Links, nil, problem)
	}
	if err := s.render(w, r, f.Status, page); err != nil && r.Context().Err() == nil {
		s.logger.Error("error page failed", "error", err)
		http.Error(w, f.text(), f.Status)
	}
}

// lacksMessage reports whether only the message of a URL is missing, so that its queue and its filter still hold.
func lacksMessage(err error) bool {
	return errors.Is(err, sources.ErrGone) || errors.Is(err, sources.ErrAmbiguous) ||
		errors.Is(err, archive.ErrEvicted) || errors.Is(err, archive.ErrNotYet)
}

// offerCandidates links to the messages that a link may have meant.
func offerCandidates(p *kit.Problem, ambiguous *sources.AmbiguousError, links address.Links) {
	links.State.Before = ""
	links.State.After = ""
	for _, one := range ambiguous.Nearest {
		text := "Message " + kit.Num(one.Ref.Seq) + ", routing key " + cmp.Or(one.RoutingKey, `""`)
		p.Choices = append(p.Choices, kit.Choice{Text: text, URL: links.Message(address.Key(one.Ref))})
	}

	if ambiguous.Count > len(p.Choices) {
		p.Hint = "Of " + kit.Num(ambiguous.Count) + ", these are nearest to the link's number."
	}
}

// problem says what f means and what to do about it.
func (s *Server) problem(v sources.View, f failure, zone *time.Location) *kit.Problem {
	p := &kit.Problem{
		Status: f.Status,
		Title:  http.StatusText(f.Status),
		Msg:    f.text(),
		Action: "Show the newest messages",
		URL:    address.Links{Base: s.base}.Home(),
	}
	if topic := topicOf(f); topic != "" {
		p.Help = address.Links{Base: s.base}.Help(topic)
	}
	first, last, some := v.Range()
	switch f.Status {
	case http.StatusGone:
		if errors.Is(f.Err, params.ErrForgotten) {
			p.Title = "Forgotten"
			break
		}
		if errors.Is(f.Err, sources.ErrGone) {
			p.Title = "From an earlier run"
			break
		}
		p.Title = "Evicted"
		if some && !errors.Is(f.Err, params.ErrCursorExpired) {
			p.Hint = "The oldest stored message is " + kit.Num(first)
			if oldest := v.Status().Kept.Oldest; !oldest.IsZero() {
				p.Hint += ", received " + kit.ZonedTime(oldest.Truncate(time.Millisecond), zone, kit.AllDigits)
			}
			p.Hint = remedied(p.Hint, s.cfg.Remedies.Memory)
		}
	case http.StatusNotFound:
		p.Title = "Not found"
		if errors.Is(f.Err, params.ErrNoPage) || errors.Is(f.Err, sources.ErrNoSource) || wordingOf(f.Err).title != "" {
			break
		}
		if some {
			p.Hint = "Messages " + kit.Num(first) + " to " + kit.Num(last) + " are stored."
		} else if v.Kept() == 0 {
			p.Hint = "No message has arrived yet."
		}
	case http.StatusBadRequest:
		p.Title = "Invalid request"
		p.Action = "Start over"
		if wrong, ok := errors.AsType[*params.Error](f.Err); ok && wrong.WholeDays != "" {
			p.Action, p.URL = "Show that range", wrong.WholeDays
		}
	case http.StatusServiceUnavailable:
		p.Title = "Busy"
	case http.StatusConflict:
		p.Title = "Incomplete"
		if errors.Is(f.Err, errBodyPrefix) {
			p.Hint = s.cfg.Remedies.Body
		}
	case http.StatusInternalServerError:
		p.Title = "Failed"
	}
	if title := wordingOf(f.Err).title; title != "" {
		p.Title, p.Status = title, 0
	}
	return p
}

// ownURL is the path and the query of r, as a link has them.
func (s *Server) ownURL(r *http.Request) string {
	return s.base + s.relative(r.URL.EscapedPath()) + "?" + r.URL.RawQuery
}

// thenURL returns the field "then" of a form, or "".
func (s *Server) thenURL(r *http.Request) string { return s.pathOfSite(r.PostForm.Get("then")) }

// pathOfSite returns the path and query of a URL. That may be any text, so they are "" unless they can be of this site.
func (s *Server) pathOfSite(text string) string {
	then, err := url.Parse(text)
	if err != nil || !strings.HasPrefix(then.EscapedPath(), s.base+"/") || strings.HasPrefix(then.EscapedPath(), "//") {
		return ""
	}
	return then.RequestURI()
}

// render writes a component as a page, or as part of one. An answer that is collected can still
// become an error page when it fails.
func (s *Server) render(w http.ResponseWriter, r *http.Request, status int, c templ.Component) error {
	if _, refused := s.operator(r); refused == nil {
		r = r.WithContext(shell.WithOperator(r.Context()))
	}
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Add("Vary", params.PartHeader)
	w.WriteHeader(status)
	return c.Render(shell.WithRights(r.Context(), s.rights(r)), w)
}

func noStore(h http.Header) { h.Set("Cache-Control", "no-store") }

// overview is a line for each of several sources; none where there is only one.
func (s *Server) overview() []listing.Source {
	if !s.params.Sources.Several() {
		return nil
	}
	var list []listing.Source
	for _, l := range s.sources.Overview() {
		list = append(list, listing.Source(l))
	}
	return list
}

// links are those of a page that shows what req asks for.
func (s *Server) links(req *params.Request) address.Links {
	state := req.State
	state.Before = cmp.Or(req.SortedPage, state.Before)
	shown := req.View.SourceNames()
	if req.Source != "" { // the page of a job outlasts its source, and then has the view of the others
		shown = []string{req.Source}
	}

	return address.Links{
		Base: s.base, Source: req.Source, State: state, Scope: req.Scope, Labels: visibleLabels(s.sources.Labels()),
		PlaceOf: s.sources.LinkedPlace, Shown: shown,
		HomeRedirects: s.cfg.FirstMessages != "" || s.cfg.OfDeadLetters,
	}
}
