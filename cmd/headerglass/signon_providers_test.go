package main

import (
	"bytes"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/crypto/bcrypt"
)

// nextWith has the next user's ID token carry these claims. A nil value removes one.
func (p *testProvider) nextWith(claims jwt.MapClaims) {
	p.next("sam")
	p.forge.Store(new(func(c jwt.MapClaims) string {
		maps.Copy(c, claims)
		maps.DeleteFunc(c, func(_ string, v any) bool { return v == nil })
		signed, _ := p.Keypair.SignJWT(c)
		return signed
	}))
}

// The claims are model-written, from the providers' documentation.
func TestSignOnSaysWhyItRefuses(t *testing.T) {
	t.Parallel()
	const objectID = "0b0c3c43-7c3d-4d0e-9d6a-2f3a4b5c6d7e"
	p := startProvider(t)
	elsewhere := map[string]any{"src1": map[string]string{"endpoint": p.Issuer() + "/getMemberObjects"}}
	c := startChild(t, nil, append([]string{"demo", "--single", "--listen", "127.0.0.1:0"}, p.flags("--oidc-domain", "example.com", "--oidc-verified-email")...)...)
	for says, claims := range map[string]jwt.MapClaims{
		`Groups seen: ["sales"]`:   {"hd": "example.com", "groups": []string{"sales"}},
		"are object ids":           {"hd": "example.com", "groups": []string{objectID}},
		"there are too many":       {"hd": "example.com", "_claim_names": map[string]string{"groups": "src1"}, "_claim_sources": elsewhere},
		`hosted domain is ""`:      {"groups": []string{"developers"}},
		`domain is "other.example`: {"hd": "other.example", "groups": []string{"developers"}},
		"has not verified it":      {"hd": "example.com", "email": "olga@example.com", "email_verified": nil, "groups": []string{"sales"}},
	} {
		p.nextWith(claims)
		newBrowsing(t).want(http.StatusForbidden, says, http.MethodGet, c.site+"/")
	}
	p.nextWith(jwt.MapClaims{"hd": "Example.com", "email": "olga@example.com", "email_verified": nil, "xms_edov": true, "groups": []string{"sales"}})
	newBrowsing(t).want(http.StatusOK, "Sign out", http.MethodGet, c.site+"/")
	c.end(t)
	if log := c.log.String(); !strings.Contains(log, objectID) || !strings.Contains(log, "sam@example.com") {
		t.Errorf("the log lacks the name or the group: %s", log)
	}
}

func TestSignOnWithOtherScopes(t *testing.T) {
	t.Parallel()
	p := startProvider(t)
	site, b := demo(t, p.flags("--oidc-scope", "email", "--oidc-scope", "roles")...), newBrowsing(t)
	b.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	target, err := b.want(http.StatusFound, "", http.MethodGet, site+"/").Location() //nolint:bodyclose // want has closed it
	noError(t, err)
	if got := target.Query().Get("scope"); got != "openid email roles" {
		t.Errorf("it asks for %q", got)
	}
	refusal := url.Values{"state": {target.Query().Get("state")}, "error": {"invalid_scope"}, "error_description": {"Invalid scopes: roles"}}
	b.want(http.StatusUnauthorized, "Invalid scopes: roles", http.MethodGet, site+"/oidc/callback?"+refusal.Encode())
}

func TestSignOnWarnsOfRiskySettings(t *testing.T) {
	t.Parallel()
	const entra, google = "https://login.microsoftonline.com/t/v2.0", "https://accounts.google.com"
	for _, c := range []struct {
		flags signOnFlags
		want  string
	}{
		{signOnFlags{OIDCIssuer: entra, OIDCUserClaim: "email"}, "--oidc-user-claim oid"},
		{signOnFlags{OIDCIssuer: entra, OIDCUserClaim: "oid"}, ""},
		{signOnFlags{OIDCIssuer: entra, OIDCUserClaim: "email", OIDCVerifiedEmail: true}, ""},
		{signOnFlags{OIDCIssuer: google, Viewer: []string{"*"}}, "--oidc-domain"},
		{signOnFlags{OIDCIssuer: google, Viewer: []string{"*"}, OIDCDomain: []string{"example.com"}}, ""},
		{signOnFlags{OIDCIssuer: google, Viewer: []string{"ann@example.com"}}, ""},
	} {
		var log bytes.Buffer
		(&explorerFlags{signOnFlags: c.flags}).warnOfSignOn(slog.New(slog.NewTextHandler(&log, nil)))
		if !strings.Contains(log.String(), c.want) || (c.want == "") != (log.Len() == 0) {
			t.Errorf("%+v: got %q, want %q", c.flags, log.String(), c.want)
		}
	}
}

func TestAStarMakesNoOperatorOfAPassword(t *testing.T) {
	t.Parallel()
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	noError(t, err)
	dir := t.TempDir()
	users, audit := writeFile(t, filepath.Join(dir, "users"), "bob:"+string(hash)+"\n"), filepath.Join(dir, "audit")
	site, end := startPicking(t, "demo", "--single", "--auth-file", users, "--operator", "*", "--audit-log", audit)
	newBrowsing(t).want(http.StatusOK, "messages", http.MethodGet, strings.Replace(site, "//", "//bob:secret@", 1)+"/api/messages?q=tenant%3Dacme")
	end()
	wantAudit(t, audit, []string{"acme", `"operator"`}, "login bob ok", "read bob ok")
}
