//go:build unix

package main

import (
	"fmt"
	"maps"
	"net/http"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

// redrivenToOrders redrives a message that orders has parked in a queue, and returns it as orders gets it.
func (a *actingOn) redrivenToOrders(queue string) amqp.Delivery {
	a.queue("orders", nil)
	a.put("", queue, 0, 1, withHeaders(amqp.Table{"x-error": "no stock", "x-original-queue": "orders"}))
	a.untilWaiting(a.t, queue, 1)
	a.act(exitOK, "redrive", "--all|--queue|"+queue)
	return a.take("orders", 1, false)[0]
}

// passOn parks a message with this body, and the headers of a delivery.
func (a *actingOn) passOn(d amqp.Delivery, queue, body string, added amqp.Table) {
	headers := maps.Clone(d.Headers)
	maps.Copy(headers, added)

	before := a.waitingIn(a.t, queue)
	noError(a.t, a.ch.Publish("", queue, false, false, amqp.Publishing{MessageId: d.MessageId, Headers: headers, Body: []byte(body)}))
	a.untilWaiting(a.t, queue, before+1)
}

func inheritedInAnotherQueue(a *actingOn) {
	for _, queue := range []string{"shipping", "shipping.error", "parking-lot", "orders.error"} {
		a.queue(queue, nil)
	}
	d := a.redrivenToOrders("q")
	onlyTarget := d
	onlyTarget.Headers = maps.Clone(d.Headers)
	delete(onlyTarget.Headers, "x-original-queue")

	for _, queue := range []string{"shipping.error", "parking-lot"} {
		a.passOn(d, queue, "0", nil)
		a.passOn(onlyTarget, queue, "parcel", amqp.Table{"x-error": "no address"})
		a.act(exitFailed, "redrive", "--all|--queue|"+queue, "a target must be given")
		a.act(exitFailed, "redrive", "--all|--dead-letters", "a target must be given")

		// When they fail again, the first still has the x-original-queue of orders.
		for _, flags := range []string{"|--to|shipping", "", "|--management|off"} {
			a.act(exitOK, "redrive", "--all|--queue|"+queue+flags)
			for _, again := range a.expect("shipping", "0 parcel") {
				a.passOn(again, queue, string(again.Body), nil)
			}
		}
		a.expect(queue, "0 parcel")
	}

	a.passOn(d, "orders.error", "0", amqp.Table{"x-error": "another"})
	delete(d.Headers, "x-headerglass-source") // as 6dc49e1 has redriven it
	a.passOn(d, "parking-lot", "old", nil)
	a.act(exitOK, "redrive", "--all|--queue|orders.error")
	a.act(exitOK, "redrive", "--all|--queue|parking-lot")

	a.passOn(a.expect("orders", "0 old")[0], "orders.error", "0", nil)
	a.act(exitOK, "move", "--all|--queue|orders.error|--to|parking-lot")
	a.act(exitOK, "redrive", "--all|--queue|parking-lot")
	a.expect("orders", "0")
	a.expectOnly(map[string]int{})
}

func inheritedInASharedQueue(a *actingOn) {
	const several = "serves several services"
	d := a.redrivenToOrders("q")
	withoutID := amqp.Delivery{Headers: d.Headers}
	refused := func(says string) {
		a.t.Helper()
		a.act(exitFailed, "redrive", "--all|--queue|q", says, "--accept inherited-origin")
		a.expect("q", "parcel")
	}

	a.passOn(withoutID, "q", "parcel", amqp.Table{"x-error": "no address"})
	refused("the journal has no message like it")
	a.passOn(amqp.Delivery{Headers: d.Headers, MessageId: "parcel"}, "q", "parcel", nil)
	refused("the journal has no message like it")

	a.queue("shipping", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"})
	a.passOn(withoutID, "q", "parcel", nil)
	refused(several) // by the bindings
	a.node.Do(a.t, http.MethodDelete, "queues/"+a.vhost+"/shipping", nil)

	a.queue("billing", nil)
	a.passOn(withoutID, "q", "parcel", nil)
	a.passOn(amqp.Delivery{Headers: amqp.Table{"x-error": "unpaid", "x-original-queue": "billing"}}, "q", "bill", nil)
	refused(several) // by the plan
	a.expect("billing", "bill")

	a.passOn(withoutID, "q", "parcel", nil)
	refused(several) // by the journal

	a.passOn(withoutID, "q", "0", amqp.Table{"x-error": "another"})
	a.passOn(d, "q", "changed", nil)
	a.act(exitOK, "redrive", "--all|--queue|q")
	a.expect("orders", "0 changed")

	a.passOn(withoutID, "q", "unknown", nil)
	a.passOn(amqp.Delivery{Headers: amqp.Table{"x-error": "unpaid", "x-original-queue": "billing"}}, "q", "bill", nil)
	a.act(exitOK, "redrive", "--all|--queue|q|--accept|inherited-origin")
	a.expect("orders", "unknown")
	a.expect("billing", "bill")
	a.expectOnly(map[string]int{})
}

// shipping passes on the id with the headers, and parks its failures exactly as orders does.
func inheritedWithTheID(a *actingOn) {
	a.queue("shipping", nil)
	d := a.redrivenToOrders("q")
	noAddress := amqp.Table{"x-error": "no address"}

	// While nothing shows a second service, the id is enough.
	a.passOn(d, "q", "attempt-2", amqp.Table{"x-error": "timeout"})
	a.act(exitOK, "redrive", "--all|--queue|q")
	a.expect("orders", "attempt-2")

	a.passOn(d, "q", "parcel", noAddress)
	a.passOn(amqp.Delivery{Headers: amqp.Table{"x-original-queue": "shipping"}}, "q", "letter", noAddress)
	a.act(exitFailed, "redrive", "--all|--queue|q", "serves several services") // by the plan
	a.act(exitOK, "redrive", "--all|--queue|q|--to|shipping")
	a.expect("shipping", "letter parcel")

	// The ordinary second failures go, beside the next message of shipping.
	a.passOn(d, "q", "0", nil)
	a.passOn(d, "q", "0", amqp.Table{"x-error": "deadlock"})
	a.passOn(d, "q", "attempt-3", nil)
	a.passOn(d, "q", "crate", noAddress)
	a.act(exitFailed, "redrive", "--all|--queue|q", "another body and another cause", "--accept inherited-origin")
	a.expect("orders", "0 0 attempt-3")
	a.expectOnly(map[string]int{"q": 1})

	a.act(exitOK, "redrive", "--all|--queue|q|--accept|inherited-origin")
	a.expectOnly(map[string]int{"orders": 1})
}

func poisonedOnAnotherTopic(a *actingOn) {
	poisoned := func(topic string) amqp.Table {
		return amqp.Table{"_watermill_message_uuid": "1", "reason_poisoned": "timeout", "topic_poisoned": topic}
	}
	a.queue("orders", nil)
	a.passOn(amqp.Delivery{Headers: poisoned("placed")}, "q", "order", nil)
	a.act(exitOK, "redrive", "--all|--queue|q|--to|orders")
	d := a.expect("orders", "order")[0]

	a.passOn(d, "q", "order", poisoned("placed"))
	a.passOn(d, "q", "parcel", poisoned("packed"))
	a.act(exitFailed, "redrive", "--all|--queue|q", "another topic_poisoned", "--accept inherited-origin")
	a.expect("orders", "order")
	a.expectOnly(map[string]int{"q": 1})

	a.act(exitOK, "redrive", "--all|--queue|q|--accept|inherited-origin")
	a.expectOnly(map[string]int{"orders": 1})
}

// Both services park through one exchange, each with its name as the key. shipping gets the messages of orders unchanged.
func forwardedUnchanged(a *actingOn) {
	for _, queue := range []string{"orders", "shipping", "quarantine"} {
		a.queue(queue, nil)
	}
	a.exchange("errors", "fanout", "q", "")
	a.put("errors", "orders.failed", 0, 1, withHeaders(amqp.Table{"x-error": "no stock", "x-original-queue": "orders"}))
	a.untilWaiting(a.t, "q", 1)

	var d amqp.Delivery
	for i, quarantine := range []string{"move", "redrive", ""} {
		from := "q"
		if quarantine != "" {
			a.act(exitOK, quarantine, "--all|--queue|q|--to|quarantine")
			from = "quarantine"
		}
		a.act(exitOK, "redrive", "--all|--queue|"+from)

		d = a.expect("orders", "0")[0]
		d.Headers["x-error"] = fmt.Sprint("error ", strings.Repeat("x", i))
		a.park(d, "errors", "orders.failed")
		a.untilWaiting(a.t, "q", 1)
	}

	a.park(d, "errors", "shipping.failed")
	a.untilWaiting(a.t, "q", 2)
	a.act(exitFailed, "redrive", "--all|--queue|q|--accept|inherited-origin", `named after queue "shipping"`)
	a.expectOnly(map[string]int{"orders": 1, "q": 1})
}

func evidenceOutranksInheritedHeaders(a *actingOn) {
	a.queue("parking-lot", nil)
	a.queue("shipping", nil)
	a.queue("wait", amqp.Table{"x-message-ttl": 1, "x-dead-letter-exchange": "parcels", "x-dead-letter-routing-key": "parcel.ready"})
	a.exchange("parcels", "direct", "shipping", "parcel.ready")
	d := a.redrivenToOrders("q")

	a.park(d, "", "wait")
	a.passOn(a.take("shipping", 1, false)[0], "parking-lot", "waited", nil)
	a.passOn(d, "parking-lot", "addressed", amqp.Table{"x-original-exchange": "parcels", "x-original-routing-key": "parcel.ready"})

	a.act(exitOK, "redrive", "--all|--queue|parking-lot")
	for _, got := range a.expect("shipping", "waited addressed") {
		if got.RoutingKey != "parcel.ready" {
			a.t.Errorf("%s has the key %q", got.Body, got.RoutingKey)
		}
	}
	a.expectOnly(map[string]int{})
}

func inheritedOriginIsAcceptedInTheExplorer(a *actingOn) {
	a.queue("parking-lot", nil)
	a.passOn(a.redrivenToOrders("q"), "parking-lot", "0", nil)

	for sent, flags := range [][]string{nil, {"--accept", "inherited-origin"}} {
		w, end := a.follow(append([]string{a.url, "parking-lot"}, flags...)...)
		awaitRead(a.t, w.site, 1)
		plan := w.expectPlan("", "do=redrive", pageCounts{Count: sent})
		if sent > 0 {
			w.carryOut(plan)
		} else if !strings.Contains(strings.Join(plan.Plan, "\n"), "--accept inherited-origin") {
			a.t.Errorf("the plan is %q, want it to name the risk", plan.Plan)
		}
		end()
	}
	a.expectOnly(map[string]int{"orders": 1})
}
