package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/routing"
	"github.com/headerglass/headerglass/web/sources"
)

// hangingBroker blocks the calls of one name until its gate is closed.
type hangingBroker struct {
	Overview
	hangsIn string
	gate    chan struct{}
	calls   atomic.Int64
}

func (b *hangingBroker) call(ctx context.Context, name string) error {
	if name == b.hangsIn {
		b.calls.Add(1)
		select {
		case <-b.gate:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

func (b *hangingBroker) block(name string) error           { return b.call(context.Background(), name) }
func (b *hangingBroker) Open(Look) (string, error)         { return "orders", b.block("Open") }
func (b *hangingBroker) End(string) error                  { return b.block("End") }
func (b *hangingBroker) Copy(string) error                 { return nil }
func (b *hangingBroker) List() []sources.Baseline          { return nil }
func (b *hangingBroker) Opened() []string                  { return nil }
func (b *hangingBroker) SourceOf(_, _ string) string       { return "" }
func (b *hangingBroker) ReadAll(ctx context.Context) error { return b.call(ctx, "ReadAll") }

func (b *hangingBroker) Exchanges(ctx context.Context) (source.Exchanges, error) {
	return source.Exchanges{}, b.call(ctx, "Exchanges")
}

func (b *hangingBroker) Management(ctx context.Context) error { return b.call(ctx, "Management") }

func (b *hangingBroker) Preflight(ctx context.Context, _ Look) (source.Preflight, error) {
	return source.Preflight{}, b.call(ctx, "Preflight")
}

func (b *hangingBroker) Rules() PickRules {
	_ = b.block("Rules")
	return PickRules{}
}

func (b *hangingBroker) DeadLetters(ctx context.Context) (source.DeadLetters, error) {
	return source.DeadLetters{}, b.call(ctx, "DeadLetters")
}

func (b *hangingBroker) configure(c *Config, _ *archiveConfig) {
	c.Pick = b
	c.Overview = b
	c.Queues = fakeLister{
		list:  func(context.Context, string) (source.Queues, error) { return source.Queues{}, nil },
		queue: func(ctx context.Context, _ string) (source.Queue, error) { return source.Queue{}, b.call(ctx, "Queue") },
	}
	c.Actions = &action.Desk{Borrow: func(context.Context, string, func() bool) (action.Broker, string, func(), error) {
		_ = b.block("Borrow")
		return nil, "", nil, context.DeadlineExceeded
	}}

	orders := &c.Sources[0]
	orders.Name = "orders"
	orders.OfQueue = true
	orders.Baselines = b
	orders.LookOn = func() error { return b.block("LookOn") }
	orders.FailedIn = func(archive.Message) []string {
		_ = b.block("FailedIn")
		return []string{"orders"}
	}
	orders.Routing = func() routing.Loader {
		return func(ctx context.Context) (*routing.Model, error) {
			return routing.New(routing.Facts{}), b.call(ctx, "Routing")
		}
	}
}

// hangingIn returns an explorer with one failed message and one slot of each kind, as with two CPUs.
func hangingIn(t *testing.T, call string) (*fixture, *hangingBroker) {
	b := &hangingBroker{hangsIn: call, gate: make(chan struct{})}
	f := newFixture(t, b.configure)
	f.pages.Limits = budget.Limits{All: 1, Each: 1, Wait: pageWait}
	f.long.Limits = f.pages.Limits
	f.add(message{key: "k", headers: table("x-exception-message", "no stock")})
	return f, b
}

// openTabs sends n requests, as POST if there is a form, and returns once all of them wait.
func (f *fixture) openTabs(n int, path, form string) <-chan *httptest.ResponseRecorder {
	method := http.MethodGet
	if form != "" {
		method = http.MethodPost
	}

	responses := make(chan *httptest.ResponseRecorder, n)
	for range n {
		go func() {
			r := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(form+"&token="+f.token))
			r.Header.Set("Accept", "text/html")
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			w := httptest.NewRecorder()
			f.ServeHTTP(w, r)
			responses <- w
		}()
	}
	synctest.Wait()
	return responses
}

func (f *fixture) wantStoredMessagesServed() {
	f.t.Helper()
	if held := f.pages.Stats().Running + f.long.Stats().Running; held != 0 {
		f.t.Fatalf("%d slots are held, want none", held)
	}
	for _, path := range []string{"/m/1", "/?view=list", "/m/1/message.zip", "/export.jsonl"} {
		f.get(path).want(http.StatusOK)
	}
}

func TestBrokerWaitHoldsNoSlot(t *testing.T) {
	const tabs = 10
	for _, tc := range []struct {
		hangsIn, path, form string
		want                int
	}{
		{"DeadLetters", "/queues", "", 200},
		{"DeadLetters", "/dead-letters", "", 200},
		{"Management", "/queues", "", 200},
		{"Rules", "/queues", "", 200},
		{"Queue", "/queues?look=q", "", 200},
		{"Preflight", "/queues?look=q", "", 200},
		{"Management", "/s/closed/", "", 404},
		{"DeadLetters", "/s/closed/failures", "", 404},
		{"Routing", "/m/1?tab=route", "", 200},
		{"Routing", "/api/messages/1/route", "", 200},
		{"Open", "/queues", "do=open&queue=q", 303},
		{"End", "/queues", "do=end&source=orders", 303},
		{"ReadAll", "/queues", "do=all", 303},
		{"LookOn", "/queues", "do=more&source=orders", 303},
		{"FailedIn", "/healthy?cause=CAUSE", "do=compare", 303},
		{"Borrow", "/actions?id=JOB", "", 200},
		{"Borrow", "/api/actions?id=JOB", "", 200},
		{"Borrow", "/actions?id=JOB", "do=stop", 303},
	} {
		t.Run(tc.hangsIn+tc.path, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, b := hangingIn(t, tc.hangsIn)
				responses := f.openTabs(tabs, f.withCauseAndJob(tc.path), tc.form)
				if len(responses) > 0 {
					t.Errorf("%d requests have ended, want all to wait", len(responses))
				}
				f.wantStoredMessagesServed()

				close(b.gate)
				for range tabs {
					if got := <-responses; got.Code != tc.want {
						t.Errorf("got status %d, want %d", got.Code, tc.want)
					}
				}
				if held := heldBy(f); held != 0 {
					t.Errorf("%d bytes are still held, want none", held)
				}
			})
		})
	}
}

// withCauseAndJob replaces CAUSE by that of the stored message, and JOB by a new plan.
func (f *fixture) withCauseAndJob(path string) string {
	view := f.sources.View()
	found, err := view.Failures(f.t.Context(), sources.Query{}, time.Minute)
	if err != nil {
		f.t.Fatal(err)
	}

	job, err := f.cfg.Actions.Plan([]action.SourcePart{{Source: "orders"}}, action.Request{Verb: action.Delete, Chosen: action.NewChosen(view.Archives()[0])})
	if err != nil {
		f.t.Fatal(err)
	}
	return strings.NewReplacer("CAUSE", found.Groups[0].Cause.ID, "JOB", job).Replace(path)
}

func TestBrokerWaitOfQueuesSharesOneListingAndPinsNoMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tabs = 4
		f, b := hangingIn(t, "DeadLetters")
		var evicted atomic.Int64
		f.budget.Reads(evicted.Load)

		responses := f.openTabs(tabs, "/queues", "")
		evicted.Store(2 * f.cfg.Budget)
		time.Sleep(budget.Wait)
		f.wantStoredMessagesServed()

		close(b.gate)
		for range tabs {
			if got := <-responses; got.Code != http.StatusOK || b.calls.Load() != 1 {
				t.Errorf("got status %d after %d listings, want 200 after one", got.Code, b.calls.Load())
			}
		}
	})
}

func TestBrokerWaitIsBoundedByTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tabs, mostWaiting = 100, 64
		f, b := hangingIn(t, "DeadLetters")

		responses := f.openTabs(tabs, "/queues", "")
		time.Sleep(pageWait)
		f.wantStoredMessagesServed()

		for range tabs - mostWaiting {
			got := <-responses
			if got.Code != http.StatusServiceUnavailable || !strings.Contains(got.Body.String(), "API has not answered") {
				t.Errorf("got %d %q, want 503 that names the broker", got.Code, got.Body)
			}
		}

		close(b.gate)
		for range mostWaiting {
			<-responses
		}
	})
}

func TestRefusalForASlotDoesNotBlameMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, _ := hangingIn(t, "")
		if _, err := f.pages.Acquire(t.Context()); err != nil {
			t.Fatal(err)
		}
		f.get("/m/1").want(http.StatusServiceUnavailable).wantText("busy rendering other pages")
	})
}
