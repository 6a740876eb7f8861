package history

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// searchesOf returns filters for pieces of what is displayed of random headers: text, numbers and bytes.
func searchesOf(t *testing.T, snap archive.Snapshot, n int) (filters []string) {
	r := rand.New(rand.NewPCG(4, 9)) // #nosec G404 -- test data
	for len(filters) < n {
		m, err := snap.Get(1 + r.Uint64N(snap.Last()))
		if err != nil {
			t.Fatal(err)
		}
		table, _ := m.HeaderTable()
		for f, err := range fieldtable.View(table, fieldtable.Lenient()).All() {
			text := f.Value.AppendText(nil)
			if err != nil || len(text) < 2 || r.IntN(6) > 0 {
				continue
			}
			from := r.IntN(len(text) - 1)
			piece, name := string(text[from:min(len(text), from+2+r.IntN(5))]), fmt.Sprintf("%q", f.Name)
			filters = append(filters, []string{
				query.Anywhere(strings.ToUpper(piece)), "NOT " + query.Anywhere(piece), query.Anywhere(piece) + " AND tenant",
				name + " LIKE " + query.Text("%"+piece+"%"), name + " MATCHES " + query.Text("(?i)"+regexp.QuoteMeta(piece)+"|^zz"),
				name + " MATCHES " + query.Text("("+regexp.QuoteMeta(piece)+")+.?"), name + " NOT MATCHES " + query.Text(regexp.QuoteMeta(piece)),
			}[r.IntN(7)])
		}
	}
	return filters
}

// Searching blocks, reading ahead and the match cache give what deciding each message by itself gives.
func TestBlockScansChangeNoAnswer(t *testing.T) {
	redacting := indexable()
	redacting.Redact, _ = archive.ParseRedaction("tenant,traceparent")
	for name, cfg := range map[string]archive.Config{"plain": indexable(), "redacted": redacting} {
		t.Run(name, func(t *testing.T) {
			cfg.SegmentBytes, cfg.MaxBytes = 600<<10, 16<<20 // several blocks in each
			dir, _ := demoHistoryOf(t, cfg, testtier.Pick(1500, 6000))
			reindex(t, dir, Config{Index: true}, cfg)
			a, _ := load(t, open(t, dir, Config{}), cfg)
			everyMessage, _ := load(t, viewOf(t, dir), cfg) // of its own, so that it leaves no segment of a in memory
			all := slices.Collect(everyMessage.Snapshot().Forward(0))
			filters := append(searchesOf(t, everyMessage.Snapshot(), testtier.Pick(4, 60)), "anywhere('d9-28')", "anywhere('tru')", "anywhere('-1')", "anywhere('.5')",
				"traceparent MATCHES '^00-[0-9]{2}a'", `retries MATCHES "^2"`, "tenant = acme AND retries > 2", "$body LIKE '%9%' AND anywhere('e-1')")
			for _, filter := range filters {
				if q, err := query.Compile(filter); err == nil {
					compareWithEachMessage(t, a.Snapshot(), q, all)
				}
			}
		})
	}
}

func viewOf(t *testing.T, dir string) *History {
	s, err := View(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.closeFiles)
	return s
}

func compareWithEachMessage(t *testing.T, snap archive.Snapshot, q *query.Filter, all []archive.Message) {
	t.Helper()
	var want []uint64
	var undecided uint64
	var scratch query.Scratch
	for _, m := range all {
		if verdict := q.Match(m, nil, &scratch); verdict == query.Yes {
			want = append(want, m.Seq())
		} else if verdict == query.Damaged {
			undecided++
		}
	}
	for round, ascending := range []bool{len(want)%2 == 0, true, false} {
		r := query.PageRequest{Limit: len(want)/2 + 1, Budget: time.Hour, Ascending: ascending}
		var got []uint64
		for more := true; more; {
			p, err := q.Page(t.Context(), snap, r)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range p.Messages {
				got = append(got, m.Seq())
			}
			more = p.Next != 0
			if ascending {
				r.After = p.Next
			} else {
				r.Before = p.Next
			}
		}
		n, err := q.Count(t.Context(), snap, query.PageRequest{})
		slices.Sort(got)
		if err != nil || !slices.Equal(got, want) || n.Matched != uint64(len(want)) || n.Damaged != undecided {
			t.Errorf("%s, round %d: %d listed, %d counted and %d undecided, want %d and %d: %v", q, round, len(got), n.Matched, n.Damaged, len(want), undecided, err)
		}
		if newest := uint64(snap.Segment(snap.Segments() - 1).Len()); round > 0 && n.Scanned > newest { // #nosec G115 -- a length
			t.Errorf("%s has read %d messages again", q, n.Scanned)
		}
	}
}
