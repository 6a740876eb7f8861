package supervisor

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/sources"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// endpoint starts a built-in broker with three messages in the queue q.
func endpoint(t *testing.T, product string) *demoserver.Server {
	t.Helper()
	s, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Product: product, AnyArgument: true})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	s.Declare("q")
	for _, body := range []string{"a", "b", "c"} {
		must(t, s.Publish(t.Context(), "q", demoserver.Message{Body: []byte(body)}))
	}
	return s
}

// running runs a supervisor until the test ends, and returns its set once all sources read.
func running(t *testing.T, s *Supervisor) *sources.Set {
	t.Helper()
	set, err := sources.New(sources.Config{Sources: s.Sources(), Growing: true, Now: time.Now})
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx, set) }()
	t.Cleanup(func() {
		cancel()
		must(t, <-done)
		s.Close()
	})
	eventually.True(t, time.Minute, "all sources read", func() bool { return set.View().Ready() })
	return set
}

func untilQueue(t *testing.T, s *demoserver.Server, ready int) {
	t.Helper()
	eventually.True(t, time.Minute, "the queue has its messages", func() bool {
		info, _ := s.Queue("q")
		return info.Ready == ready
	})
}

func TestStart_TakesNothingBeforeRun(t *testing.T) {
	at := endpoint(t, "test")
	s := New(Config{Memory: 8 << 20})
	drain := Spec{Broker: &broker.Config{URL: at.URL(), Queue: "q", Mode: source.Drain, AcceptLoss: true}}
	err := s.StartAll([]Spec{drain, {Files: []string{"missing.jsonl"}}})
	s.Close()
	if _, ok := errors.AsType[*SpecError](err); !ok || at.Connections() != 0 || s.pool.Len() != 0 {
		t.Errorf("%v, %d connections, %d archives left", err, at.Connections(), s.pool.Len())
	}
	untilQueue(t, at, 3)
}

func TestStop_RequeuesAndFreesTheNameAndTheHistory(t *testing.T) {
	at := endpoint(t, "test")
	s := New(Config{Memory: 8 << 20, Lake: t.TempDir()})
	spec := Spec{Broker: &broker.Config{URL: at.URL(), Queue: "q"}, History: History{Dir: t.TempDir(), MaxBytes: 64 << 20}}
	_, err := s.Start(spec)
	must(t, err)
	set := running(t, s)
	for range 2 {
		untilQueue(t, at, 0)
		if _, err := s.Start(spec); err == nil {
			t.Fatal("one queue is read twice")
		}
		s.Stop("q")
		untilQueue(t, at, 3)
		if names := set.Names(); len(names) != 0 {
			t.Fatalf("still shown: %v", names)
		}
		name, err := s.Start(spec)
		if err != nil || name != "q" || len(set.Names()) != 1 {
			t.Fatalf("%q, %v, shown: %v", name, err, set.Names())
		}
	}
}

func TestDialect_FollowsEachSourcesOwnBroker(t *testing.T) {
	s := New(Config{Memory: 8 << 20})
	for _, product := range []string{source.BrokerJ, "other"} {
		_, err := s.Start(Spec{Broker: &broker.Config{
			URL: endpoint(t, product).URL(), Queue: "q", Mode: source.Drain, AcceptLoss: true,
		}})
		must(t, err)
	}
	all := running(t, s).All()
	if a, b := all[0].Dialect().Name(), all[1].Dialect().Name(); a != "qpid-java" || b != "lenient" {
		t.Errorf("%s and %s", a, b)
	}
}
