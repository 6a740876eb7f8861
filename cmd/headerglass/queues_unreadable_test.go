package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

func (a *actingOn) awaitText(address, want string) {
	a.t.Helper()
	eventually.Contains(a.t, hangTimeout, address, func() string { return pageText(a.t, address) }, want)
}

func TestNodeCompatUnroutedDeadLettersAreNamed(t *testing.T) {
	testtier.Exhaustive(t) // it waits for the statistics
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders", amqp.Table{
		"x-queue-type": "quorum", "x-delivery-limit": 1000,
		"x-dead-letter-exchange": "dlx", "x-dead-letter-strategy": "at-least-once", "x-overflow": "reject-publish",
	})
	a.queue("other", nil)
	a.put("", "orders", 0, 9)
	a.untilWaiting(t, "orders", 9)
	for range 6 {
		if d, ok, err := a.ch.Get("orders", false); err != nil || !ok || d.Reject(false) != nil {
			t.Fatalf("no message was rejected: %v", err)
		}
	}
	a.untilWaiting(t, "orders", 3)

	const kept = "6 dead letters that no other queue has accepted"
	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--queue", "other")
	a.awaitText(site+"/queues", "6 more hidden by the queue")
	end()

	eventual(t, "the queue's own statistics have them, which lag behind the list", func() bool {
		code, _, errs := runCLI(t, "", "query", a.url, "orders", "--management", a.management, "--count")
		return code == exitIncomplete && strings.Contains(errs, kept) // their kind can lag behind their number
	})
	accept := []string{"--accept", "redelivery-count", "--accept", "shared-queue"}
	_, errs := a.ask(exitIncomplete, append([]string{"export", "--queue", "orders", "--out", filepath.Join(a.dir, "orders.jsonl")}, accept...)...)
	wantSaid(t, errs, "incomplete (hidden): searched 3 of 9 messages", kept)
	a.countsDeadLetters(exitIncomplete, 0, `queue "orders" keeps 6 hidden messages`)

	for _, mode := range [][]string{nil, {"--mode", "peek"}} {
		site, end = startPicking(t, append(append([]string{"--amqp", a.url, "--management", a.management, "--queue", "orders"}, accept...), mode...)...)
		awaitMatches(t, site, "i >= 0", 3)
		a.awaitText(site+"/?q=i%3D1", "The queue also keeps "+kept)
		end()
	}
}

func TestNodeADeadEndIsNamedWhereItsDeadLettersAreMissed(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("orders.dlq", "direct", "dlx", "orders", nil)
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "dlxx"})
	a.queue("mail", nil)

	const why = "reach no queue: the exchange dlxx does not exist"
	a.countsDeadLetters(exitOK, 0, `The dead letters of "orders" `+why)

	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--queue", "orders.dlq", "--queue", "mail")
	defer end()
	a.awaitText(site+"/s/orders.dlq/", "The dead letters of orders "+why)
	if text := pageText(t, site+"/s/mail/"); strings.Contains(text, why) {
		t.Errorf("the page of another work queue has the warning: %s", text)
	}
}

func TestNodeASearchOfAllQueuesNamesWhatAWorkerHolds(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("orders.dlq", nil, 1)
	a.filled("slow", nil, 50)
	defer a.holdAll("slow", "worker", 50)()

	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--queue", "orders.dlq", "--pick")
	defer end()
	awaitRead(t, site, 1)
	search := site + "/s/~all/?q=i%3D7"
	a.awaitText(search, "(50 held unacked)")
	wantSaid(t, string(get(t, search, http.StatusOK)), "No match in the part that was searched")
}

// The home queue is deeper, so comparing the depths shows nothing.
func TestNodeCompatAQuorumCatchAllIsReadWhereThatIsFree(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.boundQueue("pay.dlq", "topic", "dlx", "pay", nil)
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 8)
	a.untilWaiting(t, "pay.dlq", 8)

	a.boundQueue("all.dlq", "topic", "dlx", "#", amqp.Table{"x-queue-type": "quorum"})
	if err := a.ch.QueueUnbind("pay.dlq", "pay", "dlx", nil); err != nil {
		t.Fatal(err)
	}
	a.put("", "pay", 8, 13)
	a.take("pay", 5, true)
	a.untilWaiting(t, "all.dlq", 5)
	if err := a.ch.QueueBind("pay.dlq", "pay", "dlx", false, nil); err != nil {
		t.Fatal(err)
	}

	if a.node.AtLeast(4, 3) {
		a.countsDeadLetters(exitIncomplete, 8, `for 5 messages of queue "all.dlq"`)
	} else {
		a.countsDeadLetters(exitOK, 8, `Queue "all.dlq" receives only twins`)
	}
	a.expectOnly(map[string]int{"pay.dlq": 8, "all.dlq": 5})
}

// RabbitMQ removes an expired message only at the head of its queue.
func TestNodeExpiredMessagesBehindTheHeadAreSaidToHaveLeft(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders.dlq", nil)
	a.put("", "orders.dlq", 0, 1)
	a.put("", "orders.dlq", 1, 5, func(m *amqp.Publishing) { m.Expiration = "1" })
	a.untilWaiting(t, "orders.dlq", 5)

	out, errs := a.ask(exitOK, "query", "--queue", "orders.dlq", "--format", "flat")
	if strings.Count(out, "\n") != 1 {
		t.Errorf("got %q, want one message", out)
	}
	wantSaid(t, errs, "4 messages of the 5")

	if _, errs := a.ask(exitOK, "query", "--queue", "orders.dlq", "--format", "flat"); errs != "" {
		t.Errorf("the second run says %q", errs)
	}
}

func TestNodeAnOpenListOfQueuesShowsThatTheAPIFails(t *testing.T) {
	testtier.Exhaustive(t) // it waits for two refreshes
	a := startActing(t, sharedNode.Node(t))
	a.filled("orders.dlq", nil, 1)

	api, err := url.Parse(a.management)
	noError(t, err)
	var fails atomic.Bool
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: api.Scheme, Host: api.Host})
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fails.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	api.Host = proxy.Listener.Addr().String()

	site, end := startPicking(t, a.url, "--management", api.String())
	defer end()
	user := visitOnLaptop(t, site)
	user.open("/")
	user.reads("#queue-lists", "orders.dlq")

	fails.Store(true)
	user.reads("#behind", "503")
	user.picture("queues-api-fails")

	a.queue("mail.dlq", nil)
	fails.Store(false)
	user.reads("#queue-lists", "mail.dlq")
}
