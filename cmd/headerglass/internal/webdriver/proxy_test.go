package webdriver

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

// faultySite has a page with every kind of error.
func faultySite() http.Handler {
	const page = `<!doctype html><html><head><script src="/faulty.js"></script><script src="/missing.js"></script></head>
		<body><script>inline</script></body></html>`
	const script = `console.error("logged"); Promise.reject(new Error("rejected")); throw new Error("thrown");`

	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Security-Policy", "script-src 'self'")
		_, _ = io.WriteString(w, page)
	})
	mux.HandleFunc("/faulty.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		_, _ = io.WriteString(w, script)
	})
	return mux
}

func TestRecordErrors(t *testing.T) {
	testtier.Long(t)

	for _, engine := range []Engine{Chromium, Firefox, WebKit} {
		t.Run(string(engine), func(t *testing.T) {
			b := Start(t, engine)
			site := httptest.NewServer(faultySite())
			defer site.Close()
			address, err := url.Parse(site.URL)
			must(t, err)
			proxy := httptest.NewServer(RecordErrors(address))
			defer proxy.Close()

			b.Open(proxy.URL)
			var all strings.Builder
			recorded := func() string {
				all.WriteString(b.takeErrors())
				return all.String()
			}
			for _, want := range []string{"logged", "rejected", "thrown", "missing.js", "script-src"} {
				eventually.Contains(t, hangTimeout, "the error is recorded", recorded, want)
			}
		})
	}
}

func TestAnImportThatLeavingCancelsIsNoError(t *testing.T) {
	testtier.Long(t)

	asked := make(chan struct{})
	routes := http.NewServeMux()
	routes.HandleFunc("/slow.js", func(_ http.ResponseWriter, r *http.Request) {
		close(asked)
		<-r.Context().Done()
	})
	routes.HandleFunc("/first", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `<html><head></head><script>onload = () => setTimeout(() => import("./slow.js"))</script></html>`)
	})
	routes.HandleFunc("/second", func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(300 * time.Millisecond) // the first page runs until this one comes
		_, _ = io.WriteString(w, `<html><head></head></html>`)
	})

	site := httptest.NewServer(routes)
	t.Cleanup(site.Close)
	address, err := url.Parse(site.URL)
	must(t, err)
	proxy := httptest.NewServer(RecordErrors(address))
	t.Cleanup(proxy.Close)

	b := Start(t, Firefox)
	b.Open(proxy.URL + "/first")
	<-asked
	b.Open(proxy.URL + "/second")
	b.CheckErrors()
}
