package web

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/sources"
)

// serveAccounts starts a page for one account, and returns a function that sends it a request from this one.
func serveAccounts(t *testing.T, uid int, log io.Writer) func(method, path string) (status int, body string) {
	t.Helper()
	site, err := New(Config{
		Sources:  []sources.Source{{Name: "payroll", Archive: archive.New(archive.Config{})}},
		Accounts: []int{uid}, Remedies: Remedies{Account: "add logins"},
		Logger: slog.New(slog.NewTextHandler(log, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(nil)
	server.Config = HTTPServer(site)
	server.Start()
	t.Cleanup(func() {
		server.Close()
		site.Close()
	})

	return func(method, path string) (int, string) {
		req, err := http.NewRequestWithContext(t.Context(), method, server.URL+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Accept", "text/html")
		resp, err := server.Client().Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = resp.Body.Close() }()
		body, _ := io.ReadAll(resp.Body) // a part fails the comparison
		return resp.StatusCode, string(body)
	}
}

func TestOtherAccountsAreRefused(t *testing.T) {
	own, other := serveAccounts(t, os.Geteuid(), io.Discard), serveAccounts(t, os.Geteuid()+1, io.Discard)
	if status, _ := own("GET", "/"); status != http.StatusOK {
		t.Errorf("its own account gets %d", status)
	}

	for _, request := range []string{"GET /", "GET /api/messages", "GET /live", "GET /nowhere", "POST /api/actions", "DELETE /"} {
		method, path, _ := strings.Cut(request, " ")
		if status, body := other(method, path); status != http.StatusForbidden || !strings.Contains(body, "add logins") || len(body) > 200 {
			t.Errorf("%s: another account gets %d: %s", request, status, body)
		}
	}

	for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
		want, _ := own("GET", path)
		if status, _ := other("GET", path); status != want {
			t.Errorf("%s: another account gets %d, want %d", path, status, want)
		}
		// An error page would name the sources.
		if _, body := other("GET", path+"?"+strings.Repeat("x", maxTargetBytes)); strings.Contains(body, "<html") {
			t.Errorf("%s: another account gets an error page", path)
		}
	}
}

func TestRefusedAccountIsLoggedOnceWithTheRemedy(t *testing.T) {
	var log strings.Builder
	t.Run("until the page is closed", func(t *testing.T) {
		other := serveAccounts(t, os.Geteuid()+1, &log)
		other("GET", "/")
		other("GET", "/api/messages")
	})

	want := fmt.Sprintf(`level=WARN msg="another local account was refused" uid=%d hint="add logins"`, os.Geteuid())
	if strings.Count(log.String(), want) != 1 {
		t.Errorf("got the log %s, want one line with %s", log.String(), want)
	}
}
