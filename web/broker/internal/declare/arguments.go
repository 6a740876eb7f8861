package declare

import (
	"cmp"
	"encoding/json"
	"maps"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Walk learns a queue's arguments from declares that fail, one property with each.
//
// RabbitMQ compares durable, then auto_delete, then the arguments in an order that depends on the
// queue's type and the release, and names only the first difference. So each declare has an invalid
// value in every argument that is still wanted, and repeats every value that a reply has named. The
// next reply then names the next argument, whatever the order is.
type Walk struct {
	conn    *amqp.Connection
	queue   string
	durable bool
	Ended   bool // no further declare would tell more

	AutoDelete routing.Answer
	Set        map[string]routing.Answer // whether the queue has an argument
	Values     amqp.Table                // of those that it has, unless the reply was cut off
}

const (
	QueueTypeArgument = "x-queue-type"
	// CreationGuard is never learned, and always sent with an invalid value. RabbitMQ does not validate
	// every argument (not x-delayed-retry-type), so without it a declare could create a queue that has
	// just been deleted. Only streams have this argument: other types refuse it, and do not compare it.
	CreationGuard = "x-stream-max-segment-size-bytes"
)

// NewWalk sends nothing yet. queueType is "" if it is unknown.
func NewWalk(conn *amqp.Connection, queue, queueType string) *Walk {
	return &Walk{
		conn: conn, queue: queue, durable: true, Set: map[string]routing.Answer{},
		// Without a type, the broker would fill in the default type of the virtual host.
		Values: amqp.Table{QueueTypeArgument: cmp.Or(queueType, "classic")},
	}
}

// Learn declares until each wanted argument is known or the broker tells no more.
func (w *Walk) Learn(wanted ...string) error {
	const invalid = int32(-1)
	for !w.Ended {
		args := maps.Clone(w.Values)
		for _, name := range wanted {
			if w.Set[name] == routing.Unknown {
				args[name] = invalid
			}
		}
		if len(args) == len(w.Values) {
			return nil
		}
		args[CreationGuard] = invalid
		d, err := ToFail(w.conn, func(ch *amqp.Channel) error {
			_, err := ch.QueueDeclare(w.queue, w.durable, w.AutoDelete == routing.Yes, false, false, args)
			return err
		})
		if err != nil {
			return err
		}
		w.Ended = !w.record(d)
	}
	return nil
}

// Arguments returns what was learned, as the management API would list it.
func (w *Walk) Arguments() management.Object {
	listed := management.Object{}
	for name, value := range w.Values {
		listed[name], _ = json.Marshal(value) // a string, an integer or a boolean
	}
	return listed
}

// record takes in a reply, and reports whether another declare can get past that difference.
func (w *Walk) record(d difference) bool {
	switch {
	case d.accepted && w.Values[QueueTypeArgument] == "classic" && w.Set[QueueTypeArgument] == routing.Unknown:
		// With quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, the broker compares
		// only some arguments of a quorum queue that is declared as classic.
		w.Values[QueueTypeArgument] = "quorum"
		return true
	case d.Name == "durable" && w.durable:
		w.durable = false
		return true
	case d.Name == "auto_delete" && w.AutoDelete == routing.Unknown:
		w.AutoDelete = routing.Yes
		return true
	case !strings.HasPrefix(d.Name, "x-"):
		return false
	}
	w.AutoDelete = cmp.Or(w.AutoDelete, routing.No)
	if d.Name == CreationGuard || w.Set[d.Name] != routing.Unknown { // or the repeated value did not match
		return false
	}
	w.Set[d.Name] = d.Set
	delete(w.Values, d.Name)
	if d.Set == routing.Yes && !d.CutOff {
		w.Values[d.Name] = d.value()
	}
	return !d.CutOff && w.Values[QueueTypeArgument] != "stream"
}

// value returns the current value in a form that the broker takes as equal.
func (d difference) value() any {
	switch {
	case d.kind == "longstr", d.Name == "x-dead-letter-exchange": // a name may look like a number
		return d.Current
	case d.kind == "bool":
		return d.Current == "true"
	}
	if n, err := strconv.ParseInt(d.Current, 10, 64); err == nil {
		return n
	}
	return d.Current
}
