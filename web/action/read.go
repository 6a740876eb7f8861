package action

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
	"github.com/headerglass/headerglass/web/sources"
)

// reader looks at the messages of one reading, in queue order.
type reader interface {
	take(context.Context, archive.Message) error
	// unackedLater returns how many messages so far will still be unacked when a later one is acknowledged.
	unackedLater() int
}

// intake is the Writer of an action. It assembles deliveries, and passes each to a reader.
type intake struct {
	reading       context.Context // the methods of a Writer have none
	fail          context.CancelCauseFunc
	chosen        *Chosen
	inbox         sources.Batch
	besideAnother bool
	onlyPlans     bool

	// mu guards what follows: after reading has ended, a quorum queue may still deliver what it had sent.
	mu             sync.Mutex
	reader         reader
	failed, ended  bool
	expiring       bool // a message has an expiration of its own
	lastDeliveries lastDeliveries
}

func newIntake(ctx context.Context, fail context.CancelCauseFunc, q *queueRun, r reader) *intake {
	in := &intake{reading: ctx, fail: fail, chosen: q.Chosen, reader: r, lastDeliveries: newLastDeliveries(q.journal, &q.record)}
	in.inbox.Origin = archive.Origin{Source: sources.Name(q.Queue), Queue: q.Queue}
	in.besideAnother = q.heldQueues > 0
	in.onlyPlans = q.plan == nil && q.readsTwice
	return in
}

// Reading is called by the broker before the first delivery, with what it has learned of the queue.
func (in *intake) Reading(st source.Status) {
	in.mu.Lock()
	defer in.mu.Unlock()

	in.lastDeliveries.expect(st)
	if s, plans := in.reader.(*selector); plans {
		s.batch.expect(st, in.lastDeliveries.possible())
	}
	if in.chosen != nil {
		in.chosen.expect(stamps.Of(st.Broker(), st.QueueType))
	}
}

// ReadingEnded is called by the broker before it can requeue anything, also after an error.
func (in *intake) ReadingEnded() error {
	in.mu.Lock()
	defer in.mu.Unlock()

	in.ended = true
	return in.lastDeliveries.save()
}

// BesideAnother tells the broker that the action holds another queue, which may have its spare channels.
func (in *intake) BesideAnother() bool { return in.besideAnother }

// OnlyPlans tells the broker that the queue will be set aside after this reading.
func (in *intake) OnlyPlans() bool { return in.onlyPlans }

// Staying is what the broker spreads the deliveries over channels by.
func (in *intake) Staying() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.reader.unackedLater()
}

// Wanted lets the broker stop reading at the action's limit.
func (in *intake) Wanted() (more, passed int) {
	in.mu.Lock()
	defer in.mu.Unlock()

	if s, plans := in.reader.(*selector); plans {
		return s.batch.wanted()
	}
	return math.MaxInt, 0
}

func (in *intake) Begin(d *wire.Delivery, received time.Time) { in.inbox.Begin(d, received) }
func (in *intake) Body(chunk []byte)                          { in.inbox.Body(chunk) }
func (in *intake) Abort()                                     { in.inbox.Abort() }

func (in *intake) Commit() uint64 {
	m, err := in.inbox.Message(in.inbox.Commit())
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.ended {
		return m.Seq()
	}

	if err == nil {
		in.expiring = in.expiring || expires(m.Header().Payload())
		err = in.lastDeliveries.add(m)
	}
	if err == nil && !in.failed {
		err = in.reader.take(in.reading, m)
	}
	if err != nil {
		in.failed = true
		in.fail(err)
	}
	return m.Seq()
}
