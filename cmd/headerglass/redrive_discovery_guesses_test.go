package main

import (
	"net/http"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// homeIsNewerThanItsMessages has 5 failures in a catch-all alone, and 3 later ones in their home queue too.
func homeIsNewerThanItsMessages(a *actingOn) {
	const named = "in the journal, for 5 messages of queue"
	a.boundQueue("all.dlq", "topic", "dlx", "#", nil)
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 5)
	a.untilWaiting(a.t, "all.dlq", 5)
	a.boundQueue("pay.dlq", "topic", "dlx", "pay", nil)
	a.countsDeadLetters(exitIncomplete, 0, named)

	a.put("", "pay", 5, 8)
	a.take("pay", 3, true)
	a.untilWaiting(a.t, "all.dlq", 8)
	a.untilWaiting(a.t, "pay.dlq", 3)
	for range 2 {
		a.act(exitIncomplete, "redrive", "--dead-letters|--all", named, "--skip-sent")
	}

	site, end := startPicking(a.t, "--amqp", a.url, "--management", a.management, "--dead-letters", "--journal", a.journal)
	eventually.Contains(a.t, hangTimeout, "the page names them", func() string { return string(get(a.t, site+"/failures", http.StatusOK)) }, named)
	if got := getJSON[struct{ Coverage coverageAnswer }](a.t, site+"/api/count").Coverage; got.Complete {
		a.t.Errorf("got the coverage %+v, want it incomplete", got)
	}
	end()

	a.untilWaiting(a.t, "all.dlq", 8)
	a.act(exitOK, "redrive", "--skip-sent|--queue|all.dlq|--q|x-death[0].queue = 'pay'")
	a.countsDeadLetters(exitOK, 0, "")
	a.expect("pay", "5 6 7 0 1 2 3 4")
	a.expect("all.dlq", "5 6 7")
}

func notifierConsumesAtHome(a *actingOn) {
	a.boundQueue("audit", "fanout", "dlx", "", amqp.Table{"x-queue-type": "quorum"})
	a.boundQueue("pay.dlq", "fanout", "dlx", "", nil)
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 2)
	a.untilWaiting(a.t, "audit", 2)
	a.untilWaiting(a.t, "pay.dlq", 2)
	a.expect("pay.dlq", "0 1")

	a.countsDeadLetters(exitIncomplete, 0, `for 2 messages of queue "audit"`)
}

func movedAndGuessedMessagesStay(a *actingOn) {
	a.service("pay", "pay.dlq", nil, 0, 0)
	a.rejectNew("pay", 4)
	a.untilWaiting(a.t, "pay.dlq", 4)
	a.queue("quarantine", nil)
	a.act(exitOK, "move", "--queue|pay.dlq|--q|i < 3|--to|quarantine")
	a.act(exitOK, "move", "--queue|quarantine|--q|i = 2|--to|pay.dlq")

	a.queue("payment.failed", nil)
	a.put("", "payment.failed", 9, 10, func(m *amqp.Publishing) {
		m.Headers["x-error"] = "card declined"
		m.Headers["x-original-queue"] = "pay"
		m.Headers["x-headerglass-target"] = "payment.failed"
	})
	a.untilWaiting(a.t, "payment.failed", 1)

	// The first was parked by its consumer, and the second is an event.
	a.queue("ship", nil)
	a.boundQueue("ship.error", "topic", "events", "ship.error", nil)
	for i, exchange := range []string{"", "events"} {
		a.put(exchange, "ship.error", i, i+1, func(m *amqp.Publishing) {
			m.Headers["x-error"] = "no address"
			m.Headers["x-original-queue"] = "ship"
		})
	}
	a.untilWaiting(a.t, "ship.error", 2)

	for range 2 {
		a.act(exitOK, "redrive", "--dead-letters|--all", `moved here from queue "pay.dlq"`, "only names suggest")
	}
	a.expect("pay", "3 2")
	a.expect("ship", "0")
	a.expect("ship.error", "1")

	a.act(exitOK, "redrive", "--queue|quarantine|--queue|payment.failed|--all")
	a.expect("pay", "0 1 9")
}
