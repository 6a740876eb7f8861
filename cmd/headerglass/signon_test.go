package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/gorilla/websocket"
	"github.com/oauth2-proxy/mockoidc"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// testProvider is mockoidc on loopback. It can be down, and can have its ID tokens replaced.
type testProvider struct {
	*mockoidc.MockOIDC
	secretFile string
	down       atomic.Bool
	forge      atomic.Pointer[func(jwt.MapClaims) string]
	challenge  atomic.Value // the last code_challenge_method
}

func startProvider(t *testing.T) *testProvider {
	m, err := mockoidc.NewServer(nil)
	noError(t, err)
	p := &testProvider{MockOIDC: m, secretFile: writeFile(t, filepath.Join(t.TempDir(), "oidc"), m.ClientSecret+"\n")}
	noError(t, m.AddMiddleware(func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			forge := p.forge.Load()
			if r.URL.Path == mockoidc.AuthorizationEndpoint {
				p.challenge.Store(r.URL.Query().Get("code_challenge_method"))
			}
			if p.down.Load() {
				http.Error(w, "down", http.StatusBadGateway)
				return
			} else if forge == nil || r.URL.Path != mockoidc.TokenEndpoint {
				next.ServeHTTP(w, r)
				return
			}
			real := httptest.NewRecorder()
			answer := map[string]any{}
			claims := jwt.MapClaims{}
			next.ServeHTTP(real, r)
			_ = json.Unmarshal(real.Body.Bytes(), &answer)
			if raw, ok := answer["id_token"].(string); ok {
				_, _, _ = jwt.NewParser().ParseUnverified(raw, claims)
				answer["id_token"] = (*forge)(claims)
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(real.Code)
			_ = json.NewEncoder(w).Encode(answer)
		})
	}))
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	noError(t, err)
	noError(t, m.Start(l, nil))
	t.Cleanup(func() { _ = m.Server.Close() })
	return p
}

func (p *testProvider) flags(more ...string) []string {
	return append([]string{
		"--oidc-issuer", p.Issuer(), "--oidc-client-id=" + p.ClientID, "--oidc-client-secret", "@" + p.secretFile,
		"--viewer", "group:developers", "--operator", "Olga@example.com",
	}, more...)
}

// next names who signs in next.
func (p *testProvider) next(name string, groups ...string) {
	p.QueueUser(&mockoidc.MockUser{Subject: "id-" + name, Email: name + "@example.com", EmailVerified: true, Groups: groups})
}

// browsing is a client with cookies that asks for pages.
type browsing struct {
	*http.Client
	t *testing.T
}

func newBrowsing(t *testing.T) browsing {
	jar, err := cookiejar.New(nil)
	noError(t, err)
	return browsing{&http.Client{Jar: jar, Transport: &http.Transport{DisableKeepAlives: true}}, t}
}

// want checks the status and a part of the answer, after any redirects. header has names and values.
func (b browsing) want(status int, says, method, address string, header ...string) *http.Response {
	b.t.Helper()
	req, err := http.NewRequestWithContext(b.t.Context(), method, address, nil)
	noError(b.t, err)
	req.Header.Set("Accept", "text/html")
	for pair := range slices.Chunk(header, 2) {
		req.Header.Set(pair[0], pair[1])
		if pair[0] == "Host" {
			req.Host = pair[1]
		}
	}
	resp, err := b.Do(req) // #nosec G704 -- the test's own servers
	noError(b.t, err)
	body, err := io.ReadAll(resp.Body)
	noError(b.t, errors.Join(err, resp.Body.Close()))
	if resp.StatusCode != status || !strings.Contains(html.UnescapeString(string(body)), says) {
		b.t.Errorf("%s %s: %d %.300s; want %d %s", method, address, resp.StatusCode, body, status, says)
	}
	return resp
}

// wantAudit checks that the log has these entries in this order, among others, and none of the secrets.
func wantAudit(t *testing.T, path string, secrets []string, want ...string) {
	t.Helper()
	text := read(t, path)
	for line := range strings.Lines(text) {
		var e struct{ Time, Event, User, Address, Outcome, Step, Verb string }
		noError(t, json.Unmarshal([]byte(line), &e))
		if e.Time == "" || e.Address == "" {
			t.Error(line)
		}
		if got := strings.Fields(fmt.Sprintln(e.Event, e.User, e.Outcome, e.Step, e.Verb)); len(want) > 0 && strings.Join(got, " ") == want[0] {
			want = want[1:]
		}
	}
	if len(want) > 0 || slices.ContainsFunc(secrets, func(s string) bool { return strings.Contains(text, s) }) {
		t.Errorf("the audit log lacks %q, or has a secret:\n%s", want, text)
	}
}

func TestSignOnInBrowser(t *testing.T) {
	p := startProvider(t)
	site := demo(t, p.flags("--rate", "20", "--base-path", "/hg")...)
	p.next("dana", "developers")
	user := visit(t, site)
	const newest = `Number(document.querySelector("#rows tr[data-seq]")?.dataset.seq)`
	user.open("/?q=tenant")
	until(t, user.ctx, "rows", newest+` > 0`)
	until(t, user.ctx, "new rows come by themselves", fmt.Sprintf(`%s > %d`, newest, eval[int](t, user.ctx, newest)+5))
	user.audit("signed-in")
	user.hitAmong("summary", "More")
	user.hit("Sign out")
	user.reads("main", "You are signed out")
	if p.challenge.Load() != "S256" {
		t.Errorf("the code challenge is %q", p.challenge.Load())
	}

	tab := browsertest.Start(t) // one that may complain of status 401
	p.next("dana", "developers")
	do(t, tab, "sign in", navigate(site+"/"))
	eval[bool](t, tab, `Boolean(fetch(document.forms.logout.action, {method: "POST"}))`)
	until(t, tab, "the open list says that its session has ended",
		`!document.querySelector("#session").hidden && document.querySelector("#live .word").textContent === "Signed out"`)

	foreign, err := mockoidc.RandomKeypair(2048)
	noError(t, err)
	changed := func(claim string, value any) func(jwt.MapClaims) (string, error) {
		return func(c jwt.MapClaims) (string, error) {
			c[claim] = value
			return p.Keypair.SignJWT(c)
		}
	}
	for says, forge := range map[string]func(jwt.MapClaims) (string, error){
		"is expired":         changed("exp", time.Now().Add(-time.Hour).Unix()),
		"expected audience":  changed("aud", "another"),
		"different provider": changed("iss", "https://elsewhere.example"),
		"for this login":     changed("nonce", "old"),
		"verify signature":   func(c jwt.MapClaims) (string, error) { return foreign.SignJWT(c) },
		`"none"`: func(c jwt.MapClaims) (string, error) {
			return jwt.NewWithClaims(jwt.SigningMethodNone, c).SignedString(jwt.UnsafeAllowNoneSignatureType)
		},
	} {
		p.forge.Store(new(func(c jwt.MapClaims) string {
			token, _ := forge(c)
			return token
		}))
		p.next("dana", "developers")
		do(t, tab, says, navigate(site+"/"))
		if text := eval[string](t, tab, "document.body.innerText"); !strings.Contains(text, "ID token is not valid") || !strings.Contains(text, says) {
			t.Errorf("%s: %.300s", says, text)
		}
	}
}

func TestSignOnLetsInOnlyWhoIsNamed(t *testing.T) {
	t.Parallel()
	const (
		get   = http.MethodGet
		post  = http.MethodPost
		token = "a-made-up-token-for-tests" // #nosec G101 -- made up
	)
	p, dir := startProvider(t), t.TempDir()
	audit := filepath.Join(dir, "audit.jsonl")
	site := demo(t, p.flags("--audit-log", audit, "--token-file", writeFile(t, filepath.Join(dir, "tokens"), token))...)

	stranger := newBrowsing(t)
	p.next("sam", "sales")
	stranger.want(403, `"sam@example.com", who is neither`, get, site+"/")
	p.QueueUser(&mockoidc.MockUser{Subject: "id-mallory", Email: "olga@example.com", Groups: []string{"sales"}})
	p.forge.Store(new(func(c jwt.MapClaims) string {
		c["email_verified"] = false
		signed, _ := p.Keypair.SignJWT(c)
		return signed
	}))
	stranger.want(403, "id-mallory", get, site+"/")
	p.forge.Store(nil)
	stranger.want(401, "not started in this browser", get, site+"/oidc/callback?state=x&code=y")
	stranger.want(401, "login is required", get, site+"/api/status", "Accept", "*/*")
	for referer, challenged := range map[string]bool{"": true, site + "/": false} { // a script's request over plain HTTP has only that
		header := stranger.want(401, "login is required", get, site+"/summary", "Accept", "*/*", "Referer", referer).Header
		if got := header.Get("WWW-Authenticate"); (got != "") != challenged {
			t.Errorf("with the Referer %q, got the challenge %q, want one: %v", referer, got, challenged)
		}
	}
	stranger.want(200, "stored", get, site+"/api/status", "Authorization", "Bearer "+token)

	b := newBrowsing(t)
	p.next("olga")
	if at := b.want(200, "Sign out", get, site+"/kinds?q=tenant%3Dacme").Request.URL; at.RequestURI() != "/kinds?q=tenant%3Dacme" {
		t.Errorf("it came back to %s", at)
	}
	b.want(200, "", get, site+"/export.jsonl?q=tenant%3Dacme")
	address, _ := url.Parse(site)
	cookie := b.Jar.Cookies(address)[0].String()
	eventual(t, "the demo's first message", func() bool {
		return statusWithoutRedirect(t, site+"/m/1", http.Header{"Cookie": {cookie}}) == http.StatusOK
	})
	b.want(200, "", get, site+"/m/1/content-header.bin")
	feed, resp, err := websocket.DefaultDialer.Dial("ws"+site[len("http"):]+"/live", http.Header{"Origin": {site}, "Cookie": {cookie}})
	noError(t, err)
	defer func() { _, _ = feed.Close(), resp.Body.Close() }()
	b.want(403, "another site", post, site+"/logout", "Sec-Fetch-Site", "cross-site")
	b.want(200, "signed out", post, site+"/logout")
	for noError(t, feed.SetReadDeadline(time.Now().Add(time.Minute))); err == nil; {
		_, _, err = feed.ReadMessage()
	}
	if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
		t.Error("the feed has outlived its session")
	}
	stranger.want(401, "", get, site+"/api/status", "Accept", "*/*", "Cookie", cookie)
	wantAudit(t, audit, []string{"acme", token, p.ClientSecret, "code="}, "refusal sam@example.com refused", "refusal refused", "login token 1 ok",
		"login olga@example.com ok", "export olga@example.com ok", "download olga@example.com ok", "logout olga@example.com ok")
}

func TestSignOnSaysWhatIsWrong(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	p := startProvider(t)
	wrong := startChild(t, nil, append([]string{"demo", "--single", "--listen", "127.0.0.1:0"}, p.flags("--oidc-issuer", p.Issuer()+"/")...)...)
	b := newBrowsing(t)
	b.want(503, "but the provider calls itself", http.MethodGet, wrong.site+"/")

	p.down.Store(true)
	c := startChild(t, nil, append([]string{"demo", "--single", "--listen", "127.0.0.1:0"}, p.flags()...)...)
	for range 3 {
		b.want(503, "or the provider is down", http.MethodGet, c.site+"/")
	}
	p.down.Store(false)
	eventual(t, "it asks the provider again", func() bool {
		return statusWithoutRedirect(t, c.site+"/", http.Header{"Accept": {"text/html"}}) != http.StatusServiceUnavailable
	})
	writeFile(t, p.secretFile, "an-expired-secret")
	for range 2 {
		p.next("olga")
		b.want(503, "it is wrong, or has expired", http.MethodGet, c.site+"/")
	}
	writeFile(t, p.secretFile, p.ClientSecret)
	p.next("olga")
	b.want(200, "Sign out", http.MethodGet, c.site+"/")
	c.end(t)
	if log := c.log.String(); strings.Count(log, "sign-on is not available") != 2 || strings.Contains(log, "an-expired-secret") {
		t.Error(log)
	}
}

// statusWithoutRedirect returns the status of the first response to a GET.
func statusWithoutRedirect(t *testing.T, address string, header http.Header) int {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	noError(t, err)
	req.Header = header

	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	noError(t, err)
	noError(t, resp.Body.Close())
	return resp.StatusCode
}

func TestSignOnSessionExpires(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	p := startProvider(t)
	// signIn stops at the callback, since a short session may be over before the next page. It sends the cookies
	// itself: a jar would drop them when they expire, whether or not the server still accepts them.
	signIn := func(lifetime string) (status func() int) {
		site := demo(t, p.flags("--oidc-session", lifetime)...)
		b := newBrowsing(t)
		b.CheckRedirect = func(_ *http.Request, via []*http.Request) error {
			if via[len(via)-1].URL.Path == "/oidc/callback" {
				return http.ErrUseLastResponse
			}
			return nil
		}

		p.next("olga")
		header := http.Header{}
		for _, cookie := range b.want(http.StatusSeeOther, "", http.MethodGet, site+"/").Cookies() {
			header.Add("Cookie", cookie.Name+"="+cookie.Value)
		}
		return func() int { return statusWithoutRedirect(t, site+"/api/status", header) }
	}

	long := signIn("1h")
	short := signIn("1s")
	eventually.Equal(t, hangTimeout, "the short session expires", short, http.StatusUnauthorized)
	if got := long(); got != http.StatusOK {
		t.Errorf("the long session gets status %d, want 200", got)
	}
}

func TestUserHeaderCountsOnlyFromTheProxy(t *testing.T) {
	t.Parallel()
	flags := []string{"--user-header", "X-User", "--groups-header", "X-Groups", "--viewer", "group:dev", "--viewer", "user:ann"}
	trusting, other := demo(t, append(flags, "--trusted-proxy", "127.0.0.1/32")...), demo(t, append(flags, "--trusted-proxy", "10.0.0.0/8")...)
	b := newBrowsing(t)
	b.want(200, "", http.MethodGet, trusting+"/", "X-User", "ann", "X-Forwarded-For", "192.0.2.1")
	b.want(200, "", http.MethodGet, trusting+"/", "X-User", "bob", "X-Groups", "sales, dev")
	b.want(403, "neither", http.MethodGet, trusting+"/", "X-User", "dev", "X-Groups", "ann")
	b.want(401, "", http.MethodGet, trusting+"/")
	b.want(401, "", http.MethodGet, other+"/", "X-User", "ann", "X-Forwarded-For", "10.0.0.1")
	for want, args := range map[string]string{
		"--trusted-proxy": "--user-header X-User --viewer a", "name who may come in": "--oidc-issuer https://login.example --oidc-client-id a",
		"https URL": "--oidc-issuer http://login.example --oidc-client-id a --viewer a", "--viewer needs": "--viewer a", "--audit-log": "--audit-log .",
	} {
		if code, _, errs := runCLI(t, "", append([]string{"demo", "--single"}, strings.Fields(args)...)...); code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d: %s", args, code, errs)
		}
	}
}

// The arguments of the Kubernetes manifest run, also after the kubelet has applied fsGroup.
func TestNodeManifestStartsTwice(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	p := startProvider(t)
	root := t.TempDir()
	a.fill(t, "orders.dlq", false, nil, 3)
	const token = "a-made-up-token-for-tests" // #nosec G101 -- made up
	for name, content := range map[string]string{"amqp": a.url, "oidc": p.ClientSecret, "tokens": token} {
		writeFile(t, filepath.Join(root, name), content)
	}
	args := manifestArgs(t)
	for i := range args {
		args[i] = strings.NewReplacer("/secrets", root, "/data", root, "$(NAMESPACE)", "shop", "https://login.example.com", p.Issuer(),
			"client-id=headerglass", "client-id="+p.ClientID).Replace(args[i])
	}
	for range 2 {
		site, end := startPicking(t, append(args, "--lake", filepath.Join(root, "lake"), "--lake-mode", "0644")...)
		end = sync.OnceFunc(end)
		defer end()
		b := newBrowsing(t)
		p.next("sue", "sre")
		b.want(200, "token", http.MethodGet, site+"/api/actions")
		for _, host := range []string{"headerglass.example.com", "headerglass:8080", "headerglass.shop.svc.cluster.local:8080"} {
			newBrowsing(t).want(200, "", http.MethodGet, site+"/metrics", "Host", host, "Authorization", "Bearer "+token)
		}
		eventual(t, "it is read", func() bool {
			_, count, _ := runCLI(t, "", "query", "--server", site, "--token", token, "--count")
			return count == "3\n"
		})
		end()
		noError(t, filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
			info, _ := os.Stat(path)
			if inLake := strings.HasSuffix(path, ".parquet") || strings.Contains(e.Name(), "="); runtime.GOOS != "windows" && inLake && info.Mode()&0o4 == 0 {
				t.Errorf("%s has mode %s", path, info.Mode())
			}
			if e.IsDir() {
				return errors.Join(err, os.Chmod(path, info.Mode()|0o770|fs.ModeSetgid)) // #nosec G122 -- the test's own
			}
			return errors.Join(err, os.Chmod(path, info.Mode()|0o660)) // #nosec G122 -- likewise
		}))
	}
	if files, _ := filepath.Glob(filepath.Join(root, "lake", "*", "*", "*", "*.parquet")); len(files) == 0 {
		t.Error("the lake has no file")
	}
	a.untilWaiting(t, "orders.dlq", 3)
}
