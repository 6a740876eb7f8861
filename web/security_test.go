package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

type archiveConfig = archive.Config

func TestEveryResponseCarriesTheSecurityHeaders(t *testing.T) {
	f := newFixture(t)
	f.fill(1)
	css := "/static/" + f.assets.URL("app.css")
	for _, path := range []string{
		"/", "/m/1", "/m/2", "/m/1/headers.bin", "/api/messages", "/api/messages/1", "/api/keys", "/api/status",
		"/export.jsonl", "/export.csv", "/export.zip", "/export.pcapng", "/export.parquet", "/live", "/healthz", "/readyz", "/metrics", "/nowhere", "/static/nothing.css", css, "/?q=%28",
	} {
		r := f.get(path)
		r.wantHeader("X-Content-Type-Options", "nosniff").wantHeader("Referrer-Policy", "same-origin").
			wantHeader("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'")
		if path == css {
			r.want(http.StatusOK).wantHeader("Cache-Control", "public, max-age=31536000, immutable")
		} else {
			r.wantHeader("Cache-Control", "no-store")
		}
		if r.Header.Get("Access-Control-Allow-Origin") != "" {
			t.Errorf("%s allows another origin", path)
		}
	}
}

func TestOnlyReads(t *testing.T) {
	f := newFixture(t)
	f.fill(1)
	for _, method := range []string{"POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "CONNECT", "BREW"} {
		for _, path := range []string{"/", "/m/1", "/api/messages", "/live"} {
			f.do(method, path).want(http.StatusMethodNotAllowed).wantHeader("Allow", "GET, HEAD")
			f.do(method, path, "Sec-Fetch-Site", "cross-site", "Origin", "https://evil.example").
				want(http.StatusMethodNotAllowed)
		}
		// What is not there is not there for any method.
		f.do(method, "/nowhere").want(http.StatusNotFound).wantHeader("Allow", "")
		f.do(method, "/api/nowhere").want(http.StatusNotFound).wantHeader("Content-Type", "application/json")
	}
}

func TestHostIsChecked(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archiveConfig) {
		c.AllowedHosts = []string{"Explorer.example.com", "ported.example.com:8443"}
	})
	for host, want := range map[string]int{
		"localhost":                 200,
		"localhost:8080":            200,
		"LOCALHOST:1":               200,
		"localhost.":                200,
		"127.0.0.1:8080":            200,
		"[::1]:8080":                200,
		"[::1]":                     200,
		"192.168.1.5:8080":          200,
		"explorer.example.com":      200,
		"explorer.example.com:8080": 200,
		"ported.example.com:8443":   200,
		"evil.example":              403,
		"evil.example:8080":         403,
		"localhost.evil.example":    403,
		"127.0.0.1.evil.example":    403,
		"x.explorer.example.com":    403,
		"":                          403,
		":8080":                     403,
	} {
		t.Run(host, func(t *testing.T) {
			f := f.in(t)
			for _, path := range []string{"/", "/api/status", "/healthz", "/static/x"} {
				r := f.get(path, "Host", host)
				if refused := r.StatusCode == http.StatusForbidden; refused != (want == 403) {
					t.Errorf("Host %q, %s: status %d", host, path, r.StatusCode)
				}
			}
		})
	}
	f.get("/", "Host", "evil.example").wantText("--allow-host")
	for _, accept := range []string{"text/html", "application/json", "*/*"} {
		if r := f.get("/", "Host", "evil.example", "Accept", accept); strings.Contains(string(r.body), "orders.dlq") {
			t.Errorf("a foreign host is told of the queue: %s", r.body)
		}
	}
}

// Over plain HTTP, a browser sends Sec-Fetch-Site only to localhost. Elsewhere, Origin alone says whose form it is.
func TestFormsOverPlainHTTP(t *testing.T) {
	picker := &fakePicker{rules: PickRules{Window: 10, Most: 4}}
	f := newFixture(t, func(c *Config, _ *archiveConfig) {
		c.AllowedHosts = []string{"hg.test:8080", "proxy.test"}
		c.Actions = new(action.Desk)
		c.Queues = fakeLister{
			list:  func(context.Context, string) (source.Queues, error) { return source.Queues{}, nil },
			queue: func(_ context.Context, name string) (source.Queue, error) { return source.Queue{Name: name}, nil },
		}
		c.Pick = picker
		c.Growing = true
	})

	forms := []struct {
		path   string
		fields url.Values
		status int
	}{
		{"/queues", url.Values{"token": {f.token}, "do": {"look"}, "queue": {"orders"}}, http.StatusSeeOther},
		{"/inspect", url.Values{"bytes": {"00000000"}}, http.StatusSeeOther},
		{"/actions", url.Values{"token": {f.token}, "do": {"stop"}}, http.StatusConflict}, // the step names no job
	}
	for _, tt := range []struct {
		name, host, origin, site string
		passes                   bool
	}{
		{"a host name", "hg.test:8080", "http://hg.test:8080", "", true},
		{"an IP address", "192.0.2.1:8080", "http://192.0.2.1:8080", "", true},
		{"a proxy that replaces Host", "127.0.0.1:8080", "http://proxy.test", "", true},
		{"localhost", "localhost:8080", "http://localhost:8080", "same-origin", true},
		{"HTTPS behind a proxy that sets no-referrer", "proxy.test", "null", "same-origin", true},
		{"a program", "hg.test:8080", "", "", true},

		{"another site", "hg.test:8080", "http://other.test", "", false},
		{"another port", "hg.test:8080", "http://hg.test:9090", "", false},
		{"a subdomain", "hg.test:8080", "http://x.hg.test:8080", "", false},
		{"a site that hides its origin", "hg.test:8080", "null", "", false},
		{"such a site over HTTPS", "proxy.test", "null", "cross-site", false},
	} {
		for _, form := range forms {
			t.Run(tt.name+form.path, func(t *testing.T) {
				got := f.in(t).postForm("http://"+tt.host+form.path, form.fields, "Origin", tt.origin, "Sec-Fetch-Site", tt.site)
				if tt.passes {
					got.want(form.status)
				} else {
					got.want(http.StatusForbidden).wantText("came from another site")
				}
			})
		}
	}
}

// postForm sends a form as a browser does. header holds names and values in turn, and an empty value is left out.
func (f *fixture) postForm(target string, fields url.Values, header ...string) *response {
	f.t.Helper()

	body, contentType := fields.Encode(), "application/x-www-form-urlencoded"
	if strings.HasSuffix(target, "/inspect") { // it also takes a file
		body = "--b\r\nContent-Disposition: form-data; name=\"bytes\"\r\n\r\n" + fields.Get("bytes") + "\r\n--b--\r\n"
		contentType = "multipart/form-data; boundary=b"
	}

	r := httptest.NewRequest(http.MethodPost, target, strings.NewReader(body))
	r.Header.Set("Accept", "text/html")
	r.Header.Set("Content-Type", contentType)
	for i := 0; i < len(header); i += 2 {
		if header[i+1] != "" {
			r.Header.Set(header[i], header[i+1])
		}
	}

	w := httptest.NewRecorder()
	f.ServeHTTP(w, r)
	return &response{w.Result(), f.t, w.Body.Bytes()}
}

// Of all policies, only same-origin gives a form its Origin, and other sites no Referer. Markup could overrule it.
func TestOnlyOurOwnRequestsHaveAReferer(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archiveConfig) { c.AllowedHosts = []string{"hg.test"} })
	f.fill(1)

	for _, path := range []string{"/", "/m/1", "/inspect", "/failures", "/help", "/nowhere", "/?click=x"} {
		r := f.get(path, "Host", "hg.test", "Accept", "text/html").wantHeader("Referrer-Policy", "same-origin")
		if page := string(r.body); strings.Contains(page, `name="referrer"`) || strings.Contains(page, "referrerpolicy=") {
			t.Errorf("%s has a referrer policy of its own", path)
		}
	}
}

func TestLongAddress(t *testing.T) {
	f := newFixture(t)
	f.get("/?q=" + strings.Repeat("a", maxTargetBytes)).want(http.StatusRequestURITooLong)
	f.get("/?q=" + strings.Repeat("a", 11<<10)).want(http.StatusBadRequest)
	srv := f.listen(t)
	r, _ := http.NewRequest("GET", srv.URL, nil)
	r.Header.Set("X-Long", strings.Repeat("a", 10<<20))
	resp, err := srv.Client().Do(r)
	if err != nil {
		return // the server may hang up while the client is still sending
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("10 MiB of header: status %d", resp.StatusCode)
	}
}

func TestHTTPServerBoundsEverything(t *testing.T) {
	srv := HTTPServer(newFixture(t).Server)
	if srv.ReadHeaderTimeout <= 0 || srv.ReadTimeout <= 0 || srv.WriteTimeout <= 0 || srv.IdleTimeout <= 0 ||
		srv.MaxHeaderBytes <= 0 {
		t.Errorf("unbounded: %+v", srv)
	}
}

func TestTraversal(t *testing.T) {
	f := newFixture(t)
	f.fill(1)
	for _, path := range []string{
		"/static/../server.go", "/static/%2e%2e/server.go", "/static/..%2fserver.go", "/static//etc/passwd", "/static/",
		"/m/..%2f..%2fetc%2fpasswd", "/m/%2e%2e/headers.bin", "/m/1%00/headers.bin", "/m/+1", "/m/-1", "/m/1.0", "/m/0x1", "/m/", "/m/CON",
		"/m/99999999999999999999999/body.bin",
	} {
		if r := f.get(path); r.StatusCode != http.StatusNotFound {
			t.Errorf("%s: status %d, want 404", path, r.StatusCode)
		}
	}
}
