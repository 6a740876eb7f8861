//go:build unix

package main

import (
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// TestNodeRedrive checks that a redriven message behaves as it did the first time.
func TestNodeRedrive(t *testing.T) {
	t.Parallel()
	tests := map[string]func(*actingOn){
		"parked after a retry queue":     parkedAfterRetryQueue,
		"rejected into parking":          rejectedIntoParking,
		"an expiry outranks guesses":     expiryOutranksGuesses,
		"parked again":                   parkedAgain,
		"inherited in another queue":     inheritedInAnotherQueue,
		"inherited in a shared queue":    inheritedInASharedQueue,
		"inherited with the id":          inheritedWithTheID,
		"poisoned on another topic":      poisonedOnAnotherTopic,
		"a deadline has passed":          deadlineHasPassed,
		"a deadline in the body":         deadlineInTheBody,
		"a deadline after the plan":      deadlinePassesAfterThePlan,
		"forwarded unchanged":            forwardedUnchanged,
		"accepted in the explorer":       inheritedOriginIsAcceptedInTheExplorer,
		"other evidence than inherited":  evidenceOutranksInheritedHeaders,
		"unbound beside an explorer":     unboundBesideAnExplorer,
		"an unbinding is hidden":         unbindingIsHidden,
		"a subscriber is bound midway":   subscriberBoundMidway,
		"a restore without configure":    restoreWithoutConfigure,
		"the original exchange":          originalExchangeWhereItIsSafe,
		"expired and then parked":        expiredAndThenParked,
		"cron gives up on wrappers":      cronGivesUpOnWrappers,
		"narrow permissions":             narrowPermissions,
		"waiting queues are no origin":   waitingQueuesAreNoOrigin,
		"the broker's rejection wins":    rejectionWins,
		"Spring's bindings are followed": springNeedsNoTarget,
		"recorded .NET messages":         recordedDotNet,
		"nested edits and conversions":   nestedEdits,
		"what the broker will change":    brokerWillChange,
		"a trial comes back":             trialComesBack,
		"a trial is not consumed":        trialIsNotConsumed,
		"a trial could not come back":    trialIsBlind,
	}
	for _, kind := range []string{"direct", "topic", "fanout"} {
		for _, key := range []string{"", "dead"} {
			tests[fmt.Sprintf("fails again, %s exchange, key %q", kind, key)] = func(a *actingOn) { failsAgain(a, kind, key) }
		}
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(startActing(t, sharedNode.Node(t)))
		})
	}
}

func withHeaders(headers amqp.Table) func(*amqp.Publishing) {
	return func(m *amqp.Publishing) { m.Headers = headers }
}

// The second dead-letter queue is bound by the work queue's name, as a hidden BCC key would match it.
func failsAgain(a *actingOn, kind, deadLetterKey string) {
	args, bound := amqp.Table{"x-dead-letter-exchange": "dlx"}, "order.created"
	if deadLetterKey != "" {
		args["x-dead-letter-routing-key"], bound = deadLetterKey, deadLetterKey
	}
	a.queue("billing.orders", args)
	a.queue("dlq", nil)
	a.queue("billing.dlq", nil)
	a.queue("subscriber", nil)
	a.exchange("dlx", kind, "dlq", bound)
	if kind != "fanout" {
		a.exchange("dlx", kind, "billing.dlq", "billing.orders")
	}
	a.exchange("shop", "topic", "billing.orders", "order.*", "subscriber", "#")
	a.put("shop", "order.created", 0, 1)
	a.take("subscriber", 1, false)
	for _, api := range []string{"", "|--management|off", ""} {
		if d := a.take("billing.orders", 1, true)[0]; d.RoutingKey != "order.created" {
			a.t.Errorf("the key is %q", d.RoutingKey)
		}
		a.expectOnly(map[string]int{"dlq": 1})
		a.act(exitOK, "redrive", "--queue|dlq|--all"+api, "an exchange of its own", `write permission on "headerglass.to.billing.orders"`)
	}
}

func narrowPermissions(a *actingOn) {
	a.deadLetters(2, nil)
	_, narrow := a.limitedUser("^$", "^$")
	a.act(exitFailed, "redrive", "--queue|dlq|--all|--dry-run"+narrow, "2 messages cannot go: the user lacks write permission on the default exchange")
	name, _ := a.limitedUser("^$", `^amq\.default$`)
	a.node.Do(a.t, http.MethodPut, "permissions/"+a.vhost+"/"+name, map[string]any{"configure": "^$", "write": `^amq\.default$`, "read": "^dlq$"})
	if a.node.AtLeast(4, 3) { // it does not tell this user which queues exist
		narrow += "|--accept|bcc"
	}
	a.act(exitOK, "redrive", "--queue|dlq|--all"+narrow, "the queue's name in BCC", "The better route", "loses the message", "2 messages redriven.")
	a.act(exitOK, "move", "--queue|orders|--all|--to|q|--dry-run", "an exchange of its own")
	a.expectOnly(map[string]int{"orders": 2})
	if a.node.API(http.MethodGet, "exchanges/"+a.vhost+"/headerglass.to.q", nil, nil) == nil {
		a.t.Error("a dry run has declared an exchange")
	}
}

func waitingQueuesAreNoOrigin(a *actingOn) {
	for _, queue := range []string{"work", "subscriber", "parked"} {
		a.queue(queue, nil)
	}
	a.exchange("shop", "topic", "work", "order.*", "subscriber", "order.shared")
	wait := func(queue, key string) {
		a.queue(queue, amqp.Table{"x-message-ttl": 1, "x-dead-letter-exchange": "shop", "x-dead-letter-routing-key": key})
	}
	wait("wait.1", "order.own")
	wait("wait.2", "order.own")
	wait("wait.shared", "order.shared")
	a.put("", "wait.1", 0, 1)
	a.park(a.take("work", 1, false)[0], "", "wait.2")
	a.park(a.take("work", 1, false)[0], "", "parked")
	a.untilWaiting(a.t, "parked", 1)
	a.act(exitFailed, "redrive", "--queue|parked|--all|--management|off", "may be a waiting queue")
	a.act(exitOK, "redrive", "--queue|parked|--all", `to queue "work"`)
	a.expectOnly(map[string]int{"work": 1})

	a.take("work", 1, false)
	a.put("", "wait.shared", 0, 1)
	a.take("subscriber", 1, false)
	a.park(a.take("work", 1, false)[0], "", "parked")
	a.untilWaiting(a.t, "parked", 1)
	a.act(exitFailed, "redrive", "--queue|parked|--all", `several queues ("subscriber", "work")`)

	a.queue("slow", amqp.Table{"x-message-ttl": 300, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"})
	a.put("", "slow", 0, 1)
	a.untilWaiting(a.t, "q", 1)
	a.act(exitFailed, "redrive", "--queue|q|--all", `it expired in queue "slow"`, "whose consumer is down")
	deliveries, err := a.ch.Consume("slow", "", true, false, false, false, nil)
	noError(a.t, err)
	a.act(exitOK, "redrive", "--queue|q|--all", `to queue "slow"`)
	<-deliveries
}

func rejectionWins(a *actingOn) {
	a.queue("payments", nil)
	a.queue("dlq", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	a.put("", "orders", 0, 1, withHeaders(amqp.Table{"NServiceBus.FailedQ": "payments"}))
	a.put("", "orders", 1, 2, withHeaders(amqp.Table{"NServiceBus.FailedQ": "payments", "NServiceBus.TimeOfFailure": "2100-01-01 00:00:00:000000 Z"}))
	a.take("orders", 2, true)
	a.put("", "dlq", 2, 3, withHeaders(amqp.Table{"NServiceBus.FailedQ": "payments"}))
	a.untilWaiting(a.t, "dlq", 3)
	for range 3 { // a rejection in the queue that is being read does not count
		d, _, err := a.ch.Get("dlq", false)
		noError(a.t, err)
		noError(a.t, d.Reject(false))
	}
	a.untilWaiting(a.t, "dlq", 3)
	a.act(exitOK, "redrive", "--queue|dlq|--all")
	a.expectOnly(map[string]int{"orders": 2, "payments": 1})
}

func springNeedsNoTarget(a *actingOn) {
	for _, queue := range []string{"invoices", "orders.billing", "orders.mail"} {
		a.queue(queue, nil)
	}
	a.exchange("shop", "topic", "invoices", "invoice.*", "orders.billing", "order.#", "orders.mail", "order.#")
	a.exchange("errors", "fanout", "q", "")
	for i, m := range [][3]string{{"shop", "invoice.new", "error.invoice.new"}, {"", "invoices", "error.invoices"},
		{"shop", "order.new", "orders.billing"}, {"shop", "order.new", "error.order.new"}} {
		a.put("errors", m[2], i, i+1, withHeaders(amqp.Table{"x-exception-message": "no", "x-original-exchange": m[0], "x-original-routingKey": m[1]}))
	}
	a.untilWaiting(a.t, "q", 4)
	a.act(exitFailed, "redrive", "--queue|q|--all|--dry-run|--management|off", "2 messages cannot go")
	a.act(exitFailed, "redrive", "--queue|q|--all", "3 messages redriven.", "lead to several queues")
	a.expect("invoices", "0 1")
	a.expectOnly(map[string]int{"orders.billing": 1, "q": 1})
}

// The files were recorded from EasyNetQ 8.1, MassTransit 8.5 and Rebus 8.9.
func recordedDotNet(a *actingOn) {
	redriven := func(file, key, origin string, n int) []amqp.Delivery {
		a.queue(origin, nil)
		a.exchange("errors", "fanout", "q", "")
		asked(a.t, "", "publish", "testdata/dotnet/"+file+".jsonl", "--amqp", a.url, "--exchange", "errors", "--yes")
		a.untilWaiting(a.t, "q", n)
		a.act(exitOK, "redrive", "--queue|q|--all")
		all := a.take(origin, n, false)
		for name := range all[0].Headers {
			if strings.HasPrefix(name, "MT-Fault") || name == "rbs2-error-details" {
				a.t.Errorf("%s: it has kept %s", file, name)
			}
		}
		if all[0].RoutingKey != key {
			a.t.Errorf("%s: the key is %q, want %q", file, all[0].RoutingKey, key)
		}
		return all
	}
	for _, form := range []string{"default", "base64"} {
		d := redriven("easynetq-"+form, "enq."+form, "enq."+form, 2)[0]
		want := amqp.Table{"tenant": "acme", "n": int32(7)}
		maps.Copy(want, redrivenOnce("q", "enq."+form))
		if string(d.Body) != `{"Id":1}` || !reflect.DeepEqual(d.Headers, want) || d.Type != "Charge, Enq" {
			a.t.Errorf("%s: %+v", form, d)
		}
	}
	redriven("masstransit", "emea", "mt-billing", 1)
	redriven("rebus", "error", "rebus.billing", 7)
}

func nestedEdits(a *actingOn) {
	a.queue("work", nil)
	for i, retries := range []any{"3", "three", int32(4)} {
		a.put("", "q", i, i+1, withHeaders(amqp.Table{"retries": retries, "laravel": amqp.Table{"attempts": int32(3), "tag": "old"}}))
	}
	a.untilWaiting(a.t, "q", 3)
	a.act(exitFailed, "redrive", `--queue|q|--all|--to|work|--set|retries:int32|--set|"laravel".tag=new|--unset|laravel.tag`,
		`cannot be converted to int32 exactly (#2 "1")`, "No message has the header laravel.tag", "2 messages redriven.")
	want := amqp.Table{"retries": int32(3), "laravel": amqp.Table{"attempts": int32(0), "tag": "new"}}
	maps.Copy(want, redrivenOnce("q", "work"))
	if d := a.expect("work", "0 2")[0]; !reflect.DeepEqual(d.Headers, want) {
		a.t.Errorf("got %v, want %v", d.Headers, want)
	}
}

func brokerWillChange(a *actingOn) {
	a.queue("log", amqp.Table{"x-queue-type": "stream"})
	a.put("", "q", 0, 1, withHeaders(amqp.Table{"lines": []any{"a"}}))
	a.put("", "q", 1, 2, func(m *amqp.Publishing) { m.Type = "amqp-1.0" })
	a.untilWaiting(a.t, "q", 2)
	said := a.act(exitOK, "move", "--queue|q|--all|--to|log|--dry-run|--management|off", "drops headers that are tables or arrays (1 message)")
	if strings.Contains(said, "At least 1 message came from AMQP 1.0. Each loses its subject") != a.node.AtLeast(4, 0) {
		a.t.Error(said)
	}
}

func trialPasses(a *actingOn) {
	a.deadLetters(50, amqp.Table{"x-queue-type": "quorum"})
	handled := a.consumeOrders(func(string) bool { return false })
	a.act(exitOK, "redrive", "--queue|dlq|--q|i >= 3|--trial|5|--trial-wait|2s", "Trial: 5 messages first", "were acknowledged", "47 messages redriven.")
	eventually.Equal(a.t, hangTimeout, "all are handled", handled.Load, 47)
	a.expect("dlq", "0 1 2")
}

func trialComesBack(a *actingOn) {
	for i, dlq := range []amqp.Table{nil, {"x-queue-type": "quorum"}} {
		a.deadLetters(20, dlq)
		stop := a.work("orders", 0, func(ch *amqp.Channel, d amqp.Delivery) {
			if d.MessageId == "15" {
				rejecting(ch, d)
			} else {
				acknowledging(ch, d)
			}
		})
		a.act(exitFailed, "redrive", "--queue|dlq|--all|--trial|2|--trial-wait|4s",
			`1 message of the trial came back: rejected (#16 "15")`, "2 messages redriven.", "the rest was not sent")
		stop()
		a.expect("dlq", "0 1 2 3 4 6 7 8 9 10 11 12 13 14 16 17 18 19 15")
		if i == 0 {
			_, err := a.ch.QueueDelete("dlq", false, false, false)
			noError(a.t, err)
		}
	}
}

func trialIsNotConsumed(a *actingOn) {
	a.deadLetters(10, nil)
	a.act(exitIncomplete, "redrive", "--queue|dlq|--all|--trial|3|--trial-wait|500ms", `Nobody was seen to consume the trial's messages from queue "orders"`)
	a.expectOnly(map[string]int{"orders": 3, "dlq": 7})
}

func trialIsBlind(a *actingOn) {
	a.queue("orders", nil)
	a.consumeOrders(func(string) bool { return true })
	a.filled("dlq", nil, 10)
	a.act(exitIncomplete, "redrive", "--queue|dlq|--all|--to|orders|--trial|2|--trial-wait|2s|--management|off",
		"is known to bring failures here. The trial therefore stops before the rest.", "2 messages redriven.")
	a.expectOnly(map[string]int{"dlq": 8})

	a.put("", "q", 0, 1, withHeaders(amqp.Table{"NServiceBus.FailedQ": "orders", "NServiceBus.Retries": "3"}))
	a.untilWaiting(a.t, "q", 1)
	a.act(exitOK, "redrive", "--queue|q|--all|--trial|1|--dry-run", fmt.Sprint("its retries took ", time.Minute))
}

// Each case waits for the broker's statistics and does little else, so all run at once.
func TestNodeCompatTrials(t *testing.T) {
	t.Parallel()
	runAtOnce(t, map[string]func(*actingOn){
		"passes":                 trialPasses,
		"after a deadline":       deadlinePassesBeforeTheTrial,
		"from a parking queue":   trialFromParking,
		"in a prefetch buffer":   trialInAPrefetchBuffer,
		"unseen without the API": trialWithoutTheAPI,
		"back without the API":   trialComesBackWithoutTheAPI,
		"after a lost policy":    trialAfterALostPolicy,
		"never empty":            trialOnABusyQueue,
		"the API fails once":     trialAfterAFailedRequest,
		"the API fails at first": trialWithoutABaseline,
		"circling":               trialCirclesInARetryQueue,
		"beside other traffic":   trialBesideOtherTraffic,
		"every target":           trialOfEveryTarget,
		"an equal body arrives":  trialBesideAnEqualBody,
		"the rest of one queue":  trialOffersTheRest,
		"the rest of two queues": trialOffersTheRestOfSeveral,
		"no rest":                trialLeavesNoRest,
	})
}
