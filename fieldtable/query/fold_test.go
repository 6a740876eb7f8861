package query

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestFinderIndex(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- test data
	text := func(n int) string {
		const alphabet = "aAbB-\r@`" // pairs that differ in the bit of case
		b := make([]byte, n)
		for i := range b {
			b[i] = alphabet[r.IntN(len(alphabet))]
		}
		return string(b)
	}
	for range 20_000 {
		needle := text(1 + r.IntN(3)*r.IntN(12))
		haystack := text(r.IntN(90)) + strings.ToUpper(needle)[r.IntN(2):] + text(r.IntN(40))
		f := newFinder(needle)
		if got, want := f.index([]byte(haystack)), strings.Index(strings.ToLower(haystack), strings.ToLower(needle)); got != want {
			t.Fatalf("%q is at %d of %q, want %d", needle, got, haystack, want)
		}
	}
}
