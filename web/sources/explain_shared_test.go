package sources

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// failing adds n letters with an exception.
func (e *estate) failing(queue, exception string, n int, headers func(i int) map[string]any) {
	for i := range n {
		e.letters = append(e.letters, letter{
			at: noon, queue: queue, exception: exception, publisher: "shop", id: fmt.Sprint("m", len(e.letters)), headers: headers(i),
		})
	}
}

// sharedBy returns what the messages with an exception share. It checks each count against its filter.
func sharedBy(t *testing.T, set *Set, exception string) query.Shared {
	t.Helper()
	v, err := set.Of("dead")
	if err != nil {
		t.Fatal(err)
	}
	found, err := v.Failures(t.Context(), Query{}, time.Hour)
	if err == nil {
		err = v.Explain(t.Context(), Query{}, &found, time.Hour)
	}
	if err != nil {
		t.Fatal(err)
	}

	causes := found.ByCause()
	c := &causes[slices.IndexFunc(causes, func(c CauseOverview) bool { return c.Template == exception })]
	if err := v.CountShared(t.Context(), Query{}, c, time.Hour); err != nil {
		t.Fatal(err)
	}

	for _, value := range c.Shared.Values {
		for of, want := range map[string]uint64{OfCause(c.ID): value.Count, "NOT " + OfCause(c.ID): value.OtherCount} {
			n, _, err := v.Count(t.Context(), Query{Filter: filter(t, of+" AND "+value.Filter)}, time.Hour)
			if err != nil || n.Matched != want {
				t.Errorf("%s AND %s selects %d, want %d: %v", of, value.Filter, n.Matched, want, err)
			}
		}
	}
	return c.Shared
}

func expectShared(t *testing.T, values []query.SharedValue, want string) {
	t.Helper()
	var got []string
	for _, v := range values {
		got = append(got, fmt.Sprintf("%s %s %d/%d", v.Path, v.Says(), v.Count, v.OtherCount))
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("got  %s\nwant %s", strings.Join(got, ", "), want)
	}
}

func pathsOf(values []query.SharedValue) string {
	var paths []string
	for _, v := range values {
		paths = append(paths, v.Path)
	}
	slices.Sort(paths)
	return strings.Join(paths, " ")
}

func incident(withOthers bool) *estate {
	e := newEstate(1, time.Hour)
	e.failing("q", "timeout", 29, func(i int) map[string]any {
		return map[string]any{
			"tenant": "hooli", "region": []string{"eu", "eu", "us"}[i%3], "locale": "en", "trace": fmt.Sprint("t", i), "sent": noon.UnixMilli(),
		}
	})
	if withOthers {
		e.failing("q", "refused", 123, func(i int) map[string]any {
			return map[string]any{"tenant": []string{"acme", "acme", "hooli"}[i%3], "region": "eu", "locale": "en"}
		})
	}
	return e
}

func TestShared_TheLargestDifferenceIsFirst(t *testing.T) {
	t.Parallel()
	got := sharedBy(t, incident(true).sourcesOf(t, nil), "timeout")

	expectShared(t, got.With(query.NotFolded), "tenant = hooli 29/41")
	for fold, want := range map[query.Fold]string{
		query.FoldedSame:       "$content_type $failure.exchange $failure.routing_key $publisher locale region",
		query.FoldedIncidental: "$message_id sent trace x-exception-message",
	} {
		if paths := pathsOf(got.With(fold)); paths != want {
			t.Errorf("fold %d has %s, want %s", fold, paths, want)
		}
	}
}

func TestShared_OneCauseFoldsNothingForBeingShared(t *testing.T) {
	t.Parallel()
	got := sharedBy(t, incident(false).sourcesOf(t, nil), "timeout")

	expectShared(t, got.Leading(), "locale = en 29/0, tenant = hooli 29/0, region = eu 20/0")
	expectShared(t, got.With(query.FoldedSame), "")
}

func TestShared_HasNoRedactedValue(t *testing.T) {
	t.Parallel()
	redact, err := archive.ParseRedaction("tenant")
	if err != nil {
		t.Fatal(err)
	}

	if got := pathsOf(sharedBy(t, incident(true).sourcesOf(t, redact), "timeout").Values); strings.Contains(got, "tenant") {
		t.Errorf("got %s, want no tenant", got)
	}
}

// Filters take many values for equal that differ on the wire.
func TestShared_EachCountIsWhatItsFilterSelects(t *testing.T) {
	t.Parallel()
	type write = func(*encode.Encoder, string)
	values := []any{
		"3", int32(3), int64(3), "", "it's \"x\"\n", "\xff", "true", "void", map[string]any{"a.b": "3", "c": map[string]any{"d": int32(1)}},
		write(func(e *encode.Encoder, n string) { e.Bytes(n, []byte("3")) }),
		write(func(e *encode.Encoder, n string) { e.Bytes(n, []byte{0, 0x12}) }),
		write(func(e *encode.Encoder, n string) { e.Bool(n, true) }),
		write(func(e *encode.Encoder, n string) { e.Void(n) }),
		write(func(e *encode.Encoder, n string) { e.Timestamp(n, 3) }),
		write(func(e *encode.Encoder, n string) { e.Float32(n, 0.1) }),
		write(func(e *encode.Encoder, n string) { e.Float64(n, 0) }),
		write(func(e *encode.Encoder, n string) { e.Float64(n, math.Copysign(0, -1)) }),
		write(func(e *encode.Encoder, n string) { e.Float64(n, math.NaN()) }),
		write(func(e *encode.Encoder, n string) { e.Decimal(n, 1, 30) }),
		write(func(e *encode.Encoder, n string) { e.Decimal(n, 2, 300) }),
		write(func(e *encode.Encoder, n string) { e.Str(n, "first"); e.Str(n, "3") }),
		write(func(e *encode.Encoder, n string) {
			e.Array(n, func(e *encode.Encoder) { e.Str("", "3"); e.Str("", "3"); e.Int32("", 3) })
		}),
	}

	e := newEstate(1, time.Hour)
	for _, exception := range []string{"timeout", "refused"} {
		e.failing("q", exception, 2*len(values), func(i int) map[string]any {
			headers := map[string]any{"and": "x", "$odd name": "x"}
			for v := range values {
				headers[fmt.Sprint("h.", v)] = values[v]
				if i < len(values) {
					headers[fmt.Sprint("h.", v)] = values[i]
				}
			}
			return headers
		})
	}
	if got := sharedBy(t, e.sourcesOf(t, nil), "timeout"); len(got.With(query.FoldedSame)) < len(values) {
		t.Errorf("got %s, want each header", pathsOf(got.Values))
	}
}

func TestShared_IsAboutTheWholeCause(t *testing.T) {
	t.Parallel()
	for _, queues := range []int{2, 210} { // only 200 groups are explained
		e := newEstate(1, time.Hour)
		for q := range queues {
			e.failing(fmt.Sprint("q", q), "timeout", 5, func(i int) map[string]any {
				return map[string]any{"tenant": []string{"hooli", fmt.Sprint("t", q)}[i/2%2]}
			})
		}
		e.failing("q0", "refused", 1, func(int) map[string]any { return map[string]any{"tenant": "acme"} })

		set := e.sourcesOf(t, nil)
		timeouts := sharedBy(t, set, "timeout")
		expectShared(t, timeouts.Leading()[:1], fmt.Sprintf("tenant = hooli %d/0", 3*queues))
		refusals := sharedBy(t, set, "refused")
		expectShared(t, refusals.Leading()[:1], "tenant = acme 1/0")
	}
}

func TestShared_MadeUpNamesCrowdOutNothing(t *testing.T) {
	t.Parallel()
	e := newEstate(1, time.Hour)
	e.failing("q", "refused", 2500, func(i int) map[string]any {
		headers := map[string]any{"version": "2.4"}
		for h := range 20 {
			headers[fmt.Sprint("h", h, "-", i)] = strings.Repeat("v", 200)
		}
		return headers
	})
	e.failing("q", "timeout", 3, func(int) map[string]any { return map[string]any{"tenant": "hooli"} })
	set := e.sourcesOf(t, nil)

	small, large := sharedBy(t, set, "timeout"), sharedBy(t, set, "refused")
	expectShared(t, small.Leading(), "tenant = hooli 3/0")
	expectShared(t, large.Leading()[:1], "version = 2.4 2500/0")
	if small.Partial || !large.Partial {
		t.Errorf("partial are the small cause: %t, and the large one: %t; want only the large one", small.Partial, large.Partial)
	}
}
