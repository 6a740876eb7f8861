package main

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// actingOn is a virtual host with a journal.
type actingOn struct {
	*publishing
	t              *testing.T
	node           *rabbittest.Node
	vhost, journal string
}

func startActing(t *testing.T, node *rabbittest.Node) *actingOn {
	p := startPublishingOn(t, node)
	parsed, err := url.Parse(p.url)
	noError(t, err)
	return &actingOn{p, t, node, parsed.Path[1:], filepath.Join(t.TempDir(), "journal")}
}

func (a *actingOn) args(command string, flags ...string) []string {
	return append([]string{
		command, "--amqp", a.url, "--management", a.management, "--journal", a.journal, "--accept", "redelivery-count",
	}, flags...)
}

// act runs a command with --yes, and checks its exit code and its output.
func (a *actingOn) act(want int, command, flags string, says ...string) string {
	a.t.Helper()
	code, out, errs := runCLI(a.t, "", a.args(command, append(strings.Split(flags, "|"), "--yes")...)...)
	if code != want || slices.ContainsFunc(says, func(s string) bool { return !strings.Contains(out+errs, s) }) {
		a.t.Fatalf("%s %s: exit code %d, want %d and %q:\n%s%s", command, flags, code, want, says, out, errs)
	}
	return out
}

func (a *actingOn) ask(want int, args ...string) (out, errs string) {
	a.t.Helper()
	code, out, errs := runCLI(a.t, "", append(args, "--amqp", a.url, "--management", a.management)...)
	if code != want {
		a.t.Fatalf("%q: exit code %d, want %d:\n%s%s", args, code, want, out, errs)
	}
	return out, errs
}

func (a *actingOn) queue(name string, args amqp.Table) { a.fill(a.t, name, false, args, 0) }

func (a *actingOn) exchange(name, kind string, bindings ...string) {
	noError(a.t, a.ch.ExchangeDeclare(name, kind, true, false, false, false, nil))
	for queueAndKey := range slices.Chunk(bindings, 2) {
		noError(a.t, a.ch.QueueBind(queueAndKey[0], queueAndKey[1], name, false, nil))
	}
}

func (a *actingOn) boundQueue(queue, kind, exchange, key string, args amqp.Table) {
	noError(a.t, a.ch.ExchangeDeclare(exchange, kind, true, false, false, false, nil))
	a.queue(queue, args)
	noError(a.t, a.ch.QueueBind(queue, key, exchange, false, nil))
}

// put publishes persistent messages with the ids from to to-1.
func (a *actingOn) put(exchange, key string, from, to int, change ...func(*amqp.Publishing)) {
	for i := from; i < to; i++ {
		m := amqp.Publishing{MessageId: fmt.Sprint(i), DeliveryMode: amqp.Persistent, Headers: amqp.Table{"i": int32(i)}, Body: fmt.Append(nil, i)} // #nosec G115 -- small
		for _, f := range change {
			f(&m)
		}
		noError(a.t, a.ch.Publish(exchange, key, false, false, m))
	}
}

// take removes the messages of a queue that has n, or with reject has the broker dead-letter them.
func (a *actingOn) take(queue string, n int, reject bool) (all []amqp.Delivery) {
	a.t.Helper()
	a.untilWaiting(a.t, queue, n)
	if n == 0 {
		return nil
	}
	noError(a.t, a.ch.Qos(1000, 0, false))
	deliveries, err := a.ch.Consume(queue, "take", false, false, false, false, nil)
	noError(a.t, err)
	for range n {
		d := <-deliveries
		all = append(all, d)
		if reject {
			noError(a.t, d.Reject(false))
		} else {
			noError(a.t, d.Ack(false))
		}
	}
	noError(a.t, a.ch.Cancel("take", false))
	return all
}

// expect empties a queue, and compares its bodies in their order.
func (a *actingOn) expect(queue, bodies string) []amqp.Delivery {
	a.t.Helper()
	var got []string
	all := a.take(queue, len(strings.Fields(bodies)), false)
	for _, d := range all {
		got = append(got, string(d.Body))
	}
	if strings.Join(got, " ") != bodies {
		a.t.Errorf("%s has %.2000s, want %.2000s", queue, strings.Join(got, " "), bodies)
	}
	return all
}

const copyPrefix = "headerglass.copy."

// isCopyName is true of an explorer's temporary queues and exchanges.
func isCopyName(name string) bool {
	return strings.HasPrefix(name, "amq.gen-") || strings.HasPrefix(name, copyPrefix)
}

// depths returns the queues of the virtual host that have messages.
func (a *actingOn) depths() map[string]int {
	var queues []struct{ Name string }
	noError(a.t, a.node.API(http.MethodGet, "queues/"+a.vhost+"?disable_stats=true", nil, &queues))
	all := map[string]int{}
	for _, q := range queues {
		if isCopyName(q.Name) {
			continue
		}
		if n := a.waitingIn(a.t, q.Name); n > 0 {
			all[q.Name] = n
		}
	}
	return all
}

func (a *actingOn) expectOnly(want map[string]int) {
	a.t.Helper()
	for queue, n := range want {
		a.untilWaiting(a.t, queue, n)
	}
	if got := a.depths(); !maps.Equal(got, want) {
		a.t.Fatalf("the queues have %v, want %v", got, want)
	}
}

// filled declares a queue with the messages 0 to n-1.
func (a *actingOn) filled(queue string, args amqp.Table, n int, change ...func(*amqp.Publishing)) {
	a.queue(queue, args)
	a.put("", queue, 0, n, change...)
	a.untilWaiting(a.t, queue, n)
}

// deadLetters rejects n messages in "orders", which has another subscriber and a direct dead-letter exchange.
func (a *actingOn) deadLetters(n int, dlq amqp.Table) {
	noError(a.t, a.ch.ExchangeDeclare("shop", "topic", true, false, false, false, nil))
	noError(a.t, a.ch.ExchangeDeclare("dlx", "direct", true, false, false, false, nil))
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.queue("audit", nil)
	a.queue("dlq", dlq)
	for _, b := range [][3]string{{"orders", "order.*", "shop"}, {"audit", "#", "shop"}, {"dlq", "order.placed", "dlx"}} {
		noError(a.t, a.ch.QueueBind(b[0], b[1], b[2], false, nil))
	}
	a.put("shop", "order.placed", 0, n, func(m *amqp.Publishing) {
		m.Headers["small"] = int16(-2)
		m.Headers["raw"] = []byte{0, 0xff}
		m.Headers["retries"] = int8(5)
	})
	a.take("audit", n, false)
	a.take("orders", n, true)
	a.untilWaiting(a.t, "dlq", n)
}

// service declares a work queue with a dead-letter exchange of its own, and puts failures into its dead-letter queue:
// old ones of a cause of its own, and then recent ones of the outage. Their bodies count from 0.
func (a *actingOn) service(name, dlq string, args amqp.Table, old, recent int) {
	noError(a.t, a.ch.ExchangeDeclare(name+".x", "fanout", true, false, false, false, nil))
	a.queue(name, amqp.Table{"x-dead-letter-exchange": name + ".x"})
	a.queue(dlq, args)
	noError(a.t, a.ch.QueueBind(dlq, "", name+".x", false, nil))
	a.put("", dlq, 0, old+recent, func(m *amqp.Publishing) {
		i, _ := m.Headers["i"].(int32)
		at, stack := time.Now().Add(-time.Duration(old-int(i))*time.Hour), "java.lang.IllegalStateException: bad\n\tat shop.Step"+string(rune('A'+len(dlq)%3))+".run(Step.java:1)"
		if int(i) >= old {
			at, stack = time.Now().Add(-time.Minute), outage+": Connection refused\n\tat shop.Database.open(Database.java:7)"
		}
		m.Headers["x-exception-message"], m.Headers["x-exception-stacktrace"] = "secret text", stack
		m.Headers["x-death"] = []any{amqp.Table{
			"reason": "rejected", "queue": name, "count": int64(1), "exchange": "", "routing-keys": []any{name}, "time": at,
		}}
	})
	a.untilWaiting(a.t, dlq, old+recent)
}

// park publishes a delivery to a queue with its headers, as a consumer does that has given up.
func (a *actingOn) park(d amqp.Delivery, exchange, key string) {
	noError(a.t, a.ch.Publish(exchange, key, false, false, amqp.Publishing{Headers: d.Headers, Body: d.Body}))
}

// limitedUser creates a user for this test, and returns the flags that log in as it.
func (a *actingOn) limitedUser(configure, write string) (name, flags string) {
	name = "user-" + a.vhost
	a.node.Do(a.t, http.MethodPut, "users/"+name, map[string]any{"password": "made-up", "tags": ""})
	a.node.Do(a.t, http.MethodPut, "permissions/"+a.vhost+"/"+name, map[string]any{"configure": configure, "write": write, "read": ".*"})
	return name, "|--amqp-user|" + name + "|--amqp-password|made-up|--management|off"
}

// work consumes a queue on a connection of its own until the test ends or calls stop.
func (a *actingOn) work(queue string, prefetch int, handle func(*amqp.Channel, amqp.Delivery)) (stop func()) {
	conn, err := amqp.Dial(a.url)
	noError(a.t, err)
	ch, err := conn.Channel()
	noError(a.t, err)
	noError(a.t, ch.Qos(prefetch, 0, false))
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	noError(a.t, err)

	stop = func() { _ = conn.Close() }
	context.AfterFunc(a.t.Context(), stop)
	go func() {
		for d := range deliveries {
			handle(ch, d)
		}
	}()
	return stop
}

func acknowledging(_ *amqp.Channel, d amqp.Delivery) { _ = d.Ack(false) }

// consumeOrders rejects the messages that still fail, and counts all.
func (a *actingOn) consumeOrders(fails func(id string) bool) *atomic.Int32 {
	var handled atomic.Int32
	a.work("orders", 0, func(_ *amqp.Channel, d amqp.Delivery) {
		if fails(d.MessageId) {
			_ = d.Reject(false)
		} else {
			_ = d.Ack(false)
		}
		handled.Add(1)
	})
	return &handled
}

// during moves 400 messages from q to target at a rate, and calls disturb while the move is stopped midway.
func (a *actingOn) during(rate string, disturb func()) (code int, said string) {
	a.waitingToMove()
	return a.disturbAfter(11, "target", "move", "--queue|q|--all|--to|target|--rate|"+rate, disturb)
}

// planGate is an output whose first write waits until it is resumed.
type planGate struct {
	text             bytes.Buffer
	reached, resumed chan struct{}
}

func (g *planGate) Write(b []byte) (int, error) {
	if g.text.Len() == 0 {
		close(g.reached)
		<-g.resumed
	}
	return g.text.Write(b)
}

// afterThePlan runs a move, and calls disturb while it holds the queue and has not sent anything yet.
func (a *actingOn) afterThePlan(flags string, disturb func()) (code int, said string) {
	return a.afterThePlanOf("move", flags, disturb)
}

func (a *actingOn) afterThePlanOf(command, flags string, disturb func()) (code int, said string) {
	out, done := &planGate{reached: make(chan struct{}), resumed: make(chan struct{})}, make(chan int, 1)
	var errs bytes.Buffer
	go func() {
		done <- run(a.t.Context(), a.args(command, strings.Split(flags+"|--yes", "|")...), stdio{strings.NewReader(""), out, &errs, testEnv()})
	}()
	select {
	case code = <-done:
		a.t.Fatalf("exit code %d without a plan: %s", code, &errs)
	case <-out.reached:
	}
	func() {
		defer close(out.resumed)
		disturb()
	}()
	code = <-done
	return code, out.text.String() + errs.String()
}

// account empties the queues, and checks that they have each of n messages, and few of them twice.
func (a *actingOn) account(n, duplicates int, queues ...string) {
	a.t.Helper()
	a.accountAfter(func() {}, n, duplicates, queues...)
}

// finishMove moves what interrupted moves have left in "dlq", and accounts for it in "target".
func (a *actingOn) finishMove(n, duplicates int) {
	a.t.Helper()
	moveAll := func() {
		eventual(a.t, "the queue is empty", func() bool {
			code, out, _ := runCLI(a.t, "", a.args("move", "--queue", "dlq", "--all", "--to", "target", "--yes")...)
			return code == exitOK && strings.Contains(out, "nothing to move")
		})
	}
	a.accountAfter(moveAll, n, duplicates, "target")
}

// drainIDs empties a queue whose count may still change. It reads up to a marker that it publishes.
func (a *actingOn) drainIDs(queue string) (ids []string) {
	a.t.Helper()
	const marker = "end of the queue"
	deliveries, err := a.ch.Consume(queue, "drain", true, false, false, false, nil)
	noError(a.t, err)
	a.untilWaiting(a.t, queue, 0) // a full queue would refuse the marker, or drop a message for it
	noError(a.t, a.ch.Publish("", queue, false, false, amqp.Publishing{MessageId: marker}))

	for {
		select {
		case d, open := <-deliveries:
			switch {
			case !open:
				return ids
			case d.MessageId == marker:
				noError(a.t, a.ch.Cancel("drain", false))
			default:
				ids = append(ids, d.MessageId)
			}
		case <-time.After(hangTimeout):
			a.t.Fatalf("%s delivered %d messages, but not the marker", queue, len(ids))
		}
	}
}

// accountAfter runs step and empties the queues until it has seen n different messages. Once is not always enough:
// the broker requeues the messages of a closed channel asynchronously, and AMQP has no count of unacked messages.
func (a *actingOn) accountAfter(step func(), n, duplicates int, queues ...string) {
	a.t.Helper()
	ids := map[string]bool{}
	total := 0
	defer func() { a.t.Logf("%d of %d messages, %d duplicates", len(ids), n, total-len(ids)) }()

	eventual(a.t, "no message is missing", func() bool {
		step()
		for _, queue := range queues {
			for _, id := range a.drainIDs(queue) {
				ids[id] = true
				total++
			}
		}
		return len(ids) >= n
	})
	if len(ids) != n || total-n > duplicates {
		a.t.Errorf("%d of %d messages, and %d duplicates where %d are allowed", len(ids), n, total-len(ids), duplicates)
	}
}

// killWhen starts a command, kills it once it has come so far, and waits until the broker has noticed.
func (a *actingOn) killWhen(queue string, reached func() bool, command, flags string) {
	cmd := childCommand(a.t.Context(), a.args(command, strings.Split(flags+"|--yes|--queue|"+queue, "|")...)...)
	noError(a.t, cmd.Start())
	eventual(a.t, "it has begun", reached)
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	eventual(a.t, "the broker has noticed", func() bool {
		q, err := a.ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		return err == nil && q.Consumers == 0
	})
}

func (a *actingOn) permit(user, configure, write, read string) {
	a.node.Do(a.t, http.MethodPut, "permissions/"+a.vhost+"/"+user, map[string]any{"configure": configure, "write": write, "read": read})
}

func bodyRange(from, to int) string {
	var bodies []string
	for i := from; i < to; i++ {
		bodies = append(bodies, fmt.Sprint(i))
	}
	return strings.Join(bodies, " ")
}
