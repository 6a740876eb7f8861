package simulation

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"runtime/debug"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the seed of the first simulated history")
	histories = flag.Uint64("histories", 0, "how many histories to simulate (default 3000, and fewer among the fast tests)")
)

// firstFailure runs histories on the model until one breaks a promise, and returns it at its shortest.
func firstFailure(t *testing.T, first, n uint64, promise error, change func(*model)) (err error) {
	// The clock of a bubble makes waiting free, and the same in every run.
	synctest.Test(t, func(t *testing.T) {
		simulate := func(h history) error { return runOnModel(t.Context(), h, change) }
		fails := func(h history) bool {
			err := simulate(h)
			return err != nil && (promise == nil || errors.Is(err, promise))
		}
		for seed := first; seed < first+n && err == nil; seed++ {
			if h := newHistory(seed); fails(h) {
				h = shrink(h, fails)
				err = fmt.Errorf("%s\n%w", h, simulate(h))
			}
		}
	})
	return err
}

func runOnModel(ctx context.Context, h history, change func(*model)) (err error) {
	defer func() {
		if complaint := recover(); complaint != nil {
			err = fmt.Errorf("panic: %v", complaint)
		}
	}()
	m := newModel(h)
	change(m)
	return run(ctx, h, m)
}

func historyCount() uint64 {
	n := cmp.Or(*histories, testtier.Pick[uint64](150, 3000))
	// The model runs on one goroutine, so the race detector has little to see.
	if info, _ := debug.ReadBuildInfo(); testing.Short() || slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		n = min(n, 300)
	}
	return n
}

// TestSimulation runs random histories of actions, faults and restores over a model of the broker and the disk.
// Repeat a failure with -seed N -histories 1.
//
// Each seed gives a sequence of events: for example, a redrive starts, headerglass is killed, or the power fails. After
// each event, no message may be lost. TestNodeCompatSimulation checks that the model behaves like RabbitMQ.
func TestSimulation(t *testing.T) {
	t.Parallel()
	if err := firstFailure(t, *firstSeed, historyCount(), nil, func(*model) {}); err != nil {
		t.Fatal(err)
	}
}

// These queues are deep enough for their two targets to take turns.
func TestSimulation_Rounds(t *testing.T) {
	t.Parallel()
	faults := []fault{noFault, killed, powerLost, interrupted, holdStalls, publishCut, arrivals}
	synctest.Test(t, func(t *testing.T) {
		for seed := range testtier.Pick[uint64](2, 28) {
			random := seeded(seed, 0)
			h := history{seed: seed, setup: setup{quorum: seed%2 == 0}, steps: []step{
				{kind: fill, n: 1400},
				{kind: act, verb: action.Redrive, groups: 4, fault: faults[seed%uint64(len(faults))], at: 500 + random.IntN(2000)},
				{kind: again},
			}}
			if seed%3 == 0 {
				h.setup.limit = limit{messages: 1 + random.IntN(800), overflow: "reject-publish", hidden: true}
			}
			if err := runOnModel(t.Context(), h, func(*model) {}); err != nil {
				t.Fatalf("%s\n%v", h, err)
			}
		}
	})
}

// trusting acknowledges without waiting for the queue: it takes a round trip to the channel for proof, or with
// blind, nothing at all.
type trusting struct {
	channels []*modelChannel
	blind    bool
}

func (s trusting) Ack(numbers []uint64) (err error) {
	for _, n := range numbers {
		channels := s.channels
		for ; n > uint64(len(channels[0].deliveries)); channels = channels[1:] {
			n -= uint64(len(channels[0].deliveries))
		}
		clear(channels[0].active)
		err = errors.Join(err, channels[0].Ack(n, false))
	}
	return err
}

func (s trusting) Sync() error {
	if s.blind {
		return nil
	}
	return s.Requeue()
}

func (s trusting) Requeue() (err error) {
	for _, ch := range s.channels {
		err = errors.Join(err, ch.Ping())
	}
	return err
}

// A simulation that cannot fail proves nothing.
func TestSimulation_FindsUnprovenAcknowledgements(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	for promise, blind := range map[error]bool{errReport: false, errDuplicates: true} {
		err := firstFailure(t, 1, 3000, promise, func(m *model) {
			m.newHeld = func(_ *unacked.Set, channels []*modelChannel) settler { return trusting{channels, blind} }
		})
		if !errors.Is(err, promise) {
			t.Errorf("got %v, want %v", err, promise)
		}
	}
}
