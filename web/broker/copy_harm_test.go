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
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

func TestNodeCompatEndingACopyNacksNothing(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "fanout", nil, "q", "")

	var confirms []*amqp.DeferredConfirmation
	for round := range 20 {
		r, _ := checked(t, []Config{c.copyOf("events", c.node.ManagementURL()), c.queueCopy("q")}[round%2], "")
		r.cancel()
		for len(r.done) == 0 {
			for range 5 {
				confirm, err := c.PublishWithDeferredConfirm("events", "", true, false, amqp.Publishing{})
				must(t, err)
				confirms = append(confirms, confirm)
			}
			confirms[len(confirms)-1].Wait()
		}
	}

	for i, confirm := range confirms {
		if !confirm.Wait() {
			t.Fatalf("message %d of %d was nacked", i, len(confirms))
		}
	}
	c.ready(t, "q", len(confirms))
}

func TestNodeCompatEndingACopyStoresItsBacklog(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "fanout", nil, "q", "")
	cfg := c.queueCopy("q")
	cfg.Prefetch = 4
	cfg.CloseTimeout = patience
	var link *proxy
	link, cfg.URL = via(t, cfg.URL)
	r, _ := checked(t, cfg, "")

	link.freeze()
	c.publish(t, "events", "", 0, 200)
	r.cancel()
	link.thaw()

	must(t, r.stop(t))
	if got := len(r.bodies()); got != 200 {
		t.Errorf("stored %d, want 200", got)
	}
}

func TestNodeCompatCopyLeavesAtLeastOnceDeadLetters(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	api := c.node.ManagementURL()
	c.exchange(t, "dlx", "topic", nil, "dlq", "routed")
	c.exchange(t, "downstream", "fanout", nil, "audit", "")
	must(t, c.ExchangeBind("downstream", "audited", "dlx", false, nil))
	c.declare(t, "work", amqp.Table{"x-queue-type": "quorum", "x-dead-letter-exchange": "dlx"})
	checked(t, c.queueCopy("audit"), "")
	earlier, _ := checked(t, accepting(c.copyOf("dlx", api), source.RiskMandatory), "warn mandatory?")

	c.policy(t, "policies", "^work$", "queues", map[string]any{"dead-letter-strategy": "at-least-once", "overflow": "reject-publish"})
	checked(t, c.copyOf("dlx", api), "refuse at-least-once, refuse mandatory?")
	checked(t, c.copyOf("dlx", api, "routed"), "warn at-least-once")
	checked(t, c.queueCopy("dlq"), "warn at-least-once")
	if got := unaskedCopy(t, c.queueCopy("audit")); got != "refuse at-least-once" {
		t.Errorf("downstream: %s", got)
	}
	earlier.untilState(t, source.Stopped)
}

func TestNodeCompatCopyKeepsAnAutoDeleteExchange(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	must(t, c.ExchangeDeclare("brief", "fanout", true, true, false, false, nil))
	checked(t, c.copyOf("brief", c.node.ManagementURL()), "refuse auto-delete, refuse mandatory?")

	c.declare(t, "q", nil)
	must(t, c.QueueBind("q", "", "brief", false, nil))
	for want, cfg := range map[string]Config{
		"":                 c.queueCopy("q"),
		"warn auto-delete": c.copyOf("brief", c.node.ManagementURL()),
		"warn alternate-exchange?, warn at-least-once?, warn auto-delete, warn mandatory?": accepting(c.copyOf("brief", ""), widening()...),
	} {
		r, _ := checked(t, cfg, want)
		must(t, r.stop(t))
	}
	c.publish(t, "brief", "", 0, 1)
	c.ready(t, "q", 1)
}

func TestNodeCompatCopiesUnbindAfterTheRealBinding(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "unrouted", "fanout", nil, "unrouted", "")
	c.exchange(t, "events", "direct", amqp.Table{"alternate-exchange": "unrouted"}, "q", "k")
	ofQueue, _ := checked(t, c.queueCopy("q"), "warn alternate-exchange")
	first, _ := checked(t, c.copyOf("events", c.node.ManagementURL(), "k"), "warn alternate-exchange")
	second, _ := checked(t, c.copyOf("events", c.node.ManagementURL(), "k"), "warn alternate-exchange")

	must(t, c.QueueUnbind("q", "k", "events", nil))
	ofQueue.untilNote(t, "lost a binding between")
	for _, r := range []*running{first, second} {
		if st := r.untilState(t, source.Stopped); !strings.Contains(st.Error, "arose between") {
			t.Error(st.Error)
		}
	}

	c.publish(t, "events", "k", 0, 10)
	c.ready(t, "unrouted", 10)
}

func TestNodeCopyWhileTheManagementAPIIsDown(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "plain", "fanout", nil, "plain", "")
	c.exchange(t, "risky", "fanout", amqp.Table{"alternate-exchange": "unrouted"}, "risky", "")

	target, err := url.Parse(c.node.ManagementURL())
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	var down atomic.Bool
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(api.Close)

	plain, _ := checked(t, Config{URL: c.url(), Mode: source.Copy, Queue: "plain", ManagementURL: api.URL}, "")
	risky, st := checked(t, Config{URL: c.url(), Mode: source.Copy, Queue: "risky", ManagementURL: api.URL}, "warn alternate-exchange")

	down.Store(true)
	plain.untilNote(t, "keeps its bindings")
	c.publish(t, "plain", "", 0, 1)
	plain.untilStored(t, 1)
	risky.untilNote(t, "unbound until")
	if got := c.namedBindings(t, st.Queue); len(got) > 0 {
		t.Errorf("still bound: %q", got)
	}

	down.Store(false)
	risky.untilBindings(t, 1)
	if len(risky.Status().Gaps) == 0 {
		t.Error("no gap was recorded")
	}
}

func TestNodeCompatCopyOfAJMSTopicExchange(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "jms", preflight.JMSTopicExchange, nil, "q")
	must(t, c.QueueBind("q", "k", "jms", false, amqp.Table{"rjms_erlang_selector": `{'>',{'ident',<<"n">>},7}.`}))

	for i, cfg := range []Config{c.copyOf("jms", ""), c.copyOf("jms", c.node.ManagementURL()), c.queueCopy("q")} {
		r := run(t, accepting(cfg, widening()...))
		r.untilState(t, source.Consuming)
		c.publish(t, "jms", "k", 0, 10)
		must(t, r.stop(t))

		if got, want := len(r.bodies()), []int{10, 10, 3}[i]; got != want {
			t.Errorf("copy %d has %d messages, want %d", i, got, want)
		}
	}
	c.ready(t, "q", 9)
}

func TestNodeCompatFirehoseCopySaysThatTracingIsOff(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.copyOf(traceExchange, c.node.ManagementURL())
	cfg.URL = c.user(t, ".*", ".*")
	run(t, cfg).untilNote(t, "Tracing is off")
	run(t, c.copyOf(traceExchange, "")).untilNote(t, "whether tracing is off")
}
