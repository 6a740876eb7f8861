package gate

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/params"
)

// PathPassword asks a browser for a password although there is a provider. It is at the top, because a browser
// then sends the password to everything beside and below it.
const PathPassword = "/login"

func (g *Gate) signsOn() bool { return g.Guard != nil && g.Guard.SignsOn() }

// ServePassword is reached once the browser has logged in.
func (g *Gate) ServePassword(w http.ResponseWriter, r *http.Request) error {
	http.Redirect(w, r, g.Base+"/", http.StatusSeeOther)
	return nil
}

// ServeCallback takes a browser back from the provider.
func (g *Gate) ServeCallback(w http.ResponseWriter, r *http.Request) (err error) {
	if !g.signsOn() {
		return params.ErrNoPage
	}
	v := Of(r.Context())
	v.Login, err = g.Guard.Callback(w, r, g.Base)
	if unnamed, ok := errors.AsType[*access.NotNamedError](err); ok {
		v.User = unnamed.User
		v.UserName = unnamed.UserName
	}
	v.Entry.Event = access.EventLogin
	if err != nil {
		v.Entry.Event = access.EventRefusal
	}
	return err
}

// ServeLogout ends the session for POST. GET shows that, or the button for it. It does not lead on to the list, which
// would sign the browser in again at once.
func (g *Gate) ServeLogout(w http.ResponseWriter, r *http.Request) error {
	if !g.signsOn() {
		return params.ErrNoPage
	}
	if r.Method != http.MethodPost {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		return shell.SignedOut(g.Base, g.Guard.InSession(r)).Render(r.Context(), w)
	}
	if login, ok := g.Guard.Logout(w, r, g.Base); ok {
		v := Of(r.Context())
		v.Login, v.Entry.Event = login, access.EventLogout
	}
	http.Redirect(w, r, g.Base+address.PathLogout, http.StatusSeeOther)
	return nil
}

// ServeChangeAccount sends a browser to the provider, which asks who is there.
func (g *Gate) ServeChangeAccount(w http.ResponseWriter, r *http.Request) error {
	if !g.signsOn() {
		return params.ErrNoPage
	}
	return g.Guard.ChangeAccount(w, r, g.Base)
}

// ServeSession tells an open page whether its session still holds. The status is 200 either way, so that a tab that
// is left open does not fill the audit log with refusals.
func (g *Gate) ServeSession(w http.ResponseWriter, r *http.Request) error {
	if !g.signsOn() {
		return params.ErrNoPage
	}

	state := "ended"
	if g.Guard.InSession(r) {
		state = "active"
	}

	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, err := io.WriteString(w, state)
	return err
}

// RefusalPage returns a page that offers to sign in, or nil if that would not help with err. sentence describes err,
// and path is that of r without the base path.
func (g *Gate) RefusalPage(r *http.Request, path string, err error, sentence string) templ.Component {
	if !g.signsOn() || !wantsPage(r) {
		return nil
	}

	_, failed := errors.AsType[*access.SignOnError](err)
	_, hasNoRole := errors.AsType[*access.NotNamedError](err)
	switch {
	case failed, hasNoRole && path == access.CallbackPath: // a proxy's user cannot change accounts here
		return shell.SignInRefused(g.Base, sentence)
	case !errors.Is(err, access.ErrLogin) || r.Method != http.MethodPost || r.Header.Get("Authorization") != "":
		return nil
	case strings.HasSuffix(path, address.PathQueues): // its buttons are on every page
		return shell.SessionEnded(g.Base, g.Base+"/")
	}

	back := url.URL{Path: g.Base + path, RawQuery: r.URL.RawQuery} // the page with the form, such as a plan
	return shell.SessionEnded(g.Base, back.RequestURI())
}
