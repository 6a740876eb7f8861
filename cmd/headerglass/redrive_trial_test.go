package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

const tryFive = "--all|--trial|5|--trial-wait|2s"

func TestNodeCompatTrialsUnderDelayedRetry(t *testing.T) {
	t.Parallel()
	if a := startActing(t, sharedNode.Node(t)); !a.node.AtLeast(4, 3) {
		if a.node.API(http.MethodPut, "policies/"+a.vhost+"/retry", delayedRetryPolicy(), nil) == nil {
			t.Error("this broker accepts a delayed retry, so the trials must run on it")
		}
		return
	}

	runAtOnce(t, map[string]func(*actingOn){
		"by an argument":          trialDelayedByArgument,
		"by a policy":             trialDelayedByPolicy,
		"beside delayed messages": trialBesideDelayedMessages,
		"without the API":         trialDelayedWithoutTheAPI,
	})
}

func runAtOnce(t *testing.T, tests map[string]func(*actingOn)) {
	var cases sync.WaitGroup
	for name, test := range tests {
		cases.Go(func() { t.Run(name, func(t *testing.T) { test(startActing(t, sharedNode.Node(t))) }) })
	}
	cases.Wait()
}

func rejecting(_ *amqp.Channel, d amqp.Delivery) { _ = d.Reject(false) }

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

func trialWithoutTheAPI(a *actingOn) {
	const flags = "--queue|dlq|--management|off|" + tryFive
	a.deadLetters(20, nil)
	stop := a.work("orders", 250, func(*amqp.Channel, amqp.Delivery) {})

	a.act(exitIncomplete, "redrive", flags, "stops before the rest", "cannot tell", "were taken, and none came back", "the other 15")
	a.expectOnly(map[string]int{"dlq": 15})
	out := a.act(exitIncomplete, "redrive", flags, "cannot tell", "the other 10")
	a.expectOnly(map[string]int{"dlq": 10})

	a.runOffered(strings.ReplaceAll(out, passwordPlaceholder, rabbittest.Password), nil, "10 messages redriven.")
	stop()
	a.expectOnly(map[string]int{"orders": 20})
	a.expect("orders", "2 6 10 14 18 1 5 9 13 17 0 3 4 7 8 11 12 15 16 19")
}

func trialComesBackWithoutTheAPI(a *actingOn) {
	a.deadLetters(20, nil)
	a.work("orders", 1, rejecting)

	a.act(exitFailed, "redrive", "--queue|dlq|--management|off|"+tryFive, "5 messages of the trial came back")
	a.expectOnly(map[string]int{"dlq": 20})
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

	a.act(exitOK, "redrive", "--queue|dlq|"+tryFive, "may still hold these", "20 messages redriven.")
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

// runOffered has a shell split the command in the last line of out, and runs it.
func (a *actingOn) runOffered(out string, env environment, says string) {
	a.t.Helper()
	_, command, found := strings.Cut(out, "\n  headerglass ")
	if !found || strings.Contains(out, "Run it again") {
		a.t.Fatalf("got no command for the rest:\n%s", out)
	}
	words, err := exec.CommandContext(a.t.Context(), "sh", "-c", `printf '%s\n' `+command).Output() // #nosec G204 -- the command under test
	noError(a.t, err)

	code, out, errs := runCLIWith(a.t, env, "", strings.Split(strings.TrimSpace(string(words)), "\n")...)
	if code != exitOK || !strings.Contains(out, says) || strings.Contains(out, "Trial:") {
		a.t.Fatalf("%s: exit code %d, want 0 and %q:\n%s%s", command, code, says, out, errs)
	}
}

// Nobody consumes during the trial, and its messages fail afterwards.
func trialOffersTheRest(a *actingOn) {
	const target = "it's $(a) queue"
	a.deadLetters(12, nil)
	a.queue(target, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	file := writeFile(a.t, filepath.Join(a.t.TempDir(), "the url"), a.url)
	env := environment{"HEADERGLASS_JOURNAL=" + a.journal}

	code, out, errs := runCLIWith(a.t, env, "", "redrive", "--amqp", "@"+file, "--management", "off", "--queue", "dlq", "--to", target,
		"-q", `"i" >= 2 AND "i" <> "http://x"`, "--set", "note=a  b", "--trial=2", "--trial-wait", "200ms", "--yes")
	if code != exitIncomplete || !strings.Contains(out, "the other 8") || !strings.Contains(out, "the same HEADERGLASS_JOURNAL") {
		a.t.Fatalf("exit code %d, want a trial that leaves 8:\n%s%s", code, out, errs)
	}
	a.take(target, 2, true)
	a.untilWaiting(a.t, "dlq", 12)

	a.runOffered(out, env, "8 messages redriven.")
	a.expect("dlq", "0 1 4 9")
	for _, d := range a.expect(target, "2 3 5 6 7 8 10 11") {
		if got := d.Headers["note"]; got != "a  b" {
			a.t.Errorf("message %s has the note %q, want that of --set", d.Body, got)
		}
	}
}

func trialOffersTheRestOfSeveral(a *actingOn) {
	a.service("a", "a.dlq", nil, 10, 0)
	a.service("b", "b.dlq", nil, 10, 0)

	out := a.act(exitIncomplete, "redrive", bothQueues+"|--all|--limit|16|--trial|4|--trial-wait|200ms", "Put your password", "also matches that arrive")
	if strings.Contains(out, ":"+rabbittest.Password+"@") {
		a.t.Errorf("got a password:\n%s", out)
	}
	a.runOffered(strings.ReplaceAll(out, passwordPlaceholder, rabbittest.Password), nil, "In all: 12 messages redriven.")
	a.expectOnly(map[string]int{"a": 10, "b": 6, "b.dlq": 4})
}

func trialLeavesNoRest(a *actingOn) {
	a.deadLetters(3, nil)
	out := a.act(exitIncomplete, "redrive", "--queue|dlq|--all|--trial|5|--trial-wait|200ms|--management|off", "No other message was planned.")
	if strings.Contains(out, "headerglass redrive") {
		a.t.Errorf("got a command, want none:\n%s", out)
	}
}

func delayedRetryPolicy() map[string]any {
	return map[string]any{"pattern": "^orders$", "definition": map[string]any{"delayed-retry-type": "all", "delayed-retry-min": 600_000}}
}

// delayingQueue fills "dlq" from the quorum queue "orders", which delays its retries for longer than a test takes.
func (a *actingOn) delayingQueue(byPolicy bool) {
	args := amqp.Table{"x-queue-type": "quorum", "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"}
	if byPolicy {
		a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/retry", delayedRetryPolicy())
	} else {
		args["x-delayed-retry-type"] = "failed"
		args["x-delayed-retry-min"] = int32(600_000)
	}
	a.queue("dlq", nil)
	a.filled("orders", args, 20)
	a.take("orders", 20, true)
	a.untilWaiting(a.t, "dlq", 20)
}

// requeueRedriven also makes other traffic, whose acknowledgements could pass for those of the trial.
func requeueRedriven(ch *amqp.Channel, d amqp.Delivery) {
	if d.Headers["x-headerglass-redrives"] == nil {
		acknowledging(ch, d)
		return
	}
	_ = ch.Publish("", "orders", false, false, amqp.Publishing{})
	_ = d.Reject(true)
}

func trialDelayedByArgument(a *actingOn) { trialIsDelayed(a, false) }
func trialDelayedByPolicy(a *actingOn)   { trialIsDelayed(a, true) }

func trialIsDelayed(a *actingOn, byPolicy bool) {
	a.delayingQueue(byPolicy)
	a.work("orders", 10, requeueRedriven)

	a.act(exitIncomplete, "redrive", "--queue|dlq|"+tryFive, "cannot tell", "delays 5 messages for a retry, and delayed 0 before")
	a.untilWaiting(a.t, "dlq", 15)
}

func trialBesideDelayedMessages(a *actingOn) {
	a.delayingQueue(true)
	a.put("", "orders", 100, 108)
	a.work("orders", 10, func(ch *amqp.Channel, d amqp.Delivery) {
		if d.DeliveryTag <= 8 {
			_ = d.Nack(false, true)
		} else {
			acknowledging(ch, d)
		}
	})
	eventual(a.t, "the statistics show the delayed messages", func() bool {
		var queue map[string]any
		err := a.node.API(http.MethodGet, "queues/"+a.vhost+"/orders", nil, &queue)
		return err == nil && queue["messages_delayed"] == 8.0
	})

	a.act(exitOK, "redrive", "--queue|dlq|"+tryFive, "delays 8 messages for a retry, and delayed 8 before", "20 messages redriven.")
}

func trialDelayedWithoutTheAPI(a *actingOn) {
	const flags = "--queue|dlq|--management|off|" + tryFive
	a.delayingQueue(false)
	a.work("orders", 10, requeueRedriven)
	a.act(exitIncomplete, "redrive", flags, "cannot tell", "hides requeued messages")
	a.untilWaiting(a.t, "dlq", 15)

	for _, kind := range []string{"quorum", "classic"} {
		a.queue(kind, amqp.Table{"x-queue-type": kind, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
		a.work(kind, 10, acknowledging)
		out := a.act(exitIncomplete, "redrive", flags+"|--limit|6|--to|"+kind, "cannot tell", "5 messages redriven.")
		if got, want := strings.Contains(out, "as a policy can set"), kind == "quorum"; got != want {
			a.t.Errorf("%s queue: naming a possible delay is %t, want %t:\n%s", kind, got, want, out)
		}
	}
}
