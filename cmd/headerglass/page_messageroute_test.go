package main

import (
	"fmt"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func expectRoute(t *testing.T, url string, want ...string) {
	t.Helper()
	route := getJSON[struct {
		Queues, Notes []string
		Bindings      []map[string]any
	}](t, url)

	lines := []string{strings.Join(route.Queues, " ")}
	for _, b := range route.Bindings {
		lines = append(lines, fmt.Sprintf("%v>%v %v %v", b["source"], b["destination"], b["matched"], b["why"]))
	}
	lines = append(lines, route.Notes...)

	for i, line := range lines {
		if len(lines) != len(want) || !strings.HasPrefix(line, want[i]) {
			t.Fatalf("got\n%s\nwant lines that begin with\n%s", strings.Join(lines, "\n"), strings.Join(want, "\n"))
		}
	}
}

func TestNodeCompatRouteOfAMessage(t *testing.T) {
	testtier.Journey(t)
	t.Parallel()
	p := startPublishing(t)
	for name, kind := range map[string]string{"shop": "topic", "versions": "headers", "rest": "fanout"} {
		noError(t, p.ch.ExchangeDeclare(name, kind, true, false, false, false, nil))
	}
	noError(t, p.ch.ExchangeDeclare("dlx", "direct", true, false, false, false, amqp.Table{"alternate-exchange": "rest"}))
	noError(t, p.ch.ExchangeBind("versions", "#", "shop", false, nil))

	p.fill(t, "work", false, amqp.Table{"x-message-ttl": 0, "x-dead-letter-exchange": "dlx", "x-dead-letter-routing-key": "dead"}, 0)
	p.fill(t, "missed", false, nil, 0)
	p.fill(t, "blind", false, nil, 0)
	noError(t, p.ch.QueueBind("work", "", "versions", false, amqp.Table{"x-priority": 9}))
	noError(t, p.ch.QueueBind("missed", "", "versions", false, amqp.Table{"version": 2}))
	noError(t, p.ch.QueueBind("missed", "", "versions", false, amqp.Table{"x-match": "all-with-x", "x-first-death-queue": "work"}))
	noError(t, p.ch.QueueBind("missed", "order.*", "shop", false, nil))
	noError(t, p.ch.QueueBind("missed", "copy", "dlx", false, nil))
	noError(t, p.ch.QueueBind("q", "", "rest", false, nil))

	noError(t, p.ch.Publish("shop", "order.eu.paid", false, false, amqp.Publishing{Headers: amqp.Table{"version": "2", "CC": []any{"copy"}}}))
	noError(t, p.ch.Publish("", "nobody", false, false, amqp.Publishing{Headers: amqp.Table{"BCC": []any{"blind"}}}))

	site, end := startPicking(t, "--amqp", p.url, "--management", p.management, "--queue", "q", "--queue", "blind")
	awaitRead(t, site, 2)
	expectRoute(t, site+"/s/q/api/messages/1/route", "q work",
		"shop>versions true",
		"versions>work true `x-priority` is ignored",
		"versions>missed false `version` is the string \"2\"; the binding wants the integer 2.",
		"shop>missed false `order.*` takes one word",
		"versions>missed false `x-first-death-queue` is missing",
		"rest>q true",
		"dlx>rest true No binding of `dlx` matches",
		"dlx>missed false")
	expectRoute(t, site+"/s/blind/api/messages/1/route", "", "No queue is named `nobody`", "It arrived in `blind`")

	end()
	for queue, want := range map[string]int{"q": 1, "blind": 1, "work": 0, "missed": 0} {
		p.untilWaiting(t, queue, want)
	}
}

func TestDemoShowsAMissByType(t *testing.T) {
	testtier.Exhaustive(t)
	site := demoOfFive(t, "--messages", "1")
	awaitStored(t, site, 100)
	p := visit(t, site)
	defer p.leave()

	p.open("/s/orders.dlq/m/1")
	p.hitAmong(".tabs a", "Route")
	p.reads(".route-misses li", `event-version is the integer 2; the binding wants the string "2".`)
	p.reads(".route-path", "dead-lettered: rejected")
	p.reads(".routing", "read here")
	p.reads(".routing h3", "Sent with the key order.")
	eval[bool](t, p.ctx, `document.querySelector(".route-misses").scrollIntoView(), true`)
	p.audit("route")
}
