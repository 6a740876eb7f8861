package listing

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/viewtest"
)

// Every sentence with a count reads well for none, one and two.
func TestCountsRead(t *testing.T) {
	links := address.Links{State: address.State{Q: "x"}}
	facet := func(f query.Facet, kept uint64) string {
		return viewtest.Render(t, FacetPanel(&Facet{Facet: f, Kept: kept}, Histogram{}, links))
	}
	total := func(c query.Count) string {
		return viewtest.Render(t, countLine(c, plural.Noun(c.Matched, "match"), links))
	}
	for _, tt := range []struct {
		name string
		draw func(n uint64) string
		want [3]string
	}{
		{
			"matches", func(n uint64) string { return total(query.Count{Matched: n, Complete: true}) },
			[3]string{"0 matches", "1 match", "2 matches"},
		},
		{
			"at least", func(n uint64) string { return total(query.Count{Matched: n}) },
			[3]string{"at least 0 matches", "at least 1 match", "at least 2 matches"},
		},
		{
			"undecided", func(n uint64) string { return total(query.Count{Explain: query.Explain{Damaged: n}}) },
			[3]string{"", "1 damaged may match too: show it", "2 damaged may match too: show them"},
		},
		{
			"other values", func(n uint64) string { return facet(query.Facet{Other: n, Complete: true}, 2) },
			[3]string{"", "1 message with other values", "2 messages with other values"},
		},
		{
			"looked at", func(n uint64) string { return facet(query.Facet{}, n) },
			[3]string{"after 0 of 0 messages:", "after 0 of 1 message:", "after 0 of 2 messages:"},
		},
		{
			"rarer names", func(n uint64) string {
				return viewtest.Render(t, KeyPanel(KeyList{More: int(n)}, nil, Histogram{}, links))
			},
			[3]string{"", "and 1 rarer name:", "and 2 rarer names:"},
		},
		{
			"nothing matches",
			func(n uint64) string {
				return viewtest.Render(t, Messages(Page{List: List{Empty: EmptyNoMatch, Total: n}}))
			},
			[3]string{"Of 0 stored messages, none", "Of 1 stored message, none", "Of 2 stored messages, none"},
		},
	} {
		for n, want := range tt.want {
			t.Run(tt.name, func(t *testing.T) {
				got := viewtest.Words(tt.draw(uint64(n)))
				if !strings.Contains(got+" ", want+" ") {
					t.Errorf("no %q in %s", want, got)
				}
			})
		}
	}
}

// Where files were read nothing comes any more, which "Live" would deny.
func TestReplayIsNotLive(t *testing.T) {
	for state, hidden := range map[source.State]bool{source.Consuming: false, source.Replayed: true} {
		p := Page{Bar: QueryBar{Live: true}}
		p.Broker.State = state
		_, button, _ := strings.Cut(viewtest.Render(t, FilterBar(p)), `id="live"`)
		button, _, _ = strings.Cut(button, ">")
		if strings.Contains(button, " hidden") != hidden {
			t.Errorf("%s: %s", state, button)
		}
	}
}

func TestPager_NamesNoSequenceNumbers(t *testing.T) {
	for want, isCut := range map[string]bool{"": false, "truncated to the page size": true} {
		p := Page{List: List{Rows: []Row{{Seq: 320}, {Seq: 6}}, Cut: isCut}}
		if got := strings.TrimSpace(viewtest.Words(viewtest.Render(t, pager(p)))); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
