// Package framework has what each messaging framework needs for a redrive, in a file for each.
// Recognizing a framework, and listing its failure headers, is left to fieldtable/internal/failure.
package framework

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// Message is a message as it was found in a queue.
type Message struct {
	Headers fieldtable.Table
	Key     string
	Failure *query.Failure // nil if it records none
}

// Content is what is published for a message, with notes for the plan.
type Content struct {
	Header, Body []byte
	Notes        []string
}

func (c *Content) note(text string) { c.Notes = append(c.Notes, text) }

// A count in JSON stays, since encoding that anew could change more than the count.
const countStays = " in the body cannot be reset, so a second failure gets fewer retries or none"

// Route is what a framework asks of a message's route.
type Route struct {
	// RetriedBy names the framework if it publishes a retry by the exchange and key that the message came with.
	RetriedBy string
}

// Topology is the broker as one message sees it.
type Topology interface {
	Exists(queue string) bool
	// Bound returns the queues that an exchange and key lead to, if that is known.
	Bound(exchange, key string) []string
	// DeadLettersHere reports whether a queue dead-letters into the one being read, with this key of its own.
	DeadLettersHere(queue, key string) bool
}

// Framework is how one framework differs from a plain consumer. Any function may be nil.
type Framework struct {
	// Reencodes says that a failure is parked as a new message, without the headers that it came with.
	Reencodes bool
	// Unwrap replaces a wrapper with the message in it. An error's cause may quote the body.
	Unwrap func(*Content) error
	// Wrapper names that wrapper.
	Wrapper   string
	ResetBody func(*query.Failure, *Content)
	// Origins returns the candidates where a failure names no queue. key is the original routing key.
	Origins func(m Message, key, reading string, broker Topology) []string
	// KeyHeader has the original routing key, even an empty one.
	KeyHeader string
	// HomeMade says that the record may lack the queue or the key, which x-death may then tell.
	HomeMade bool
	// NoOrigin says why the message must not return to its queue unasked, or is empty.
	NoOrigin string
}

// Named returns the framework of a failure's convention.
func Named(convention string) Framework {
	switch convention {
	case "custom":
		return custom()
	case "envelope":
		return envelope()
	case "dramatiq":
		return dramatiq()
	case "easynetq":
		return easyNetQ()
	case "masstransit":
		return massTransit()
	case "spring":
		return spring()
	case "symfony":
		return symfony()
	}
	return Framework{}
}

// Framework returns the one that has recorded the failure.
func (m Message) Framework() Framework {
	if m.Failure == nil {
		return Framework{}
	}
	return Named(m.Failure.Convention)
}

// Parked reports whether the consumer's framework has published the message to its queue.
func (m Message) Parked() bool {
	return m.Failure != nil && !slices.Contains([]string{"rejected", "delivery_limit", "expired", "maxlen"}, m.Failure.Reason)
}

// Route returns what the message needs of its route.
func (m Message) Route() Route { return celeryRoute(m) }

// ID returns the id that the message keeps through retries, if that is not its message_id.
func (m Message) ID() (string, bool) {
	if id, ok := watermillID(m); ok {
		return id, true
	}
	return celeryID(m)
}

// Resets returns the edits that give the message its retries back.
func (m Message) Resets() []headeredit.Edit {
	return slices.Concat(rascalResets(m), laravelResets(m), celeryResets(m))
}

// Deadline is a header or a field of the body that makes the consumer acknowledge a message without handling it, from
// some time on.
type Deadline struct {
	Framework string
	// One of these has its name. A redrive can edit a header, but not the body.
	Header, BodyField string
	At                time.Time
	// Empty says that the value is empty, zero or false, so that the message is never handled. At is zero then.
	Empty bool
	// Unreadable says that At is unknown. The consumer may be able to read it.
	Unreadable bool
}

// Missed reports whether a message that is sent now would not be handled. It is false for a nil Deadline.
func (d *Deadline) Missed(now time.Time) bool { return d != nil && !d.Unreadable && now.After(d.At) }

// Deadline returns nil if the message has none. Wolverine's deliver-by and the time-to-be-received of Rebus and
// NServiceBus are none: their RabbitMQ transports set the expiration when they publish, and check nothing on delivery.
func (m Message) Deadline() *Deadline { return celeryDeadline(m) }

// RetryTime returns how long a framework has delayed the retries by its own means.
func (m Message) RetryTime() (_ time.Duration, known bool) {
	if massTransitDelayed(m) || celeryDelayed(m) {
		return 0, false
	}
	return nServiceBusDelay(m), true
}

// QueueDelay returns the wait that the name of a framework's delay queue implies, or 0.
func QueueDelay(queue string) time.Duration { return symfonyDelay(queue) }
