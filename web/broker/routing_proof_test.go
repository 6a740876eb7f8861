package broker

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/bindingargs"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/routing"
)

var routingSeeds = flag.Uint64("routing-seeds", 18, "random topologies on which the routing model is compared with the broker")

// prediction is where the model says that one message goes.
type prediction struct {
	about string
	route routing.Route
}

func TestNodeCompatRoutingModelAgreesWithTheBroker(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for seed := range *routingSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- repeatable
			w := &routingWorld{client: newClient(t), t: t, random: random, exotic: seed%3 == 2}
			w.build()

			lister, err := NewLister(Config{URL: w.url(), ManagementURL: w.node.ManagementURL()})
			w.check(err)
			model, err := lister.api().RoutingModel(t.Context(), w.vhost, management.Listing{})
			w.check(err)

			var predictions []prediction
			for _, fate := range []string{"published", routing.Rejected, routing.Expired} {
				predictions = w.send(model, fate, predictions)
			}
			w.compare(predictions)
		})
	}
}

// send returns when the messages have left the gates.
func (w *routingWorld) send(model *routing.Model, fate string, predictions []prediction) []prediction {
	const messages = 100
	var confirms []*amqp.DeferredConfirmation
	for range messages {
		p := amqp.Publishing{MessageId: strconv.Itoa(len(predictions)), Headers: w.table(4)}
		for _, name := range []string{"CC", "BCC"} {
			if w.chance(6) {
				p.Headers[name] = []any{w.messageKey(), w.messageKey()}
			}
		}
		if fate == routing.Expired {
			p.Expiration = "0"
		}

		m := routing.Message{Exchange: drawn(w, w.gates...), Key: w.messageKey(), Headers: bindingargs.Encode(p.Headers)}
		route := model.DeadLetter(m.Exchange, fate, m)
		if fate == "published" {
			m.Exchange = drawn(w, append([]string{""}, w.exchanges...)...)
			route = model.Route(m)
		}
		predictions = append(predictions, prediction{fmt.Sprintf("%s at %q, key %q, %#v", fate, m.Exchange, m.Key, p.Headers), route})

		confirm, err := w.PublishWithDeferredConfirm(m.Exchange, m.Key, false, false, p)
		w.check(err)
		confirms = append(confirms, confirm)
	}
	for _, confirm := range confirms {
		confirm.Wait()
	}

	for _, gate := range w.gates {
		if fate == routing.Rejected {
			w.takeAll(gate, false, func(d amqp.Delivery) { w.check(d.Reject(false)) })
		}
		w.ready(w.t, gate, 0)
	}
	return predictions
}

func (w *routingWorld) takeAll(queue string, ack bool, use func(amqp.Delivery)) {
	for {
		d, found, err := w.Get(queue, ack)
		w.check(err)
		if !found {
			return
		}
		use(d)
	}
}

func (w *routingWorld) compare(predictions []prediction) {
	// A queue dead-letters before it answers the next request, so after this nothing is in flight.
	for _, gate := range w.gates {
		w.takeAll(gate, true, func(amqp.Delivery) { w.t.Errorf("%s still had a message", gate) })
	}

	for _, sink := range w.sinks {
		arrived := map[string]int{}
		w.takeAll(sink, true, func(d amqp.Delivery) { arrived[d.MessageId]++ })

		for id, p := range predictions {
			got := arrived[strconv.Itoa(id)]
			if predicted := p.route.Reaches(sink); got > 1 || predicted != routing.AnswerOf(got == 1) {
				w.t.Fatalf("%s: %d in %s, predicted %s by way of %v", p.about, got, sink, predicted, p.route.Exchanges)
			}
		}
	}
}
