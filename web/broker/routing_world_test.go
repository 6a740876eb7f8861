package broker

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// routingWorld is a random topology. Its sinks only receive; its gates dead-letter whatever they are given.
type routingWorld struct {
	*client
	t      *testing.T
	random *rand.Rand
	// exotic allows values besides strings, numbers and booleans.
	exotic                  bool
	exchanges, sinks, gates []string
}

func drawn[T any](w *routingWorld, from ...T) T { return from[w.random.IntN(len(from))] }

func (w *routingWorld) chance(oneIn int) bool { return w.random.IntN(oneIn) == 0 }

func (w *routingWorld) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *routingWorld) key(words ...string) string {
	parts := make([]string, drawn(w, 0, 1, 1, 1, 2, 2, 3))
	for i := range parts {
		parts[i] = drawn(w, words...)
	}
	return strings.Join(parts, ".")
}

func (w *routingWorld) messageKey() string {
	if w.chance(8) {
		return drawn(w, w.sinks...)
	}
	return w.key("a", "a", "a", "b", "b", "A", "", "*", "#", "a*")
}

func (w *routingWorld) bindingKey() string {
	key := w.key("a", "a", "b", "", "*", "#", "a*")
	return strings.Replace(key, "#.#.#", "#.#", 1) // RabbitMQ 4.3 refuses a third #
}

func (w *routingWorld) value() any {
	if w.exotic && w.chance(2) {
		return drawn[any](w, nil, time.Unix(1, 0), []byte("1"), []byte{0xff}, amqp.Decimal{Scale: 1, Value: 15},
			amqp.Decimal{Scale: 2, Value: 150}, []any{}, amqp.Table{}, []any{int32(1)}, []any{int64(1)},
			amqp.Table{"k": "v"})
	}
	return drawn[any](w, "1", "true", "undefined", "", true, false, int8(1), uint8(1), int16(1), int32(1), int64(1),
		int32(1000), float32(1), 1.0, float32(0.1), 0.1, 1.15)
}

func (w *routingWorld) table(most int) amqp.Table {
	table := amqp.Table{}
	for range w.random.IntN(most + 1) {
		table[drawn(w, "v", "v", "w", "x-v", "X-v")] = w.value()
	}
	return table
}

func (w *routingWorld) arguments() amqp.Table {
	args := w.table(2)
	if mode := drawn(w, "", "all", "any", "all-with-x", "any-with-x"); mode != "" {
		args["x-match"] = mode
	}
	if w.chance(5) {
		args[drawn(w, "x-first-death-reason", "x-last-death-reason")] = drawn(w, "rejected", "expired")
	}
	return args
}

func (w *routingWorld) someExchange() string {
	if w.chance(6) {
		return drawn(w, "", "missing")
	}
	return drawn(w, w.exchanges...)
}

// settings gives each of them as an argument, by a policy, both ways or not at all, and returns the arguments.
func (w *routingWorld) settings(name, prefix string, draw func() amqp.Table) amqp.Table {
	if w.chance(2) {
		w.node.Do(w.t, http.MethodPut, "policies/"+url.PathEscape(w.vhost)+"/"+name,
			map[string]any{"pattern": "^" + name + "$", "definition": draw()})
	}

	args := amqp.Table{}
	if w.chance(2) {
		for setting, value := range draw() {
			args[prefix+setting] = value
		}
	}
	return args
}

func (w *routingWorld) build() {
	const each = 6
	for i := range each {
		w.exchanges = append(w.exchanges, fmt.Sprint("x", i))
		w.sinks = append(w.sinks, fmt.Sprint("sink", i))
		w.gates = append(w.gates, fmt.Sprint("gate", i))
	}

	kinds := map[string]string{}
	for _, name := range w.exchanges {
		kinds[name] = drawn(w, "direct", "fanout", "topic", "topic", "headers", "headers")
		args := w.settings(name, "", func() amqp.Table { return amqp.Table{"alternate-exchange": w.someExchange()} })
		w.check(w.ExchangeDeclare(name, kinds[name], false, false, false, false, args))
	}
	for _, name := range w.sinks {
		w.declare(w.t, name, nil)
	}
	for i, name := range w.gates {
		w.declareGate(name, i == 0)
	}

	for _, from := range w.exchanges {
		bindings := 1 + w.random.IntN(7)
		if kinds[from] == "fanout" {
			bindings %= 3
		}
		for range bindings {
			if w.chance(5) {
				w.check(w.ExchangeBind(drawn(w, w.exchanges...), w.bindingKey(), from, false, w.arguments()))
			} else {
				w.check(w.QueueBind(drawn(w, w.sinks...), w.bindingKey(), from, false, w.arguments()))
			}
		}
	}
}

// declareGate also declares a fanout exchange of the gate's name, which delivers a message whatever its keys are.
func (w *routingWorld) declareGate(name string, quorum bool) {
	args := w.settings(name, "x-", func() amqp.Table {
		settings := amqp.Table{"dead-letter-exchange": w.someExchange()}
		if w.chance(3) {
			settings["dead-letter-routing-key"] = w.messageKey()
		}
		return settings
	})
	if quorum {
		args["x-queue-type"] = "quorum"
	}

	w.declare(w.t, name, args)
	w.check(w.ExchangeDeclare(name, "fanout", false, false, false, false, nil))
	w.check(w.QueueBind(name, "", name, false, nil))
}
