package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// restartable is an explorer that keeps its URL from one run to the next. A proxy holds the port, so that no other
// test can take it in between.
type restartable struct {
	t    *testing.T
	args []string
	site string

	broker *demoserver.Server // set by startQueuesToOpen

	backend atomic.Pointer[url.URL]
	// saysBadGateway makes an outage look as it does behind a proxy. Otherwise connections are cut.
	saysBadGateway atomic.Bool
	end            func() // nil while it is down
}

func startRestartable(t *testing.T, args ...string) *restartable {
	t.Helper()
	x := &restartable{t: t, args: args}
	fail := func(w http.ResponseWriter, _ *http.Request, _ error) {
		if !x.saysBadGateway.Load() {
			panic(http.ErrAbortHandler)
		}
		http.Error(w, "Bad Gateway", http.StatusBadGateway)
	}
	proxy := httptest.NewServer(&httputil.ReverseProxy{ErrorHandler: fail, Rewrite: func(r *httputil.ProxyRequest) {
		if backend := x.backend.Load(); backend != nil {
			r.SetURL(backend)
			r.Out.Host = r.In.Host
		} else {
			r.Out.URL.Host = "" // which fails without a connection
		}
	}})
	x.site = proxy.URL

	x.start()
	t.Cleanup(proxy.Close)
	return x
}

func (x *restartable) start() {
	x.t.Helper()
	site, end := startPicking(x.t, x.args...)
	backend, err := url.Parse(site)
	noError(x.t, err)
	x.backend.Store(backend)
	x.end = end
}

func (x *restartable) stop() {
	x.t.Helper()
	if x.end != nil {
		x.backend.Store(nil)
		x.end()
		x.end = nil
	}
}

// startQueuesToOpen returns an explorer without a source. Its broker has 120 of the demo's messages in the queue
// orders, and the dead letters of three .NET frameworks in the queue errors. The queue empty has none.
func startQueuesToOpen(t *testing.T) *restartable {
	t.Helper()
	broker, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{AnyArgument: true})
	noError(t, err)
	t.Cleanup(func() { _ = broker.Close() })
	management := httptest.NewServer(broker.Management())
	t.Cleanup(management.Close)

	broker.Declare("orders")
	orders := traffic.New(1)
	for range 120 {
		noError(t, broker.Publish(t.Context(), "orders", orders.Next()))
	}

	broker.Declare("errors")
	broker.Declare("empty")
	publishDotnet(t, broker, "errors")

	x := startRestartable(t, broker.URL(), "--management", management.URL)
	x.broker = broker
	return x
}

func publishDotnet(t *testing.T, broker *demoserver.Server, queue string) {
	t.Helper()
	recorded, err := filepath.Glob("testdata/dotnet/*.jsonl")
	noError(t, err)
	publish := append([]string{"publish", broker.URL(), "--exchange", "", "--routing-key", queue, "--yes"}, recorded...)
	var printed strings.Builder
	if code := run(context.Background(), publish, stdio{strings.NewReader(""), &printed, &printed, testEnv()}); code != exitOK {
		t.Fatalf("publish: exit code %d: %s", code, &printed)
	}
}

// visitRestartable is visit without its check of the console, where every outage leaves errors.
func visitRestartable(t *testing.T, x *restartable) *newcomer {
	t.Helper()
	p := visit(t, x.site)
	p.unwatch()
	p.unwatch = nil
	t.Cleanup(x.stop)
	return p
}
