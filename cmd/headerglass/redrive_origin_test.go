//go:build unix

package main

import (
	"net/http"

	amqp "github.com/rabbitmq/amqp091-go"
)

func expiryOutranksGuesses(a *actingOn) {
	a.queue("checkout", nil)
	a.queue("parking", nil)
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"})
	a.put("", "orders", 0, 3, func(m *amqp.Publishing) {
		m.Headers = amqp.Table{"x-last-error": "old", "x-original-queue": "checkout", "original-routing-key": "cart"}
		m.Expiration = "1"
	})
	a.untilWaiting(a.t, "q", 3)
	a.act(exitFailed, "redrive", "--queue|q|--all", `it expired in queue "orders"`)

	a.work("orders", 1, acknowledging)
	a.act(exitOK, "move", "--queue|q|--all|--limit|1|--to|parking")
	for _, flags := range []string{"q|--limit|1", "q|--management|off", "parking"} {
		a.act(exitOK, "redrive", "--all|--queue|"+flags, `to queue "orders", through the default exchange`)
	}
	a.expectOnly(map[string]int{})
}

func parkedAgain(a *actingOn) {
	a.queue("work", nil)
	a.exchange("errors", "fanout", "q", "")
	a.put("errors", "failed", 0, 1, withHeaders(amqp.Table{"x-error": "late"}))
	a.put("errors", "failed", 1, 2)

	for _, flags := range []string{"|--to|work", ""} {
		a.untilWaiting(a.t, "q", 2)
		a.act(exitOK, "redrive", "--queue|q|--all"+flags, "with the current routing key")
		for _, d := range a.expect("work", "0 1") {
			a.park(d, "errors", "failed")
		}
	}

	// Another service's message has inherited the header.
	a.queue("ship", nil)
	a.queue("ship.error", nil)
	a.put("", "ship.error", 2, 3, withHeaders(amqp.Table{"x-error": "no address", "x-headerglass-target": "work"}))
	a.untilWaiting(a.t, "ship.error", 1)
	a.act(exitFailed, "redrive", "--queue|ship.error|--all", "a target must be given")
	a.expect("ship.error", "2")
}

// The keys lead to the target alone, to another queue too, and through a topic that the user may not write to.
func originalExchangeWhereItIsSafe(a *actingOn) {
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"})
	a.queue("audit", nil)
	a.exchange("shop", "topic", "orders", "#", "audit", "shared")
	for i, key := range []string{"alone", "shared", "alone", "denied"} {
		a.put("shop", key, i, i+1)
	}
	a.take("audit", 1, false)
	a.take("orders", 4, true)
	a.untilWaiting(a.t, "q", 4)

	user, login := a.limitedUser(".*", ".*")
	a.node.Do(a.t, http.MethodPut, "users/"+user, map[string]any{"password": "made-up", "tags": "management"})
	a.node.Do(a.t, http.MethodPut, "topic-permissions/"+a.vhost+"/"+user, map[string]any{"exchange": "shop", "write": "^(alone|shared|)$", "read": ".*"})
	a.act(exitOK, "redrive", "--queue|q|--all"+login+"|--management|"+a.management)

	for i, d := range a.expect("orders", "0 1 2 3") {
		if want := []string{"shop", "headerglass.to.orders"}[i%2]; d.Exchange != want {
			a.t.Errorf("message %d came through %q, want %q", i, d.Exchange, want)
		}
	}
	a.expectOnly(map[string]int{})
}
