package broker

import (
	"net/http"
	"net/url"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// subscribed declares the queue "q" on amq.fanout, and returns the default way to read it.
func (c *client) subscribed(t *testing.T, arguments amqp.Table) Config {
	t.Helper()
	c.declare(t, "q", arguments)
	must(t, c.QueueBind("q", "", "amq.fanout", false, nil))
	c.managed(t, "q")
	return Config{URL: c.url(), Queue: "q", Adaptive: true, Scan: ScanAuto, ManagementURL: c.node.ManagementURL()}
}

// managements are the two ways to run: without the management API, and with it.
func (c *client) managements() []string { return []string{"", c.node.ManagementURL()} }

// user creates a user with these permissions, and returns the AMQP URL for it.
func (c *client) user(t *testing.T, configure, write string) string {
	t.Helper()
	name := "user-" + c.vhost
	c.node.Do(t, http.MethodPut, "users/"+name, map[string]string{"password": "secret-word", "tags": "management"})
	c.node.Do(t, http.MethodPut, "permissions/"+c.vhost+"/"+name,
		map[string]string{"configure": configure, "write": write, "read": ".*"})
	u, err := url.Parse(c.url())
	must(t, err)
	u.User = url.UserPassword(name, "secret-word")
	return u.String()
}

// policy sets a policy; kind is "policies" or "operator-policies".
func (c *client) policy(t *testing.T, kind, pattern, applyTo string, definition map[string]any) {
	t.Helper()
	c.node.Do(t, http.MethodPut, kind+"/"+c.vhost+"/p", map[string]any{
		"pattern": pattern, "apply-to": applyTo, "definition": definition,
	})
}

// exchange declares a durable exchange, and a queue that is bound to it with each key.
func (c *client) exchange(t *testing.T, name, kind string, args amqp.Table, queue string, keys ...string) {
	t.Helper()
	must(t, c.ExchangeDeclare(name, kind, true, false, false, false, args))
	c.declare(t, queue, nil)
	for _, key := range keys {
		must(t, c.QueueBind(queue, key, name, false, nil))
	}
}

func (c *client) copyOf(exchange, apiURL string, keys ...string) Config {
	return Config{URL: c.url(), Mode: source.Copy, Exchange: exchange, Bindings: keys, ManagementURL: apiURL}
}

func (c *client) traceOn(t *testing.T) {
	t.Helper()
	c.node.TraceOn(t, c.vhost)
}

func countingRisks() []source.Risk {
	return []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit}
}

func newRouter(t *testing.T, cfg Config) *Router {
	t.Helper()
	r, err := NewRouter(cfg)
	must(t, err)
	t.Cleanup(r.Close)
	return r
}

// another connects a second client to the virtual host. Whatever publishes in the background needs one: amqp091-go may
// send the frame of a call between those of a publish on the same channel, and the broker then closes the connection.
func (c *client) another(t *testing.T) *client {
	t.Helper()
	other := &client{vhost: c.vhost, node: c.node}
	other.connect(t)
	return other
}

// accepting returns cfg with further accepted risks.
func accepting(cfg Config, risks ...source.Risk) Config {
	cfg.Accept = slices.Concat(cfg.Accept, risks)
	return cfg
}

// followingWithConsent returns cfg as query --follow --accept shared-queue has it, which takes samples unasked.
func followingWithConsent(cfg Config) Config {
	cfg.Adaptive = true
	cfg.Archive = archive.New(archive.Config{})
	cfg.Writer = cfg.Archive.Writer()
	return accepting(cfg, source.RiskSharedQueue)
}

// widening accepts what a copy of an exchange risks whose bindings no other queue is known to have.
func widening() []source.Risk { return []source.Risk{source.RiskMandatory, source.RiskAlternate} }
