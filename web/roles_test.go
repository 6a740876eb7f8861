package web

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
)

// Every route and method is asked with no login and with each role. What is not for viewers is listed here, so that
// a change of the route table shows.
func TestEveryRouteHasItsRole(t *testing.T) {
	hash := hashed(t, testPassword)
	guard, err := access.New(access.Config{
		UserFile: write(t, filepath.Join(t.TempDir(), "users"), "vic:"+hash+"\nolga:"+hash), Operators: []string{"olga"},
	})
	if err != nil {
		t.Fatal(err)
	}
	desk := &action.Desk{Borrow: func(context.Context, string, func() bool) (action.Broker, string, func(), error) {
		return nil, "", nil, errors.ErrUnsupported
	}}
	f := newFixture(t, func(c *Config, _ *archiveConfig) {
		c.Guard, c.Actions = guard, desk
		c.Send = func(string) (action.Sender, error) { return nil, errors.ErrUnsupported }
	})
	f.fill(1)
	open := []string{
		"GET /healthz", "GET /readyz", "GET /logout", "POST /logout",
		"GET /oidc/callback", "GET /oidc/session", "GET /oidc/change-account",
	}
	forOperators := []string{
		"POST /actions", "GET /activity", "GET /api/actions", "POST /api/actions", "GET /m/{seq}/send", "POST /m/{seq}/send",
		"POST /tracing",
	}
	for _, r := range withSources(f.routes()) {
		for _, method := range []string{http.MethodGet, http.MethodHead, http.MethodPost} {
			if !r.takes(method) {
				continue
			}
			needed, name := access.Viewer, strings.Replace(method, "HEAD", "GET", 1)+" "+strings.TrimPrefix(r.path, "/s/{source}")
			if slices.Contains(open, name) {
				needed = access.Anyone
			} else if slices.Contains(forOperators, name) {
				needed = access.Operator
			}
			path := strings.NewReplacer("{seq}", "1", "{source}", "orders", "{page}", "index", "*", "x").Replace(r.path)
			for role, login := range map[access.Role]string{
				access.Anyone: "", access.Viewer: basic("vic", testPassword), access.Operator: basic("olga", testPassword),
			} {
				got := f.do(method, path, "Authorization", login)
				refused := got.StatusCode == http.StatusUnauthorized ||
					(got.StatusCode == http.StatusForbidden && (method == http.MethodHead || strings.Contains(string(got.body), "may not take actions")))
				if refused == role.Allows(needed) {
					t.Errorf("%s %s as %s: %d %.80s", method, path, role, got.StatusCode, got.body)
				}
			}
		}
	}
	f.surface["/api/status"] = route{}
	f.get("/api/status", "Authorization", basic("olga", testPassword)).want(http.StatusForbidden)
}
