package watch

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// failAs stores one failed message with this consumer tag.
func (q queue) failAs(tag, kind string) {
	table := encode.Table(func(e *encode.Encoder) { e.Str("NServiceBus.FailedQ", kind) })
	header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})
	q.writer.Begin(&wire.Delivery{ConsumerTag: []byte(tag), Header: header}, time.Now())
	q.writer.Commit()
}

func TestTheBacklogOfAFollowedQueueIsOldWheneverItIsRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var status atomic.Pointer[source.Status]
		report := func(following source.Following, firstArrival uint64) {
			status.Store(&source.Status{
				State: source.Consuming, Mode: source.Copy, Adaptive: true, Following: &following, FirstArrival: firstArrival,
			})
		}
		report(source.Following{Waiting: true}, 0)

		q := newQueue("dlq", archive.Config{})
		q.Status = func() source.Status { return *status.Load() }
		q.failAs(source.CopyConsumerTag, "history")
		time.Sleep(time.Millisecond)

		set := newSet(t, q)
		w, err := New(Config{Sources: set.All()})
		if err != nil {
			t.Fatal(err)
		}
		w.Counts() // a reader stands in for the webhook
		go w.Run(t.Context(), set)
		expect := func(when string, want ...string) {
			t.Helper()
			if got := announced(t, w); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
		}

		q.failAs(source.CopyConsumerTag, "head")
		q.failAs(source.CopyConsumerTag, "early")
		expect("while a pass is due")

		q.fail("head", 2)
		report(source.Following{InUse: "it has a consumer"}, 0)
		expect("after a part of the backlog", "[early] 1")

		q.failAs(archive.TraceConsumerTag, "middle")
		q.failAs(source.CopyConsumerTag, "middle")
		q.failAs(source.CopyConsumerTag, "history")
		q.failAs(source.CopyConsumerTag, "copied")
		expect("while the rest is unread", "[copied] 1")

		time.Sleep(time.Hour)
		w.Counts() // the reader returns
		q.fail("tail", 3)
		report(source.Following{}, q.Archive.Snapshot().Last()+1)
		expect("after a late pass")

		q.fail("tail", 1)
		q.fail("reread", 2)
		q.failAs(archive.TraceConsumerTag, "traced")
		expect("arrivals", "[reread] 2", "[traced] 1")
	})
}
