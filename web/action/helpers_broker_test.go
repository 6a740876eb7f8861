package action

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// fakeBroker has one queue of bodies. It can lose acknowledgements at a chosen moment, which a real broker
// does only by chance.
type fakeBroker struct {
	queue, sent []string
	redelivered bool
	losesAcks   bool
	beforeAck   func()
	acked       []uint64
}

func (*fakeBroker) Location() (string, string) { return "broker:5672", "/" }

func (*fakeBroker) User(context.Context) (string, bool) { return "guest", false }

func (*fakeBroker) Exists(context.Context, string) (bool, error) { return false, nil }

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
	err := use(ctx, b)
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

func (b *fakeBroker) Send(_ context.Context, _ Route, messages iter.Seq[Message], tell func(Outcome)) error {
	i := 0
	for m := range messages {
		b.sent = append(b.sent, string(m.Body))
		tell(Outcome{Index: i, Fate: Confirmed})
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

func (b *deadLetters) Send(ctx context.Context, r Route, messages iter.Seq[Message], tell func(Outcome)) error {
	if b.refuses || r.Queue == "secret.refusing" {
		return fmt.Errorf("%w: exchange headerglass.to.%s is refused for queue '%[2]s'", ErrNoRoute, r.Queue)
	}
	return b.fakeBroker.Send(ctx, r, messages, tell)
}
