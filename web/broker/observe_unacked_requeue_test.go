package broker

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
)

const (
	sharedDepth = 40
	sharedHalf  = sharedDepth / 2
)

// leavingReader is a second reader between its cancel and its requeue: it holds half of the classic queue "q", and is
// no consumer. It requeues when the API at apiURL is first asked for the unacked messages.
type leavingReader struct {
	apiURL   string
	takeHalf func()
}

func newLeavingReader(t *testing.T, c *client) leavingReader {
	t.Helper()
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, sharedDepth)
	c.ready(t, "q", sharedDepth)
	other := c.another(t)

	requeue := sync.OnceFunc(func() {
		// The passive declare beside this request is answered meanwhile, and a pass has seen the queue fall silent.
		time.Sleep(300 * time.Millisecond)
		if err := other.Close(); err != nil {
			t.Error(err)
		}
	})

	target, err := url.Parse(c.node.ManagementURL())
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Query().Get("columns"), "name,messages_unacknowledged") {
			requeue()
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(api.Close)

	takeHalf := sync.OnceFunc(func() {
		for range sharedHalf {
			if _, ok, err := other.Get("q", false); !ok {
				t.Errorf("the second reader got no message: %v", err)
			}
		}
	})
	return leavingReader{api.URL, takeHalf}
}

// beforeEachMessage runs a function while a read waits for its message to be stored.
type beforeEachMessage struct {
	discardingWriter
	do func()
}

func (w beforeEachMessage) Begin(*wire.Delivery, time.Time) { w.do() }

func TestNodeCompatSnapshotReadsWhatIsRequeuedBetweenItsCounts(t *testing.T) {
	t.Parallel()
	for name, takenFirst := range map[string]bool{"taken before the first count": true, "taken during the read": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			other := newLeavingReader(t, c)
			if takenFirst {
				other.takeHalf()
			}

			r := run(t, Config{
				URL: c.url(), Queue: "q", ManagementURL: other.apiURL, Snapshot: true, Scan: ScanWhole, Window: sharedHalf,
				Writer: beforeEachMessage{do: other.takeHalf},
			})
			pass := r.untilStatus(t, "it has requeued", func(s source.Status) bool { return s.Released }).Pass

			if pass.End != source.PassWhole || pass.Read != sharedDepth {
				t.Errorf("got %+v, want a whole pass of %d messages", pass, sharedDepth)
			}
			c.ready(t, "q", sharedDepth)
		})
	}
}

func TestNodeCompatHoldingCountsWhatIsRequeuedBetweenItsCounts(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	other := newLeavingReader(t, c)
	router := newRouter(t, Config{URL: c.url(), ManagementURL: other.apiURL, Scan: ScanWhole})

	must(t, router.Hold(t.Context(), "q", &keepingAction{Writer: discardingWriter{}, afterFirstCount: other.takeHalf}, func(_ context.Context, held action.Held) error {
		if h, _ := held.(*holder); h.status.Held != sharedHalf || h.status.Unread != sharedHalf {
			t.Errorf("%d messages are held and %d unread, want %d of each", h.status.Held, h.status.Unread, sharedHalf)
		}
		return nil
	}))
	c.ready(t, "q", sharedDepth)
}
