package main

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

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
				"user IS NULL AND $exchange = shop AND $routing_key = order.placed": 9,
				"$queue = audit": 3,
				"$received BETWEEN '2027-01-05 15:59:30' AND '2027-01-05 15:59:34'": 3,
				"$sent < '2027-01-05 15:59:30'":                                     3,
			} {
				if got := asked(t, "", "query", file, "--count", "-q", filter); got != fmt.Sprintln(want) {
					t.Errorf("%s as %s: %s: got %s, want %d", log, filepath.Ext(file), filter, got, want)
				}
			}
		}
		for _, file := range withExports(t, log)[:4] { // Parquet has no wrapper
			for filter, want := range map[string]int{
				"$trace.user = guest": 9, "$trace.routed_queues = audit AND tenant = acme": 2, "$trace.queue = audit": 3,
			} {
				if got := asked(t, "", "query", file, "--count", "-q", filter); got != fmt.Sprintln(want) {
					t.Errorf("%s as %s: %s: got %s, want %d", log, filepath.Ext(file), filter, got, want)
				}
			}
		}
		wantSaid(t, asked(t, "", "query", log, "--format", "table", "--cols", "$method,$trace.routing_keys"), "publish  [order.placed]")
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
	for _, file := range append(withExports(t, log), withExports(t, log, "-q", "$trace.routed_queues")[1]) {
		asked(t, "", "publish", "--amqp", a.url, "--exchange", "shop", "--yes", file)
		expectOrders(file)
		a.publishTo(exitOK, "orders", file)
		expectOrders(file)
	}

	a.publishTo(exitOK, "orders", log+"|--direction|delivered", "leaves out 3 messages")
	expectOrders(log)
}

func TestNodePublishSendsEachMessageOfARelaysLakeOnce(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("earlier", nil, 1)
	a.queue("orders", nil)
	a.exchange("shop", "topic", "orders", "order.#")

	node, err := url.Parse(a.url)
	noError(t, err)
	relay := startChild(t, nil, "relay", "--listen", "127.0.0.1:0", "--listen-amqp", "127.0.0.1:0", "--amqp", "amqp://"+node.Host, "--lake", a.dir)
	node.Host, _, _ = strings.Cut(relay.site, " ")
	conn, err := amqp.Dial(node.String())
	noError(t, err)
	direct := a.ch
	a.ch, err = conn.Channel()
	noError(t, err)

	a.expect("earlier", "0") // the lake begins with a delivery
	a.put("shop", "order.placed", 0, 3)
	a.put("shop", "order.placed", 2, 3) // the same bytes again are another publication
	a.expect("orders", "0 1 2 2")
	noError(t, conn.Close())
	a.ch = direct
	relay.end(t)

	files, err := filepath.Glob(filepath.Join(a.dir, "source=*", "*", "*", "*.parquet"))
	noError(t, err)
	plan, _ := a.ask(exitOK, append([]string{"publish", "--exchange", "shop", "--yes"}, files...)...)
	wantSaid(t, plan, "5 delivered messages skipped")
	a.expect("orders", "0 1 2 2")
	a.expectOnly(map[string]int{})
}

func TestNodeCompatPublishSendsEachMessageOfASavedFirehoseOnce(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	for _, queue := range []string{"firehose", "orders", "audit", "replayed", "empty"} {
		a.queue(queue, nil)
	}
	a.exchange("shop", "topic", "orders", "order.#", "audit", "#")
	a.exchange("staging", "topic", "replayed", "order.placed")
	for _, key := range []string{"publish.shop", "deliver.orders", "deliver.audit"} {
		noError(t, a.ch.QueueBind("firehose", key, "amq.rabbitmq.trace", false, nil))
	}
	a.filled("dlq", nil, 2)
	a.startTracing(t)
	a.put("shop", "order.placed", 0, 3, func(m *amqp.Publishing) { m.Timestamp = time.Unix(time.Now().UnixMilli(), 0) })
	a.expect("orders", "0 1 2")
	a.expect("audit", "0 1 2")
	a.untilWaiting(t, "firehose", 9)

	several := a.saveAndPurge("several.jsonl", map[string]int{"firehose": 9, "dlq": 2}, "firehose", "dlq", "empty")
	alone := filepath.Join(a.dir, "firehose.jsonl")
	asked(t, "", "export", several, "-q", "$queue = firehose", "--out", alone)

	expectOrders := func(queue string) {
		for i, d := range a.expect(queue, "0 1 2") {
			if d.RoutingKey != "order.placed" || d.MessageId != fmt.Sprint(i) || len(d.Headers) != 1 || fmt.Sprint(d.Headers["i"]) != d.MessageId {
				t.Errorf("got %s with %v under %q, want order %d as it was published", d.MessageId, d.Headers, d.RoutingKey, i)
			}
		}
	}
	for _, file := range withExports(t, alone) {
		plan, _ := a.ask(exitOK, "publish", "--exchange", "staging", "--yes", file)
		wantSaid(t, plan, "6 delivered messages skipped", "3 messages with a timestamp that the firehose may have cut")
		expectOrders("replayed")
	}
	api := "|--management|" + a.management
	a.publishTo(exitOK, "replayed", alone+api)
	expectOrders("replayed")

	a.publishTo(exitOK, "empty", several+api, "Nothing was published")
	a.publishTo(exitOK, "dlq", several+api)
	a.expect("dlq", "0 1")
	for _, file := range []string{alone, several} {
		a.publishTo(exitOK, "firehose", file+api)
		for _, d := range a.take("firehose", 9, false) {
			if d.Headers["exchange_name"] != "shop" {
				t.Errorf("got the headers %v, want the wrapper back in its own queue", d.Headers)
			}
		}
	}

	a.publishTo(exitOK, "orders", alone+api+"|--direction|delivered", "leaves out 3 messages")
	expectOrders("orders")
	a.expectOnly(map[string]int{"firehose": 3}) // the traces of those last deliveries
}

// RabbitMQ 4.2 wrote this log. Each message's id is the timestamp that it was published with.
func TestATracingLogsCutTimestampTellsNoTime(t *testing.T) {
	t.Parallel()
	for _, file := range withExports(t, "testdata/tracing/timestamps.jsonl") {
		for filter, want := range map[string]int{
			"$time BETWEEN '2027-01-08 19:29:43' AND '2027-01-08 19:29:44'":             3,
			"$time = ($received) AND $message_id IN ('1799436583356', '1796126000000')": 2,
			"EXISTS($sent)": 1,
		} {
			if got := asked(t, "", "query", file, "--count", "-q", filter); got != fmt.Sprintln(want) {
				t.Errorf("as %s: %s: got %s, want %d", filepath.Ext(file), filter, got, want)
			}
		}
	}
}
