package routing

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// A publisher chooses the length of x-death and CC, and each entry costs a pass over the bindings.
const (
	maxDeaths   = 8
	maxKeys     = 32
	maxKeyBytes = 255
)

// journey is what a stored message records of the exchanges that it was sent to.
type journey struct {
	legs    []leg    // oldest first
	gaps    []string // why legs are missing
	headers fieldtable.Table
	removed map[string]bool // the headers with a redacted value
	redacts bool            // other messages may have redacted headers that this one lacks
}

// leg is one publish or dead-lettering.
type leg struct {
	exchange     string
	keys         []key
	queue, event string // where it is known to have arrived, and what happened there; both may be empty
}

func (m *Model) journeyOf(stored archive.Message) *journey {
	message := stored.Unwrapped()
	encoded, _ := message.HeaderTable()
	j := &journey{
		headers: fieldtable.View(encoded, fieldtable.RabbitMQ()),
		removed: removedHeaders(message),
		redacts: stored.Origin().Redaction() != nil || stored.Redacted(),
	}

	keys := envelopeOf(Message{Key: string(message.RoutingKey()), Headers: encoded, Hidden: j.isRemoved}).keys
	last := leg{exchange: string(message.Exchange()), keys: keys, queue: stored.Origin().Queue, event: "read here"}
	if stored.Traced() && !last.readTrace(stored) {
		j.gaps = append(j.gaps, "The exchange or the routing keys in this trace are redacted.")
		return j
	}

	j.addDeaths()
	if m.wasReaddressed(j.legs, last) {
		last.keys = last.keys[:1]
	}

	j.addRepublish(m, query.FailureOf(stored, fieldtable.RabbitMQ()))
	j.legs = append(j.legs, last)
	return j
}

// wasReaddressed reports whether the broker has dead-lettered the message with a queue's own key. That key replaces
// those of CC, although newer releases still deliver the header.
func (m *Model) wasReaddressed(deaths []leg, last leg) bool {
	var byBroker, ownKey bool
	for _, death := range deaths {
		q, _ := m.Queue(death.queue)
		for _, d := range q.DeadLettering {
			byBroker = byBroker || d.Exchange == Name{true, last.exchange}
			ownKey = ownKey || d.Key == Name{true, last.keys[0].text}
		}
	}
	return byBroker && ownKey
}

func (j *journey) isRemoved(name string) bool { return j.removed[name] }

func removedHeaders(m archive.Message) map[string]bool {
	encoded, ok := m.HeaderTable()
	if !ok || !m.Redacted() {
		return nil
	}

	removed := map[string]bool{}
	for scan := fieldtable.View(encoded, fieldtable.RabbitMQ()).Scan(); scan.Next(); {
		if value := scan.Value(); m.ValueRemoved(&value) {
			removed[string(scan.Name())] = true
		}
	}
	return removed
}

// readTrace takes the keys and the queue from a firehose wrapper. It reports whether exchange and keys are known.
func (l *leg) readTrace(wrapper archive.Message) bool {
	encoded, _ := wrapper.HeaderTable()
	l.keys = keysIn(fieldtable.View(encoded, fieldtable.RabbitMQ()), "routing_keys")

	l.queue = ""
	if queue, ok := strings.CutPrefix(string(wrapper.RoutingKey()), "deliver."); ok {
		l.queue = queue
		l.event = "delivered from here"
	}

	removed := removedHeaders(wrapper)
	return !removed["exchange_name"] && !removed["routing_keys"]
}

func textIn(table fieldtable.Table, name string) string {
	value, _ := table.Get(name)
	text, _ := value.Text()
	return string(text[:min(len(text), maxKeyBytes)])
}

// keysIn returns any key if the table records none.
func keysIn(table fieldtable.Table, name string) (keys []key) {
	value, _ := table.Get(name)
	list, ok := value.Array()
	for scan := list.Scan(); ok && len(keys) <= maxKeys && scan.Next(); {
		if text, ok := scan.Value().Text(); ok {
			keys = append(keys, key{text: string(text)})
		}
	}

	if keys == nil {
		return []key{anyKey()}
	}
	return keys
}

// addDeaths adds a leg for each entry of x-death, which says how the message came into the queue where it died.
func (j *journey) addDeaths() {
	if j.removed["x-death"] {
		j.gaps = append(j.gaps, "`x-death` is redacted, so the route before the last dead-lettering is unknown.")
		return
	}

	header, _ := j.headers.Get("x-death")
	list, ok := header.Array()
	var deaths []fieldtable.Table
	for scan := list.Scan(); ok && scan.Next(); {
		if death, ok := scan.Value().Table(); ok && textIn(death, "queue") != "" {
			deaths = append(deaths, death)
		}
	}
	slices.Reverse(deaths)

	// A repeated death moves its entry to the front, so after a retry the last entry is not the first death.
	queue := textIn(j.headers, "x-first-death-queue")
	first := slices.IndexFunc(deaths, func(death fieldtable.Table) bool { return textIn(death, "queue") == queue })
	if first > 0 {
		deaths = slices.Concat(deaths[first:first+1], deaths[:first], deaths[first+1:])
	}

	if len(deaths) > maxDeaths {
		j.gaps = append(j.gaps, fmt.Sprintf("Only the first %d of the %d entries of `x-death` are followed.", maxDeaths, len(deaths)))
		deaths = deaths[:maxDeaths]
	}
	for _, death := range deaths {
		j.legs = append(j.legs, legBefore(death))
	}
}

func legBefore(death fieldtable.Table) leg {
	event := "dead-lettered: " + textIn(death, "reason")
	count, _ := death.Get("count")
	if n, _ := count.Int64(); n > 1 {
		event += fmt.Sprintf(", %d times", n)
	}

	return leg{exchange: textIn(death, "exchange"), keys: keysIn(death, "routing-keys"), queue: textIn(death, "queue"), event: event}
}

// addRepublish adds the original exchange and key that a framework has recorded.
func (j *journey) addRepublish(m *Model, f *query.Failure) {
	_, recorded := j.headers.Get("x-original-exchange")
	var original leg
	switch {
	case j.removed["x-original-exchange"], j.removed["x-original-routingKey"]:
		j.gaps = append(j.gaps, "The original exchange or routing key is redacted, so the route before the failure is unknown.")
		return
	case recorded:
		original = leg{exchange: textIn(j.headers, "x-original-exchange"), keys: []key{{text: textIn(j.headers, "x-original-routingKey")}}}
	case f == nil, len(j.legs) > 0, len(j.gaps) > 0:
		return
	case f.Convention == "easynetq" && f.Exchange+f.RoutingKey != "":
		original = leg{exchange: f.Exchange, keys: []key{{text: f.RoutingKey}}, queue: f.Queue, event: "failed here"}
	default:
		j.gaps = append(j.gaps, "Its original exchange and routing key are not known, so the route starts after the failure.")
		return
	}

	// After retries, a framework records the way back to a queue that x-death has the first way to.
	route := m.route(&envelope{Message: Message{Exchange: original.exchange, Hidden: AnyHeaders}, keys: limitKeys(original.keys)})
	switch {
	case slices.ContainsFunc(j.legs, func(l leg) bool { return l.exchange == original.exchange && l.keys[0] == original.keys[0] }):
	case len(j.legs) > 0 && route.Reaches(j.legs[0].queue) == Yes:
		j.legs = append(j.legs, original)
	default:
		j.legs = slices.Insert(j.legs, 0, original)
	}
}

// limitKeys lets any key stand for those that are too many or too long, which makes their bindings unknown.
func limitKeys(keys []key) []key {
	for i, k := range keys {
		if i == maxKeys || len(k.text) > maxKeyBytes {
			return append(keys[:i:i], anyKey())
		}
	}
	return keys
}

func isLastDeathHeader(name string) bool { return strings.HasPrefix(name, "x-last-death-") }

// envelopeOn returns the message as the exchanges saw it on one leg.
func (j *journey) envelopeOn(index int, encoded []byte) *envelope {
	isLast := index == len(j.legs)-1
	if index == 0 && !isLast {
		encoded = withoutDeaths(encoded)
	}

	hidden := func(name string) bool {
		rewritten := name == "x-death" || (isLastDeathHeader(name) && !isLast)
		return j.removed[name] || (index > 0 && rewritten)
	}
	l := j.legs[index]
	return &envelope{Message: Message{Exchange: l.exchange, Headers: encoded, Hidden: hidden}, keys: limitKeys(l.keys)}
}

// withoutDeaths removes the headers that dead-lettering has added. A damaged table stays as it is.
func withoutDeaths(encoded []byte) []byte {
	const lengthBytes = 4
	kept := make([]byte, lengthBytes)
	for field, err := range fieldtable.View(encoded, fieldtable.RabbitMQ()).All() {
		if err != nil {
			return encoded
		}

		name := string(field.Name)
		if name != "x-death" && !strings.HasPrefix(name, "x-first-death-") && !isLastDeathHeader(name) {
			kept = append(kept, encoded[field.Offset:field.End]...)
		}
	}

	binary.BigEndian.PutUint32(kept, uint32(len(kept)-lengthBytes)) // #nosec G115 -- it was longer before
	return kept
}
