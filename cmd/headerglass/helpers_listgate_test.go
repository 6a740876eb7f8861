package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// listGate is a proxy that can hold or replace the response to a script's request for a list. It counts what the browser asks for.
type listGate struct {
	site string

	lists      atomic.Int32 // requests for a list, including those that are held
	loads      atomic.Int32 // pages, without the redirects that lead to them
	takes      atomic.Int32 // requests for an export or an action
	websockets atomic.Int32 // those that are open

	mu      sync.Mutex
	opened  chan struct{} // closed unless lists are held
	replace http.HandlerFunc
}

func startListGate(t *testing.T, site string) *listGate {
	t.Helper()
	target, err := url.Parse(site)
	noError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) {} // the browser cancels requests

	g := &listGate{opened: make(chan struct{})}
	g.release()
	proxy.ModifyResponse = func(resp *http.Response) error {
		if resp.Request.Header.Get("Sec-Fetch-Dest") == "document" && resp.Header.Get("Location") == "" {
			g.loads.Add(1)
		}
		return nil
	}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { g.serve(w, r, proxy) }))
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	g.site = server.URL
	return g
}

func (g *listGate) serve(w http.ResponseWriter, r *http.Request, next http.Handler) {
	switch {
	case r.Header.Get("Upgrade") != "":
		g.websockets.Add(1)
		defer g.websockets.Add(-1)
	case strings.Contains(r.URL.Path, "/export"), strings.HasSuffix(r.URL.Path, "/actions"):
		g.takes.Add(1)
	case r.Header.Get("Accept") == "text/html" && r.Header.Get("Headerglass-Part") == "":
		g.mu.Lock()
		opened := g.opened
		if g.replace != nil {
			next, g.replace = g.replace, nil
		}
		g.mu.Unlock()

		g.lists.Add(1)
		select {
		case <-opened:
		case <-r.Context().Done():
			return
		}
	}
	next.ServeHTTP(w, r)
}

func (g *listGate) hold() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.opened = make(chan struct{})
}

func (g *listGate) release() {
	g.mu.Lock()
	defer g.mu.Unlock()
	close(g.opened)
}

// replaceNext answers the next request for a list in place of the server.
func (g *listGate) replaceNext(handler http.HandlerFunc) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.replace = handler
}
