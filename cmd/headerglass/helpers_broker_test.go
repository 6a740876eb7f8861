package main

import (
	"fmt"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/eventually"
)

func deadLetterQueueKinds() map[string]amqp.Table {
	return map[string]amqp.Table{"classic": nil, "quorum": {"x-queue-type": "quorum"}}
}

// fill declares a durable queue and publishes n messages to it.
func (p *publishing) fill(t *testing.T, queue string, autoDelete bool, args amqp.Table, n int) {
	t.Helper()
	if _, err := p.ch.QueueDeclare(queue, true, autoDelete, false, false, args); err != nil {
		t.Fatal(err)
	}
	for i := range n {
		if err := p.ch.Publish("", queue, false, false, amqp.Publishing{Headers: amqp.Table{"i": i}}); err != nil {
			t.Fatal(err)
		}
	}
	if args["x-queue-type"] != "stream" {
		p.untilWaiting(t, queue, n)
	}
}

func (p *publishing) untilWaiting(t *testing.T, queue string, n int) {
	t.Helper()
	eventually.Equal(t, hangTimeout, "the count of "+queue, func() int { return p.waitingIn(t, queue) }, n)
}

// startTracing switches the firehose on in the test's virtual host.
func (p *publishing) startTracing(t *testing.T) {
	t.Helper()
	parsed, err := url.Parse(p.url)
	noError(t, err)
	sharedNode.Node(t).TraceOn(t, parsed.Path[1:])
}

// ordersBroker returns a broker with n messages in the queue "orders".
func ordersBroker(t *testing.T, n int) *demoserver.Server {
	t.Helper()
	broker, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{})
	noError(t, err)
	t.Cleanup(func() { noError(t, broker.Close()) })
	broker.Declare("orders")
	broker.DeclareExchange("amq.topic", "topic")
	for i := range n {
		noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{Body: fmt.Append(nil, "new ", i)}))
	}
	return broker
}

// brokerWithOneDeadLetter returns the URLs of a built-in broker and of its management API.
func brokerWithOneDeadLetter(t *testing.T) (address, management string) {
	t.Helper()
	server, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Username: "al", Password: "hunter2"})
	noError(t, err)
	t.Cleanup(func() { _ = server.Close() })

	server.Declare("orders")
	server.Declare("orders.dlq")
	server.ListDeadLetterQueue("orders", "orders.dlq")
	noError(t, server.Publish(t.Context(), "orders.dlq", demoserver.Message{Header: wire.AppendContentHeaderPayload(nil, 0)}))

	api := httptest.NewServer(server.Management())
	t.Cleanup(api.Close)
	return "amqp://al:hunter2@" + server.Addr().String(), api.URL
}

// numbered returns the distinct numbers that a pattern captures, in order.
func numbered(pattern, text string) (count int, numbers []int) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		n, _ := strconv.Atoi(match[1])
		numbers = append(numbers, n)
	}
	slices.Sort(numbers)
	numbers = slices.Compact(numbers)
	return len(numbers), numbers
}

// ownChannel opens a connection and a channel for a helper that sends from another goroutine. amqp091-go may put the
// frame of a call, such as Cancel, between those of a publish on the same channel, which closes the connection.
func (p *publishing) ownChannel(t *testing.T) *amqp.Channel {
	t.Helper()
	conn, err := amqp.Dial(p.url)
	noError(t, err)
	t.Cleanup(func() { _ = conn.Close() })

	ch, err := conn.Channel()
	noError(t, err)
	return ch
}
