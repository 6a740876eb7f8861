package main

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

// The explorers do not share the journal of the redrives, so to them each is a short visit of an unknown client.
func TestNodeRedrivesFromAnotherJournalAreNoWorker(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders", nil)

	sites := map[string]string{}
	for prefix, management := range map[string]string{"": a.management, "eu.": "off"} {
		for _, name := range []string{"orders.error", "orders.failed", "orders.dlq"} {
			a.queue(prefix+name, nil)
			explorer := startReleased(t, nil, a.url, prefix+name, "--management", management, "--listen", "127.0.0.1:0")
			defer explorer.end(t)
			sites[prefix+name] = explorer.site
		}
	}

	failed := func(m *amqp.Publishing) {
		m.Headers["x-error-message"] = "boom"
		m.Headers["x-original-queue"] = "orders"
	}
	published := 0
	fail := func(n int) {
		for queue := range sites {
			a.put("", queue, published, published+n, failed)
		}
		published += n
		for queue, site := range sites {
			stored := func() string { return fmt.Sprint(getJSON[status](t, site+"/api/status").Stored) }
			eventually.Equal(t, hangTimeout, "the messages stored of "+queue, stored, fmt.Sprint(published))
		}
	}

	// Each round has more failures, so that a count shows them even if it has missed the empty queue.
	for n := 1; n <= 5; n++ {
		fail(n)
		for queue := range sites {
			a.untilWaiting(t, queue, n)
			a.act(exitOK, "redrive", "--all|--queue|"+queue)
		}
		<-time.After(3 * time.Second) // a schedule's pause; without it, the visits would merge into one
	}
	a.untilWaiting(t, "orders", published*len(sites))
	fail(6)
}
