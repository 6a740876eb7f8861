package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/headerglass/headerglass/web/action"
)

const opaqueUser = "5f0c1d52-8a3e-4b7f-9c21-0d6e4a7b8c90"

// nextUnverified has a user sign in whom a Keycloak administrator has created.
func (p *testProvider) nextUnverified(name, group string) {
	p.nextWith(jwt.MapClaims{"sub": opaqueUser, "email_verified": false, "preferred_username": name, "groups": []string{group}})
}

func TestSignOnRecordsAReadableName(t *testing.T) {
	t.Parallel()
	p := startProvider(t)
	state := t.TempDir()
	audit := filepath.Join(state, "audit")
	site, end := startPickingWith(t, environment{"STATE_DIRECTORY=" + state},
		p.flags("--amqp", ordersBroker(t, 2).URL(), "--queue", "orders", "--allow-actions", "--operator", "group:sre", "--audit-log", audit)...)

	b := newBrowsing(t)
	p.nextUnverified("olga@example.com", "sales") // an operator's name gives no role
	b.want(http.StatusForbidden, `"olga@example.com", who is neither`, http.MethodGet, site+"/")

	p.nextUnverified("Sue\n\u202eOkafor", "sre")
	b.want(http.StatusOK, "<bdi>Sue Okafor</bdi></b> <bdi>"+opaqueUser, http.MethodGet, site+"/")

	var list struct {
		Token    string
		Messages []struct{}
		Actions  []struct{ ID, Stage string }
	}
	decode := func(resp *http.Response, err error) {
		noError(t, err)
		noError(t, errors.Join(json.NewDecoder(resp.Body).Decode(&list), resp.Body.Close()))
		if resp.StatusCode != http.StatusOK {
			t.Fatalf("%s: got status %d, want 200", resp.Request.URL, resp.StatusCode)
		}
	}
	step := func(form url.Values, stage string) {
		form.Set("token", list.Token)
		decode(b.PostForm(site+"/api/actions", form))
		eventual(t, "the action is "+stage, func() bool {
			decode(b.Get(site + "/api/actions"))
			return len(list.Actions) == 1 && list.Actions[0].Stage == stage
		})
	}

	eventual(t, "the queue is read", func() bool {
		decode(b.Get(site + "/api/messages"))
		return len(list.Messages) == 2
	})
	decode(b.Get(site + "/api/actions"))
	step(url.Values{"do": {"delete"}}, string(action.Planned))
	step(url.Values{"do": {"confirm"}, "id": {list.Actions[0].ID}, "count": {"2"}}, string(action.Ended))

	const label = "Sue Okafor (" + opaqueUser + ")"
	b.want(http.StatusOK, label, http.MethodGet, site+"/activity")
	end()

	if _, out, _ := runCLI(t, "", "journal", "last", "--journal", filepath.Join(state, "journal")); strings.Count(out, "by "+label) != 2 {
		t.Errorf("got %s, want the action and its run by %s", out, label)
	}

	wantAudit(t, audit, nil, "login "+opaqueUser+" ok", "action "+opaqueUser+" requested confirm delete")
	for line := range strings.Lines(read(t, audit)) {
		if !strings.Contains(line, `"user_name":"`) {
			t.Errorf("an entry has no readable name: %s", line)
		}
	}
}

func TestSignOnOffersAWayBackIn(t *testing.T) {
	t.Parallel()
	p := startProvider(t)
	site := demo(t, p.flags("--base-path", "/hg", "--oidc-groups-claim", "realm_access.roles")...)
	b := newBrowsing(t)

	for _, says := range []string{`href="/hg/oidc/change-account"`, "Add to ID token"} {
		p.next("sam")
		b.want(http.StatusForbidden, says, http.MethodGet, site+"/")
	}

	prompt := ""
	b.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
		prompt += r.URL.Query().Get("prompt")
		if policy := r.Response.Header.Get("Referrer-Policy"); r.URL.Query().Has("prompt") && policy != "same-origin" {
			t.Errorf("the redirect to the provider has the referrer policy %q, want same-origin", policy)
		}
		return nil
	}
	p.next("olga")
	b.want(http.StatusOK, "Signed in as <bdi>olga@example.com", http.MethodGet, site+"/oidc/change-account")
	if prompt != "login" {
		t.Errorf("got the prompt %q, want login", prompt)
	}

	for _, path := range []string{"/", "/failures", "/inspect", "/actions"} {
		b.want(http.StatusOK, `data-url="/hg/oidc/session"`, http.MethodGet, site+path)
	}
	b.want(http.StatusOK, "active", http.MethodGet, site+"/oidc/session")
	b.want(http.StatusOK, "Use another account", http.MethodPost, site+"/logout")
	b.want(http.StatusOK, "ended", http.MethodGet, site+"/oidc/session")

	for form, back := range map[string]string{"/actions?id=1": "/hg/actions?id=1", "/inspect": "/hg/inspect", "/queues": "/hg/"} {
		b.want(http.StatusUnauthorized, `href="`+back+`">Sign in again`, http.MethodPost, site+form, "Sec-Fetch-Site", "same-origin")
	}
	b.want(http.StatusUnauthorized, `"A login is required."`, http.MethodPost, site+"/api/actions")
}
