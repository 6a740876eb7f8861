package main

import (
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

const bothQueues = "--queue|a.dlq|--queue|b.dlq"

func TestNodeCompatActionsOnSeveralQueues(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*actingOn){
		"last deliveries are rescued":    lastDeliveriesAreRescued,
		"last deliveries are restorable": lastDeliveriesAreRestorable,
		"one target's room is shared":    roomIsShared,
		"a limit holds over a kill":      limitHoldsOverAKill,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(startActing(t, sharedNode.Node(t)))
		})
	}
}

// onLastDelivery fills a.dlq and b.dlq with 4 messages each that have used up their delivery limit.
func (a *actingOn) onLastDelivery() {
	for _, name := range []string{"a", "b"} {
		a.service(name, name+".dlq", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(1)}, 4, 0)

		conn, err := amqp.Dial(a.url)
		noError(a.t, err)
		ch, err := conn.Channel()
		noError(a.t, err)
		deliveries, err := ch.Consume(name+".dlq", "", false, false, false, false, nil)
		noError(a.t, err)
		for range 4 {
			<-deliveries
		}
		noError(a.t, conn.Close())
		a.untilWaiting(a.t, name+".dlq", 4)
	}
}

func lastDeliveriesAreRescued(a *actingOn) {
	a.onLastDelivery()
	a.act(exitOK, "redrive", bothQueues+"|--all|--accept|low-limit", "In all: 8 messages redriven.")
	a.expectOnly(map[string]int{"a": 4, "b": 4})

	if entries := asked(a.t, "", "journal", "--journal", a.journal); strings.Contains(entries, "delete") {
		a.t.Errorf("nothing was dropped, but the journal has\n%s", entries)
	}
}

func lastDeliveriesAreRestorable(a *actingOn) {
	a.onLastDelivery()
	free := a.node.AtLeast(4, 3) // a requeue is no delivery there
	want := exitFailed
	if free {
		want = exitOK
	}

	said := a.act(want, "redrive", "--queue|a.dlq|--queue|a|--all|--dry-run|--accept|low-limit")
	said += a.act(want, "redrive", "--queue|b.dlq|--q|i = 0|--accept|low-limit")

	offered := regexp.MustCompile(`back: headerglass restore (\S+)`).FindAllStringSubmatch(said, -1)
	if (len(offered) == 0) != free || strings.Contains(said, "Nothing was changed") != free {
		a.t.Errorf("a requeue is free: %t, but it said\n%s", free, said)
	}

	for _, match := range offered {
		a.act(exitOK, "restore", match[1])
	}
	a.expectOnly(map[string]int{"a.dlq": 4, "b.dlq": 3, "b": 1})
}

func roomIsShared(a *actingOn) {
	a.service("a", "a.dlq", nil, 8, 0)
	a.service("b", "b.dlq", nil, 7, 0)
	a.queue("small", amqp.Table{"x-max-length": int32(10)})

	said := a.act(exitFailed, "redrive", bothQueues+"|--all|--to|small",
		"In all: 10 messages of 2 queues.", "b.dlq: 5 messages could not go", "In all: 10 messages redriven.")
	a.expectOnly(map[string]int{"small": 10, "b.dlq": 5})

	plan := regexp.MustCompile(`plan-\w+`).FindString(said)
	wantSaid(a.t, asked(a.t, "", "journal", plan, "--journal", a.journal), `Queue: "a.dlq"`, `Queue: "b.dlq"`)
}

func limitHoldsOverAKill(a *actingOn) {
	a.service("a", "a.dlq", nil, 80, 0)
	a.service("b", "b.dlq", nil, 150, 0)
	gate := a.gateAfter(80 + 1)
	a.killWhen("b.dlq", func() bool { return a.waitingIn(a.t, "b") > 0 }, "redrive", "--all|--limit|160|--rate|10|--queue|a.dlq")
	gate.dropAndOpen()

	// Discovery no longer finds the first queue, which is empty. A message in flight at the kill may be sent twice.
	a.act(exitOK, "redrive", "--dead-letters|--all|--limit|160", "The limit includes")
	const inFlight = 20
	if sent := a.waitingIn(a.t, "a") + a.waitingIn(a.t, "b"); sent < 160 || sent > 160+inFlight {
		a.t.Errorf("%d were sent, want 160", sent)
	}

	a.act(exitOK, "redrive", "--dead-letters|--all|--limit|160")
	a.untilWaiting(a.t, "b.dlq", 0)
}
