package broker

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// lateQueue hands out its 100 messages at once, so that it counts none as ready, but only the first 79 arrive.
type lateQueue struct {
	script
	channelStalls bool // it does not answer either

	mu      sync.Mutex
	conn    *scriptConn
	taken   int32
	pending []func()
}

func newLateQueue(queueType string, channelStalls bool) *lateQueue {
	q := &lateQueue{channelStalls: channelStalls}
	q.script = script{
		product: "RabbitMQ", version: "4.3.1", queueType: queueType, waiting: 100,
		consume: q.handOut, postpones: q.postpone,
	}
	return q
}

func (q *lateQueue) handOut(c *scriptConn, tag string, prefetch uint16, _ []byte) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.conn = c
	for range min(uint32(prefetch), q.waiting) {
		q.waiting--
		q.taken++
		headers := encode.Table(func(e *encode.Encoder) { e.Int32("n", q.taken) })
		if q.taken <= 79 {
			c.deliver(tag, false, headers)
		} else {
			q.pending = append(q.pending, func() { c.deliver(tag, false, headers) })
		}
	}
}

func (q *lateQueue) postpone(channel uint16, answer func()) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	stalled := q.channelStalls && len(q.pending) > 0 && channel == q.conn.channel
	if stalled {
		q.pending = append(q.pending, answer)
	}
	return stalled
}

func (q *lateQueue) resume() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, send := range q.pending {
		send()
	}
	q.pending = nil
}

func TestAHoldWaitsForTheMessagesThatItHasCounted(t *testing.T) {
	for name, tc := range map[string]struct {
		queueType     string
		channelStalls bool
		after         time.Duration
		wantUnread    uint64
	}{
		"a quorum queue's channel stalls":         {"quorum", true, 5 * time.Minute, 21},
		"a classic queue's channel stalls":        {"classic", true, 5 * time.Minute, 21},
		"a quorum queue reads from a slow disk":   {"quorum", false, 20 * time.Second, 21},
		"the rest of a quorum queue has expired":  {"quorum", false, 40 * time.Second, 0},
		"the rest of a classic queue has expired": {"classic", false, 2 * time.Second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := newLateQueue(tc.queueType, tc.channelStalls)
				c, stop := q.start(t, Config{Accept: append(countingRisks(), source.RiskAutoDelete)})
				defer stop()
				expect := func(after time.Duration, held, unread uint64) {
					t.Helper()
					time.Sleep(after)
					synctest.Wait()
					if s := c.Status(); s.Held != held || s.Unread != unread {
						t.Errorf("got %d held and %d unread, want %d and %d; error %q", s.Held, s.Unread, held, unread, s.Error)
					}
				}

				expect(tc.after, 79, tc.wantUnread)
				q.resume()
				expect(2*observeEvery, 100, 0)
			})
		})
	}
}
