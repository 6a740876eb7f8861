package action

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/ackproof"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// unmanaged is the part of a broker that needs a management API or a connection, and knows nothing.
type unmanaged struct{}

func (unmanaged) Cluster(context.Context) (string, error)                  { return "", nil }
func (unmanaged) Bound(context.Context, string, string) []string           { return nil }
func (unmanaged) Content(context.Context, string) Content                  { return Content{} }
func (unmanaged) MissingPermission(context.Context, Route) (string, error) { return "", nil }
func (unmanaged) Accepts(source.Risk) bool                                 { return false }
func (unmanaged) ShareConnections(map[any]io.Closer)                       {}
func (unmanaged) PrepareToHold(context.Context, string)                    {}
func (unmanaged) PrepareToSend(context.Context)                            {}
func (unmanaged) MayPublish(context.Context, string, string) bool          { return false }
func (unmanaged) DelaysRetries(context.Context, string) routing.Answer     { return routing.No }
func (unmanaged) Routing(context.Context) *routing.Model                   { return routing.New(routing.Facts{}) }
func (unmanaged) FreshRouting(context.Context) *routing.Model              { return routing.New(routing.Facts{}) }

func (unmanaged) AckStatistics(context.Context, string) (ackproof.Statistics, bool) {
	return ackproof.Statistics{}, false
}

func (unmanaged) DepthDuring(_ context.Context, _ string, work func()) (Depth, error) {
	work()
	return Depth{}, nil
}

func (unmanaged) DeadLettering(context.Context, string) (DeadLettering, error) {
	return DeadLettering{}, nil
}

// fakeBroker has one queue of bodies. It can lose acknowledgements at a chosen moment, which a real broker
// does only by chance.
type fakeBroker struct {
	unmanaged
	queue, sent []string
	redelivered bool
	losesAcks   bool
	beforeAck   func()
	acked       []uint64
	holds       bool
}

func (*fakeBroker) Location() (string, string) { return "broker:5672", "/" }

func (*fakeBroker) User(context.Context) (string, bool) { return "guest", false }

func (b *fakeBroker) Depth(_ context.Context, queue string) (Depth, error) {
	if queue != "dlq" {
		return Depth{Gone: len(b.sent) == 0}, nil // it exists once it has taken a message, but tells no count
	}
	if b.holds {
		return Depth{Counted: true}, nil
	}
	return Depth{Counted: true, Ready: int64(len(b.queue))}, nil
}

func (*fakeBroker) Warnings() []string                                 { return nil }
func (*fakeBroker) KeepFrom(uint64)                                    {}
func (*fakeBroker) Requeued() int                                      { return 0 }
func (*fakeBroker) ReadArrivals(context.Context, Writer) (bool, error) { return false, nil }

func (*fakeBroker) YieldToWorkers() func() { return func() {} }

func (*fakeBroker) Close() {}

func (*fakeBroker) Status() source.Status { return source.Status{} }

func (*fakeBroker) Target(context.Context, string) (Target, error) {
	return Target{Room: math.MaxInt64, RoomBytes: math.MaxInt64, LimitKnown: true}, nil
}

func (b *fakeBroker) Hold(ctx context.Context, _ string, w Writer, use func(context.Context, Held) error) error {
	for i, body := range b.queue {
		d := delivery(body)
		d.DeliveryTag, d.Redelivered = uint64(i+1), b.redelivered
		w.Begin(&d, time.Now())
		w.Body([]byte(body))
		w.Commit()
	}
	b.holds = true
	err := use(ctx, b)
	b.holds = false
	tag := uint64(0)
	b.queue = slices.DeleteFunc(b.queue, func(string) bool { tag++; return !b.losesAcks && slices.Contains(b.acked, tag) })
	b.redelivered, b.acked = true, nil
	return err
}

func (b *fakeBroker) Ack(tags []uint64) error {
	if b.beforeAck != nil {
		b.beforeAck()
	}
	b.acked = append(b.acked, tags...)
	return nil
}

func (b *fakeBroker) Sync() error {
	if b.losesAcks {
		return errors.New("the connection was lost")
	}
	return nil
}

func (b *fakeBroker) Send(_ context.Context, _ Route, messages iter.Seq[Message], tell func(routereport.Outcome)) error {
	i := 0
	for m := range messages {
		b.sent = append(b.sent, string(m.Body))
		tell(routereport.Outcome{Index: i, Fate: routereport.Confirmed})
		i++
	}
	return nil
}

func (b *fakeBroker) run(t *testing.T, journal string, r Request) (Report, error) {
	r.Broker = b
	r.Queue = "dlq"
	r.Journal = journal
	r.User = "ann"
	r.Confirm = func(context.Context, *Plan) error { return nil }
	return Run(t.Context(), r)
}

// deadLetters is a queue of messages with an id, each of which died in the queue that its body names.
type deadLetters struct {
	fakeBroker
	refuses bool
}

func (b *deadLetters) Hold(ctx context.Context, _ string, w Writer, use func(context.Context, Held) error) error {
	tag := uint64(0)
	for _, origin := range b.queue {
		tag++
		storeDeadLetter(w, tag, origin)
	}
	return use(ctx, b)
}

func (b *deadLetters) Send(ctx context.Context, r Route, messages iter.Seq[Message], tell func(routereport.Outcome)) error {
	if b.refuses || r.Queue == "secret.refusing" {
		return fmt.Errorf("%w: exchange headerglass.to.%s is refused for queue '%[2]s'", ErrNoRoute, r.Queue)
	}
	return b.fakeBroker.Send(ctx, r, messages, tell)
}
