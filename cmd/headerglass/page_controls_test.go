package main

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// keptFilter matches the orders of every explorer here. One more condition makes it too long for a link, so that the
// controls which add one are also pressed across that limit.
var keptFilter = "tenant <> '" + strings.Repeat("nobody-", 34) + "'"

// filteredBy is the query string of a page with keptFilter.
var filteredBy = "?q=" + url.QueryEscape(keptFilter)

func TestControlsOfTheDemosListWork(t *testing.T) {
	testtier.Journey(t)
	site := startExplorerToTour(t, "demo", "--rate", "100").site
	awaitTwoPages(t, site+"/s/orders")

	tour := newControlTour(t, site)
	tour.pressContentOf(pageRoute{URL: "/s/orders/?view=list", Arrivals: true})
	tour.wantPages("list")
}

// TestEveryControlWorks finds the page's links, buttons, menus, fields and listed keys in Chromium. After live arrivals,
// it presses one of each kind, and then its opposite or the same again. Each press must do what its label says, keep the
// queue and the filter, and cause no error. testdata/controls/expectations.js says what each label promises. A new
// control needs an entry there only if it changes the queue or the filter. Without one, it must have a visible effect.
//
// It makes about 700 presses. In the demo it presses every kind. With all queues, URL QUEUE, a queue opened from the
// queue list, a history and a replay, it presses only the kinds that depend on how messages are read. The flag
// -control-all presses every kind there too, and -control-kinds REGEXP repeats a failure.
//
// The name does not begin with TestNode, so that it is not repeated for another version of RabbitMQ.
func TestEveryControlWorks(t *testing.T) {
	testtier.Exhaustive(t)

	tours := []struct {
		name string
		run  func(*testing.T)
	}{
		{"demo", tourOfTheDemo},
		{"all queues", tourOfAllQueues},
		{"URL QUEUE", tourBesideAWorker},
		{"opened from Queues", tourOfAnOpenedQueue},
		{"history", tourOfAHistory},
		{"replay", tourOfAReplay},
		{"messages that left", tourAfterMessagesLeft},
	}

	// A tour waits for one thing at a time, and so uses about one core.
	slots := make(chan struct{}, runtime.NumCPU())
	var running sync.WaitGroup
	for _, tour := range tours {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(tour.name, tour.run)
		})
	}
	running.Wait()
}

func tourOfTheDemo(t *testing.T) {
	site := startExplorerToTour(t, "demo").site
	awaitTwoPages(t, site+"/s/orders")

	tour := newControlTour(t, site)
	tour.thorough = true
	tour.afterBurst("/s/audit/")
	tour.pressFrom(pageRoute{URL: "/s/orders/" + filteredBy, Arrivals: true}, pageRoute{URL: "/s/orders.dlq/failures" + filteredBy})
	tour.pressFrom(pageRoute{URL: "/s/orders.dlq/m/1" + filteredBy}) // the oldest message, which is a dead letter
	tour.wantPages("list", "message", "failures", "cause", "kinds", "queues", "views", "activity", "inspect", "help", "diff")
	tour.wantKind("cause › cause › link › shared value")
}

func tourOfAllQueues(t *testing.T) {
	tour := newControlTour(t, startExplorerToTour(t, "demo", "--rate", "25").site)
	tour.afterBurst("/")
	tour.throughQueue("/", true)
}

func tourBesideAWorker(t *testing.T) {
	shop := startBusyShop(t)
	shop.work()
	site := startExplorerToTour(t, shop.url, "orders", "--management", shop.management).site
	awaitTwoPages(t, site)
	newControlTour(t, site).throughQueue("/", true)
}

func tourOfAnOpenedQueue(t *testing.T) {
	shop := startBusyShop(t)
	tour := newControlTour(t, startExplorerToTour(t, shop.url, "--management", shop.management).site)
	tour.click("orders")
	awaitTwoPages(t, tour.site)
	tour.throughQueue("/s/orders/", true)
}

func tourOfAHistory(t *testing.T) {
	dir := t.TempDir()
	recordDemo(t, "--history", dir)
	site := startExplorerToTour(t, "demo", "--single", "--rate", "20", "--seed", "2", "--history", dir).site
	newControlTour(t, site).throughQueue("/", true)
}

func tourOfAReplay(t *testing.T) {
	file := writeFile(t, filepath.Join(t.TempDir(), "demo.jsonl"), recordDemo(t))
	site := startExplorerToTour(t, "replay", file).site
	awaitStored(t, site, recordedMessages)
	newControlTour(t, site).throughQueue("/", false)
}

// tourAfterMessagesLeft presses the controls for messages that have left their queue. The other tours meet them only by
// chance, when a read finds a busy queue empty.
func tourAfterMessagesLeft(t *testing.T) {
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders.dlq", nil)
	const orders, deleted = 6, 2
	for i := range orders {
		noError(t, a.ch.Publish("", "orders.dlq", false, false, busyOrder(5*i)))
	}
	a.untilWaiting(t, "orders.dlq", orders)
	site := startExplorerToTour(t, a.url, "orders.dlq", "--management", a.management, "--allow-actions", "--journal", a.journal).site
	awaitRead(t, site, orders)

	pages := []pageRoute{{URL: "/" + filteredBy}, {URL: "/failures" + filteredBy}}
	tour := newControlTour(t, site)
	tour.ignoreKindsAt(pages...)

	explorer := &changingWorld{actingOn: a, site: site}
	explorer.actOnPage("tenant = 'acme'", url.Values{"do": {"delete"}}, deleted)
	awaitMatches(t, site, "$left = true", deleted)
	awaitRead(t, site, orders)

	tour.pressFrom(pages...)
	tour.wantPressed("with those that left", "without those that left", "failures with those that left", "by whether they left")
}

// throughQueue presses what a filtered list leads to.
func (c *controlTour) throughQueue(path string, arrivals bool) {
	c.pressFrom(pageRoute{URL: path + filteredBy, Arrivals: arrivals})
	c.wantPages("list", "message", "failures", "cause", "kinds")
}

// startExplorerToTour obeys -release.binary, to show what a release did.
func startExplorerToTour(t *testing.T, args ...string) *child {
	t.Helper()
	env := []string{"HEADERGLASS_QUERY_BUDGET=1m"} // a busy machine must not make answers partial
	return startReleased(t, env, append(args, "--listen", "127.0.0.1:0")...)
}

// awaitTwoPages waits until a list has older messages than those of its first page.
func awaitTwoPages(t *testing.T, list string) {
	t.Helper()
	eventual(t, list+" has two pages", func() bool {
		return getJSON[struct{ Count int }](t, list+"/api/count"+filteredBy).Count > 60
	})
}

const recordedMessages = 400

// recordDemo runs a demo until it has all of its messages, and returns their export.
func recordDemo(t *testing.T, flags ...string) string {
	t.Helper()
	demo := startExplorerToTour(t, append([]string{"demo", "--single", "--rate", "0", "--messages", fmt.Sprint(recordedMessages)}, flags...)...)
	defer demo.end(t)
	awaitStored(t, demo.site, recordedMessages)
	return string(get(t, demo.site+"/export.jsonl", http.StatusOK))
}

// busyShop is an application on RabbitMQ that publishes to the queue orders until the test ends.
type busyShop struct{ *actingOn }

func startBusyShop(t *testing.T) busyShop {
	t.Helper()
	shop := busyShop{startActing(t, sharedNode.Node(t))}
	shop.queue("orders", nil)
	noError(t, shop.ch.ExchangeDeclare("shop", "topic", true, false, false, false, nil))
	noError(t, shop.ch.QueueBind("orders", "order.*", "shop", false, nil))

	publisher := shop.ownChannel(t)
	stopped := make(chan struct{})
	t.Cleanup(func() { <-stopped })
	go func() {
		defer close(stopped)
		tick := time.NewTicker(40 * time.Millisecond)
		defer tick.Stop()
		for i := 0; t.Context().Err() == nil; i++ {
			if err := publisher.Publish("shop", "order.placed", false, false, busyOrder(i)); err != nil {
				t.Errorf("publishing order %d: %v", i, err)
				return
			}
			<-tick.C
		}
	}()
	return shop
}

// work consumes the orders until the test ends.
func (s busyShop) work() {
	deliveries, err := s.ownChannel(s.t).Consume("orders", "worker", true, false, false, false, nil)
	noError(s.t, err)
	go func() {
		for range deliveries { // until the connection is closed
		}
	}()
}

// busyOrder has failed before if its number is a multiple of five.
func busyOrder(i int) amqp.Publishing {
	headers := amqp.Table{
		"customer": fmt.Sprint("C-", i%17),
		"tenant":   []string{"acme", "globex", "initech"}[i%3],
		"shipping": amqp.Table{"country": "NL", "express": i%2 == 0},
	}
	if i%5 == 0 {
		headers["x-exception-message"] = fmt.Sprintf("order %d not found", i)
		headers["x-death"] = []any{amqp.Table{
			"reason": "rejected", "queue": "orders", "count": int64(1), "time": time.Now(),
			"exchange": "shop", "routing-keys": []any{"order.placed"},
		}}
	}
	return amqp.Publishing{
		Headers: headers, MessageId: fmt.Sprint("order-", i), Timestamp: time.Now(),
		ContentType: "application/json", Body: fmt.Appendf(nil, `{"order":%d}`, i),
	}
}
