package sources

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// fakeBaselines copies the same arrivals from every queue, as if one key led to all of them.
type fakeBaselines struct {
	t      *testing.T
	copies []Baseline
}

const fakeArrivals = 40

func (b *fakeBaselines) List() []Baseline { return b.copies }

func (b *fakeBaselines) Copy(queue string) error {
	arrivals := archive.New(archive.Config{Origin: archive.Origin{Queue: queue}})
	w := arrivals.Writer()
	for i := range fakeArrivals {
		(&letter{at: noon, queue: "key", id: fmt.Sprint("live", i), healthy: true}).store(b.t, w)
	}

	b.copies = append(b.copies, Baseline{Baseline: source.Baseline{Queue: queue, Copied: fakeArrivals}, Archive: arrivals})
	return nil
}

func TestBaselines_WhereTheKeyLeadsToTwoQueues(t *testing.T) {
	dead := archive.New(archive.Config{})
	w := dead.Writer()
	for i := range 20 {
		(&letter{at: noon, queue: "key", id: fmt.Sprint(i)}).store(t, w)
	}

	both := []string{"invoices", "orders"}
	baselines := &fakeBaselines{t: t}
	set, err := NewPrivate([]Source{{Name: "dead", Archive: dead, Baselines: baselines, FailedIn: func(archive.Message) []string { return both }}}, 0)
	if err != nil {
		t.Fatal(err)
	}
	v := set.View()
	g := explained(t, set)["key"]

	for _, unchosen := range []string{"", "payments"} {
		if err := v.CopyBaseline(&g, unchosen); err != nil || len(baselines.copies) > 0 || !slices.Equal(v.OriginChoices(&g), both) {
			t.Fatalf("%q: got %d copies and the choices %q, want none and %q: %v", unchosen, len(baselines.copies), v.OriginChoices(&g), both, err)
		}
	}

	for _, queue := range both {
		err := v.CopyBaseline(&g, queue)
		state, _ := v.BaselineOf(&g)
		if compared := explained(t, set)["key"].Baseline; err != nil || state.Queue != queue || compared != fakeArrivals {
			t.Errorf("compared with %d of %q, want %d of %q: %v", compared, state.Queue, fakeArrivals, queue, err)
		}
	}

	// A command compares with both, and each arrival counts once.
	found, err := v.Failures(t.Context(), Query{}, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	found.Groups[0].Origin = OriginOf(&g, both)
	err = ExplainBatches(t.Context(), Query{}, found.Groups, func(visit func(View) error) error { return visit(v) }, nil, v.healthyOutside())
	if got := found.Groups[0].Baseline; err != nil || got != fakeArrivals {
		t.Errorf("compared with %d of both queues, want %d: %v", got, fakeArrivals, err)
	}
}
