package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/browsertest"
)

// The backlog: the broker expires the oldest, a consumer rejects the next, and the newest are as Spring
// republishes them.
const (
	backlogExpired, backlogRejected, backlogThrown = 16_800, 3_200, 200
	backlogSize                                    = backlogExpired + backlogRejected + backlogThrown
)

func (p *publishing) makeBacklog(t *testing.T) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dead := amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}
	p.fill(t, "orders.dlq", false, nil, 0)
	p.fill(t, "mail", false, dead, 0)
	p.fill(t, "orders", false, dead, 0)
	id := 0
	publish := func(queue string, n int, m func() amqp.Publishing) {
		for range n {
			id++
			one := m()
			one.MessageId = fmt.Sprintf("id-%d", id)
			check(p.ch.Publish("", queue, false, false, one))
		}
	}
	publish("mail", backlogExpired, func() amqp.Publishing {
		return amqp.Publishing{AppId: "newsletter", Expiration: "0", Headers: amqp.Table{"tenant": fmt.Sprint("t", id%4)}}
	})
	p.untilWaiting(t, "orders.dlq", backlogExpired)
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
	p.untilWaiting(t, "orders.dlq", backlogExpired+backlogRejected)
	publish("orders.dlq", backlogThrown, func() amqp.Publishing {
		text := fmt.Sprintf("order %d <b>not</b> found", id)
		return amqp.Publishing{AppId: "billing", Timestamp: time.Now().Add(-time.Hour), Headers: amqp.Table{
			"x-exception-message": text, "x-exception-stacktrace": "shop.NotFound: " + text + "\n\tat shop.Orders.get(Orders.java:7)",
		}}
	})
	p.untilWaiting(t, "orders.dlq", backlogSize)
}

type coverageAnswer struct {
	Complete        bool
	Searched, Total int
	Why             string
}

// TestNodeBacklog goes from a full dead-letter queue to its causes by pointer, with default flags.
func TestNodeBacklog(t *testing.T) {
	ctx, cancel := context.WithTimeout(browsertest.Start(t), 5*time.Minute)
	defer cancel()
	p := startPublishing(t)
	p.makeBacklog(t)
	site, end := startPicking(t, p.url, "orders.dlq")
	needle := site + "/api/messages?q=" + url.QueryEscape("$message_id = id-15778")
	type listing struct {
		Messages []struct{ Seq int }
		Coverage coverageAnswer
	}
	eventual(t, "the answer says that it is a part", func() bool {
		got := getJSON[listing](t, needle)
		return len(got.Messages) == 0 && got.Coverage == coverageAnswer{Searched: 10_000, Total: backlogSize, Why: "window"}
	})
	if zip := get(t, site+"/export.zip?limit=1", http.StatusOK); !strings.Contains(string(zip), "searched 10000 of 20200") {
		t.Error("the export does not say that it is a part")
	}

	var complaints browsertest.Complaints
	if err := complaints.Listen(ctx); err != nil {
		t.Fatal(err)
	}
	says := func(selector, text string) {
		t.Helper()
		until(t, ctx, selector+" says "+text, fmt.Sprintf(
			`document.readyState === "complete" && document.querySelector(%q)?.innerText.includes(%q)`, selector, text))
	}
	look := func(name, scheme string) {
		t.Helper()
		if err := browsertest.Viewport(ctx, 1440, 900, scheme); err != nil {
			t.Fatal(err)
		}
		browsertest.Axe(t, ctx, name)
		picture, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
		if err == nil {
			err = os.WriteFile(filepath.Join(t.ArtifactDir(), name+".png"), picture, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	do(t, ctx, "open the list", chromedp.Navigate(site+"/"))
	says("#coverage", "Only the oldest 10,000 of 20,200 messages were searched.")
	says("#rows", "expired")
	look("list", "light")
	press(t, ctx, "Scan all 20,200")
	says("#broker", "20,200 stored")
	press(t, ctx, "Failures by cause")
	says("#summary", "20,200 of 20,200 messages failed.")
	says("tbody tr:nth-child(1)", "expired in mail\t16,800")
	says("tbody tr:nth-child(2)", "rejected in orders\t3,200")
	says("tbody tr:nth-child(2)", "tenant acme")
	says("tbody tr:nth-child(3)", "shop.NotFound: order # <b>not</b> found")
	look("failures-light", "light")
	look("failures-dark", "dark")
	if n := getJSON[struct {
		N int `json:"full_decodes"`
	}](t, site+"/api/status").N; n > 1 { // the export decoded one
		t.Errorf("%d tables were decoded", n)
	}
	press(t, ctx, "exception")
	says("body", "200 matches")
	says("#rows", "order 20200 <b>not</b> found")
	do(t, ctx, "open a message", chromedp.Navigate(site+"/m/20200"))
	press(t, ctx, "Release")
	says("#broker", "This is a snapshot")
	do(t, ctx, "open a message", chromedp.Navigate(site+"/m/20200"))
	says(".exception", "shop.NotFound order 20200 <b>not</b> found")
	look("message", "light")
	complaints.Check(t)

	p.untilWaiting(t, "orders.dlq", backlogSize)
	whole := coverageAnswer{Complete: true, Searched: backlogSize, Total: backlogSize}
	if got := getJSON[listing](t, needle); len(got.Messages) != 1 || got.Messages[0].Seq != 15778 || got.Coverage != whole {
		t.Errorf("after the release: %+v", got)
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
	if got := getJSON[struct{ Failure cause }](t, site+"/api/messages/17000").Failure; got != (cause{"rabbitmq", "rejected", "orders"}) {
		t.Errorf("%+v", got)
	}
	end()
	p.untilWaiting(t, "orders.dlq", backlogSize)
}
