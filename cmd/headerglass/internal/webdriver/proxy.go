package webdriver

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
)

const recorderPath = "/webdriver-recorder.js"

// recorder keeps a tab's errors where they outlast their page.
const recorder = `{
	const record = (text) => sessionStorage.setItem("webdriver-errors", (sessionStorage.getItem("webdriver-errors") ?? "") + text + "\n");
	addEventListener("error", (event) => record(event.message ? event.message + " in " + event.filename : event.target.outerHTML), true);
	// Firefox and WebKit fail the imports that are on their way when another page begins to load.
	let isLeaving = false;
	addEventListener("beforeunload", () => (isLeaving = true));
	addEventListener("unhandledrejection", ({ reason }) => {
		if (!isLeaving || !/dynamically imported module|Importing a module script failed/.test(reason)) record(reason + " " + reason?.stack);
	});
	addEventListener("securitypolicyviolation", (event) => record(event.violatedDirective + " forbids " + event.blockedURI));
	console.error = (...parts) => record("console.error: " + parts.join(" "));
	window.recordsErrors = true;
}`

// RecordErrors returns a proxy for a site, which adds a script to each page for [Browser.CheckErrors]. WebDriver has no
// command that reads the console.
func RecordErrors(site *url.URL) http.Handler {
	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(site)
			r.Out.Host = r.In.Host
			r.Out.Header.Del("Accept-Encoding")
		},
		ModifyResponse: addRecorder,
		// A browser may abort any request.
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != recorderPath {
			proxy.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "text/javascript")
		_, _ = io.WriteString(w, recorder)
	})
}

func addRecorder(response *http.Response) error {
	if !strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
		return nil
	}
	page, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}

	page = bytes.Replace(page, []byte("<head>"), []byte(`<head><script src="`+recorderPath+`"></script>`), 1)
	response.Header.Del("Content-Length")
	err = response.Body.Close()
	response.Body = io.NopCloser(bytes.NewReader(page))
	return err
}

// CheckErrors fails the test if a page behind [RecordErrors] has had an error since the last call: an exception, a
// script that did not load, a violation of the content security policy, or a call of console.error.
func (b *Browser) CheckErrors() {
	b.t.Helper()
	for line := range strings.Lines(b.takeErrors()) {
		b.t.Errorf("the page has an error: %s", line)
	}
}

func (b *Browser) takeErrors() string {
	b.t.Helper()
	b.Await("the page records its errors", `window.recordsErrors`, true)
	return Eval[string](b, `[sessionStorage.getItem("webdriver-errors") ?? "", sessionStorage.removeItem("webdriver-errors")][0]`)
}
