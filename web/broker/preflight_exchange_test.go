package broker

import (
	"net/http"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

func TestNodeCopyLeavesTheAlternateExchangeItsMessages(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	apiURL := c.node.ManagementURL()
	c.exchange(t, "unrouted", "fanout", nil, "unrouted", "")
	c.exchange(t, "by-argument", "topic", amqp.Table{"alternate-exchange": "unrouted"}, "work", "orders.*")
	c.exchange(t, "by-policy", "topic", nil, "work", "orders.*")
	c.policy(t, "policies", "^by-policy$", "exchanges", map[string]any{"alternate-exchange": "unrouted"})
	for i, cfg := range []Config{
		c.copyOf("by-argument", ""), c.copyOf("by-argument", apiURL), c.copyOf("by-policy", apiURL),
	} {
		want := "refuse alternate-exchange"
		if cfg.ManagementURL == "" {
			want += ", warn at-least-once?"
		}
		_, st := checked(t, cfg, want)
		if cfg.ManagementURL != "" && !strings.Contains(st.Error, `in use: "orders.*"`) {
			t.Error(st.Error)
		}
		c.publish(t, cfg.Exchange, "unknown", 0, 100)
		c.ready(t, "unrouted", 100*(i+1))
	}

	r, _ := checked(t, c.copyOf("by-policy", apiURL, "orders.*"), "warn alternate-exchange")
	c.publish(t, "by-policy", "unknown", 0, 100)
	c.publish(t, "by-policy", "orders.new", 0, 10)
	r.untilStored(t, 10)
	c.ready(t, "unrouted", 400)
	c.ready(t, "work", 10)

	_, st := checked(t, c.copyOf("by-policy", ""), "refuse alternate-exchange?, warn at-least-once?, refuse mandatory?")
	if !strings.Contains(st.Error, "Could not check whether exchange") {
		t.Error(st.Error)
	}
}

func TestNodeCopyTakesNothingFromAHashExchange(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "hash", "x-consistent-hash", nil, "worker", "1")
	checked(t, c.copyOf("hash", c.node.ManagementURL(), "1"), "refuse exchange-type, refuse mandatory?")
	checked(t, c.copyOf("hash", "", "1"),
		"refuse exchange-type, refuse alternate-exchange?, warn at-least-once?, warn auto-delete?, refuse mandatory?")
	for i := range 100 {
		c.publish(t, "hash", strings.Repeat("k", i), i, 1)
	}
	c.ready(t, "worker", 100)
}

func TestNodeCopyOfADirectExchangeOffersItsKeys(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "direct", "direct", nil, "work", "created", "paid")
	_, st := checked(t, c.copyOf("direct", c.node.ManagementURL()), "warn no-match")
	if len(st.Notes) != 1 || !strings.Contains(st.Notes[0], `in use: "created", "paid".`) {
		t.Errorf("notes: %q", st.Notes)
	}
	checked(t, c.copyOf("direct", ""), "warn no-match")
}

func TestNodeCompatCopyIsNotDeadLetteredByACatchAllPolicy(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "dlx", "fanout", nil, "dlq", "")
	must(t, c.ExchangeDeclare("events", "topic", true, false, false, false, nil))
	c.policy(t, "policies", "^(?!dlq)", "queues", map[string]any{"message-ttl": 0, "dead-letter-exchange": "dlx"})
	// With a TTL of 0 and a prefetch of 1, most copies expire.
	cfg := accepting(c.copyOf("events", ""), widening()...)
	cfg.Prefetch = 1
	r, _ := checked(t, cfg, "warn alternate-exchange?, warn at-least-once?, warn mandatory?")
	c.publish(t, "events", "k", 0, 500)
	r.untilStored(t, 1)
	must(t, r.stop(t))
	// A dead letter of another queue shows that the policy works, and arrives after any copy.
	c.declare(t, "real", nil)
	c.publish(t, "", "real", 1000, 1)
	until(t, "the dead letter arrives", func() bool { return c.waiting(t, "dlq") > 0 })
	if got := c.drained(t, "dlq"); len(got) != 1 || got[0] != "1001" || r.Status().Stored == 500 {
		t.Errorf("%d dead letters, %d copies stored", len(got), r.Status().Stored)
	}

	// This user may bind a server-named queue, and not name the exchange that discards.
	cfg.URL = c.user(t, "^amq\\.gen", "^amq\\.gen-(?!headerglass)")
	cfg.ManagementURL = c.node.ManagementURL()
	checked(t, cfg, "refuse copy-dead-letters, warn mandatory?")
	var bindings []management.Binding
	must(t, c.node.API(http.MethodGet, "exchanges/"+c.vhost+"/events/bindings/source", nil, &bindings))
	if len(bindings) != 0 {
		t.Errorf("bindings: %+v", bindings)
	}
}
