package broker

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// wiring is an application's topology and settings.
type wiring struct {
	Exchange, Queue string // their types
	TTL             string // where it is set; empty for none
	Alternate       bool
	Prefetch        int
	Worker          workerKind
	// ViaDefault makes the publisher use the default exchange.
	ViaDefault bool
}

// drawWiring goes through every exchange type and every place of a TTL in four consecutive seeds.
func drawWiring(seed uint64) wiring {
	random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- seeded on purpose
	return wiring{
		Exchange:  []string{"direct", "fanout", "topic", "headers"}[seed%4],
		TTL:       []string{"", "argument", "policy", "expiration"}[(seed+seed/4)%4],
		Queue:     []string{"classic", "quorum"}[random.IntN(2)],
		Alternate: random.IntN(3) == 0,
		Prefetch:  []int{1, 10, 250}[random.IntN(3)],
	}
}

// worldTTL is far below peek's hold, and far above what a loaded machine needs to deliver a message.
const worldTTL = 60_000

// world is a publisher with confirms and the mandatory flag, an exchange and a queue of one name, and a worker.
type world struct {
	wiring
	*client
	name   string
	worker *worker

	returns  chan amqp.Return
	sent     int
	routed   []string
	nacked   []string
	returned []string
}

// experience is everything that the applications of a world can observe.
type experience struct{ Delivered, Redelivered, Nacked, Returned, Diverted []string }

func (c *client) newWorld(t *testing.T, name string, wired wiring) *world {
	t.Helper()
	w := &world{wiring: wired, client: &client{vhost: c.vhost, node: c.node}, name: name}
	w.connect(t)
	w.returns = w.NotifyReturn(make(chan amqp.Return, worldBatch))

	exchangeArguments := amqp.Table{}
	w.declare(t, name+".unrouted", nil)
	if w.Alternate {
		exchangeArguments["alternate-exchange"] = name + ".alternate"
		must(t, w.ExchangeDeclare(name+".alternate", "fanout", true, false, false, false, nil))
		must(t, w.QueueBind(name+".unrouted", "", name+".alternate", false, nil))
	}
	must(t, w.ExchangeDeclare(name, w.Exchange, true, false, false, false, exchangeArguments))

	queueArguments := amqp.Table{"x-queue-type": w.Queue}
	switch w.TTL {
	case "argument":
		queueArguments["x-message-ttl"] = int32(worldTTL)
	case "policy":
		w.node.Do(t, http.MethodPut, "policies/"+w.vhost+"/"+name, map[string]any{
			"pattern": "^" + name + "$", "apply-to": "queues", "definition": map[string]any{"message-ttl": worldTTL},
		})
	}
	if w.Worker == singleActiveWorker {
		queueArguments["x-single-active-consumer"] = true
	}
	w.declare(t, name, queueArguments)

	var match amqp.Table
	if w.Exchange == "headers" {
		match = amqp.Table{"x-match": "all", "version": int16(2)}
	}
	must(t, w.QueueBind(name, w.bindingKey(), name, false, match))
	w.managed(t, name)
	w.worker = w.stalledWorkerOfKind(t, w.Worker, name, w.Prefetch)
	return w
}

func (w *world) bindingKey() string {
	if w.Exchange == "topic" {
		return "order.*"
	}
	return "order.new"
}

const worldBatch = 10

// send publishes batches of messages, of which every fifth misses the binding, and waits for their confirms.
func (w *world) send(t *testing.T, batches int) {
	t.Helper()
	for range batches {
		var confirms []*amqp.DeferredConfirmation
		for range worldBatch {
			confirms = append(confirms, w.sendOne(t))
		}
		for _, confirm := range confirms {
			if !confirm.Wait() {
				w.nacked = append(w.nacked, fmt.Sprint(confirm.DeliveryTag))
			}
		}
		for len(w.returns) > 0 {
			w.returned = append(w.returned, string((<-w.returns).Body))
		}
	}
}

func (w *world) sendOne(t *testing.T) *amqp.DeferredConfirmation {
	t.Helper()
	w.sent++
	exchange, key := w.name, "order.new"
	if w.ViaDefault {
		exchange, key = "", w.name
	}
	message := amqp.Publishing{Body: []byte(strconv.Itoa(w.sent)), Headers: amqp.Table{"version": int32(2)}}
	if w.TTL == "expiration" {
		message.Expiration = strconv.Itoa(worldTTL)
	}

	if w.sent%5 == 0 && w.Exchange != "fanout" {
		key = "other"
		message.Headers["version"] = "2"
	} else {
		w.routed = append(w.routed, string(message.Body))
	}

	confirm, err := w.PublishWithDeferredConfirm(exchange, key, true, false, message)
	must(t, err)
	return confirm
}

// sendUntil keeps publishing until something has happened.
func (w *world) sendUntil(t *testing.T, what string, happened func() bool) {
	t.Helper()
	until(t, what, func() bool {
		w.send(t, 1)
		w.settle(t)
		return happened()
	})
}

// settle waits until the worker has handled everything.
func (w *world) settle(t *testing.T) (bodies, redelivered []string) {
	t.Helper()
	w.worker.resume()
	return w.worker.handled(t, len(w.routed))
}

func (w *world) end(t *testing.T) experience {
	t.Helper()
	x := experience{Nacked: w.nacked, Returned: w.returned, Diverted: w.drained(t, w.name+".unrouted")}
	x.Delivered, x.Redelivered = w.settle(t)
	w.ready(t, w.name, 0)
	return x
}
