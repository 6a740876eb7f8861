package broker

import "github.com/headerglass/headerglass/fieldtable/source"

// queueFacts is what is known about a queue.
type queueFacts struct {
	Type   string // "classic", "quorum" or "stream"; "": not known
	Policy string
	// DeliveryLimit is how often a message may be requeued; once more, and the queue drops or
	// dead-letters it.
	DeliveryLimit int64
	// MayCount is set if it is unknown whether this broker counts the queue's deliveries at all.
	MayCount     bool
	SingleActive bool // it serves one consumer at a time
	AutoDelete   answer
	Delays       answer // it has a message TTL and a dead-letter exchange
	// FreeRequeue is set if basic.nack does not count toward DeliveryLimit (RabbitMQ 4.3).
	FreeRequeue bool
	// DelayedRetry says that some returned messages are hidden for a while, and DelaysRequeue that those of
	// basic.nack are. Both apply only with FreeRequeue.
	DelayedRetry  answer
	DelaysRequeue bool
	Federated     answer // it fetches messages from an upstream queue while it has a consumer
}

// delaysRetries reports whether this delayed-retry-type hides any messages.
func delaysRetries(retryType string) bool { return retryType == "failed" || delaysRequeue(retryType) }

// delaysRequeue reports whether this delayed-retry-type applies to basic.nack.
func delaysRequeue(retryType string) bool { return retryType == "all" || retryType == "returned" }

// Values of DeliveryLimit that are no limit.
const (
	noLimit      = -1
	unknownLimit = -2
)

// defaultLimit is the limit of a quorum queue that nothing else is set for, from RabbitMQ 4.0 on.
const defaultLimit = 20

// complete adds what follows from the queue's type and the broker's version.
func (f *queueFacts) complete(b source.Broker) {
	// What holds for RabbitMQ's types stays unknown elsewhere: LavinMQ has delivery limits on every queue.
	rabbit := b.Product == source.RabbitMQ
	if rabbit && f.Type == "classic" && f.DeliveryLimit == unknownLimit || f.Type == "stream" {
		f.DeliveryLimit = noLimit
	}
	f.MayCount = !rabbit && f.DeliveryLimit == unknownLimit
	if rabbit && (f.Type == "quorum" || f.Type == "stream") { // neither can be declared auto-delete
		f.AutoDelete = no
	}
	if b.Product == source.BrokerJ { // it has no federation
		f.Federated = no
	}
	f.FreeRequeue = f.Type == "quorum" && rabbit && b.AtLeast(4, 3)
}

// counts reports whether the queue counts deliveries, so that reading without acknowledging uses
// messages up.
func (f *queueFacts) counts() bool { return f.Type == "quorum" || f.DeliveryLimit > noLimit }

// near reports whether a message that was delivered count times before must be read with care.
// Where the limit is not known, a small one is assumed.
func (f *queueFacts) near(count int64) bool {
	switch f.DeliveryLimit {
	case noLimit:
		return false
	case unknownLimit:
		return count >= 2
	}
	return count >= f.DeliveryLimit/2
}

// wrongType returns an error if the mode cannot read a queue of this type at all.
func (c *Consumer) wrongType(queueType string) *Error {
	switch stream := c.cfg.Mode == source.Stream; {
	case stream && queueType != "stream" && queueType != "":
		return c.refuseNoStream()
	case !stream && queueType == "stream":
		return c.refuseStream()
	}
	return nil
}

func (c *Consumer) refuseStream() *Error {
	return &Error{
		Kind: KindQueueType,
		Msg: remedied(
			c.target()+" is a stream, which cannot be peeked at or drained", c.cfg.Remedies.Stream),
	}
}

func (c *Consumer) refuseNoStream() *Error {
	return &Error{
		Kind: KindQueueType,
		Msg: remedied(
			c.target()+" is not a stream, so acknowledging would remove its messages: nothing was acknowledged",
			c.cfg.Remedies.NoStream),
	}
}
