// Package gate decides for each request who sent it and whether their role is enough, and keeps the audit log.
package gate

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"

	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/params"
)

// ErrRole refuses a login whose role is not enough for a route.
var ErrRole = errors.New("web: this login may not do that")

// Gate guards one server. Without a Guard everybody is an operator.
type Gate struct {
	Guard *access.Guard
	Audit *access.Audit
	// Base is the path that the server is under.
	Base string
}

// Visit is what is known of one request.
type Visit struct {
	access.Login
	// Entry is written to the audit log when the request has been answered, if it has an Event by then.
	Entry   access.Entry
	proxied bool
}

type visitKey struct{}

// Begin returns a context with a new Visit. proxied says that the request came from a trusted proxy.
func Begin(ctx context.Context, proxied bool) context.Context {
	return context.WithValue(ctx, visitKey{}, &Visit{proxied: proxied})
}

// Of returns the Visit of a request, or an empty one.
func Of(ctx context.Context) *Visit {
	if v, ok := ctx.Value(visitKey{}).(*Visit); ok {
		return v
	}
	return new(Visit)
}

// Route is what the gate needs to know of what a request asks for.
type Route struct {
	Role access.Role
	// Path is without the base path.
	Path string
	// Feed says that it is a live feed. PageFeed is the path of the feed that its page connects to.
	Feed     bool
	PageFeed string
}

// Admit reports whether a request may go on. If not, it has sent the browser to the provider, or returns why.
func (g *Gate) Admit(w http.ResponseWriter, r *http.Request, route Route) (ok bool, err error) {
	v := Of(r.Context())
	switch {
	case route.Role == access.Anyone:
		return true, nil
	case g.Guard == nil:
		v.Role = access.Operator
	default:
		if v.Login, err = g.who(r, route); err != nil {
			return false, g.refuse(w, r, route, err)
		}
		if v.By != access.ByProvider { // that is written when its session begins
			_ = g.Record(r, access.Entry{Event: access.EventLogin, Outcome: "ok"})
		}
		if isBasic := v.By == access.ByPassword || v.By == access.ByToken; isBasic && !route.Feed && wantsPage(r) {
			g.Guard.GivePass(w, r, v.ID, g.Base+route.PageFeed)
			g.Guard.RememberBrowser(w, r, v.Login, g.Base)
		}
	}
	if !v.Role.Allows(route.Role) {
		return false, ErrRole
	}
	return true, nil
}

func wantsPage(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), "text/html") }

// isFromBrowser also looks at Referer, which is all that marks a script's GET over plain HTTP.
func isFromBrowser(r *http.Request) bool {
	return r.Header.Get("Sec-Fetch-Site") != "" || r.Header.Get("Origin") != "" || r.Referer() != ""
}

func (g *Gate) who(r *http.Request, route Route) (access.Login, error) {
	if route.Feed {
		if id, ok := g.Guard.Pass(r, g.Base+route.Path); ok {
			return g.Guard.Of(id), nil
		}
	}
	return g.Guard.Who(r, Of(r.Context()).proxied)
}

// refuse asks for a login in the way that suits the client.
func (g *Gate) refuse(w http.ResponseWriter, r *http.Request, route Route, err error) error {
	if unnamed, ok := errors.AsType[*access.NotNamedError](err); ok {
		Of(r.Context()).User = unnamed.User
	}
	switch offered := r.Header.Get("Authorization") != ""; {
	case !errors.Is(err, access.ErrLogin):
	case !g.Guard.SignsOn() || offered || route.Path == PathPassword:
		g.Guard.Challenge(w.Header())
	case params.WantsPart(r): // a script cannot follow to the provider, so it loads the page, which can
	case r.Method == http.MethodGet && wantsPage(r):
		back := *r.URL
		back.Path, back.RawPath = route.Path, ""
		return g.Guard.SignOn(w, r, g.Base, back.RequestURI())
	case !isFromBrowser(r): // a browser would ask for a password
		g.Guard.Challenge(w.Header())
	}
	return err
}

// Still returns what reports whether whoever sent r, which was admitted, would be admitted now.
func (g *Gate) Still(r *http.Request) func() bool {
	login := Of(r.Context()).Login
	return func() bool { return g.Guard == nil || g.Guard.Still(login) }
}

// Entry returns e with who has sent r, and from where.
func Entry(r *http.Request, e access.Entry) access.Entry {
	v := Of(r.Context())
	e.User = v.User
	e.UserName = v.UserName
	e.By = v.By
	e.Address = r.RemoteAddr
	if v.By != "" {
		e.Role = v.Role.String()
	}
	if host, _, err := net.SplitHostPort(r.RemoteAddr); err == nil {
		e.Address = host
	}
	return e
}

// Record writes an entry about r now.
func (g *Gate) Record(r *http.Request, e access.Entry) error { return g.Audit.Write(Entry(r, e)) }

// End writes the entry of a request that was refused or has an Event. whole is false if its response was cut off.
func (g *Gate) End(r *http.Request, status int, whole bool) {
	e := Of(r.Context()).Entry
	// Not the query: a filter holds the values of headers.
	e.Path = r.URL.Path
	e.Status = status
	e.Outcome = "ok"
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden, status == http.StatusTooManyRequests:
		e.Event, e.Outcome = access.EventRefusal, "refused"
	case status >= http.StatusBadRequest || !whole:
		e.Outcome = "failed"
	}
	if e.Event != "" {
		_ = g.Record(r, e) // it is logged, and the response has gone
	}
}
