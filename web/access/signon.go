package access

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// CallbackPath is where the provider sends a browser back to, below the base path.
const CallbackPath = "/oidc/callback"

const (
	// attemptCookie is followed by the state, so that several tabs can sign in at once.
	attemptCookie = "headerglass_login_"
	attemptTime   = 10 * time.Minute
	// longestReturn keeps the cookie within the 4 KiB that browsers store.
	longestReturn = 2000
)

// attempt is a login in progress. The browser keeps it, so that strangers cannot fill our memory.
type attempt struct {
	Nonce, Verifier, Return string
	Ends                    int64
}

// SignsOn reports whether there is a provider.
func (g *Guard) SignsOn() bool { return g.provider != nil }

// Issuer is the provider's URL; empty without one.
func (g *Guard) Issuer() string {
	if g.provider == nil {
		return ""
	}
	return g.provider.cfg.Issuer
}

// CheckProvider logs what keeps the provider from being used, if anything does.
func (g *Guard) CheckProvider(ctx context.Context) {
	if g.provider != nil {
		_, _ = g.provider.discover(ctx)
	}
}

func callbackOf(r *http.Request, base string) string {
	if isHTTPS(r) {
		return "https://" + r.Host + base + CallbackPath
	}
	return "http://" + r.Host + base + CallbackPath
}

// SignOn sends a browser to the provider, for an authorization code with PKCE. Afterwards it comes back to
// path, which is below base. The error is a *SignOnError.
func (g *Guard) SignOn(w http.ResponseWriter, r *http.Request, base, path string) error {
	return g.signOn(w, r, base, path, false)
}

// ChangeAccount is SignOn for a browser that the provider would sign in as the same user again without asking.
func (g *Guard) ChangeAccount(w http.ResponseWriter, r *http.Request, base string) error {
	return g.signOn(w, r, base, "/", true)
}

func (g *Guard) signOn(w http.ResponseWriter, r *http.Request, base, path string, changeAccount bool) error {
	found, err := g.provider.discover(r.Context())
	if err != nil {
		return err
	}
	if len(path) > longestReturn || !strings.HasPrefix(path, "/") || strings.HasPrefix(path, "//") || strings.Contains(path, `\`) {
		path = "/"
	}
	state, a := rand.Text(), attempt{rand.Text(), oauth2.GenerateVerifier(), path, g.now().Add(attemptTime).Unix()}
	value, _ := json.Marshal(a) // it has only strings and a number
	g.setSigned(w, r, attemptCookie+state, base+CallbackPath, value, attemptTime)

	options := []oauth2.AuthCodeOption{oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)}
	if changeAccount {
		options = append(options, oauth2.SetAuthURLParam("prompt", g.provider.accountPrompt(found)))
	}

	target := g.provider.oauth(found, callbackOf(r, base)).AuthCodeURL(state, options...)
	http.Redirect(w, r, target, http.StatusFound) // #nosec G710 -- to the configured provider
	return nil
}

// Callback finishes what SignOn began: it starts a session, and sends the browser on. The error is a
// *SignOnError or a *NotNamedError.
func (g *Guard) Callback(w http.ResponseWriter, r *http.Request, base string) (Login, error) {
	query := r.URL.Query()
	var a attempt
	if c, err := r.Cookie(attemptCookie + query.Get("state")); err == nil {
		if value, ok := g.signed(c); ok && json.Unmarshal(value, &a) == nil {
			g.setSigned(w, r, c.Name, base+CallbackPath, nil, -time.Second)
		}
	}
	switch {
	case g.now().Unix() >= a.Ends:
		return Login{}, &SignOnError{Sentence: "This login has expired, or was not started in this browser; sign in again."}
	case query.Has("error"):
		return Login{}, g.refusedByProvider(query.Get("error"), query.Get("error_description"))
	}
	claims, err := g.claimsOf(r.Context(), callbackOf(r, base), query.Get("code"), a)
	if err != nil {
		return Login{}, err
	}
	g.provider.works()
	names, groups := g.provider.namesIn(claims), textsIn(claims, g.provider.cfg.GroupsClaim)
	login := Login{User: names[0], Role: g.roleOf(names, groups, true), By: ByProvider}
	if g.provider.needsReadableName(claims) {
		login.UserName = readableName(claims)
	}

	if login.Role == 0 || !g.provider.inDomain(claims) {
		refusal := g.notNamed(names, groups, g.provider.remarksOn(claims)...)
		refusal.UserName = login.UserName
		return Login{}, refusal
	}
	login = g.beginSession(w, r, login, base)
	http.Redirect(w, r, base+a.Return, http.StatusSeeOther) // #nosec G710 -- a signed path of this site
	return login, nil
}

func (g *Guard) refusedByProvider(code, description string) error {
	sentence := fmt.Sprintf("The provider refused the login: %.60q.", code)
	if description != "" {
		sentence = fmt.Sprintf("The provider refused the login: %.60q, %.400q.", code, description)
	}
	if code == "invalid_scope" {
		sentence += " Give the client that scope at the provider, or configure other scopes here."
	}
	g.logger.Warn(sentence)
	return &SignOnError{Sentence: sentence}
}

// claimsOf returns the verified claims of the user who was given a code.
func (g *Guard) claimsOf(ctx context.Context, callback, code string, a attempt) (claims map[string]any, err error) {
	p := g.provider
	found, err := p.discover(ctx)
	if err != nil {
		return nil, err
	}
	tokens, err := p.exchange(ctx, p.oauth(found, callback), code, a.Verifier)
	if err != nil {
		return nil, err
	}
	raw, _ := tokens.Extra("id_token").(string)
	id, err := found.Verifier(&oidc.Config{ClientID: p.cfg.ClientID, Now: g.now}).Verify(p.context(ctx), raw)
	if err == nil && (id.Nonce != a.Nonce || id.Subject == "") {
		err = errors.New("it was not issued for this login")
	}
	if err == nil {
		err = id.Claims(&claims)
	}
	if party, _ := claims["azp"].(string); err == nil && cmp.Or(party, p.cfg.ClientID) != p.cfg.ClientID {
		err = errors.New("it was issued to another client")
	}
	if err != nil {
		return nil, &SignOnError{Sentence: fmt.Sprintf("The provider's ID token is not valid: %.200s.", strings.TrimPrefix(err.Error(), "oidc: "))}
	}

	decidesRole := len(textsIn(claims, p.cfg.UserClaim)) > 0 && len(textsIn(claims, p.cfg.GroupsClaim)) > 0
	if decidesRole && readableName(claims) != "" {
		return claims, nil
	}

	// Many providers keep the ID token small, and tell the rest on request.
	if info, err := found.UserInfo(p.context(ctx), oauth2.StaticTokenSource(tokens)); err == nil && info.Subject == id.Subject {
		ofToken := maps.Clone(claims)
		_ = info.Claims(&claims) // it has been parsed once already
		if decidesRole {         // only a name was missing
			ofToken["name"] = readableName(claims)
			return ofToken, nil
		}
	}
	return claims, nil
}
