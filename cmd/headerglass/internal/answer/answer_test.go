package answer

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

func TestAdvanceClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		filter, err := query.Compile("$received > NOW() - 3")
		if err != nil {
			t.Fatal(err)
		}
		m, err := new(sources.Batch).Put(wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0)}, time.Now(), nil, nil)
		if err != nil {
			t.Fatal(err)
		}

		var a Answer
		a.Filter = filter
		for _, want := range []query.Verdict{query.Yes, query.No} {
			time.Sleep(2 * time.Second)
			a.AdvanceClock()
			if got := a.Filter.Match(m, fieldtable.Lenient(), new(query.Scratch)); got != want {
				t.Errorf("after %s: got %v, want %v", time.Since(m.Received()), got, want)
			}
		}
	})
}

func TestNewHints_OfAnExplorerDifferByTheirOffers(t *testing.T) {
	var a Answer
	for _, step := range []struct {
		hint  query.Note
		isNew bool
	}{
		{query.Note{Text: "1 message has b.", Readings: []string{"b = 1", "c = 1"}}, true},
		{query.Note{Text: "2 messages have b.", Readings: []string{"b = 1", "c = 1"}}, false},
		{query.Note{Text: "2 messages have b.", Readings: []string{"b = 2"}}, true},
		{query.Note{Text: "No value is above 5."}, true},
		{query.Note{Text: "No value is above 6."}, false},
	} {
		hints := sources.Hints{step.hint}
		var want []string
		if step.isNew {
			want = hints.Lines()
		}

		a.remoteHints = remoteHints{Hint: hints.String(), Keys: hints.Keys()}
		if got := a.NewHints(); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", step.hint, got, want)
		}
	}
}

func TestNewHints_WithoutKeysDifferByTheirText(t *testing.T) {
	var a Answer
	a.remoteHints.Hint = "One hint.\nAnother."
	if got, want := a.NewHints(), []string{"One hint.", "Another."}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := a.NewHints(); got != nil {
		t.Errorf("asked again, got %q, want none", got)
	}
}
