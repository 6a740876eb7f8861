package routing

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/routereport"
)

// CopyPrefix begins the name of a copy's queue where that is durable.
const CopyPrefix = archive.CopyQueuePrefix

// IsDirectReplyTo reports whether a key names no queue, but a consumer to which the default exchange delivers.
func IsDirectReplyTo(key string) bool { return strings.HasPrefix(key, "amq.rabbitmq.reply-to") }

// Reached returns where a message was routed that was stored as it was published: by the firehose's record if it is traced,
// and else by the bindings of that time.
func (t *Timeline) Reached(stored archive.Message) routereport.Reached {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if stored.Traced() {
		return t.reachedByTrace(stored)
	}

	var agreed []string
	for i, m := range t.modelsAt(stored.Received()) {
		j := m.journeyOf(stored)
		encoded, _ := stored.HeaderTable()
		queues, complete := m.route(j.envelopeOn(len(j.legs)-1, encoded)).Certain()
		if !complete || (i > 0 && !slices.Equal(queues, agreed)) {
			return routereport.Reached{}
		}
		agreed = queues
	}

	// No queue proves nothing here: the copy got the message, so BCC or a binding that was never listed has routed it.
	return routereport.Reached{Queues: agreed}
}

func (t *Timeline) reachedByTrace(wrapper archive.Message) (r routereport.Reached) {
	encoded, _ := wrapper.HeaderTable()
	value, _ := fieldtable.View(encoded, fieldtable.RabbitMQ()).Get("routed_queues")
	routed, recorded := value.Array()
	exchange, published := bytes.CutPrefix(wrapper.RoutingKey(), []byte("publish."))
	byDefault := len(exchange) == 0

	// For the default exchange the list repeats the routing keys, whether or not such queues exist.
	removed := removedHeaders(wrapper)
	if !recorded || !published || removed["routed_queues"] || (byDefault && removed["routing_keys"]) {
		return r
	}

	if byDefault {
		original := wrapper.Unwrapped()
		r.Caller = IsDirectReplyTo(string(original.RoutingKey()))
	}
	for scan := routed.Scan(); scan.Next(); {
		text, _ := scan.Value().Text()
		name := string(text)
		if t.queues[name].isCopy || strings.HasPrefix(name, CopyPrefix) || IsDirectReplyTo(name) {
			continue
		}

		switch {
		case !byDefault, t.wasListed(name, wrapper.Received()):
			r.Queues = append(r.Queues, name)
		case name != "":
			r.Unconfirmed = append(r.Unconfirmed, name)
		}
	}

	slices.Sort(r.Queues)
	r.Queues = slices.Compact(r.Queues)
	r.Nobody = len(r.Queues)+len(r.Unconfirmed) == 0 && !r.Caller && !t.delays(string(exchange), wrapper.Received())
	return r
}

// delays reports whether an exchange routes a message only after the firehose has recorded it.
func (t *Timeline) delays(exchange string, at time.Time) bool {
	models := t.modelsAt(at)
	if len(models) == 0 && len(t.periods) > 0 {
		models = []*Model{t.periods[len(t.periods)-1].model}
	}

	return slices.ContainsFunc(models, func(m *Model) bool {
		x, _ := m.Exchange(exchange)
		return x.Delays
	})
}
