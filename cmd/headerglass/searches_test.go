package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

// switchedAPI returns the URL of a proxy for a management API, which fails every request until it is switched on.
func switchedAPI(t *testing.T, management string) (address string, on *atomic.Bool) {
	t.Helper()
	target, err := url.Parse(management)
	noError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)

	on = new(atomic.Bool)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if on.Load() {
			proxy.ServeHTTP(w, r)
		} else {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL, on
}

func expectSearching(t *testing.T, site string) {
	t.Helper()
	get(t, site+"/readyz", http.StatusServiceUnavailable)
	for path, want := range map[string]string{
		"/?view=list": "No queue was read yet",
		"/failures":   "Not every queue was searched.",
		"/api/count":  `"unlisted":true`,
		"/api/status": `"complete":false`,
		"/metrics":    "headerglass_ready 0",
	} {
		if got := string(get(t, site+path, http.StatusOK)); !strings.Contains(got, want) {
			t.Errorf("%s lacks %q: %.500s", path, want, got)
		}
	}

	export, err := http.Head(site + "/export.jsonl")
	noError(t, err)
	noError(t, export.Body.Close())
	if got := export.Header.Get("Headerglass-Coverage"); !strings.HasPrefix(got, "incomplete") {
		t.Errorf("the coverage of an export is %q, want it incomplete", got)
	}

	for _, form := range []string{"--count", "--failures", "--top=i", "--limit=1"} {
		code, _, errs := runCLI(t, "", "query", "--server", site, form)
		if code != exitIncomplete || !strings.Contains(errs, "may not have found every queue") {
			t.Errorf("query --server %s: exit code %d, want %d: %s", form, code, exitIncomplete, errs)
		}
	}
}

func TestNodeExplorerIsUnreadyUntilItsSearchSucceeds(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for name, test := range map[string]struct {
		flags []string
		count int
	}{
		"a pattern":                 {[]string{"--queue", "*.dlq"}, 3},
		"a pattern without a match": {[]string{"--queue", "nothing.*"}, 0},
		"dead letters":              {[]string{"--dead-letters"}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startPublishing(t)
			p.fill(t, "orders.dlq", false, nil, 3)
			p.fill(t, "orders", false, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}, 0)
			management, on := switchedAPI(t, p.management)
			flags := append([]string{"--amqp", p.url, "--management", management}, test.flags...)

			if code, out, errs := runCLI(t, "", append([]string{"query", "--count"}, flags...)...); code != exitFailed || out != "" {
				t.Errorf("query: exit code %d, want %d and no output: %s%s", code, exitFailed, out, errs)
			}

			site, end := startPicking(t, flags...)
			defer end()
			expectSearching(t, site)

			on.Store(true)
			eventually.Equal(t, hangTimeout, "the answer is complete", func() string {
				code, out, _ := runCLI(t, "", "query", "--server", site, "--count")
				return fmt.Sprint(code, " ", out)
			}, fmt.Sprintln(exitOK, test.count))
			eventual(t, "it is ready", func() bool {
				return strings.Contains(string(get(t, site+"/metrics", http.StatusOK)), "headerglass_ready 1")
			})
			get(t, site+"/readyz", http.StatusOK)
		})
	}
}

func TestNodeOpenListShowsWhatASearchFindsLater(t *testing.T) {
	testtier.Exhaustive(t)
	p := startPublishing(t)
	p.fill(t, "orders.dlq", false, nil, 3)
	management, on := switchedAPI(t, p.management)
	site, end := startPicking(t, "--amqp", p.url, "--management", management, "--queue", "*.dlq")
	defer end()

	page := visit(t, site)
	defer page.leave()
	page.sees("No queue was read yet")

	on.Store(true)
	page.awaitRows(3)
	until(t, page.ctx, "the warning has gone", `!document.querySelector("#broker").innerText.includes("Not every queue")`)
}
