package main

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// sites is two virtual hosts with the same topology: shop leads to orders, and its dead letters through dlx to dlq.
type sites struct {
	*actingOn           // this site
	far       *actingOn // the other
}

func startSites(t *testing.T, node *rabbittest.Node) sites {
	s := sites{actingOn: startActing(t, node)}

	far := s.vhost + "-far"
	node.Do(t, http.MethodPut, "vhosts/"+far, struct{}{})
	node.Do(t, http.MethodPut, "permissions/"+far+"/"+rabbittest.Username, map[string]string{"configure": ".*", "write": ".*", "read": ".*"})
	conn, err := amqp.Dial(node.URL(far))
	noError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	ch, err := conn.Channel()
	noError(t, err)
	s.far = &actingOn{publishing: &publishing{url: node.URL(far), ch: ch}, t: t, node: node, vhost: far}

	for _, site := range []*actingOn{s.actingOn, s.far} {
		site.boundQueue("orders", "topic", "shop", "order.*", amqp.Table{"x-dead-letter-exchange": "dlx"})
		site.boundQueue("dlq", "fanout", "dlx", "", nil)
	}
	return s
}

// federate makes an exchange or a queue of this site follow the other site's.
func (s sites) federate(kind, name, upstreamName string) {
	upstream := map[string]any{"uri": s.far.url + "?heartbeat=30", "exchange": upstreamName, "queue": upstreamName}
	s.node.Do(s.t, http.MethodPut, "parameters/federation-upstream/"+s.vhost+"/"+name, map[string]any{"value": upstream})
	s.node.Do(s.t, http.MethodPut, "policies/"+s.vhost+"/"+name, map[string]any{
		"pattern": "^" + name + "$", "apply-to": kind, "definition": map[string]any{"federation-upstream": name},
	})

	s.awaitRunning("federation-links/", "upstream", name, "status")
}

// shovel starts one that ends at this site. settings are names and values.
func (s sites) shovel(name string, from *actingOn, settings ...string) {
	definition := map[string]any{"src-uri": from.url, "dest-uri": s.url, "dest-add-forward-headers": true}
	for pair := range slices.Chunk(settings, 2) {
		definition[pair[0]] = pair[1]
	}
	s.node.Do(s.t, http.MethodPut, "parameters/shovel/"+s.vhost+"/"+name, map[string]any{"value": definition})

	s.awaitRunning("shovels/", "name", name, "state")
}

func (s sites) awaitRunning(path, nameField, name, stateField string) {
	eventual(s.t, name+" is running", func() bool {
		var links []map[string]any
		_ = s.node.API(http.MethodGet, path+s.vhost, nil, &links) // it is asked again
		for _, link := range links {
			if link[nameField] == name && link[stateField] == "running" {
				return true
			}
		}
		return false
	})
}

// fetch has a federated queue take n messages from its upstream, which it does only for a consumer, and leaves them in it.
func (s sites) fetch(queue string, n int) {
	ch := s.ownChannel(s.t)
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	noError(s.t, err)
	for range n {
		<-deliveries
	}
	noError(s.t, ch.Close())
}

// failThere has the other site reject the jobs 0 to 3.
func (s sites) failThere(exchange, key string) {
	s.far.put(exchange, key, 0, 4)
	s.far.take("orders", 4, true)
}

// failHere lets the jobs 4 and 5 cross by the link that cross starts, and rejects them here, and then the local job 6.
func (s sites) failHere(cross func()) {
	cross()
	s.take("orders", 2, true)
	s.put("shop", "order.placed", 6, 7)
	s.take("orders", 1, true)
	s.untilWaiting(s.t, "dlq", 7)
}

func (s sites) byFederatedExchanges() {
	s.federate("exchanges", "dlx", "dlx")
	s.failThere("shop", "order.placed")
	s.far.take("dlq", 4, false)
	s.failHere(func() {
		s.far.exchange("jobs", "topic")
		s.federate("exchanges", "shop", "jobs")
		s.far.put("jobs", "order.placed", 4, 6)
	})
}

func (s sites) byFederatedQueues() {
	s.failThere("shop", "order.placed")
	s.far.untilWaiting(s.t, "dlq", 4)
	s.federate("queues", "dlq", "dlq")
	s.fetch("dlq", 4)
	s.node.Do(s.t, http.MethodDelete, "policies/"+s.vhost+"/dlq", nil)
	s.failHere(func() {
		s.far.put("shop", "order.placed", 4, 6)
		s.federate("queues", "orders", "orders")
		s.fetch("orders", 2)
	})
}

// byShovels brings the dead letters with these settings.
func byShovels(settings ...string) func(sites) {
	return func(s sites) {
		s.shovel("dead", s.far, settings...)
		s.failThere("shop", "order.placed")
		s.untilWaiting(s.t, "dlq", 4)
		if settings[0] == "src-exchange" {
			s.far.take("dlq", 4, false)
		}
		s.failHere(func() {
			s.shovel("jobs", s.far, "src-queue", "orders", "dest-exchange", "shop")
			s.far.put("shop", "order.placed", 4, 6)
		})
	}
}

func (s sites) expectNoWarning(flags string) {
	s.t.Helper()
	if plan := s.act(exitOK, "redrive", flags); strings.Contains(plan, "another site") {
		s.t.Errorf("got a warning, want none:\n%s", plan)
	}
}

func TestNodePlanNamesFailuresAtAnotherSite(t *testing.T) {
	testtier.Exhaustive(t)
	lazy := rabbittest.NewLazy(rabbittest.Options{Plugins: "rabbitmq_federation_management rabbitmq_shovel_management"})
	t.Cleanup(lazy.Stop)
	node := lazy.Node(t)

	for name, fill := range map[string]func(sites){
		"federation of exchanges": sites.byFederatedExchanges,
		"federation of queues":    sites.byFederatedQueues,
		"federation of jobs without an exchange": func(s sites) {
			s.federate("exchanges", "dlx", "dlx")
			s.failThere("", "orders")
			s.far.take("dlq", 4, false)
			s.failHere(func() { s.put("", "orders", 4, 6) })
		},
		"a shovel to a queue":     byShovels("src-queue", "dlq", "dest-queue", "dlq"),
		"a shovel to an exchange": byShovels("src-queue", "dlq", "dest-exchange", "dlx"),
		"a shovel to a key":       byShovels("src-queue", "dlq", "dest-exchange", "", "dest-exchange-key", "dlq"),
		"a shovel from a queue":   byShovels("src-queue", "dlq"),
		"a shovel of an exchange": byShovels("src-exchange", "dlx", "src-exchange-key", "#"),
	} {
		t.Run(name, func(t *testing.T) {
			s := startSites(t, node)
			fill(s)

			by, _, _ := strings.Cut(strings.TrimPrefix(name, "a "), " ")
			site := fmt.Sprintf(`%s from "amqp://%s/%s"`, by, node.Addr(), s.far.vhost)
			const cron = "--dead-letters|-q|x-headerglass-redrives IS NULL OR x-headerglass-redrives < 3"
			s.act(exitFailed, "redrive", cron, "failed at another site", site, "--accept inherited-origin", "3 messages redriven.")
			s.expectOnly(map[string]int{"orders": 3, "dlq": 4})

			// They fail here again, now with the headers of a redrive.
			s.take("orders", 3, true)
			s.untilWaiting(t, "dlq", 7)
			s.act(exitFailed, "redrive", cron, "3 messages redriven.")
			s.expect("orders", "4 5 6")

			s.act(exitOK, "redrive", "--queue|dlq|-q|i < 2|--to|orders", "2 messages failed at another site", "2 messages redriven.")
			s.act(exitOK, "redrive", "--queue|dlq|--all|--accept|inherited-origin", "2 messages failed at another site", "2 messages redriven.")
			s.expect("orders", "0 1 2 3")
			s.expectOnly(nil)
			s.far.expectOnly(nil)
		})
	}

	t.Run("a shovel within the site", func(t *testing.T) {
		s := startSites(t, node)
		s.shovel("park", s.actingOn, "src-queue", "dlq", "dest-queue", "q")
		s.put("shop", "order.placed", 0, 2)
		s.take("orders", 2, true)
		s.untilWaiting(t, "q", 2)

		s.expectNoWarning("--queue|q|--all")
		s.expectOnly(map[string]int{"orders": 2})
	})

	t.Run("a shovel that spells the site in two ways", func(t *testing.T) {
		s := startSites(t, node)
		s.shovel("park", s.actingOn, "src-uri", "amqp:///"+s.vhost, "src-queue", "dlq", "dest-queue", "q")
		s.put("shop", "order.placed", 0, 2)
		s.take("orders", 2, true)
		s.untilWaiting(t, "q", 2)

		s.expectNoWarning("--queue|q|--all")
		s.expectOnly(map[string]int{"orders": 2})
	})

	t.Run("a shovel that pushes", func(t *testing.T) {
		s := startSites(t, node)
		s.shovel("push", s.far, "src-uri", "amqp:///"+s.far.vhost, "src-queue", "dlq", "dest-queue", "dlq")
		s.failThere("shop", "order.placed")
		s.untilWaiting(t, "dlq", 4)

		var cluster struct{ Name string }
		noError(t, node.API(http.MethodGet, "cluster-name", nil, &cluster))
		s.act(exitFailed, "redrive", "--queue|dlq|--all", fmt.Sprintf(`from "%s/%s"`, cluster.Name, s.far.vhost))
	})

	t.Run("the page and the API", func(t *testing.T) {
		s := startSites(t, node)
		s.byFederatedExchanges()
		s.elsewhereUnderRedaction()
		s.elsewhereInARedactingTerminal()
		s.elsewhereOnThePage()
	})
}

const withoutSite = "failed at another site, and came here by federation, so"

func (s sites) elsewhereUnderRedaction() {
	for _, redact := range []string{"uri", "x-received-from"} {
		w, end := s.follow(s.url, "dlq", "--redact", redact)
		awaitRead(s.t, w.site, 7)
		job := w.step("/api/actions", "do=redrive")
		w.step("/api/actions?id="+job.ID, "do=stop")
		end()

		if plan := strings.Join(job.Plan, "\n"); !strings.Contains(plan, withoutSite) || job.Count != 3 {
			s.t.Errorf("with --redact %s, want 3 messages, and the reason without the site:\n%s", redact, plan)
		}
		s.untilWaiting(s.t, "dlq", 7)
	}
}

func (s sites) elsewhereInARedactingTerminal() {
	for _, redact := range []string{"uri", "x-received-from"} {
		env := testEnv("HEADERGLASS_REDACT=" + redact)
		_, plan, errs := runCLIWith(s.t, env, "", s.args("redrive", "--queue", "dlq", "--all", "--dry-run")...)
		if !strings.Contains(plan, withoutSite) {
			s.t.Errorf("with %v, want the reason without the site:\n%s%s", env, plan, errs)
		}
	}
}

func (s sites) elsewhereOnThePage() {
	w, end := s.follow(s.url, "dlq")
	awaitRead(s.t, w.site, 7)

	user := visit(s.t, w.site)
	user.open("/?view=list&q=" + url.QueryEscape("i != 5 AND $failure.time > NOW() - 6h"))
	user.click("Redrive…")
	user.reads("#plan", "failed at another site")
	user.reads("#plan", "UTC, 6 hours ago.")
	user.audit("elsewhere-plan")
	user.picture("elsewhere-plan")
	user.hitAmong("button.go", "Redrive 2 messages")
	user.hasSent("2")
	user.leave()
	end()

	s.expect("orders", "4 6")
	s.expect("dlq", "0 1 2 3 5")
}
