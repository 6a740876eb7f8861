//go:build soak

package broker

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/history"
)

// TestSoakNodeKilledUnderLoad: 20,000 persistent messages, a node that is killed in the middle and
// back after five seconds. Reading goes on within two seconds of the port answering, every message
// is shown once, none is lost, and no goroutine is left.
func TestSoakNodeKilledUnderLoad(t *testing.T) {
	for _, tc := range []struct {
		name string
		args amqp.Table
		cfg  Config
	}{
		{"peek, classic", nil, Config{Mode: source.Peek, Window: 30_000}},
		{"drain, classic", nil, Config{Mode: source.Drain, Prefetch: 200}},
		{"drain, quorum", amqp.Table{"x-queue-type": "quorum"}, Config{Mode: source.Drain, Prefetch: 200}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			const n = 20_000
			c := newClient(t)
			c.declare(t, "q", tc.args)
			want := c.publish(t, "", "q", 0, n)
			// a queue that is younger than half a second may not survive
			c.node.Eval(t, "[dets:sync(T) || T <- dets:all()].")
			cfg := tc.cfg
			cfg.URL, cfg.Queue = c.url(), "q"
			if cfg.Mode == source.Drain {
				cfg.History = openHistory(t, filepath.Join(t.TempDir(), "history"), history.Config{})
			}
			r := run(t, cfg)
			r.untilStored(t, n/10)
			c.node.Kill()
			stored := r.archive.Snapshot().Last()
			killed := time.Now()
			if st := r.untilState(t, source.Reconnecting); st.Error == "" || st.NextAttempt.IsZero() {
				t.Errorf("%+v", st)
			}
			noticed := time.Since(killed)
			<-time.After(5*time.Second - noticed)
			serves := make(chan time.Time, 1)
			go func() {
				for c.node.Serves() != nil {
					<-time.After(10 * time.Millisecond)
				}
				serves <- time.Now()
			}()
			reads := make(chan time.Time, 1)
			go func() {
				for r.Status().State != source.Consuming && r.Status().State != source.WindowFull {
					<-time.After(10 * time.Millisecond)
				}
				reads <- time.Now()
			}()
			if err := c.node.Restart(); err != nil {
				t.Fatal(err)
			}
			back := (<-reads).Sub(<-serves)
			c.connect(t)
			eventually.True(t, time.Minute, "all stored", func() bool { return r.archive.Snapshot().Last() >= n })
			eventually.True(t, time.Minute, "all acknowledged", func() bool {
				st := r.Status()
				return cfg.Mode == source.Peek || st.Held == 0 && st.State == source.Consuming
			})
			known := r.Status().Known
			if err := r.stop(t); err != nil {
				t.Fatal(err)
			}
			got := r.bodies()
			slices.Sort(got)
			slices.Sort(want)
			if !slices.Equal(got, want) {
				t.Errorf("%d messages shown of %d, %d of them once", len(got), n, len(slices.Compact(got)))
			}
			left := 0
			if cfg.Mode == source.Peek {
				left = n
			}
			c.ready(t, "q", left)
			t.Logf(
				"killed after %d messages, noticed after %s, reading again %s after the port answers, %d delivered again and known",
				stored,
				noticed.Round(time.Millisecond),
				back.Round(time.Millisecond),
				known,
			)
			if back > 2*time.Second {
				t.Errorf("that is too late")
			}
			if stacks := stacks(); strings.Contains(stacks, ".(*session)") || strings.Contains(stacks, ".(*recorder)") ||
				strings.Contains(stacks, "wire.(*Tap)") {
				t.Errorf("goroutines are left: %s", stacks) // TestMain looks for all others
			}
		})
	}
}

// TestSoakManyQueues: one explorer drains 64 queues while messages come into all of them. Each
// message is shown once, by the source whose queue it was in, and no queue keeps any.
func TestSoakManyQueues(t *testing.T) {
	const queues, each = 64, 500
	c := newClient(t)
	pool := archive.NewPool(64 << 20)
	var sources []*running
	for i := range queues {
		c.declare(t, queueOf(i), nil)
		sources = append(sources, run(t, Config{
			URL: c.url(), Queue: queueOf(i), Mode: source.Drain, AcceptLoss: true,
			Archive: archive.New(archive.Config{Pool: pool}),
		}))
	}
	const batch = 50
	began, want := time.Now(), make([][]string, queues)
	for from := 0; from < each; from += batch {
		for i := range queues {
			want[i] = append(want[i], c.publish(t, "", queueOf(i), i*each+from, batch)...)
		}
	}
	for i, s := range sources {
		s.untilStored(t, each)
		if got := s.bodies(); !slices.Equal(got, want[i]) {
			t.Errorf("source %d has %d messages of %d, or others", i, len(got), each)
		}
		until(t, "all are acknowledged", func() bool { return s.Status().Held == 0 })
		c.ready(t, queueOf(i), 0)
	}
	t.Logf("%.0f messages/s", queues*each/time.Since(began).Seconds())
}

func stacks() string {
	b := make([]byte, 1<<20)
	return string(b[:runtime.Stack(b, true)])
}
