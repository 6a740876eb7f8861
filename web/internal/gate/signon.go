package gate

import (
	"errors"
	"net/http"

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
