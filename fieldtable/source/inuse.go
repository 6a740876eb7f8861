package source

import (
	"bytes"
	"time"
)

// Copying is what a source in Copy mode is bound to, and what it knows to have missed. Status.Notes has the same in
// sentences.
type Copying struct {
	// Queue is the queue whose bindings are copied. It is empty for a copy of an exchange.
	Queue string
	// Bindings counts the bindings of the temporary queue, and Skipped those that could not be copied.
	Bindings, Skipped int
	// Unlisted is set if the bindings of Queue are unknown, because there is no management API.
	Unlisted bool
	// Overflowed is set once the temporary queue has reached its length limit, where it drops its oldest messages.
	Overflowed bool
	// Missed is how many more messages were published to Queue than were copied, at least. They usually came
	// through the default exchange.
	Missed uint64
	// Tracing is set if RabbitMQ's firehose is known to be on in the virtual host.
	Tracing bool
	// OwnTracing is set while that is because of TraceOn, and so ends with the program.
	OwnTracing bool
	// TraceOffRequest is TraceOffer.OffRequest, while Tracing is set.
	TraceOffRequest string
	// ChangesRouting is set while a page has the copy take messages that no other queue would get.
	ChangesRouting bool
	// LeftOut is set while the copy has only the bindings that lead to lasting queues. EverLeftOut stays set.
	LeftOut     *LeftOut
	EverLeftOut bool
}

// Sampling describes a source that takes messages from a queue with a consumer, and requeues them at once.
// Status.Notes says what that does to the consumer, and what would show the whole traffic.
type Sampling struct {
	// Last is when the latest sample was taken; zero before the first.
	Last time.Time
	// Repeats is false if the next sample waits for TakeSample.
	Repeats bool
}

// CopyConsumerTag starts the consumer tag of every message that came from a copy of a queue.
const CopyConsumerTag = "headerglass copy"

// Copied reports whether a message with this consumer tag came from a copy of a queue, and not from the queue itself.
func Copied(consumerTag []byte) bool { return bytes.HasPrefix(consumerTag, []byte(CopyConsumerTag)) }
