package broker

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func largeArchive() *archive.Archive { return archive.New(archive.Config{MaxBytes: 64 << 20}) }

// TestNodeCompatScanReadsTheWholeQueue: unasked up to AutoWindow, the rest on request, and after a release the
// queue is as it was.
func TestNodeCompatScanReadsTheWholeQueue(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			const n = 20_200
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			sent := c.publish(t, "", "q", 0, n)
			c.ready(t, "q", n)
			r := run(t, Config{
				URL: c.url(), Queue: "q", Scan: ScanAuto, Archive: largeArchive(),
				Accept: []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit},
			})
			until(t, "the scan of the rest is offered", func() bool {
				s := r.Status()
				if s.Depth != 0 && s.Depth != n {
					t.Fatalf("the depth is %d", s.Depth)
				}
				return s.Held == AutoWindow && s.Scan.Offered && s.Unread == n-AutoWindow
			})
			must(t, r.Peek(source.ScanAll))
			r.untilRead(t, n)
			until(t, "nothing is unread", func() bool { return r.Status().Unread == 0 })
			if !slices.Equal(r.bodies(), sent) {
				t.Error("the messages are not stored in the queue's order")
			}
			must(t, r.Peek(source.Release))
			until(t, "the queue is released", func() bool { return r.Status().Released })
			if s := r.Status(); s.Held != 0 || s.Unread != 0 {
				t.Errorf("%d are held and %d unread", s.Held, s.Unread)
			}
			c.sameOrder(t, "q", sent)
		})
	}
}

func TestNodeScanYieldsToAnotherConsumer(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	sent := c.publish(t, "", "q", 0, 3000)
	r := run(t, Config{URL: c.url(), Queue: "q", Scan: ScanAuto, Archive: largeArchive()})
	r.untilRead(t, 3000)
	other := c.another(t)
	must(t, other.Qos(1, 0, false))
	_, err := other.Consume("q", "", false, false, false, false, nil)
	must(t, err)
	until(t, "peek holds its usual window again", func() bool {
		s := r.Status()
		return s.Held == DefaultWindow && s.Consumers == 1 && s.Unread == 1999
	})
	if s := r.Status(); s.Stored != 3000 || s.Scan.Offered || r.Peek(source.ScanAll) == nil {
		t.Errorf("%d are stored; %+v", s.Stored, s.Scan)
	}
	must(t, r.stop(t))
	must(t, other.Close())
	c.sameOrder(t, "q", sent)
}

// A quorum queue counts the scan's cancelled subscriptions as consumers, which must not hide a real one.
func TestNodeCompatScanOfAQuorumQueueYields(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum"})
	c.publish(t, "", "q", 0, 3000)
	c.ready(t, "q", 3000)
	r := run(t, Config{
		URL: c.url(), Queue: "q", Scan: ScanAuto,
		Accept: []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit},
	})
	r.untilRead(t, 3000)
	must(t, c.Qos(1, 0, false))
	_, err := c.Consume("q", "", false, false, false, false, nil)
	must(t, err)
	if c.freeRequeue() {
		until(t, "peek holds its usual window again", func() bool {
			s := r.Status()
			return s.Held == DefaultWindow && s.Consumers == 1
		})
		c.ready(t, "q", 2999-DefaultWindow)
		return
	}
	until(t, "the queue is released", func() bool { return r.Status().Released })
	c.ready(t, "q", 2999)
}

func TestNodeSnapshot(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	sent := c.publish(t, "", "q", 0, 2500)
	r := run(t, Config{URL: c.url(), Queue: "q", Scan: ScanWhole, Snapshot: true, Archive: largeArchive()})
	until(t, "the queue is released", func() bool { return r.Status().Released })
	if s := r.Status(); s.Stored != 2500 || s.Unread != 0 {
		t.Errorf("%d are stored and %d unread", s.Stored, s.Unread)
	}
	c.ready(t, "q", 2500)
	sent = append(sent, c.publish(t, "", "q", 2500, 10)...)
	must(t, r.LookOn())
	until(t, "it is read and released again", func() bool { s := r.Status(); return s.Released && s.Stored == 2510 })
	c.sameOrder(t, "q", sent)
}

func TestNodeSnapshotOfABusyQueueEnds(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	n := len(c.publish(t, "", "q", 0, 1500))
	r := run(t, Config{URL: c.url(), Queue: "q", Scan: ScanWhole, Snapshot: true})
	until(t, "the queue is released", func() bool {
		n += len(c.publish(t, "", "q", n, 1))
		return r.Status().Released
	})
	if stored := r.Status().Stored; stored < 1500 {
		t.Errorf("%d are stored", stored)
	}
	c.ready(t, "q", n)
}

func TestNodeScanStopsBeforeItEvicts(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, 9000)
	small := archive.New(archive.Config{MaxBytes: 1 << 20})
	r := run(t, Config{URL: c.url(), Queue: "q", Scan: ScanWhole, Archive: small, Remedies: Remedies{ScanMemory: "add more"}})
	r.untilNote(t, "before it would evict its own messages; add more")
	if s := r.Status(); s.Held != DefaultWindow || s.Unread != 8000 || small.Stats().Evicted != 0 {
		t.Errorf("%d are held, %d unread and %d evicted", s.Held, s.Unread, small.Stats().Evicted)
	}
}

func TestScanStepMindsTheBrokersMemory(t *testing.T) {
	for _, tc := range []struct {
		name     string
		usedMiB  int // of 1,000; 0: the user may not ask
		window   int
		asked    bool
		accept   []source.Risk
		step     int
		mentions string
	}{
		{"unknown, first step", 0, 1000, false, nil, 9000, ""},
		{"unknown, unasked", 0, 10_000, false, nil, 0, ""},
		{"unknown, asked", 0, 90_000, true, nil, 10_000, ""},
		{"unknown, far", 0, 100_000, true, nil, 0, "accept broker-memory"},
		{"unknown, accepted", 0, 100_000, true, []source.Risk{source.RiskBrokerMemory}, 10_000, ""},
		{"plenty, unasked", 100, 20_000, false, nil, 10_000, ""},
		{"half, unasked", 400, 10_000, false, nil, 0, ""},
		{"half, asked", 400, 10_000, true, nil, 10_000, ""},
		{"statistics lag behind", 100, 80_000, true, nil, 0, "memory alarm"},
		{"near the alarm", 690, 1000, true, nil, 0, "memory alarm"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if tc.usedMiB == 0 {
					w.WriteHeader(http.StatusUnauthorized)
				}
				fmt.Fprintf(w, `[{"name":"down"},{"name":"a","mem_used":%d,"mem_limit":%d}]`, tc.usedMiB<<20, 1000<<20)
			}))
			defer api.Close()
			c, err := New(Config{
				URL: "amqp://localhost", Queue: "q", Archive: largeArchive(), ManagementURL: api.URL,
				Accept: tc.accept, Remedies: Remedies{Accept: "accept RISK"},
			})
			must(t, err)
			step, halt := (&session{c: c}).scanStep(t.Context(), tc.window, 1e6, tc.asked)
			if step != tc.step || !strings.Contains(halt, tc.mentions) || (halt == "") != (tc.mentions == "") {
				t.Errorf("step %d, %q", step, halt)
			}
		})
	}
}
