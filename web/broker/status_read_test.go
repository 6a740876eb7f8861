package broker

import (
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/history"
)

func TestChangeSinceTheLastRead(t *testing.T) {
	t.Parallel()
	count := func(ready uint64, published, consumed int64) reading.QueueCheck {
		return reading.QueueCheck{Counted: true, Ready: ready, Counters: &reading.QueueCounters{Published: published, Consumed: consumed}}
	}
	same := count(10, 10, 0)
	replaced := source.Change{Replaced: true}

	for name, c := range map[string]struct {
		checks []reading.QueueCheck // 5 seconds apart, of a queue that had 10 messages
		want   source.Change
	}{
		"nothing":                      {[]reading.QueueCheck{same, same, same, same}, source.Change{}},
		"arrivals":                     {[]reading.QueueCheck{same, count(14, 14, 0)}, source.Change{Added: 4}},
		"a purge":                      {[]reading.QueueCheck{count(0, 10, 0)}, source.Change{Removed: 10}},
		"a purge, and as many again":   {[]reading.QueueCheck{count(0, 10, 0), same}, replaced},
		"published and consumed":       {[]reading.QueueCheck{same, count(10, 13, 3)}, replaced},
		"dead-lettered and consumed":   {[]reading.QueueCheck{same, same, same, count(10, 10, 3)}, replaced},
		"statistics from before":       {[]reading.QueueCheck{count(10, 0, 0), same, same, same}, source.Change{}},
		"another reader came and went": {[]reading.QueueCheck{{Counted: true, Consumers: 1}, same}, source.Change{}},
		"full, and then the API fails": {[]reading.QueueCheck{{Counted: true, Ready: 10, AtLimit: true}, {Counted: true, Ready: 10}}, source.Change{AtLimit: true}},
		"the broker is down":           {[]reading.QueueCheck{same, {}}, source.Change{Unknown: true}},
		"the broker has restarted":     {[]reading.QueueCheck{same, same, same, {}, count(10, 0, 0)}, source.Change{}},
	} {
		now := time.Unix(1_800_000_000, 0)
		read := reading.LastRead{At: now, Depth: 10}
		for _, found := range c.checks {
			now = now.Add(5 * time.Second)
			read.Compare(found, now)
		}
		if read.Change != c.want {
			t.Errorf("%s: got %+v, want %+v", name, read.Change, c.want)
		}
	}
}

func TestInterruptedReadsForgetNothing(t *testing.T) {
	t.Parallel()
	s := newSeen(10)
	s.meet(1, reading.ByPass, false)
	s.partial.Store(true)
	for range 5 {
		s.end()
		s.begin()
	}
	if !s.meet(1, reading.ByPass, false) {
		t.Error("the message would be stored twice")
	}
}

func TestArrivalsThatWereReadAreNotNew(t *testing.T) {
	t.Parallel()
	status := tracker{s: source.Status{Mode: source.Peek, Depth: 8}}
	status.requeueing(12)
	status.lost(time.Now())

	status.read.Compare(reading.QueueCheck{Counted: true, Ready: 12}, time.Now())
	if status.read.Change.Any() {
		t.Errorf("got %+v, want no change", status.read.Change)
	}
}

func TestMessagesDeliveredDuringACountAreNotUnread(t *testing.T) {
	for name, tc := range map[string]struct {
		mode                     source.Mode
		ready, delivered, unread uint32
	}{
		"a copy that has caught up":  {mode: source.Copy, ready: 5, delivered: 5},
		"a drain that has caught up": {mode: source.Drain, ready: 5, delivered: 5},
		"a drain with a backlog":     {mode: source.Drain, ready: 9, delivered: 5, unread: 4},
		"a drain with new arrivals":  {mode: source.Drain, ready: 2, delivered: 5},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &script{product: "other", version: "1", waiting: tc.ready}
				var consumer string
				s.consume = func(_ *scriptConn, tag string, _ uint16, _ []byte) { consumer = tag }
				var overtaking atomic.Uint32
				s.counted = func(c *scriptConn) {
					for range overtaking.Swap(0) {
						c.deliver(consumer, false, nil)
					}
				}
				cfg := Config{Mode: tc.mode, Prefetch: 1} // a count is discarded while the prefetch grows
				if tc.mode == source.Copy {
					cfg.Exchange = "amq.topic"
				}
				c, stop := s.start(t, cfg)
				defer stop()
				time.Sleep(observeEvery / 2)

				overtaking.Store(tc.delivered)
				time.Sleep(observeEvery)
				synctest.Wait()

				got := c.Status()
				if got.Stored != uint64(tc.delivered) || got.Unread != uint64(tc.unread) || got.Depth != got.Stored+got.Unread {
					t.Errorf("stored %d and unread %d of %d, want %d and %d", got.Stored, got.Unread, got.Depth, tc.delivered, tc.unread)
				}
			})
		})
	}
}

func TestNodeFirstArrivalFollowsTheBacklog(t *testing.T) {
	t.Parallel()
	for _, mode := range []source.Mode{source.Peek, source.Drain} {
		t.Run(string(mode), func(t *testing.T) {
			const backlog, arrivals = 30, 5
			c := newClient(t)
			c.declare(t, "q", nil)
			dir := filepath.Join(t.TempDir(), "history")

			// A second peek reads the messages of the first again, which the history has already.
			for _, earlier := range []uint16{0, backlog + arrivals} {
				c.publish(t, "", "q", int(earlier), backlog)
				stored := openHistory(t, dir, history.Config{})
				r := run(t, Config{URL: c.url(), Queue: "q", Mode: mode, History: stored})
				r.untilRead(t, uint64(earlier+backlog))
				c.publish(t, "", "q", int(earlier+backlog), arrivals)
				r.untilRead(t, uint64(earlier+backlog+arrivals))
				r.untilState(t, source.Consuming)

				if got, want := r.Status().FirstArrival, uint64(earlier+backlog+1); got != want {
					t.Errorf("the first arrival is message %d, want %d", got, want)
				}

				must(t, r.stop(t))
				must(t, stored.Close())
				left := 0
				if mode == source.Peek {
					left = int(earlier + backlog + arrivals)
				}
				c.ready(t, "q", left)
			}
		})
	}
}
