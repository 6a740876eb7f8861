package main

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

// The backlog: the oldest are as Spring republished them an hour ago, the broker expires the next, and a
// consumer rejects the newest.
const (
	backlogExpired  = 16_800
	backlogRejected = 3_200
	backlogThrown   = 200
	backlogSize     = backlogExpired + backlogRejected + backlogThrown
)

func (p *publishing) declareBacklog(t *testing.T, args amqp.Table) {
	t.Helper()
	dead := amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}
	p.fill(t, "orders.dlq", false, args, 0)
	p.fill(t, "mail", false, dead, 0)
	p.fill(t, "orders", false, dead, 0)
}

func (p *publishing) makeBacklog(t *testing.T, args amqp.Table) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	p.declareBacklog(t, args)
	id := 0
	publish := func(queue string, n int, m func() amqp.Publishing) {
		for range n {
			id++
			one := m()
			one.MessageId = fmt.Sprintf("id-%d", id)
			check(p.ch.Publish("", queue, false, false, one))
		}
	}
	publish("orders.dlq", backlogThrown, func() amqp.Publishing {
		text := fmt.Sprintf("order %d <b>not</b> found", id)
		return amqp.Publishing{AppId: "billing", Timestamp: time.Now().Add(-time.Hour), Headers: amqp.Table{
			"x-exception-message": text, "x-exception-stacktrace": "shop.NotFound: " + text + "\n\tat shop.Orders.get(Orders.java:7)",
		}}
	})
	p.untilWaiting(t, "orders.dlq", backlogThrown)
	publish("mail", backlogExpired, func() amqp.Publishing {
		return amqp.Publishing{AppId: "newsletter", Expiration: "0", Headers: amqp.Table{"tenant": fmt.Sprint("t", id%4)}}
	})
	p.untilWaiting(t, "orders.dlq", backlogThrown+backlogExpired)
	publish("orders", backlogRejected, func() amqp.Publishing {
		return amqp.Publishing{AppId: "checkout", Headers: amqp.Table{"tenant": "acme"}}
	})
	deliveries, err := p.ch.Consume("orders", "worker", false, false, false, false, nil)
	check(err)
	var last amqp.Delivery
	for range backlogRejected {
		last = <-deliveries
	}
	check(last.Nack(true, false))
	p.untilWaiting(t, "orders.dlq", backlogSize)
}

// TestNodeBacklog goes from a full dead-letter queue to its causes by pointer, without the management API.
func TestNodeBacklog(t *testing.T) {
	testtier.Exhaustive(t)
	p := startPublishing(t)
	p.makeBacklog(t, nil)
	site, end := startPicking(t, "--amqp", p.url, "--queue", "orders.dlq", "--management", "off")
	needle := site + "/api/messages?q=" + url.QueryEscape("$message_id = id-15778")
	type listing struct {
		Messages []struct{ Seq int }
		Coverage coverageAnswer
	}
	eventual(t, "the answer says that it is a part", func() bool {
		got := getJSON[listing](t, needle)
		return len(got.Messages) == 0 && got.Coverage == coverageAnswer{Searched: 10_000, Total: backlogSize, Why: "window"}
	})
	exported := func() string { return string(get(t, site+"/export.zip?limit=1", http.StatusOK)) }
	wantSaid(t, exported(), "incomplete (window): searched 10000 of ")
	// The total is unknown while a count lacks the messages that are being requeued.
	eventually.Contains(t, hangTimeout, "the export has the total", exported, "searched 10000 of 20200")

	user := visit(t, site)
	user.reads("#situation", "Only the oldest 10,000 of 20,200 messages were searched.")
	user.click("Messages")
	user.reads("#rows", "id-10000")
	user.firstRowIsInTheTopThird()
	user.audit("list")
	user.open("/")
	user.hit("Scan all 20,200")
	user.reads("#summary", "20,200 failed messages, ")
	for _, text := range []string{"Expired in mail", "16,800", "Rejected in orders", "3,200", "NotFound order # <b>not</b> found"} {
		user.reads("#cause-list", text)
	}
	user.click("NotFound")
	user.reads("#total", "200 of ")
	user.reads("#rows", "order 200 <b>not</b> found")
	user.reads("#status", "Live")
	user.open("/m/200")
	user.reads(".exception", "shop.NotFound order 200 <b>not</b> found")
	user.audit("message")
	user.leave()

	p.untilWaiting(t, "orders.dlq", backlogSize)
	whole := coverageAnswer{Complete: true, Searched: backlogSize, Total: backlogSize}
	if got := getJSON[listing](t, needle); len(got.Messages) != 1 || got.Messages[0].Seq != 15778 || got.Coverage != whole {
		t.Errorf("after the scan: %+v", got)
	}
	failures := getJSON[struct {
		Groups []struct {
			Reason, Filter string
			Count          int
		}
		Coverage coverageAnswer
	}](t, site+"/api/failures")
	if len(failures.Groups) != 3 || failures.Coverage != whole {
		t.Fatalf("%+v", failures)
	}
	thrown := failures.Groups[2]
	if got := getJSON[listing](t, site+"/api/messages?limit=1000&q="+url.QueryEscape(thrown.Filter)); len(got.Messages) != backlogThrown {
		t.Errorf("%s lists %d", thrown.Filter, len(got.Messages))
	}
	type cause struct{ Convention, Reason, Queue string }
	if got := getJSON[struct{ Failure cause }](t, site+"/api/messages/17001").Failure; got != (cause{"rabbitmq", "rejected", "orders"}) {
		t.Errorf("%+v", got)
	}
	end()
	p.untilWaiting(t, "orders.dlq", backlogSize)
}
