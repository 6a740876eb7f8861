//go:build unix

package main

import (
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"
)

func parkedAfterRetryQueue(a *actingOn) {
	a.queue("work", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.queue("work.retry", amqp.Table{"x-message-ttl": 1, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "work"})
	a.queue("parked", nil)
	a.exchange("dlx", "direct", "q", "work")

	for i, flags := range []string{"", "|--management|off", "|--to|work"} {
		a.put("", "work.retry", i, i+1)
		a.park(a.take("work", 1, false)[0], "", "parked")
		a.untilWaiting(a.t, "parked", 1)

		a.act(exitOK, "redrive", "--queue|parked|--all"+flags)
		if key := a.take("work", 1, true)[0].RoutingKey; key != "work" {
			a.t.Fatalf("%s: the key is %q", flags, key)
		}
		a.expectOnly(map[string]int{"q": i + 1})
	}
}

func rejectedIntoParking(a *actingOn) {
	a.queue("w", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "w.dlq"})
	a.queue("w.dlq", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "parking"})
	a.queue("parking", nil)
	a.put("", "w", 0, 1)
	a.take("w", 1, true)
	a.put("", "w.dlq", 1, 2, withHeaders(amqp.Table{"NServiceBus.FailedQ": "w"}))

	for range 2 {
		a.take("w.dlq", 2, true)
		a.expectOnly(map[string]int{"parking": 2})
		a.act(exitOK, "redrive", "--queue|parking|--all")
	}

	a.act(exitOK, "redrive", "--queue|w.dlq|--all")
	for _, d := range a.take("w", 2, true) {
		if d.Headers["x-death"] != nil || d.Headers["x-headerglass-deaths"] != nil || d.Headers["NServiceBus.FailedQ"] != nil {
			a.t.Errorf("it has kept its failure: %v", d.Headers)
		}
	}
	a.expectOnly(map[string]int{"w.dlq": 2})
}

func expiredAndThenParked(a *actingOn) {
	a.queue("w", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "w.dlq"})
	a.queue("w.dlq", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "parking"})
	a.queue("parking", nil)
	a.put("", "w", 0, 1, func(m *amqp.Publishing) { m.Expiration = "1" })
	a.take("w.dlq", 1, true)
	a.untilWaiting(a.t, "parking", 1)
	a.work("w", 1, acknowledging)

	a.act(exitOK, "redrive", "--queue|parking|--all")
	a.act(exitOK, "redrive", "--queue|w.dlq|--all", `"w"`, "1 message redriven.")
	a.expectOnly(map[string]int{})
}

func cronGivesUpOnWrappers(a *actingOn) {
	const flags = "--queue|q|--q|x-headerglass-redrives IS NULL OR x-headerglass-redrives < 3"
	fail := func(headers string) {
		body := `{"RoutingKey":"work","Queue":"work","Exception":"System.Exception: no","Message":"{}","BasicProperties":{"Headers":{` + headers + `}}}`
		a.park(amqp.Delivery{Body: []byte(body)}, "", "q")
	}
	a.queue("work", nil)

	fail("")
	for range 3 {
		a.untilWaiting(a.t, "q", 1)
		a.act(exitOK, "redrive", flags)
		count := a.take("work", 1, false)[0].Headers["x-headerglass-redrives"]
		fail(fmt.Sprintf(`"x-headerglass-redrives":{"Type":6,"Value":%d}`, count))
	}

	fail("")
	a.untilWaiting(a.t, "q", 2)
	a.act(exitOK, "redrive", flags)
	a.expectOnly(map[string]int{"q": 1, "work": 1})
}
