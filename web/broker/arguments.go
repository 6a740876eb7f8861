package broker

import (
	"cmp"
	"encoding/json"
	"maps"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

// argumentWalk learns a queue's arguments from declares that fail, one property with each.
//
// RabbitMQ compares durable, then auto_delete, then the arguments in an order that depends on the
// queue's type and the release, and names only the first difference. So each declare has an invalid
// value in every argument that is still wanted, and repeats every value that a reply has named. The
// next reply then names the next argument, whatever the order is.
type argumentWalk struct {
	conn    *amqp.Connection
	queue   string
	durable bool
	ended   bool // no further declare would tell more

	autoDelete answer
	set        map[string]answer // whether the queue has an argument
	values     amqp.Table        // of those that it has, unless the reply was cut off
}

const (
	queueTypeArgument = "x-queue-type"
	// creationGuard is never learned, and always sent with an invalid value. RabbitMQ does not validate
	// every argument (not x-delayed-retry-type), so without it a declare could create a queue that has
	// just been deleted. Only streams have this argument: other types refuse it, and do not compare it.
	creationGuard = "x-stream-max-segment-size-bytes"
)

// newArgumentWalk sends nothing yet. queueType is "" if it is unknown.
func newArgumentWalk(conn *amqp.Connection, queue, queueType string) *argumentWalk {
	return &argumentWalk{
		conn: conn, queue: queue, durable: true, set: map[string]answer{},
		// Without a type, the broker would fill in the default type of the virtual host.
		values: amqp.Table{queueTypeArgument: cmp.Or(queueType, "classic")},
	}
}

// learn declares until each wanted argument is known or the broker tells no more.
func (w *argumentWalk) learn(wanted ...string) error {
	const invalid = int32(-1)
	for !w.ended {
		args := maps.Clone(w.values)
		for _, name := range wanted {
			if w.set[name] == unknown {
				args[name] = invalid
			}
		}
		if len(args) == len(w.values) {
			return nil
		}
		args[creationGuard] = invalid
		d, err := declareToFail(w.conn, func(ch *amqp.Channel) error {
			_, err := ch.QueueDeclare(w.queue, w.durable, w.autoDelete == yes, false, false, args)
			return err
		})
		if err != nil {
			return err
		}
		w.ended = !w.record(d)
	}
	return nil
}

// arguments returns what was learned, as the management API would list it.
func (w *argumentWalk) arguments() object {
	listed := object{}
	for name, value := range w.values {
		listed[name], _ = json.Marshal(value) // a string, an integer or a boolean
	}
	return listed
}

// record takes in a reply, and reports whether another declare can get past that difference.
func (w *argumentWalk) record(d difference) bool {
	switch {
	case d.accepted && w.values[queueTypeArgument] == "classic" && w.set[queueTypeArgument] == unknown:
		// With quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, the broker compares
		// only some arguments of a quorum queue that is declared as classic.
		w.values[queueTypeArgument] = "quorum"
		return true
	case d.name == "durable" && w.durable:
		w.durable = false
		return true
	case d.name == "auto_delete" && w.autoDelete == unknown:
		w.autoDelete = yes
		return true
	case !strings.HasPrefix(d.name, "x-"):
		return false
	}
	w.autoDelete = cmp.Or(w.autoDelete, no)
	if d.name == creationGuard || w.set[d.name] != unknown { // or the repeated value did not match
		return false
	}
	w.set[d.name] = d.set
	delete(w.values, d.name)
	if d.set == yes && !d.cutOff {
		w.values[d.name] = d.value()
	}
	return !d.cutOff && w.values[queueTypeArgument] != "stream"
}

// value returns the current value in a form that the broker takes as equal.
func (d difference) value() any {
	switch {
	case d.kind == "longstr", d.name == "x-dead-letter-exchange": // a name may look like a number
		return d.current
	case d.kind == "bool":
		return d.current == "true"
	}
	if n, err := strconv.ParseInt(d.current, 10, 64); err == nil {
		return n
	}
	return d.current
}
