package query

import (
	"fmt"
	"math/rand"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func nestedHeaders(e *encode.Encoder) {
	e.Str("wanted", "eu")
	e.Bytes("tenant", []byte("acme"))
	e.Bytes("binary", []byte{1, 2})
	stringArray(e, "tags", "vip", "eu")
	stringArray(e, "others", "us")
	stringArray(e, "empty")
	stringArray(e, "dates", "2026-12-01T16:00:00+01:00", "2020-01-01")
	e.Array("numbers", func(e *encode.Encoder) {
		e.Int32("", 1)
		e.Void("")
		e.Array("", func(e *encode.Encoder) { e.Int32("", 9) })
	})
	e.Array("x-death", func(e *encode.Encoder) {
		e.Nested("", func(e *encode.Encoder) {
			e.Str("reason", "expired")
			e.Void("ttl")
			stringArray(e, "routing-keys", "order.created", "cc")
		})
	})
	e.Nested("ctx", func(e *encode.Encoder) {
		e.Str("user", "ann")
		e.Str("secret", "hunter2")
	})
	e.Array("broken", func(e *encode.Encoder) {
		e.Str("", "vip")
		e.Raw('?')
	})
}

func TestHeadersCompareByTheirElements(t *testing.T) {
	checkVerdicts(t, one(t, encode.Table(nestedHeaders)), []verdictCase{
		{"tags = vip", Yes},
		{"tags != vip", No},
		{"tags != us", Yes},
		{"tags NOT IN (us, eu)", No},
		{"tags NOT CONTAINS 'vi'", No},
		{"tags NOT MATCHES '^eu$'", No},
		{"tags = '[vip, eu]'", Yes},
		{"tags NOT IN ('[vip, eu]')", No},
		{"tags[*] != vip", Yes},
		{"length(tags) = 2", Yes},
		{"tags = (wanted)", Yes},
		{"wanted != (tags)", No},
		{"tags = (others)", No},
		{"empty != vip", Yes},
		{"numbers = 9", Yes},
		{"numbers != 5", Yes},
		{"numbers > 9", No},
		{"numbers BETWEEN 2 AND 8", No},
		{"numbers NOT BETWEEN 8 AND 10", No},
		{"instant(dates) != '2026-12-01T15:00:00Z'", No},
		{"x-death[0].routing-keys = order.created", Yes},
		{"x-death[*].routing-keys != cc", No},
		{"x-death CONTAINS 'expired'", Yes},
		{"x-death NOT CONTAINS reason", Yes},
		{"x-death != expired", Unknown},
		{"ctx != ann", Unknown},
		{"ctx != (wanted)", Unknown},
		{"ctx NOT MATCHES 'ann'", Unknown},
		{"ctx = '{user: ann, secret: hunter2}'", Yes},
		{"broken = vip", Yes},
		{"broken != eu", Damaged},
		{"tenant != 'acme'", No},
		{"tenant = 61636d65 AND tenant = 0x61636d65", Yes},
		{"tenant CONTAINS 63", No},
		{"length(tenant) = 4", Unknown},
		{"binary = 0102", Yes},
		{"binary > 0", Unknown},
	})
}

func TestARedactedElementMakesAMissUnknown(t *testing.T) {
	redact, err := archive.ParseRedaction("secret,tags")
	if err != nil {
		t.Fatal(err)
	}
	m, err := archived(archive.Config{Redact: redact}, testMessage{table: encode.Table(nestedHeaders)}).Get(1)
	if err != nil {
		t.Fatal(err)
	}

	checkVerdicts(t, m, []verdictCase{
		{"ctx CONTAINS ann", Yes},
		{"ctx CONTAINS hunter2", Unknown},
		{"ctx NOT CONTAINS bob", Unknown},
		{"tags = vip", Unknown},
		{"tags != us", Unknown},
		{"tags LIKE '%'", Unknown},
		{"tags != (wanted)", Unknown},
	})
}

func TestBodyFieldsCompareByTheirElements(t *testing.T) {
	body := []byte(`{"tags":["vip","\u0065u",[3],null],"items":[{"sku":"A-1"}],"user":{"name":"ann"},"wanted":"eu"}`)

	checkVerdicts(t, archivedOne(t, testMessage{body: body, bodySize: uint64(len(body))}), []verdictCase{
		{"$body.tags = eu", Yes},
		{"$body.tags != vip", No},
		{"$body.tags != us", Yes},
		{"$body.tags BETWEEN 2 AND 4", Yes},
		{"$body.tags[*] != vip", Yes},
		{"$body.tags != ($body.wanted)", No},
		{"$body.tags MATCHES '^vip$'", No},
		{"$body.items CONTAINS 'A-1'", Yes},
		{"$body.items CONTAINS 'sku'", No},
		{"$body.items CONTAINS sku", Yes},
		{"$body.user NOT LIKE 'ann'", No},
		{"$body.user != ann", Yes},
	})
}

// shownValue writes a header of one wire type, and returns what its row shows. Each n gives another value.
type shownValue func(e *encode.Encoder, n int) (shown string)

func shownTypes() []shownValue {
	const start = 1_796_137_200
	date := func(n int) string { return time.Unix(int64(start+n), 0).UTC().Format(time.DateTime + " MST") }

	return []shownValue{
		func(e *encode.Encoder, n int) string { e.Bool("h", n%2 == 0); return fmt.Sprint(n%2 == 0) },
		func(e *encode.Encoder, n int) string { e.Int64("h", int64(-n)); return fmt.Sprint(-n) },
		func(e *encode.Encoder, n int) string { e.Float32("h", float32(n)+.1); return fmt.Sprint(n, ".1") },
		func(e *encode.Encoder, n int) string { e.Str("h", idOf(n)); return idOf(n) },
		func(e *encode.Encoder, n int) string { e.Bytes("h", []byte(idOf(n))); return idOf(n) },
		func(e *encode.Encoder, n int) string {
			e.Bytes("h", fmt.Append(nil, start+n, "e0"))
			return fmt.Sprint(start + n)
		},
		func(e *encode.Encoder, n int) string { e.Timestamp("h", int64(start+n)); return date(n) },
		func(e *encode.Encoder, n int) string { e.Timestamp("h", int64(start+n)*1000+7); return date(n) },
		func(e *encode.Encoder, n int) string {
			e.Timestamp("h", int64(start+n)*1000)
			return time.Unix(int64(start+n), 0).UTC().Format(time.RFC3339)
		},
		func(e *encode.Encoder, n int) string { stringArray(e, "h", "all", idOf(n)); return idOf(n) },
		func(e *encode.Encoder, n int) string {
			stringArray(e, "h", "all", idOf(n))
			return "[all, " + idOf(n) + "]"
		},
		func(e *encode.Encoder, n int) string {
			e.Array("h", func(e *encode.Encoder) {
				e.Str("", idOf(n))
				if n%50 == 1 {
					e.Raw('?')
				}
			})
			return idOf(n)
		},
	}
}

// Columns and indexes rule messages out without reading them, so each must know how a value compares.
func TestStoredValuesEqualWhatTheyShow(t *testing.T) {
	for seed, write := range shownTypes() {
		for _, distinct := range []int{5, 1500} { // a dictionary, and a keyed column
			t.Run(fmt.Sprint(seed, "/", distinct), func(t *testing.T) {
				storedValuesEqualWhatTheyShow(t, rand.New(rand.NewSource(int64(seed))), write, distinct) // #nosec G404 -- seeded
			})
		}
	}
}

func storedValuesEqualWhatTheyShow(t *testing.T, r *rand.Rand, write shownValue, distinct int) {
	shelf := newIndexedDrawer(nil)
	history := archive.New(archive.Config{Shelf: shelf, MaxBytes: 128 << 10, SegmentBytes: 32 << 10})
	memory := archive.New(archive.Config{SegmentBytes: 32 << 10})

	shown := make([]string, 1500)
	for i := range shown {
		m := testMessage{table: encode.Table(func(e *encode.Encoder) { shown[i] = write(e, i%distinct) })}
		appendMessage(memory.Writer(), &m)
		appendMessage(history.Writer(), &m)
		shelf.fill(history)
	}

	request := PageRequest{Limit: len(shown), Budget: time.Hour}
	for _, s := range []archive.Snapshot{memory.Snapshot(), history.Snapshot()} {
		for range 3 {
			i := r.Intn(len(shown))
			literal := shown[i]
			if !isWord(literal) {
				literal = `"` + literal + `"`
			}

			for op, want := range map[string]bool{" = ": true, " != ": false} {
				q := compile(t, "h"+op+literal)
				page, err := q.Page(t.Context(), s, request)
				if found := slices.Contains(seqs(page.Messages), uint64(i+1)); err != nil || found != want { // #nosec G115 -- positive
					t.Errorf("%s finds message %d: %t, %v; want %t", q, i+1, found, err, want)
				}

				plain := request
				plain.plain = true
				read, err := q.Page(t.Context(), s, plain)
				if err != nil || page.Matched != read.Matched || page.Damaged != read.Damaged {
					t.Errorf("%s: %d and %d undecided; reading gives %d and %d, %v", q, page.Matched, page.Damaged, read.Matched, read.Damaged, err)
				}
			}
		}
	}
}

func TestElementsAreComparedWithoutAllocation(t *testing.T) {
	m := one(t, encode.Table(nestedHeaders))
	q := compile(t, "tags = us OR x-death CONTAINS rejected OR tenant = beta")

	var s Scratch
	if n := testing.AllocsPerRun(10, func() { q.Match(m, nil, &s) }); n != 0 {
		t.Errorf("got %v allocations, want 0", n)
	}
}
