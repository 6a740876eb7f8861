package broker

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestNodeProxysNotFoundIsNoDeletion(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(w http.ResponseWriter, r *http.Request, api http.Handler){
		"its own page": func(w http.ResponseWriter, r *http.Request, _ http.Handler) { http.NotFound(w, r) },
		"a wrong path": func(w http.ResponseWriter, r *http.Request, api http.Handler) {
			r.URL.Path, r.URL.RawPath = "/api"+r.URL.Path, ""
			api.ServeHTTP(w, r)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			cfg := c.subscribed(t, nil)
			target, err := url.Parse(cfg.ManagementURL)
			must(t, err)

			var failing atomic.Bool
			api := httputil.NewSingleHostReverseProxy(target)
			proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if failing.Load() {
					fail(w, r, api)
				} else {
					api.ServeHTTP(w, r)
				}
			}))
			t.Cleanup(proxy.Close)

			r := run(t, Config{URL: cfg.URL, Queue: "q", Mode: source.Copy, ManagementURL: proxy.URL})
			r.untilBindings(t, 1)
			failing.Store(true)
			r.untilStatus(t, "the copy keeps its bindings", func(s source.Status) bool {
				return slices.ContainsFunc(s.Notes, func(note string) bool { return strings.Contains(note, "keeps its bindings") })
			})
			c.publish(t, "amq.fanout", "", 0, 3)
			r.untilStored(t, 3)

			_, err = c.QueueDelete("q", false, false, false)
			must(t, err)
			r.untilBindings(t, 0)
		})
	}
}
