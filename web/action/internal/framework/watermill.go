package framework

import "github.com/headerglass/headerglass/fieldtable/query"

// NeedsTextHeaders reports whether the message is Watermill's. Its subscriber requeues a message for ever if a header
// is not a long string, which blocks the queue.
func (m Message) NeedsTextHeaders() bool {
	_, published := m.Headers.Get(query.WatermillUUID)
	_, poisoned := m.Headers.Get("reason_poisoned")
	return published || poisoned
}

func watermillID(m Message) (string, bool) {
	id, _ := Text(m.Headers, query.WatermillUUID)
	return id, id != ""
}

// PoisonedTopic returns the topic on which a Watermill handler has failed, or "". Each failure overwrites it, so it is
// never inherited from the message of another service.
func (m Message) PoisonedTopic() string {
	topic, _ := Text(m.Headers, "topic_poisoned")
	return topic
}
