package query

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// word spells a number in letters that are not hex digits, so that a template does not mask it.
func word(n int) string {
	return string(bytes.Map(func(r rune) rune { return r - '0' + 'p' }, fmt.Append(nil, n)))
}

// named has a name as its cause, its kind and the value of a header.
func named(name string) testMessage {
	return testMessage{received: testTime, exchange: name, table: encode.Table(func(e *encode.Encoder) {
		e.Str("exception-type", name)
		e.Str("exception-message", "failed")
		e.Str("tenant", name)
	})}
}

func TestFrequentKeysAreListedWithExactCounts(t *testing.T) {
	testtier.Long(t)
	const once, often = maxDistinct + 1500, 2000
	messages := []testMessage{named("heavy")} // one worker meets it while its tables have room
	for i := range once {
		messages = append(messages, named("only"+word(i)))
	}
	messages = append(messages, slices.Repeat([]testMessage{named("heavy")}, often-1)...)
	messages = append(messages, slices.Repeat([]testMessage{named("late")}, 3)...)
	reversed := slices.Clone(messages)
	slices.Reverse(reversed)

	cfg := archive.Config{MaxBytes: 64 << 20, SegmentBytes: 32 << 10}
	shelf := newIndexedDrawer(nil)
	history := archive.New(archive.Config{MaxBytes: 1 << 20, SegmentBytes: 32 << 10, Shelf: shelf})
	for i := range messages {
		appendMessage(history.Writer(), &messages[i])
		shelf.fill(history)
	}
	for name, snapshots := range map[string][]archive.Snapshot{
		"rare first":  {archived(cfg, messages...)},
		"rare last":   {archived(cfg, reversed...)},
		"two sources": {archived(cfg, messages[:once+10]...), archived(cfg, messages[once+10:]...)},
		"history":     {history.Snapshot()},
	} {
		var parts Parts
		for _, s := range snapshots {
			parts = append(parts, Part{Filter: compile(t, ""), Snapshot: s})
		}
		for _, workers := range []int{1, 5} {
			t.Run(fmt.Sprint(name, "/", workers), func(t *testing.T) {
				defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(workers))
				checkFrequentKeys(t, parts, once+often+3, map[string]uint64{"heavy": often, "late": 3})
			})
		}
	}
}

// checkFrequentKeys requires the frequent names to be listed, and every other listed name to have the count 1.
func checkFrequentKeys(t *testing.T, parts Parts, total uint64, frequent map[string]uint64) {
	check := func(what string, got map[string]uint64, other uint64, err error) {
		t.Helper()
		for name, n := range got {
			other += n
			if n != max(frequent[name], 1) {
				t.Errorf("%s: %s has the count %d, want %d", what, name, n, max(frequent[name], 1))
			}
		}
		for name := range frequent {
			if got[name] == 0 {
				t.Errorf("%s: %s is not listed", what, name)
			}
		}
		if err != nil || other != total {
			t.Errorf("%s: the counts add up to %d, want %d: %v", what, other, total, err)
		}
	}
	got := map[string]uint64{}
	causes, err := parts.Causes(t.Context(), nil, Axis{testTime, time.Hour, 1}, 0)
	for cause, g := range causes.Groups {
		got[cause.Type] = g.Bars[0]
		if m, err := parts[g.Part].Snapshot.Get(g.Example); err != nil || string(m.Exchange()) != cause.Type {
			t.Errorf("the example of %s is of %s: %v", cause.Type, m.Exchange(), err)
		}
	}
	check("causes", got, causes.Other, err)

	clear(got)
	facet, err := parts.Facet(t.Context(), operand(t, "tenant"), 20)
	for _, v := range facet.Values {
		got[v.Text] = v.Count
	}
	check("values", got, facet.Other, err)

	clear(got)
	kinds, err := parts.Kinds(t.Context(), nil, nil, Axis{testTime, time.Hour, 1})
	for _, k := range kinds.Kinds {
		got[k.Values[KindExchange].Text] = k.Count
	}
	check("kinds", got, kinds.Other, err)

	clear(got)
	h, err := parts.Histogram(t.Context(), Axis{testTime, time.Hour, 1}, operand(t, "tenant"), 5)
	for _, s := range h.Series {
		got[s.Text] = s.Total
	}
	check("series", got, h.Other[0], err)

	if f, err := parts.Facet(t.Context(), operand(t, "tenant"), AllOrNone); err != nil || !f.Bounded || f.Values != nil || f.Other != total {
		t.Errorf("all or none: %d values and %d others, want none and %d: %v", len(f.Values), f.Other, total, err)
	}
}

func TestKindsOfTwoSides(t *testing.T) {
	s := archived(archive.Config{}, named("a"), named("b"), named("a"))
	all, some := Parts{{Filter: compile(t, ""), Snapshot: s}}, Parts{{Filter: compile(t, "tenant = a"), Snapshot: s}}
	k, err := all.Kinds(t.Context(), some, nil, Axis{})
	if err != nil || k.Matched != 5 || k.Second != 2 || len(k.Kinds) != 2 || k.Kinds[0].Count != 4 || k.Kinds[0].Second != 2 || k.Kinds[1].Second != 0 {
		t.Errorf("got %+v, %v; want the kinds a (2 + 2) and b (1 + 0)", k, err)
	}
}

func TestUnreadableValuesAreCounted(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := fmt.Fprintf(z, `{"pad":"%x","n":1}`, make([]byte, 5000)); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	gzipped := []wire.Property{{Name: "content_encoding", Raw: []byte("\x04gzip")}}
	var messages []testMessage
	for i := range 3000 {
		m := named(word(i % 4))
		switch m.body = fmt.Appendf(nil, `{"n":%d}`, i%7); i % 10 {
		case 0:
			m.body = packed.Bytes()[:20]
			m.props = gzipped
			m.bodySize = uint64(packed.Len()) // #nosec G115 -- a length
		case 1:
			m.body = []byte(`{}`) // it is known to have no value
		}
		m.bodySize = max(m.bodySize, uint64(len(m.body)))
		messages = append(messages, m)
	}
	s := archived(archive.Config{MaxBytes: 64 << 20, SegmentBytes: 32 << 10}, messages...)
	all := compile(t, "")
	n := operand(t, "$body.n")
	tenant := operand(t, "tenant")
	for _, r := range []PageRequest{{plain: true, Limit: 5, Budget: time.Hour}, {Limit: 5, Budget: time.Hour}} {
		f, err := Parts{{all, s, r}}.Facet(t.Context(), n, 10)
		if err != nil || f.Unreadable != 300 || f.With != 2400 || f.Damaged != 0 {
			t.Errorf("values: %d unreadable and %d with a value, want 300 and 2400: %v", f.Unreadable, f.With, err)
		}
		for i, order := range []Order{{{n, true}}, {{n, false}, {tenant, false}}, {{tenant, false}, {n, false}}, {{n, false}, {n, true}}} {
			if p, _, err := all.Sorted(t.Context(), s, r, order, nil, 0); err != nil || p.Unreadable != 300 || p.Matched != 3000 {
				t.Errorf("order %d: %d of %d are unreadable, want 300 of 3000: %v", i, p.Unreadable, p.Matched, err)
			}
		}
	}
}

func TestTimelineOfMoreTimesThanATableHolds(t *testing.T) {
	const total = maxDistinct + 2000
	var messages []testMessage
	for i := range int64(total) {
		messages = append(messages, testMessage{table: encode.Table(func(e *encode.Encoder) { e.Timestamp("due", testTime.Unix()+i) })})
	}
	parts := Parts{{Filter: compile(t, ""), Snapshot: archived(archive.Config{}, append(messages, testMessage{})...)}}
	got, matched, _, err := parts.Timeline(t.Context(), operand(t, "due"), Axis{testTime.Truncate(time.Second), total / 2 * time.Second, 2})
	if want := []uint64{total / 2, total / 2}; err != nil || matched != total+1 || !slices.Equal(got.Bars, want) {
		t.Errorf("bars %v of %d matches, want %v of %d: %v", got.Bars, matched, want, total+1, err)
	}
}
