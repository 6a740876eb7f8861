package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// holdAll subscribes to a queue with a consumer tag, and holds its n messages until release is called.
func (a *actingOn) holdAll(queue, tag string, n int) (release func()) {
	conn, err := amqp.Dial(a.url)
	noError(a.t, err)
	release = func() { _ = conn.Close() }
	a.t.Cleanup(release)

	ch, err := conn.Channel()
	noError(a.t, err)
	deliveries, err := ch.Consume(queue, tag, false, false, false, false, nil)
	noError(a.t, err)
	for range n {
		<-deliveries
	}
	return release
}

func TestNodeDeadLettersBesideAConsumer(t *testing.T) {
	t.Parallel()
	const n = 20
	for name, tc := range map[string]struct {
		queue, tag string
		leaves     bool
		code       int
		count      string
		says       string
	}{
		"an explorer's pass ends":      {"orders.dlq", "headerglass", true, exitOK, "20\n", ""},
		"the same, found by wiring":    {"aside", "headerglass", true, exitOK, "20\n", ""},
		"an explorer holds on":         {"aside", "headerglass", false, exitIncomplete, "0\n", `another headerglass holds the messages of "aside"`},
		"an application is a consumer": {"orders.dlq", "worker", false, exitOK, "0\n", `Queue "orders.dlq" has a consumer, so it is skipped`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.queue(tc.queue, nil)
			a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": tc.queue})
			a.put("", "orders", 0, n)
			a.take("orders", n, true)

			hold := func() {
				a.untilWaiting(t, tc.queue, n)
				release := a.holdAll(tc.queue, tc.tag, n)
				if tc.leaves {
					time.AfterFunc(time.Second, release)
				}
			}

			hold()
			if !tc.leaves {
				eventual(t, "the statistics list the consumer", func() bool {
					var listed []any
					noError(t, a.node.API(http.MethodGet, "consumers/"+a.vhost, nil, &listed))
					return strings.Contains(fmt.Sprint(listed), "consumer_tag:"+tc.tag)
				})
			}
			code, out, errs := runCLI(t, "", "query", "--amqp", a.url, "--management", a.management, "--dead-letters", "--count")
			if code != tc.code || out != tc.count || !strings.Contains(errs, tc.says) {
				t.Errorf("exit code %d, want %d, %q and %q:\n%s%s", code, tc.code, tc.count, tc.says, out, errs)
			}

			redriven := 0
			if tc.leaves {
				hold()
				redriven = n
			}
			a.act(tc.code, "redrive", "--dead-letters|--all", tc.says)
			a.untilWaiting(t, "orders", redriven)
		})
	}
}
