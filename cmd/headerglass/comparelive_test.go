package main

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/browsertest"
)

// rejectedIn puts dead letters with nothing but x-death into orders.dlq. They are in a currency that live traffic lacks.
func (q *busyQueue) rejectedIn(queue string, n int) {
	q.fill(q.t, "orders.dlq", false, nil, 0)
	for i := range n {
		m := orderIn("CHF", int64(i))
		m.Headers["x-death"] = []any{amqp.Table{
			"reason": "rejected", "queue": queue, "count": int64(1), "exchange": "shop", "routing-keys": []any{"order.placed"}, "time": time.Now(),
		}}
		noError(q.t, q.ch.Publish("", "orders.dlq", false, false, m))
	}
	q.untilWaiting(q.t, "orders.dlq", n)
}

func orderIn(currency string, i int64) amqp.Publishing {
	return amqp.Publishing{
		ContentType: "application/json", Headers: amqp.Table{"tenant": fmt.Sprint("t", i%7)},
		Body: fmt.Appendf(nil, `{"currency":%q,"shop":"main","items":%d}`, currency, i%5),
	}
}

// keepOrdering publishes healthy orders until its result is called.
func (q *busyQueue) keepOrdering() (stop func()) {
	return q.keepPublishing(func(ch *amqp.Channel) error {
		q.sent++
		return ch.Publish("shop", "order.placed", false, false, orderIn("EUR", q.sent))
	})
}

func (q *busyQueue) compareLive(management string) (out, errs string) {
	code, out, errs := runCLI(q.t, "", "query", "--amqp", q.url, "--management", management, "--queue", "orders.dlq", "--failures", "--compare-live")
	if code != exitOK {
		q.t.Fatalf("exit code %d: %s%s", code, out, errs)
	}
	return out, errs
}

func TestNodeCompatCompareWithLiveTraffic(t *testing.T) {
	testtier.Exhaustive(t)
	q := startBusyQueue(t, nil, nil)
	q.rejectedIn("orders", 20)
	stop := q.keepOrdering()

	out, errs := q.compareLive(q.management)
	_, explanations, _ := strings.Cut(out, `"explanations"`)
	explanations, _, _ = strings.Cut(explanations, `"in_common"`)
	if !strings.Contains(explanations, "$body.currency") || !strings.Contains(errs, `healthy messages of "orders"`) {
		t.Errorf("the currency is not the explanation: %s%s", out, errs)
	}

	user := q.explore("orders.dlq", "--management", q.management)
	awaitRead(t, user.site, 20)
	user.open("/")
	user.click("Rejected in orders")
	user.hit("Compare with live traffic")
	user.pointAt(2, 2)
	user.reads("#live-comparison", "healthy messages of")
	stop()
	user.reads("#cause .lead", "currency")
	user.audit("compared")

	user.click("Beside a healthy message")
	user.reads("#differences tbody", "EUR")
	if changed := eval[string](t, user.ctx, `document.querySelector("#differences").innerText`); strings.Contains(changed, "tenant") || strings.Contains(changed, "items") {
		t.Errorf("a more similar message was copied: %s", changed)
	}
	user.audit("similar")

	user.open("/")
	user.reads("#summary", "20 failed messages, ")
	q.expectUndisturbed()
}

// The messages name no queue, and their key is not that of the live traffic.
func TestNodeCompareLiveFindsTheQueueAsARedriveDoes(t *testing.T) {
	testtier.Exhaustive(t)
	q := startBusyQueue(t, nil, nil)
	q.fill(t, "orders.dlq", false, nil, 0)
	q.fill(t, "wait", false, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"}, 0)
	for i := range int64(20) {
		m := orderIn("CHF", i)
		m.Headers["x-error"] = "no rate"
		m.Headers["x-death"] = []any{amqp.Table{"reason": "expired", "queue": "wait", "routing-keys": []any{"wait"}}}
		noError(t, q.ch.Publish("", "orders.dlq", false, false, m))
	}
	q.untilWaiting(t, "orders.dlq", 20)
	defer q.keepOrdering()()

	_, errs := q.compareLive(q.management)
	wantSaid(t, errs, `healthy messages of "orders"`)

	user := q.explore("orders.dlq", "--management", q.management)
	awaitRead(t, user.site, 20)
	user.open("/failures")
	user.click("no rate")
	user.hit("Compare with live traffic")
	user.pointAt(2, 2)
	user.reads("#live-comparison", `healthy messages of "orders"`)
}

// Spring records the exchange and the key, and not the queue.
func TestNodeCompareLiveWhereTheKeyLeadsToTwoQueues(t *testing.T) {
	testtier.Exhaustive(t)
	q := startBusyQueue(t, nil, nil)
	q.fill(t, "orders.dlq", false, nil, 0)
	q.fill(t, "invoices", false, nil, 0)
	noError(t, q.ch.QueueBind("invoices", "order.placed", "shop", false, nil))
	for i := range int64(20) {
		m := orderIn("CHF", i)
		m.Headers["x-exception-message"] = "no rate"
		m.Headers["x-original-exchange"] = "shop"
		m.Headers["x-original-routingKey"] = "order.placed"
		noError(t, q.ch.Publish("", "orders.dlq", false, false, m))
	}
	q.untilWaiting(t, "orders.dlq", 20)
	defer q.keepOrdering()()

	out, errs := q.compareLive(q.management)
	wantSaid(t, errs, `healthy messages of "invoices" and "orders".`)
	wantSaid(t, out, `"explanations":[{"filter":"$body.currency`)

	user := q.explore("orders.dlq", "--management", q.management)
	awaitRead(t, user.site, 20)
	user.open("/failures")
	user.click("no rate")
	user.hit("Compare with live traffic")
	user.reads("#live-comparison", "Their route leads to 2 queues")
	user.audit("choice")
	for _, queue := range []string{"orders", "invoices"} {
		do(t, user.ctx, "choose "+queue, browsertest.Click(`#live-comparison button[value="`+queue+`"]`))
		user.pointAt(2, 2)
		user.reads("#live-comparison", `Compared with 500 healthy messages of "`+queue+`"`)
	}
	q.untilWaiting(t, "orders.dlq", 20)
}

func TestNodeCompareLiveSaysWhyNot(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for name, c := range map[string]struct{ queue, management, want string }{
		"no API":          {"orders", "off", "without the management API"},
		"a deleted queue": {"gone", "", `"gone" cannot be copied`},
		"no binding":      {"q", "", "default exchange"},
		"no traffic":      {"orders", "", "Nothing arrived"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := startBusyQueue(t, nil, nil)
			q.rejectedIn(c.queue, 3)
			if out, errs := q.compareLive(cmp.Or(c.management, q.management)); !strings.Contains(out, `"count":3`) || !strings.Contains(errs, c.want) {
				t.Errorf("want the cause and %q: %s%s", c.want, out, errs)
			}
			q.untilWaiting(t, "orders.dlq", 3)
		})
	}
}

func TestCompareLiveNeedsTheRightToOpenASource(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "--amqp", ordersBroker(t, 1).URL(), "--queue", "orders")
	defer end()

	resp, err := http.PostForm(site+"/healthy?cause=any", nil)
	noError(t, err)
	defer func() { _ = resp.Body.Close() }()
	if page, _ := io.ReadAll(resp.Body); resp.StatusCode < http.StatusBadRequest || !strings.Contains(string(page), "--pick") {
		t.Errorf("%s: %s", resp.Status, page)
	}
}

// On a slow link the copy is seen between removing its bindings and closing its connection.
func TestNodeCompareLiveEndsWithoutErrorOnASlowLink(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	q := startBusyQueue(t, nil, nil)
	defer q.keepOrdering()()
	link := distantLink{oneWay: 120 * time.Millisecond}
	distant, _ := link.proxy(t, q.url)

	var result source.Baseline
	cfg := broker.Config{URL: distant, ManagementURL: q.management, Queue: "orders", Archive: archive.New(archive.Config{})}
	broker.CopyBaseline(t.Context(), cfg, func(b source.Baseline) { result = b })
	if result.Error != "" || result.Copied == 0 {
		t.Errorf("got %+v", result)
	}
}

// springOrders publishes n orders from one process. Four in five fail, and are republished as Spring does it: without
// a queue or a time.
func (q *busyQueue) springOrders(ch *amqp.Channel, process string, n int) error {
	for range n {
		q.sent++
		fails := q.sent%5 > 0
		m := orderIn("EUR", 0)
		m.MessageId = "healthy" // of many fingerprints, one might equal a dead letter's by chance
		if fails {
			m = orderIn("CHF", 0)
			m.MessageId = fmt.Sprint("order-", q.sent)
		}
		m.AppId = process

		err := ch.Publish("shop", "order.placed", false, false, m)
		if err == nil && fails {
			m.Headers = amqp.Table{
				"tenant": m.Headers["tenant"], "x-exception-message": "no rate", "x-original-exchange": "shop", "x-original-routingKey": "order.placed",
			}
			err = ch.Publish("", "orders.dlq", false, false, m)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func TestNodeCompareLiveAfterSpringsPublisherRestarted(t *testing.T) {
	testtier.Exhaustive(t)
	q := startBusyQueue(t, nil, nil)
	q.fill(t, "orders.dlq", false, nil, 0)
	noError(t, q.springOrders(q.ch, "gen1@vm", 25))
	q.untilWaiting(t, "orders.dlq", 20)

	_, _, errs := runCLI(t, "", "query", "--amqp", q.url, "--queue", "orders.dlq", "--q", "$failure.cause = 'abc123'")
	wantSaid(t, errs, query.MissingCauseHint)

	user := q.explore("orders.dlq", "--management", q.management, "--mode", "snapshot")
	awaitRead(t, user.site, 20)
	user.open("/failures")
	user.click("no rate")

	defer q.keepPublishing(func(ch *amqp.Channel) error { return q.springOrders(ch, "gen2@vm", 1) })()
	healthy := fmt.Sprintf(`Compared with %d healthy messages of "orders"`, source.BaselineMessages/5)

	out, errs := q.compareLive(q.management)
	wantSaid(t, errs, healthy)
	explained, _, _ := strings.Cut(out, `"in_common"`) // where the most frequent publisher is a plain count
	if !strings.Contains(explained, `"text":"$body.currency = CHF"`) || strings.Contains(explained, "@vm") {
		t.Errorf("want the currency and no process: %s", out)
	}

	user.hit("Compare with live traffic")
	user.pointAt(2, 2)
	user.reads("#live-comparison", healthy)
	user.reads("#cause .lead", "currency")
}
