package broker

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

func TestNodeCompatACopiedQueueIsNotRefusedAfterAnOutage(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	var network *proxy
	network, cfg.URL = via(t, cfg.URL)
	w := c.worker(t, "q", 10)
	r := run(t, cfg)
	until(t, "it copies", r.copies)

	permit := func(configure string) {
		rights := map[string]any{"configure": configure, "write": ".*", "read": ".*"}
		c.node.Do(t, http.MethodPut, "permissions/"+c.vhost+"/"+rabbittest.Username, rights)
	}
	network.interrupt(t, r, func() {
		w.leave()
		permit("^q$") // so that the temporary queue is the last to come back
	})
	s := r.untilStatus(t, "it is back", func(s source.Status) bool { return s.Reconnects > 0 || s.State == source.Stopped })
	if s.State == source.Stopped {
		t.Fatalf("got %q, want it to follow the queue", s.Error)
	}

	permit(".*")
	c.worker(t, "q", 10)
	r.untilBindings(t, 1)
	sent := c.publish(t, "amq.fanout", "", 0, 5)
	r.untilStored(t, 5)
	sameMessages(t, "shown", r.bodies(), sent)
}

func TestNodeCompatAQueueIsReadOnceTheAPIIsBackFromAnOutage(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	cfg.AcceptRedeliveryCount = true
	var network, api *proxy
	network, cfg.URL = via(t, cfg.URL)
	api, cfg.ManagementURL = via(t, cfg.ManagementURL)
	c.stalledWorker(t, "q", 1)
	r := run(t, cfg)
	r.untilInUse(t)

	network.interrupt(t, r, func() {
		api.refuse(true)
		api.cut()
	})
	r.untilStatus(t, "it is back", func(s source.Status) bool { return s.Reconnects > 0 })
	api.refuse(false)
	r.untilStatus(t, "the queue may be read", func(s source.Status) bool {
		return s.Following != nil && s.Following.ReadOffered
	})
}

// A broker that has just started has no statistics, so only its policies tell a queue's delivery limit.
func TestNodeCompatAQueueIsReadOnceTheAPIListsThePolicies(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	cfg.AcceptRedeliveryCount = true
	target, err := url.Parse(cfg.ManagementURL)
	must(t, err)

	var starting atomic.Bool
	forward := httputil.NewSingleHostReverseProxy(target)
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !starting.Load():
		case strings.Contains(r.URL.Path, "policies/"):
			w.WriteHeader(http.StatusBadGateway)
			return
		case strings.HasSuffix(r.URL.Path, "/q"):
			r.URL.RawQuery = "columns=name,type,arguments,auto_delete"
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(api.Close)
	cfg.ManagementURL = api.URL

	var network *proxy
	network, cfg.URL = via(t, cfg.URL)
	c.stalledWorker(t, "q", 1)
	r := run(t, cfg)
	r.untilInUse(t)

	network.interrupt(t, r, func() { starting.Store(true) })
	r.untilStatus(t, "it is back, without the limit", func(s source.Status) bool {
		return s.Reconnects > 0 && s.DeliveryLimit == 0 && s.Following != nil && s.Following.ReadOffered == c.freeRequeue()
	})
	starting.Store(false)
	r.untilStatus(t, "the queue may be read", func(s source.Status) bool {
		return s.Following != nil && s.Following.ReadOffered
	})
}

func TestNodeAQueueThatHasChangedDuringAnOutageIsRefused(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	var network *proxy
	network, cfg.URL = via(t, cfg.URL)
	r := run(t, cfg)
	r.untilComplete(t, 0)

	network.interrupt(t, r, func() {
		_, err := c.QueueDelete("q", false, false, false)
		must(t, err)
		c.declare(t, "q", amqp.Table{"x-queue-type": "stream"})
	})
	if s := r.untilState(t, source.Stopped); !strings.Contains(s.Error, "is a stream") {
		t.Errorf("got %q, want the refusal of a stream", s.Error)
	}
}
