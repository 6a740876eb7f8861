package action

import (
	"context"
	"errors"
	"io"
	"iter"
	"time"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/ackproof"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Broker is one virtual host of a broker. Package broker implements it.
type Broker interface {
	// Location returns its address without the login, and the virtual host.
	Location() (address, vhost string)
	// User returns the name of the login. impersonates reports whether that user is known to be allowed to
	// publish another's user_id.
	User(ctx context.Context) (name string, impersonates bool)
	// Cluster returns the name of the broker's cluster, or "" if the broker tells none.
	Cluster(ctx context.Context) (string, error)
	// Accepts reports whether the user has accepted a risk.
	Accepts(source.Risk) bool
	// ShareConnections makes it use one set of connections for all queues of an action.
	ShareConnections(pool map[any]io.Closer)
	Close()

	// PrepareToHold and PrepareToSend begin ahead of time what Hold and Send would wait for.
	PrepareToHold(ctx context.Context, queue string)
	PrepareToSend(ctx context.Context)
	// Hold reads a queue into w as a snapshot does, with its preflight check and its limits. It then calls
	// use while the messages stay unacked, and requeues in their order those that use has not acknowledged.
	// The context of use also ends, with a cause, if the messages cannot be held any longer.
	Hold(ctx context.Context, queue string, w Writer, use func(context.Context, Held) error) error
	// Send publishes messages as mandatory, and tells the outcome of each that it took. Calls of tell do not
	// overlap. The error is why the connection ended early.
	Send(ctx context.Context, route Route, messages iter.Seq[Message], tell func(routereport.Outcome)) error

	Target(ctx context.Context, queue string) (Target, error)
	// Depth asks the queue itself, never statistics. It is cheap enough to be called between messages.
	Depth(ctx context.Context, queue string) (Depth, error)
	// DepthDuring is Depth in the same round trip as other work.
	DepthDuring(ctx context.Context, queue string, work func()) (Depth, error)
	// Content also counts the unacked messages, and never takes them from statistics either.
	Content(ctx context.Context, queue string) Content
	// DeadLettering returns what can be learned of a queue's settings.
	DeadLettering(ctx context.Context, queue string) (DeadLettering, error)
	// DelaysRetries tells without statistics whether a queue delays the retries of its messages.
	DelaysRetries(ctx context.Context, queue string) routing.Answer
	// AckStatistics are about the acknowledgements of a queue's consumers.
	AckStatistics(ctx context.Context, queue string) (_ ackproof.Statistics, available bool)

	// Routing returns the exchanges and bindings. FreshRouting lists them anew at each call.
	Routing(ctx context.Context) *routing.Model
	FreshRouting(ctx context.Context) *routing.Model
	// Bound returns the queues that a named exchange routes a key to, or nil if that is unknown.
	Bound(ctx context.Context, exchange, key string) []string
	// MayPublish reports whether the user is known to be allowed to publish to an application's exchange.
	MayPublish(ctx context.Context, exchange, key string) bool
	// MissingPermission names a permission that the user is known to lack for a route, or returns "". It
	// changes nothing.
	MissingPermission(ctx context.Context, route Route) (string, error)
}

// DeadLettering is when and where a queue dead-letters. What is not known to be set is zero.
type DeadLettering struct {
	HasExchange, HasKey bool
	Exchange, Key       string
	TTL                 time.Duration
}

// Content is all messages of a queue at one moment. It is zero if the queue does not tell its unacked ones.
type Content struct {
	Counted        bool
	Ready, Unacked int64
}

// Depth is a queue's own count at one moment.
type Depth struct {
	// Counted is false if the queue is missing, did not answer, or may not be asked by this user.
	Counted bool
	// Gone is set only if the queue is known not to exist.
	Gone bool
	// Locked is set if the queue is exclusive to another connection.
	Locked           bool
	Ready, Consumers int64
}

// Writer takes deliveries as an *archive.Writer does, and tells Hold what the action needs of them.
type Writer interface {
	Begin(d *wire.Delivery, received time.Time)
	Body(chunk []byte)
	Commit() (seq uint64)
	Abort()

	// Reading is told about the broker and the queue before the first delivery.
	Reading(source.Status)
	// ReadingEnded journals the messages that a requeue would drop at their delivery limit. It is called before
	// anything is requeued, also after an error.
	ReadingEnded() error
	// Wanted returns how many more messages it needs at least, or math.MaxInt for all, and how many it has passed over.
	Wanted() (more, passed int)
	// Staying returns how many held messages will not be acknowledged.
	Staying() int
	// BesideAnother reports whether the action holds another queue, which needs channels too.
	BesideAnother() bool
	// OnlyPlans reports whether the action expects to acknowledge nothing of this reading.
	OnlyPlans() bool
}

// Held is the unacked messages of a queue.
type Held interface {
	// Status is that of the moment when reading ended.
	Status() source.Status
	// Ack removes deliveries from the queue.
	Ack(tags []uint64) error
	// Sync returns once no acknowledgement so far can be undone by a lost connection.
	Sync() error
	// Warnings are for the plan, about holding and requeueing.
	Warnings() []string
	// ReadArrivals reads the messages that have arrived since the queue was read.
	ReadArrivals(ctx context.Context, w Writer) (all bool, err error)
	// KeepFrom promises that after the next Ack, no delivery before this one will be acknowledged. The others may then
	// be requeued while later ones are still being acknowledged.
	KeepFrom(tag uint64)
	// YieldToWorkers ends the holding if an application subscribes to the queue before stop is called. No other method
	// may be called meanwhile.
	YieldToWorkers() (stop func())
	// Requeued returns how many messages are back in the queue already.
	Requeued() int
}

// Target is what is known of a queue that messages are to be sent to.
type Target struct {
	// Missing is set only if the queue is known not to exist.
	Missing bool
	// Room and RoomBytes are how many messages and body bytes fit below its length limits. They are
	// math.MaxInt64 if no limit is known.
	Room, RoomBytes int64
	// HeadersCount is set if a message uses up RoomBytes with its content header as well as its body, as in a
	// quorum queue from RabbitMQ 4.3 on.
	HeadersCount bool
	// LimitKnown is false if the queue may have a limit that could not be seen, such as a policy's.
	LimitKnown bool
	// UsageUnknown is set if the queue has a limit and it could not be learned how much of it is used. The
	// room below that limit is then given as 0.
	UsageUnknown bool
	// NoStatistics is set if the management API was asked how many bytes the queue holds, and never told any.
	NoStatistics bool
	// Overflow is what the queue does at its limit: "drop-head", "reject-publish" or "reject-publish-dlx".
	// It is empty if that is unknown.
	Overflow string
	// Depth is the count that Room and RoomBytes belong to.
	Depth Depth
	// Stream is set if the queue is known to be a stream.
	Stream bool
	// ExactDepth is set if the queue is known to count a message before it confirms it. A stream does not.
	ExactDepth bool
	// These are set where they are known to apply. MessageTTL and QueueTTL stand for message-ttl and expires.
	MessageTTL, QueueTTL, Exclusive, AutoDelete bool
}

// Route is how messages reach exactly one queue.
type Route struct {
	Queue string
	// OwnExchange sends them through a fanout exchange that stays as long as Queue. Otherwise they go to Exchange.
	OwnExchange bool
	// Exchange is empty for the default exchange, where the routing key or the BCC header of each message must name
	// Queue.
	Exchange string
	// ExchangeOf, if set, replaces OwnExchange and Exchange for the message with an index. OwnExchange then says that
	// some message uses that exchange.
	ExchangeOf func(index int) (exchange string, own bool)
	// Rate limits the messages a second. 0: no limit.
	Rate float64
	// InFlight is how many messages may be unconfirmed.
	InFlight int
	// Blocked is called when the broker blocks publishing.
	Blocked func(reason string)
}

// Message is published byte for byte. Header is the payload of its content header.
type Message struct {
	RoutingKey, Header, Body []byte
	// More promises that the next message, or the end, follows without waiting for an outcome.
	More bool
}

var (
	// ErrStopped is wrapped by the cause of an end that is a precaution and not a failure.
	ErrStopped = errors.New("stopped early")
	// ErrNoRoute is wrapped by the error of Send if nothing was sent because of this route alone.
	ErrNoRoute = errors.New("no route")
)
