// Package capability names the optional methods through which web/action and web/broker work together.
//
// The interfaces that web/action exports cannot gain methods, so these are found by type assertions. A renamed method
// would make its assertion fail silently. Each package therefore checks its side at compile time.
// Type parameters stand for the types of web/action, which imports this package.
package capability

import (
	"context"
	"io"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/ackproof"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// ConnectionSharer is an action.Broker that uses one set of connections for all queues of an action.
type ConnectionSharer interface {
	ShareConnections(pool map[any]io.Closer)
}

// DepthCounter is an action.Broker that counts a queue in the same round trip as other work.
type DepthCounter[Depth any] interface {
	DepthDuring(ctx context.Context, queue string, work func()) (Depth, error)
}

// HoldPreparer is an action.Broker that can prepare for holding a queue ahead of time.
type HoldPreparer interface {
	PrepareToHold(ctx context.Context, queue string)
}

// SendPreparer is an action.Broker that can prepare for publishing ahead of time.
type SendPreparer interface {
	PrepareToSend(ctx context.Context)
}

// RoutingProvider is an action.Broker that knows the exchanges and bindings of its virtual host.
type RoutingProvider interface {
	Routing(ctx context.Context) *routing.Model
}

// AckCounter is an action.Broker that has statistics about the acknowledgements of a queue's consumers.
type AckCounter interface {
	AckStatistics(ctx context.Context, queue string) (_ ackproof.Statistics, available bool)
}

// RetryInspector is an action.Broker that can tell without statistics whether a queue delays the retries of its messages.
type RetryInspector interface {
	DelaysRetries(ctx context.Context, queue string) routing.Answer
}

// Warner is an action.Held that has warnings for the plan about holding and requeueing.
type Warner interface {
	Warnings() []string
}

// ArrivalReader is an action.Held that can read the messages that have arrived since it read the queue.
type ArrivalReader[Writer any] interface {
	ReadArrivals(ctx context.Context, w Writer) (all bool, err error)
}

// StartObserver is an action.Writer that is told about the broker and the queue before the first delivery.
type StartObserver interface {
	Reading(source.Status)
}

// LastDeliverySaver is an action.Writer that journals the messages that a requeue would drop at their delivery limit.
// It is called before anything is requeued, also after an error.
type LastDeliverySaver interface {
	ReadingEnded() error
}

// StayCounter is an action.Writer that knows how many held messages will not be acknowledged.
type StayCounter interface {
	Staying() int
}

// ChannelSharer is an action.Writer that knows whether its action holds another queue, which needs channels too.
type ChannelSharer interface {
	BesideAnother() bool
}

// Planner is an action.Writer that knows whether its action expects to acknowledge nothing of this reading.
type Planner interface {
	OnlyPlans() bool
}
