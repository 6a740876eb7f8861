package query

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestInLongText_AgreesWithStripping(t *testing.T) {
	letters := []string{"1", "2", "12", "a", "A", "n", "k", "Σ", "ς", "σ"}
	layouts := []string{":", ",", "{", "]", `"`, `\"`, `\\\"`, " ", "\n  ", `\n`, `\\t`, "\u00a0", `\`, "/", `\/`, "#", ",\ufeff"}
	alphabet := slices.Concat(letters, layouts)
	r := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- seeded on purpose
	random := func(n int) (text string) {
		for range n {
			text += alphabet[r.IntN(len(alphabet))]
		}
		return text
	}

	var s Scratch
	found := 0
	for range 5000 {
		p := newPhrase(random(2 + r.IntN(4)))
		text := []byte(random(200))
		if len(p.landmarks) == 0 {
			continue
		}

		want := p.exact.in(text) || p.inStripped(&s, text)
		for _, mark := range slices.Concat(p.landmarks, p.triples) {
			if got, _ := p.isAround(&mark, text); got != want {
				t.Fatalf("%q in %q, around its byte %d: got %t, want %t", p.text, text, mark.offset, got, want)
			}
		}
		if want {
			found++
		}
	}
	if found < 500 {
		t.Errorf("only %d phrases were found", found)
	}
}

func TestInLongText_ReadsNumberedEscapesBesideItsLandmark(t *testing.T) {
	text := []byte(strings.Repeat("x ", longText) + `K\u00f6ln \ud83d\ude00: landmark, M\xfcller`)
	p := newPhrase("KÖLN 😀:landmark,müller")
	mark := slices.IndexFunc(p.landmarks, func(l landmark) bool { return strings.HasPrefix(p.text[l.offset:], "landmark") })
	if found, _ := p.isAround(&p.landmarks[mark], text); !found {
		t.Errorf("%q is not found", p.text)
	}
}

// BenchmarkSearchFrequentBytes searches bodies of 64 KiB for texts that none of them has, but whose pieces all of them
// have. The peer is a word.
//
// A time, a date or a number takes up to 1.8 times as long. Single digits and punctuation take up to 4.7 times as long.
func BenchmarkSearchFrequentBytes(b *testing.B) {
	r := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- seeded on purpose
	a := archive.New(archive.Config{BodyLimit: 1 << 17})
	w := a.Writer()
	for range 200 {
		body := []byte("[")
		for len(body) < 64<<10 {
			at := time.Unix(1796115600+r.Int64N(86400*20), 0).UTC().Format(time.RFC3339)
			body = fmt.Appendf(body, `{"id":%d,"at":%q,"price":%d.%02d,"sizes":[%d,%d,%d],"note":"left with a neighbour"},`,
				1700000000+r.IntN(1e6), at, r.IntN(500), r.IntN(100), r.IntN(9), r.IntN(9), r.IntN(9))
		}
		body = append(body, "{}]"...)

		size := uint64(len(body))
		w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}, time.Now())
		w.Body(body)
		w.Commit()
	}

	timeOf := func(q *Filter) time.Duration {
		start := time.Now()
		if n, err := q.Count(b.Context(), a.Snapshot(), PageRequest{}); err != nil || n.Matched != 0 || n.Damaged != 0 {
			b.Fatal(n, err)
		}
		return time.Since(start)
	}

	word := compile(b, searchFor("miller"))
	for _, tt := range []struct{ name, text string }{
		{"time", "12:34:77"},
		{"date", "2026-13-01"},
		{"date-and-time", "2026-12-01T12:34:77Z"},
		{"number", "1700000000001"},
		{"member", `"price": 12.345,`},
		{"digits", "1, 2, 3, 4"},
		{"dump", "12 34 56 77"},
		{"punctuation", "[{}]"},
	} {
		b.Run(tt.name, func(b *testing.B) {
			q := compile(b, searchFor(tt.text))
			ofText, ofWord := time.Hour, time.Hour
			for b.Loop() {
				ofText = min(ofText, timeOf(q))
				ofWord = min(ofWord, timeOf(word))
			}

			b.ReportMetric(ofText.Seconds()*1e3, "ms/text")
			b.ReportMetric(ofWord.Seconds()*1e3, "ms/word")
			b.ReportMetric(float64(ofText)/float64(ofWord), "text/word")
		})
	}
}
