package broker

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

func TestThrottleWatchOutlastsABurst(t *testing.T) {
	t.Parallel()
	var w throttleWatch
	for i, throttles := range []bool{true, true, false, true, true} {
		if w.lasts(throttles) {
			t.Fatalf("check %d stops the copy", i)
		}
	}
	if !w.lasts(true) {
		t.Error("three checks in a row do not stop the copy")
	}
}

func TestNodeAllTrafficStopsInFlowAndStartsAgain(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "billing", "order.*")

	var inFlow atomic.Bool
	inFlow.Store(true)
	api, err := url.Parse(c.node.ManagementURL())
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(api)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, queue, _ := strings.Cut(r.URL.Path, "/queues/"+c.vhost+"/")
		if inFlow.Load() && management.IsCopyName(queue) {
			_, _ = w.Write([]byte(`{"state": "flow"}`))
			return
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)

	cfg := c.allTraffic()
	cfg.ManagementURL = proxy.URL
	r := run(t, cfg)
	if s := r.untilKind(t, source.KindThrottling); !strings.Contains(s.Error, "throttling publishers") {
		t.Errorf("got %q, want the reason", s.Error)
	}
	c.untilCopyParts(t, "")

	inFlow.Store(false)
	for range 2 { // a double click
		must(t, r.Peek(source.AcceptCopy))
	}
	r.untilState(t, source.Consuming)
	c.sendMandatory(t, "events", "order.new", nil)
	r.untilBodies(t, "events order.new")
	if gaps := r.Status().Gaps; len(gaps) != 1 {
		t.Errorf("got gaps %v, want one", gaps)
	}
}
