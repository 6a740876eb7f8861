package supervisor

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/eventually"
)

func TestAFollowedQueueResumesAfterItsTime(t *testing.T) {
	testtier.Long(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	server, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Product: source.RabbitMQ, Version: "4.0.0", AnyArgument: true})
	check(err)
	management := httptest.NewServer(server.Management())
	defer management.Close()
	server.Declare("q")
	server.DeclareExchange("shop", "topic")
	server.Bind("q", "shop", "k")
	publish := func(body string) {
		check(server.Route(t.Context(), "shop", "k", demoserver.Message{Body: []byte(body)}))
	}
	publish("backlog")

	m, err := New(Config{Memory: 64 << 20, Logger: slog.New(slog.DiscardHandler)}).open(Spec{
		For:    5 * time.Second,
		Broker: &broker.Config{URL: server.URL(), ManagementURL: management.URL, Queue: "q", Mode: source.Peek, Adaptive: true},
	})
	check(err)
	defer m.release()
	m.shownUntil = func() time.Time { return time.Time{} }
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- m.readUntilDone(ctx) }()
	defer func() {
		stop()
		check(errors.Join(<-ended, server.Close()))
	}()

	eventually.True(t, time.Minute, "its time is over", func() bool { return m.Status().Resumable })
	publish("meanwhile")
	if s := m.Status(); s.Stored != 1 || s.ReadAt.IsZero() {
		t.Errorf("got %+v, want one message, and the time of its read", s)
	}

	check(m.lookOn())
	eventually.True(t, time.Minute, "it follows again, and lacks nothing", func() bool {
		s := m.Status()
		return s.Following != nil && s.Stored == 2 && !s.Unseen().Any()
	})
}

// shownQueue is a source whose pages and status a test sets, in virtual time.
type shownQueue struct {
	mu         sync.Mutex
	status     source.Status
	shownUntil time.Time
}

func (q *shownQueue) change(f func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	f()
}

func (q *shownQueue) member(whileShown bool) *member {
	m := &member{spec: Spec{For: 15 * time.Minute, whileShown: whileShown}}
	m.read = func(ctx context.Context) error {
		<-ctx.Done()
		return nil
	}
	m.Status = func() (s source.Status) {
		q.change(func() { s = q.status })
		return s
	}
	m.shownUntil = func() (at time.Time) {
		q.change(func() { at = q.shownUntil })
		return at
	}
	m.Peek = func(action source.PeekAction) error {
		if action == source.StopSampling {
			q.change(func() { q.status.Sampling = nil })
		}
		return nil
	}
	return m
}

func TestWhenAQueueFromThePageStops(t *testing.T) {
	followed := source.Status{Mode: source.Copy, Following: &source.Following{}}
	sampled := source.Status{Mode: source.Peek, Held: 3, Following: &source.Following{}, Sampling: &source.Sampling{}}
	held := source.Status{Mode: source.Peek, Held: 3}
	widened := source.Status{Mode: source.Copy, Copying: &source.Copying{ChangesRouting: true}}
	requeued := source.Status{Mode: source.Peek}

	for name, c := range map[string]struct {
		holdGiven bool
		statuses  map[int]source.Status // from each minute on
		// These are in minutes from the opening.
		pageCloses, wantStop, wantSamplingEnd int
	}{
		"no page":           {wantStop: 15},
		"a page for a day":  {pageCloses: 1440, wantStop: 1455},
		"a given --hold":    {holdGiven: true, pageCloses: 60, wantStop: 15},
		"a late hold":       {statuses: map[int]source.Status{20: held}, pageCloses: 60, wantStop: 35},
		"a hold in cycles":  {statuses: map[int]source.Status{20: held, 25: requeued, 26: held}, pageCloses: 60, wantStop: 35},
		"a hold that ends":  {statuses: map[int]source.Status{20: held, 25: followed}, pageCloses: 60, wantStop: 75},
		"changed routing":   {statuses: map[int]source.Status{20: widened}, pageCloses: 60, wantStop: 61},
		"that, and --hold":  {holdGiven: true, statuses: map[int]source.Status{1: widened}, pageCloses: 5, wantStop: 6},
		"routing as it was": {statuses: map[int]source.Status{20: widened, 30: followed}, pageCloses: 60, wantStop: 75},
		"nothing to hold":   {statuses: map[int]source.Status{1: requeued}, pageCloses: 60, wantStop: 75},
		"samples":           {statuses: map[int]source.Status{20: sampled}, pageCloses: 60, wantStop: 75, wantSamplingEnd: 35},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := &shownQueue{status: followed}
				m := q.member(!c.holdGiven)
				go func() { _ = m.readOnce(t.Context()) }()

				var minute, samplingEnd int
				for !m.expired.Load() && minute < 2000 {
					q.change(func() {
						if s, ok := c.statuses[minute]; ok {
							q.status = s
						}
						if minute < c.pageCloses {
							q.shownUntil = time.Now().Add(time.Minute)
						}
					})

					sampling := m.Status().Sampling != nil
					time.Sleep(time.Minute)
					synctest.Wait()
					minute++
					if sampling && m.Status().Sampling == nil {
						samplingEnd = minute
					}
				}

				if minute != c.wantStop || samplingEnd != c.wantSamplingEnd {
					t.Errorf("it stops at minute %d and its sampling at %d, want %d and %d", minute, samplingEnd, c.wantStop, c.wantSamplingEnd)
				}
			})
		})
	}
}

func TestAQueueThatStopsDuringAnOutageCanStartAgain(t *testing.T) {
	for state, want := range map[source.State]bool{source.Reconnecting: true, source.Stopped: false} {
		synctest.Test(t, func(t *testing.T) {
			q := &shownQueue{status: source.Status{State: state, Error: "It failed."}}
			m := q.member(true)
			m.consumer = &broker.Consumer{}
			must(t, m.readOnce(t.Context()))

			q.status.State = source.Stopped
			if got := m.decorated(m.Status)().Resumable; got != want {
				t.Errorf("after the state %s, it can start again: %t, want %t", state, got, want)
			}
		})
	}
}
