package web

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/gate"
)

const (
	maxHeaderBytes = 64 << 10 // request line and headers; more is 431
	maxTargetBytes = 32 << 10 // request target; more is 414
)

const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
	"connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'"

// secure sets the headers that every response carries and turns away what
// the explorer never answers: other methods, unknown hosts, endless addresses,
// what other sites fetch, and who is not logged in.
func (s *Server) secure(next http.Handler) http.Handler {
	next = s.authenticate(next)
	policy := contentSecurityPolicy
	if s.cfg.Guard != nil && s.cfg.Guard.SignsOn() {
		// A form that is sent after its session has ended is redirected to the provider.
		if u, err := url.Parse(s.cfg.Guard.Issuer()); err == nil {
			policy = strings.Replace(policy, "form-action 'self'", "form-action 'self' "+u.Scheme+"://"+u.Host, 1)
		}
	}
	crossOrigin := http.NewCrossOriginProtection()
	for _, origin := range s.hosts.Origins() {
		if err := crossOrigin.AddTrustedOrigin(origin); err != nil {
			s.logger.Warn("this name is not a valid origin", "host", origin, "error", err)
		}
	}
	crossOrigin.SetDenyHandler(s.handle(func(_ http.ResponseWriter, r *http.Request) error {
		return cmp.Or(s.wrongMethod(r), errForeign)
	}))
	checked := crossOrigin.Handler(s.handle(func(w http.ResponseWriter, r *http.Request) error {
		err := s.wrongMethod(r)
		switch {
		case err != nil:
			return err
		case len(r.RequestURI) > maxTargetBytes:
			return errURLTooLong
		case !s.hosts.AnswersTo(r.Host):
			return errHost
		case access.ForeignFetch(r):
			return errForeign
		}
		next.ServeHTTP(w, r)
		return nil
	}))
	checked = s.refuseOtherAccounts(checked)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		// Under no-referrer, a form's Origin is null. Over plain HTTP, a browser sends no Sec-Fetch-Site either, so
		// nothing would tell our own forms from those of other sites.
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		noStore(h) // static assets, which hold no data, say otherwise
		checked.ServeHTTP(w, r)
	})
}

// wrongMethod says why nothing answers to the method of a request; nil: something may.
func (s *Server) wrongMethod(r *http.Request) error {
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		return nil // what is not there is found out later
	}
	found, ok := s.route(r)
	switch path := s.relative(r.URL.Path); {
	case !ok && path != "" && path != "*":
		return errNowhere
	case found.takes(r.Method):
		return nil
	case found.post != nil:
		return errFormMethod
	}
	return errMethod
}

// authenticate lets nobody through whose role is not enough for the route.
func (s *Server) authenticate(next http.Handler) http.Handler {
	return s.handle(func(w http.ResponseWriter, r *http.Request) error {
		found, ok := s.route(r)
		asked := gate.Route{Role: found.roleFor(r.Method), Path: s.relative(r.URL.Path), Feed: found.feed}
		if !ok { // that it does not exist is not told to strangers
			asked.Role = access.Viewer
		}
		if s.cfg.Guard != nil {
			asked.PageFeed = s.feedPath(r)
		}
		if admitted, err := s.gate.Admit(w, r, asked); errors.Is(err, gate.ErrRole) && asked.Role == access.Operator {
			return cmp.Or(s.switchedOff(found.path), err)
		} else if !admitted {
			return err
		}
		if s.cfg.Redacted != "" && api.Serves(asked.Path) {
			w.Header().Set("Headerglass-Redact", url.QueryEscape(s.cfg.Redacted))
		}
		v := gate.Of(r.Context())
		if r.Method != http.MethodHead && found.audit != "" {
			v.Entry.Event = found.audit
		}
		if v.By == access.ByProvider {
			r = r.WithContext(shell.WithAccountName(shell.WithAccount(r.Context(), v.User), v.UserName))
		}
		next.ServeHTTP(w, r)
		return nil
	})
}

// feedPath is where the page that r asks for finds its live feed: that of all sources, or that of
// the one whose page it is.
func (s *Server) feedPath(r *http.Request) string {
	rest, ok := strings.CutPrefix(s.relative(r.URL.Path), address.PathSource)
	if !ok {
		return address.PathFeed
	}
	name, _, _ := strings.Cut(rest, "/")
	if r.URL.Query().Get("all") == "1" {
		name = address.AllSources
	}

	req, err := s.params.SelectSource(name, address.State{})
	if err != nil || (req.Source == "" && req.Scope != address.BesidePrimary) {
		return address.PathFeed
	}
	return address.PathSource + name + address.PathFeed
}

// clientOf is who the work for a request counts for.
func clientOf(r *http.Request) string { return budget.Addr(r.Context()) }
