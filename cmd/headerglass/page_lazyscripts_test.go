package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// holdModule proxies a site and answers the request for one script only after release.
func holdModule(t *testing.T, site, module string) (proxied string, release func()) {
	t.Helper()
	target, err := url.Parse(site)
	if err != nil {
		t.Fatal(err)
	}
	released := make(chan struct{})
	release = sync.OnceFunc(func() { close(released) })
	proxy := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path.Ext(r.URL.Path) == ".js" && strings.HasPrefix(path.Base(r.URL.Path), module+".") {
			<-released
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		release()
		server.Close()
	})
	return server.URL, release
}

// withoutScripts proxies a site and empties its scripts. Unlike openWithoutScripts, that lasts beyond the first page.
func withoutScripts(t *testing.T, site string) string {
	t.Helper()
	target, err := url.Parse(site)
	noError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path.Ext(r.URL.Path) == ".js" {
			w.Header().Set("Content-Type", "text/javascript")
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestInputIsKeptWhileAScriptLoads(t *testing.T) {
	testtier.Exhaustive(t)
	site := demo(t, "--rate", "0", "--messages", "20")
	awaitStored(t, site, 20)
	const width = `document.querySelector(".rows thead th:has(a)").offsetWidth`
	type steps = []chromedp.Action[chromedp.Void]
	for _, tc := range []struct {
		module, page string
		input        steps
		want         string
	}{
		{
			"moment", "/",
			steps{browsertest.Click(".range:not(.menu) summary"), browsertest.Click("#moment")},
			`document.querySelector("#since") !== null`,
		},
		{
			"views", "/views",
			steps{browsertest.Click("#save input"), browsertest.SendKeys("#save input", "mine"+kb.Enter)},
			`document.querySelector("#own .mine a")?.innerText === "mine"`,
		},
		{
			"widths", "/",
			steps{
				chromedp.Evaluate[chromedp.Void](`window.before = ` + width),
				browsertest.Focus(".rows thead a"),
				chromedp.KeyEvent(kb.ArrowRight, chromedp.KeyModifiers(kb.ModifierShift)),
			},
			width + ` === window.before + 16`,
		},
		{
			"marks", "/m/1",
			steps{browsertest.Click("#message-menu summary"), browsertest.Click("#mark")},
			`document.querySelector("#mark").ariaPressed === "true"`,
		},
	} {
		t.Run(tc.module, func(t *testing.T) {
			proxied, release := holdModule(t, site, tc.module)
			p := visit(t, proxied)
			p.open(tc.page)
			do(t, p.ctx, "give the input", tc.input...)
			if eval[bool](t, p.ctx, tc.want) {
				t.Fatalf("%s.js was not held back", tc.module)
			}
			release()
			until(t, p.ctx, "the script acts on the input", tc.want)
		})
	}
}
