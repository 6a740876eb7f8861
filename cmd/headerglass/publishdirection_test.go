package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// tracingLogs were written by the plugin rabbitmq_tracing. Each has three orders, which the exchange shop has routed to
// the queues orders and audit, and their six deliveries.
func tracingLogs() []string {
	return []string{"testdata/tracing/rabbitmq-4.2.jsonl", "testdata/tracing/rabbitmq-3.10.jsonl"}
}

// withExports returns a file, and an export of it in each format that can be opened.
func withExports(t *testing.T, file string, flags ...string) []string {
	t.Helper()
	files := []string{file}
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		files = append(files, filepath.Join(t.TempDir(), "saved."+format))
		asked(t, "", append([]string{"export", file, "--out", files[len(files)-1]}, flags...)...)
	}
	return files
}

func TestATracingLogKeepsItsTimesUsersAndQueues(t *testing.T) {
	t.Parallel()
	for _, log := range tracingLogs() {
		for _, file := range withExports(t, log) {
			for filter, want := range map[string]int{
				"user = guest AND $exchange = shop AND $routing_key = order.placed": 9,
				"routed_queues = audit AND tenant = acme":                           2,
				"queue = audit AND $queue = audit":                                  3,
				"$received BETWEEN '2027-01-05 15:59:30' AND '2027-01-05 15:59:34'": 3,
				"$sent < '2027-01-05 15:59:30'":                                     3,
			} {
				if got := asked(t, "", "query", file, "--count", "-q", filter); got != fmt.Sprintln(want) {
					t.Errorf("%s as %s: %s: got %s, want %d", log, filepath.Ext(file), filter, got, want)
				}
			}
		}
		wantSaid(t, asked(t, "", "query", log, "--format", "table", "--cols", "$method,routing_keys"), "publish  [order.placed]")
	}
}

func TestNodePublishSendsEachMessageOfATracingLogOnce(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("orders", nil)
	a.exchange("shop", "topic", "orders", "order.#")
	expectOrders := func(file string) {
		for i, d := range a.take("orders", 3, false) {
			if want := fmt.Sprintf(`{"order": %d}`, i+1); string(d.Body) != want {
				t.Errorf("%s: got %s, want %s", file, d.Body, want)
			}
			want := amqp.Table{"retries": int32(i), "tenant": []string{"acme", "globex"}[i%2]} // #nosec G115 -- small
			if fmt.Sprint(d.Headers) != fmt.Sprint(want) || d.MessageId != fmt.Sprint("m-", i+1) || d.RoutingKey != "order.placed" {
				t.Errorf("%s: got %s with %v under %q, want the headers %v", file, d.MessageId, d.Headers, d.RoutingKey, want)
			}
		}
	}

	log := tracingLogs()[0]
	for _, file := range append(withExports(t, log), withExports(t, log, "-q", "routed_queues")[1]) {
		asked(t, "", "publish", "--amqp", a.url, "--exchange", "shop", "--yes", file)
		expectOrders(file)
		a.publishTo(exitOK, "orders", file)
		expectOrders(file)
	}

	a.publishTo(exitOK, "orders", log+"|--direction|delivered", "leaves out 3 messages")
	expectOrders(log)
}

func TestNodePublishSaysThatASavedFirehoseHasWrappers(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("firehose", nil)
	a.queue("orders", nil)
	noError(t, a.ch.QueueBind("firehose", "publish.", "amq.rabbitmq.trace", false, nil))
	noError(t, a.ch.QueueBind("firehose", "deliver.orders", "amq.rabbitmq.trace", false, nil))
	a.startTracing(t)
	a.put("", "orders", 0, 3)
	a.expect("orders", "0 1 2")
	a.untilWaiting(t, "firehose", 6)

	file := a.saveAndPurge("firehose.jsonl", map[string]int{"firehose": 6}, "firehose")
	plan := asked(t, "", "publish", "--exchange", "shop", "--dry-run", file)
	if !strings.Contains(plan, "6 wrappers of RabbitMQ's firehose, for 3 publications and 3 deliveries") {
		t.Errorf("the plan does not name the wrappers:\n%s", plan)
	}
}
