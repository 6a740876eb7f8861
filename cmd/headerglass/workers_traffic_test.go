//go:build workers

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
)

// A developer opens an exchange, watches all traffic with tracing off and on, follows a request and sends a changed
// copy. -pictures keeps the screenshots: light ones by pointer, and dark ones by keyboard.
func TestWorkersOfAShopAreWatchedInEveryEngine(t *testing.T) {
	for _, engine := range []webdriver.Engine{webdriver.Chromium, webdriver.Firefox, webdriver.WebKit} {
		t.Run(string(engine)+" by pointer", func(t *testing.T) { watchShop(t, engine, false) })
		t.Run(string(engine)+" by keyboard", func(t *testing.T) { watchShop(t, engine, true) })
	}
}

// serviceEvent is a line of a service's log.
type serviceEvent struct {
	Event, Exchange, Key, Queue, Body string
	Headers                           map[string]any
	Redelivered                       bool
}

func (e serviceEvent) isOf(published serviceEvent) bool {
	return e.Body == published.Body && e.Headers["retries"] == published.Headers["retries"]
}

type trafficJourney struct {
	*incidentJourney

	shop, pricing *worker
	// rows are those that all traffic must show so far.
	rows []string
	// billed is what billing got of the latest order at its first attempt.
	billed serviceEvent
}

func watchShop(t *testing.T, engine webdriver.Engine, byKeyboard bool) {
	j := &trafficJourney{incidentJourney: &incidentJourney{engineJourney: &engineJourney{t: t, engine: engine}, byKeyboard: byKeyboard}}
	j.Browser = webdriver.Start(t, engine)
	j.broker = startActing(t, sharedNode.Node(t))
	empty := wireShop(j.broker)
	j.pricing = startWorker(t, pythonWorker("pika_pricing.py"), j.broker.url, nil)
	j.shop = startWorker(t, []string{"node", "testdata/workers/amqplib_shop.js"}, j.broker.url, nil)
	j.site = j.explore("127.0.0.1", "--allow-send")
	t.Cleanup(func() {
		if t.Failed() {
			j.picture("failed")
		}
	})

	j.order("C-unwatched") // what the services log without headerglass
	j.step("prepare the window", j.prepareWindow)
	j.step("open an exchange", j.openExchange)
	j.step("watch without tracing", j.watchCopies)
	j.step("watch with tracing", j.watchFirehose)
	j.step("follow a request", j.followRequest)
	j.step("send a changed copy", j.sendChangedCopy)

	for _, queue := range empty {
		j.broker.untilWaiting(t, queue, 0)
	}
	if n := len(j.shop.reports) + len(j.pricing.reports); n > 0 {
		t.Errorf("the services have logged %d events too many", n)
	}
}

// wireShop returns its queues.
func wireShop(a *actingOn) []string {
	a.boundQueue("billing.orders", amqp.ExchangeTopic, "shop.events", "order.*", nil)
	a.boundQueue("billing.orders", amqp.ExchangeDirect, "billing.retry", "order.created", nil)
	a.boundQueue("audit", amqp.ExchangeTopic, "shop.events", "*.created", nil)
	a.boundQueue("unrouted", amqp.ExchangeFanout, "leftovers", "", nil)
	for _, queue := range []string{"pricing.rpc", "tax.rpc", "stock.rpc", "notify.sms"} {
		a.queue(queue, nil)
	}

	noError(a.t, a.ch.ExchangeDeclare("notify", amqp.ExchangeHeaders, true, false, false, false, nil))
	noError(a.t, a.ch.QueueBind("notify.sms", "", "notify", false, amqp.Table{"x-match": "all", "medium": "sms"}))
	noError(a.t, a.ch.ExchangeDeclare("partners", amqp.ExchangeDirect, true, false, false, false, amqp.Table{"alternate-exchange": "leftovers"}))
	noError(a.t, a.ch.QueueBind("audit", "known", "partners", false, nil))
	return []string{"billing.orders", "audit", "unrouted", "pricing.rpc", "tax.rpc", "stock.rpc", "notify.sms"}
}

func (j *trafficJourney) logged(w *worker, n int) (events []serviceEvent) {
	j.t.Helper()
	for range n {
		var e serviceEvent
		noError(j.t, json.Unmarshal([]byte(w.next(j.t, "an event")), &e))
		if e.Redelivered {
			j.t.Errorf("a service got a marked message: %+v", e)
		}
		events = append(events, e)
	}
	return events
}

// order places one, and returns a row for each publication in the services' logs: its exchange, key and queues.
func (j *trafficJourney) order(cart string) (rows []string) {
	j.t.Helper()
	const ofShop, ofPricing = 15, 6

	_, err := fmt.Fprintln(j.shop.input, cart)
	noError(j.t, err)
	events := slices.Concat(j.logged(j.shop, ofShop), j.logged(j.pricing, ofPricing))

	for _, published := range events {
		if published.Event != "published" {
			continue
		}

		var reached []string
		for _, e := range events {
			if e.Event != "published" && e.isOf(published) {
				reached = append(reached, strings.NewReplacer("amq.rabbitmq.reply-to", "the caller").Replace(cmp.Or(e.Queue, "no queue")))
			}
			if e.Queue == "billing.orders" && e.Headers["retries"] == 0.0 {
				j.billed = e
			}
		}
		slices.Sort(reached)
		rows = append(rows, cmp.Or(published.Exchange, "(default)")+"|"+published.Key+"|"+strings.Join(reached, ", "))
	}

	for _, want := range []string{"notify||no queue", "partners|unknown|unrouted"} { // a return, and the alternate exchange
		if !slices.Contains(rows, want) {
			j.t.Fatalf("the services have logged %q, want %q among them", rows, want)
		}
	}
	return rows
}

func (j *trafficJourney) awaitRows() {
	j.t.Helper()
	const shown = `((heads) => $$("#rows tr[data-seq]").map((row) => ["Exchange", "Routing key", "Reached"].map((name) =>
		row.cells[heads.findIndex((head) => head.startsWith(name))].textContent.trim()).join("|")).sort().join("\n"))(
		$$(".rows thead tr > *").map((head) => head.textContent.trim()))`
	j.Await("each row is in the services' logs", shown, strings.Join(slices.Sorted(slices.Values(j.rows)), "\n"))
}

func (j *trafficJourney) openExchange() {
	j.reads("#exchange-list", "audit, billing.orders")
	j.picture("queues")

	j.press("#exchange-list button", "shop.events")
	j.reads("#situation", "match no binding")
	j.order("C-1")
	j.Await("the exchange has the order", `$$("#rows tr[data-seq]").length`, 1)
	j.picture("exchange")
}

func (j *trafficJourney) watchCopies() {
	j.press(".top a", "Queues")
	j.press("#watch-traffic button", "")
	j.reads("#situation", "This leaves out the default exchange")

	j.rows = slices.DeleteFunc(j.order("C-2"), func(row string) bool {
		return strings.HasPrefix(row, "(default)") || strings.HasSuffix(row, "no queue")
	})
	j.awaitRows()

	j.picture("copies")
}

func (j *trafficJourney) watchFirehose() {
	j.press("#situation button", "Switch tracing on")
	j.Await("nothing is left out", `$("#situation")`, "null")

	j.rows = append(j.rows, j.order("C-3")...)
	j.awaitRows()
	j.picture("firehose")
}

// openRow opens the first message whose row has a text, and its menu.
func (j *trafficJourney) openRow(text string) {
	j.t.Helper()
	at := webdriver.Eval[int](j.Browser, fmt.Sprintf(`$$("#rows tr[data-seq]").findIndex((row) => row.textContent.includes(%q))`, text))
	seq := webdriver.Eval[string](j.Browser, fmt.Sprintf(`$$("#rows tr[data-seq]")[%d].dataset.seq`, at))

	if j.byKeyboard { // only one row is in the order of Tab
		j.TabTo(`#rows a[tabindex="0"]`, "")
		j.Type("gg" + strings.Repeat("j", at) + webdriver.Enter)
	} else {
		j.Click(fmt.Sprintf(`#rows tr[data-seq="%s"] .time a`, seq), "")
	}
	j.Await("the message is open", `$("#inspector article").dataset.seq`, seq)
	j.press("#message-menu summary", "")
}

func (j *trafficJourney) followRequest() {
	const replyPatience = 5 * time.Second

	time.Sleep(replyPatience) // a younger request is not called unanswered
	j.openRow("pricing.rpc")
	j.press("#follow", "")
	j.reads("#conversation", "10 messages in")

	const turns = `$$("#rows tr").map((row) => [row.querySelector(".to"), ...row.querySelectorAll(".turn-notes > span")]
		.map((part) => part.innerText.replace(/\s+/g, " ").trim()).join(": ").replace(/after .*/, "after …")).join("\n")`
	j.Await("the conversation has each publication once", turns, strings.Join([]string{
		"pricing.rpc: request", "tax.rpc: request", "↩tax.rpc: reply after …", "↩pricing.rpc: reply after …", "stock.rpc: no reply with this id",
		`notify → "": seen in notify.sms`, `notify → "": no queue`, "partners → unknown: seen in unrouted",
		"shop.events → order.created: seen in audit, billing.orders",
		"billing.retry → order.created: seen in billing.orders: again: retries 0 → 1: compare",
	}, "\n"))
	j.picture("conversation")
}

func (j *trafficJourney) sendChangedCopy() {
	j.openRow("shop.events")
	j.press("#send-copy", "")
	j.reads("#receivers", "It reaches 2 queues: audit, billing.orders.")

	j.choose(`[data-name="tenant"] input.value`)
	j.TypeWith(webdriver.Control, "a")
	j.Type("globex")
	j.press("#send", "")
	j.reads("#result", "with tenant = globex. The broker confirmed it.")
	j.reads("#send", "Send again")
	j.picture("sent")

	want := maps.Clone(j.billed.Headers)
	want["tenant"] = "globex"
	for _, got := range j.logged(j.shop, 2) {
		if got.Event != "received" || got.Body != j.billed.Body || !maps.Equal(got.Headers, want) {
			j.t.Errorf("got %+v, want the body %s with the headers %v", got, j.billed.Body, want)
		}
	}
}
