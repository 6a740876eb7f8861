package web

import (
	"fmt"
	"math"
	"math/rand"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// everyWireType returns a writer of the header h for each type. Some types have several, as rows show them differently.
//
// #nosec G115 -- any bits will do
func everyWireType(r *rand.Rand) []func(*encode.Encoder) {
	n := r.Int63()
	word := fmt.Sprint("acme-", n%1000)
	second := 1_700_000_000 + n%100_000_000

	return []func(*encode.Encoder){
		func(e *encode.Encoder) { e.Bool("h", n%2 == 0) },
		func(e *encode.Encoder) { e.Int8("h", int8(n)) },
		func(e *encode.Encoder) { e.Uint8("h", uint8(n)) },
		func(e *encode.Encoder) { e.Int16("h", int16(n)) },
		func(e *encode.Encoder) { e.Uint16("h", uint16(n)) },
		func(e *encode.Encoder) { e.Int32("h", int32(n)) },
		func(e *encode.Encoder) { e.Uint32("h", uint32(n)) },
		func(e *encode.Encoder) { e.Int64("h", -n) },
		func(e *encode.Encoder) { e.Float32("h", math.Float32frombits(uint32(n))) },
		func(e *encode.Encoder) { e.Float64("h", math.Float64frombits(uint64(n))) },
		func(e *encode.Encoder) { e.Float32("h", float32(n%1e12)) },
		func(e *encode.Encoder) { e.Float64("h", float64(n)) },
		func(e *encode.Encoder) { e.Float64("h", math.Inf(1-2*int(n%2))) },
		func(e *encode.Encoder) { e.Decimal("h", uint8(n%9), int32(n)) },
		func(e *encode.Encoder) { e.Str("h", word) },
		func(e *encode.Encoder) { e.Bytes("h", []byte(word)) },
		func(e *encode.Encoder) { e.Bytes("h", []byte{0, byte(n)}) },
		func(e *encode.Encoder) { e.Char8("h", byte(n%32)) },
		func(e *encode.Encoder) { e.Char8("h", 'a'+byte(n%26)) },
		func(e *encode.Encoder) { e.Timestamp("h", second) },
		func(e *encode.Encoder) { e.Timestamp("h", second*1000+n%1000) },
		func(e *encode.Encoder) { e.Void("h") },
		func(e *encode.Encoder) { e.Nested("h", func(e *encode.Encoder) { e.Str("id", word) }) },
		func(e *encode.Encoder) {
			e.Array("h", func(e *encode.Encoder) {
				e.Bytes("", []byte(word))
				e.Int8("", int8(n))
			})
		},
	}
}

func TestAValueEqualsWhatItsRowShows(t *testing.T) {
	for seed := range int64(testtier.Pick(2, 30)) {
		writers := everyWireType(rand.New(rand.NewSource(seed))) // #nosec G404 -- seeded on purpose
		for _, write := range writers {
			f := newFixture(t)
			f.add(message{headers: encode.Table(write)})
			shown := strings.TrimSpace(strings.TrimPrefix(lastRow(t, f.get("/?cols=h")), "h="))

			literals := []string{strconv.Quote(shown)}
			if !strings.ContainsAny(shown, "[{") && shown != "+Inf" {
				literals = append(literals, shown)
			}
			for _, literal := range literals {
				selects := func(op string) bool {
					return strings.Contains(string(f.get("/api/count?q="+url.QueryEscape("h"+op+literal)).body), `"count":1`)
				}
				if got := []bool{selects(" = "), selects(" != ")}; !slices.Equal(got, []bool{true, false}) {
					t.Errorf("seed %d: for h and %s, = and != select %v, want [true false]", seed, literal, got)
				}
			}
		}
	}
}
