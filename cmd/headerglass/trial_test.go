package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const tryFive = "--all|--trial|5|--trial-wait|2s"

// Each case waits for the broker's statistics and does little else, so all run at once.
func TestNodeCompatTrials(t *testing.T) {
	t.Parallel()
	var cases sync.WaitGroup
	for name, test := range map[string]func(*actingOn){
		"from a parking queue":   trialFromParking,
		"in a prefetch buffer":   trialInAPrefetchBuffer,
		"after a lost policy":    trialAfterALostPolicy,
		"never empty":            trialOnABusyQueue,
		"the API fails once":     trialAfterAFailedRequest,
		"the API fails at first": trialWithoutABaseline,
		"circling":               trialCirclesInARetryQueue,
		"beside other traffic":   trialBesideOtherTraffic,
		"every target":           trialOfEveryTarget,
		"an equal body arrives":  trialBesideAnEqualBody,
	} {
		cases.Go(func() { t.Run(name, func(t *testing.T) { test(startActing(t, sharedNode.Node(t))) }) })
	}
	cases.Wait()
}

// work consumes a queue on a connection of its own until the test ends.
func (a *actingOn) work(queue string, prefetch int, handle func(*amqp.Channel, amqp.Delivery)) {
	conn, err := amqp.Dial(a.url)
	noError(a.t, err)
	ch, err := conn.Channel()
	noError(a.t, err)
	noError(a.t, ch.Qos(prefetch, 0, false))
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	noError(a.t, err)

	context.AfterFunc(a.t.Context(), func() { _ = conn.Close() })
	go func() {
		for d := range deliveries {
			handle(ch, d)
		}
	}()
}

func acknowledging(_ *amqp.Channel, d amqp.Delivery) { _ = d.Ack(false) }
func rejecting(_ *amqp.Channel, d amqp.Delivery)     { _ = d.Reject(false) }

func trialFromParking(a *actingOn) {
	a.deadLetters(20, nil)
	a.queue("parking", nil)
	a.act(exitOK, "move", "--queue|dlq|--all|--to|parking")
	a.work("orders", 1, rejecting)

	a.act(exitFailed, "redrive", "--queue|parking|"+tryFive, "5 messages of the trial came back")
	a.expectOnly(map[string]int{"parking": 15, "dlq": 5})
}

func trialInAPrefetchBuffer(a *actingOn) {
	a.deadLetters(20, nil)
	a.put("", "orders", 100, 150)
	a.work("orders", 250, func(ch *amqp.Channel, d amqp.Delivery) {
		if d.DeliveryTag <= 10 {
			acknowledging(ch, d)
		}
	})

	a.act(exitIncomplete, "redrive", "--queue|dlq|"+tryFive, "cannot tell", "was not seen to acknowledge")
	a.expectOnly(map[string]int{"dlq": 15})
}

func trialAfterALostPolicy(a *actingOn) {
	policy := func(name string, priority int, definition map[string]any) {
		a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/"+name, map[string]any{"pattern": "^work$", "priority": priority, "definition": definition})
	}
	policy("dlx", 0, map[string]any{"dead-letter-exchange": "", "dead-letter-routing-key": "dlq"})
	a.queue("dlq", nil)
	a.filled("work", nil, 20)
	a.take("work", 20, true)
	a.untilWaiting(a.t, "dlq", 20)
	policy("newer", 1, map[string]any{"max-length": 1000})
	a.work("work", 1, acknowledging)

	a.act(exitOK, "redrive", "--queue|dlq|--all|--dry-run", "A second failure would be dropped (20 messages)")
	a.act(exitIncomplete, "redrive", "--queue|dlq|"+tryFive, "stops before the rest")
	a.expectOnly(map[string]int{"dlq": 15})
}

func trialOnABusyQueue(a *actingOn) {
	a.deadLetters(20, nil)
	a.put("", "orders", 100, 120)
	pace := time.Tick(40 * time.Millisecond)
	a.work("orders", 1, func(ch *amqp.Channel, d amqp.Delivery) {
		<-pace
		_ = ch.Publish("", "orders", false, false, amqp.Publishing{})
		acknowledging(ch, d)
	})

	a.act(exitOK, "redrive", "--queue|dlq|"+tryFive, "were acknowledged", "20 messages redriven.")
	a.untilWaiting(a.t, "dlq", 0)
}

// failStatistics answers 503 about the queue "orders" when fails says so, once the action has begun its journal.
func (a *actingOn) failStatistics(fails func() bool) {
	api, err := url.Parse(a.management)
	noError(a.t, err)
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: api.Scheme, Host: api.Host})

	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		begun, _ := filepath.Glob(filepath.Join(a.journal, "[0-9]*", "*"))
		if len(begun) > 0 && strings.HasSuffix(r.URL.Path, "/orders") && fails() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	a.t.Cleanup(proxy.Close)

	api.Host = proxy.Listener.Addr().String()
	a.management = api.String()
}

func trialAfterAFailedRequest(a *actingOn) {
	a.deadLetters(20, nil)
	a.work("orders", 1, acknowledging)
	var requests atomic.Int64
	a.failStatistics(func() bool { return requests.Add(1) == 1 })

	a.act(exitOK, "redrive", "--queue|dlq|"+tryFive, "were acknowledged", "20 messages redriven.")
	a.untilWaiting(a.t, "orders", 0)
	a.expectOnly(map[string]int{})
}

func trialWithoutABaseline(a *actingOn) {
	a.deadLetters(20, nil)
	var delivered atomic.Bool
	a.work("orders", 250, func(*amqp.Channel, amqp.Delivery) { delivered.Store(true) })
	a.failStatistics(func() bool { return !delivered.Load() })

	a.act(exitIncomplete, "redrive", "--queue|dlq|"+tryFive, "gave no statistics")
	a.expectOnly(map[string]int{"dlq": 15})
}

func trialOfEveryTarget(a *actingOn) {
	a.service("a", "a.dlq", nil, 50, 0)
	a.service("b", "b.dlq", nil, 3, 0)
	a.work("a", 1, acknowledging)
	a.work("b", 1, rejecting)

	a.act(exitFailed, "redrive", bothQueues+"|--all|--trial|1|--trial-wait|2s", "one for each target", "1 message of the trial came back")
	a.expectOnly(map[string]int{"a.dlq": 49, "b.dlq": 3})
}

func trialBesideAnEqualBody(a *actingOn) {
	a.service("a", "a.dlq", nil, 0, 0)
	a.put("", "a", 0, 10, func(m *amqp.Publishing) { m.MessageId = "" })
	a.take("a", 10, true)
	a.untilWaiting(a.t, "a.dlq", 10)
	a.work("a", 1, func(ch *amqp.Channel, d amqp.Delivery) {
		if d.DeliveryTag == 1 {
			_ = ch.Publish("a.x", "a", false, false, amqp.Publishing{Body: d.Body})
		}
		acknowledging(ch, d)
	})

	a.act(exitOK, "redrive", "--queue|a.dlq|"+tryFive, "10 messages redriven.")
	a.untilWaiting(a.t, "a", 0)
	a.expectOnly(map[string]int{"a.dlq": 1})
}

// parkAfterRetries fills "dlq" as a consumer of "orders" would that publishes to the queue "retry" by itself.
func (a *actingOn) parkAfterRetries(n int) {
	a.queue("orders", amqp.Table{"x-queue-type": "quorum", "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	a.queue("retry", amqp.Table{"x-message-ttl": int32(1000), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"})
	a.queue("dlq", nil)
	a.put("", "retry", 0, n)
	a.take("orders", n, true)
	a.untilWaiting(a.t, "dlq", n)
}

func trialCirclesInARetryQueue(a *actingOn) {
	a.parkAfterRetries(20)
	a.work("orders", 10, func(ch *amqp.Channel, d amqp.Delivery) {
		_ = ch.Publish("", "retry", false, false, amqp.Publishing{MessageId: d.MessageId, Body: d.Body})
		acknowledging(ch, d)
	})

	a.act(exitIncomplete, "redrive", "--queue|dlq|"+tryFive, "cannot tell", `Retry queue "retry" held 0 messages before`, "may be among them")
	a.untilWaiting(a.t, "dlq", 15)
}

func trialBesideOtherTraffic(a *actingOn) {
	a.parkAfterRetries(20)
	a.put("", "orders", 100, 101)
	a.work("orders", 10, func(ch *amqp.Channel, d amqp.Delivery) {
		if d.DeliveryTag == 2 {
			_ = ch.Publish("", "retry", false, false, amqp.Publishing{})
		}
		if d.MessageId != "100" {
			acknowledging(ch, d)
		}
	})
	eventual(a.t, "the statistics show the unacked message", func() bool {
		var queue map[string]any
		err := a.node.API(http.MethodGet, "queues/"+a.vhost+"/orders", nil, &queue)
		return err == nil && queue["messages_unacknowledged"] == 1.0
	})

	a.act(exitOK, "redrive", "--queue|dlq|"+tryFive, "They hold 1 unacked, and held 1 before.", `Retry queue "retry"`, "20 messages redriven.")
}
