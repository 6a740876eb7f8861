package source

import "time"

// Queue is what a broker's management API tells about a queue.
type Queue struct {
	Name  string
	Type  string // "classic", "quorum" or "stream"; "": it is not told
	State string // "running", "idle", "down" …
	// Exclusive queues are one connection's.
	Exclusive bool
	// Ready and Unacknowledged count messages, In and Out those published and delivered a second. A rate
	// of 0 proves nothing: the broker may have no statistics, and counts no AMQP 1.0 or MQTT client in them.
	Ready, Unacknowledged int64
	In, Out               float64
	// Hidden is in neither count.
	Hidden Hidden
	// Taken is how many messages a second leave by an ack, or by a delivery that needs none. Unlike Out, it has none
	// that are requeued.
	Taken     float64
	Consumers int
	// Polled is set if a client has lately asked for messages with basic.get, other than to look at them.
	// Fetched is set if one has ever got a message so.
	Polled, Fetched bool
	// FirstSent is the timestamp of the message at its head. It is zero where the broker does not tell one.
	FirstSent time.Time
	Policy    string
	// DeadLetterExchange and DeadLetterKey are where dead letters go; Dead: somewhere. The default
	// exchange has no name.
	Dead                              bool
	DeadLetterExchange, DeadLetterKey string
	// DeliveryLimit is how often a message is taken back; once more, and the queue drops or
	// dead-letters it. Limited: there is one.
	DeliveryLimit int64
	Limited       bool
	AutoDelete    bool
	// Delays is set for a queue with a message TTL, a dead-letter exchange and no known consumer. Holding its messages
	// would keep them from expiring.
	Delays bool
	// Delay is that TTL.
	Delay time.Duration
	// ExpiresInto names the queues into which its messages expire, or may by their own expiration. ExpiresToWorker is set if
	// they then reach a work queue that is consumed. Both are set only if it LacksConsumer.
	ExpiresInto     []string
	ExpiresToWorker bool
	// HoldsDeadLetters is set if its name or its wiring says that failures come to rest in it.
	HoldsDeadLetters bool
	// Ambiguous says that it may be a work queue all the same, so that only its messages that record a failure count.
	Ambiguous bool
	// Obstacle is what the preflight check says to the listed facts. Only DeadLetters has it.
	Obstacle Obstacle
	// These are set where the broker did not report Ready and Unacknowledged, Consumers, or the policy
	// with all that follows from it. The zero values then mean nothing.
	DepthUnknown, ConsumersUnknown, PolicyUnknown bool
}

// Counts reports whether the queue counts deliveries, so that looking uses messages up.
func (q Queue) Counts() bool { return q.Type == "quorum" || q.Limited }

// LacksConsumer reports whether messages wait, and no consumer is subscribed. Those of a stream wait for nobody.
func (q Queue) LacksConsumer() bool {
	return q.Ready > 0 && q.Consumers == 0 && !q.ConsumersUnknown && q.Type != "stream"
}

// Queues are those of a virtual host whose names hold a text, at most as many as were asked for.
type Queues struct {
	VHost string
	List  []Queue // by name
	// Matching is how many there are of such a name, Total how many in all.
	Matching, Total int
	// Unlisted is set if there is no management API to ask.
	Unlisted bool
}
