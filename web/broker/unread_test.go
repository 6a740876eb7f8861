package broker

import (
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/history"
)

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
		t.Run(mode.String(), func(t *testing.T) {
			const backlog, arrivals = 30, 5
			c := newClient(t)
			c.declare(t, "q", nil)
			dir := filepath.Join(t.TempDir(), "history")

			// A second peek reads the messages of the first again, which the history has already.
			for _, earlier := range []uint16{0, backlog + arrivals} {
				c.publish(t, "", "q", int(earlier), backlog)
				stored := openHistory(t, dir, history.Config{})
				r := run(t, Config{URL: c.url(), Queue: "q", Mode: mode, History: stored})
				r.untilStored(t, uint64(earlier+backlog))
				c.publish(t, "", "q", int(earlier+backlog), arrivals)
				r.untilStored(t, uint64(earlier+backlog+arrivals))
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
