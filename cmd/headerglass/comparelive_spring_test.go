package main

import (
	"fmt"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// springOrders publishes n orders from one process. Four in five fail, and are republished as Spring does it: without
// a queue or a time.
func (q *busyQueue) springOrders(process string, n int) error {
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

		err := q.ch.Publish("shop", "order.placed", false, false, m)
		if err == nil && fails {
			m.Headers = amqp.Table{
				"tenant": m.Headers["tenant"], "x-exception-message": "no rate", "x-original-exchange": "shop", "x-original-routingKey": "order.placed",
			}
			err = q.ch.Publish("", "orders.dlq", false, false, m)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func TestNodeCompareLiveAfterSpringsPublisherRestarted(t *testing.T) {
	q := startBusyQueue(t, nil, nil)
	q.fill(t, "orders.dlq", false, nil, 0)
	noError(t, q.springOrders("gen1@vm", 25))
	q.untilWaiting(t, "orders.dlq", 20)

	_, _, errs := runCLI(t, "", "query", "--amqp", q.url, "--queue", "orders.dlq", "--q", "$failure.cause = 'abc123'")
	wantSaid(t, errs, query.MissingCauseHint)

	user := q.explore("orders.dlq", "--management", q.management, "--mode", "snapshot")
	awaitStored(t, user.site, 20)
	user.open("/failures")
	user.click("no rate")

	defer q.keepPublishing(func() error { return q.springOrders("gen2@vm", 1) })()
	healthy := fmt.Sprintf(`Compared with %d healthy messages of "orders"`, source.BaselineMessages/5)

	out, errs := q.compareLive(q.management)
	wantSaid(t, errs, healthy)
	if !strings.Contains(out, `"text":"$body.currency = CHF"`) || strings.Contains(out, "@vm") {
		t.Errorf("want the currency and no process: %s", out)
	}

	user.hit("Compare with live traffic")
	user.pointAt(2, 2)
	user.reads("#live-comparison", healthy)
	user.reads("#explanations", "currency")
}
