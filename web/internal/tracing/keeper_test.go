package tracing

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/web/access"
)

// mockSwitch has one virtual host.
type mockSwitch struct{ on, failing atomic.Bool }

func (m *mockSwitch) StartTracing(ctx context.Context, _ string) error {
	m.on.Store(true)
	return ctx.Err()
}

func (m *mockSwitch) StopTracing(ctx context.Context, _ string) error {
	if m.failing.Load() {
		return errors.New("the management API cannot be reached")
	}
	m.on.Store(ctx.Err() != nil)
	return ctx.Err()
}

func (m *mockSwitch) TracedVHosts() []string {
	if m.on.Load() {
		return []string{"shop"}
	}
	return nil
}

// startTraced returns a running Keeper whose tracing is on. It is for virtual time.
func startTraced(t *testing.T) (_ *Keeper, _ *mockSwitch, exit func()) {
	t.Helper()
	broker := &mockSwitch{}
	k := &Keeper{Switch: broker, Logger: slog.New(slog.DiscardHandler)}
	ctx, cancel := context.WithCancel(t.Context())
	go k.Run(ctx)

	if err := k.Start(ctx, access.Entry{VHost: "shop"}); err != nil {
		t.Fatal(err)
	}
	return k, broker, func() {
		cancel()
		synctest.Wait()
	}
}

func (m *mockSwitch) wantOffAfter(t *testing.T, d time.Duration) {
	t.Helper()
	time.Sleep(d - time.Second)
	if !m.on.Load() {
		t.Fatalf("tracing is off before %s have passed", d)
	}
	time.Sleep(3 * time.Second)
	if m.on.Load() {
		t.Fatalf("tracing is still on after %s", d)
	}
}

func TestTracingEndsAMinuteAfterTheLastPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, broker, _ := startTraced(t)
		k.Pages.Open("hidden")
		k.Pages.Open("visible")
		k.Pages.Closed("visible")

		for range 10 {
			time.Sleep(2 * time.Minute) // a hidden tab has missed one turn
			k.Pages.Open("hidden")
		}
		k.Pages.Closed("hidden")
		broker.wantOffAfter(t, time.Minute)
	})
}

func TestTracingEndsWithoutAFarewell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, broker, _ := startTraced(t)
		broker.wantOffAfter(t, time.Minute)
	})

	synctest.Test(t, func(t *testing.T) {
		k, broker, _ := startTraced(t)
		k.Pages.Open("crashes")
		broker.wantOffAfter(t, afterSilence)
	})
}

const (
	afterClosing = time.Minute
	afterSilence = 150 * time.Second
	mostPages    = 1000
)

func TestAPageBeyondTheLimitKeepsTracingOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, broker, _ := startTraced(t)
		for i := range mostPages {
			k.Pages.Open(strconv.Itoa(i))
		}
		k.Pages.Open("open")
		for i := range mostPages {
			k.Pages.Closed(strconv.Itoa(i))
		}
		k.Pages.Closed("closed")
		broker.wantOffAfter(t, afterSilence)
	})
}

func TestAFailedStopIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, broker, _ := startTraced(t)
		broker.failing.Store(true)
		time.Sleep(time.Minute + time.Second/2)
		broker.failing.Store(false)
		broker.wantOffAfter(t, retryEvery)
	})
}

func TestTheExitEndsTracingForGood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, broker, exit := startTraced(t)
		k.Pages.Open("open")
		exit()

		if err := k.Start(t.Context(), access.Entry{}); err == nil || broker.on.Load() {
			t.Errorf("after the exit, a click got %v, and tracing is %t", err, broker.on.Load())
		}
	})
}

func TestWithoutTheAuditLogTracingOnlyStops(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "logs")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	log := slog.New(slog.DiscardHandler)
	audit, err := access.OpenAudit(filepath.Join(dir, "audit"), log)
	if err := errors.Join(err, os.RemoveAll(dir)); err != nil {
		t.Fatal(err)
	}

	broker := &mockSwitch{}
	k := &Keeper{Switch: broker, Audit: audit, Logger: log}
	if err := k.Start(t.Context(), access.Entry{}); !errors.Is(err, access.ErrAudit) || broker.on.Load() {
		t.Errorf("Start got %v, and tracing is %t", err, broker.on.Load())
	}

	broker.on.Store(true)
	if err := k.Stop(t.Context(), access.Entry{}); err != nil || broker.on.Load() {
		t.Errorf("Stop got %v, and tracing is %t", err, broker.on.Load())
	}
}
