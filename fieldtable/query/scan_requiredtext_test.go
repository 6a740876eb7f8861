package query

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestRequiredText(t *testing.T) {
	for filter, want := range map[string]string{
		"anywhere('d9-28')": "d9-28", "anywhere('4711')": "", "anywhere('beef')": "", "anywhere('5e-7')": "", "anywhere('ALS')": "",
		"anywhere('-in')": "", "anywhere('1.2.3')": "1.2.3", "anywhere('größe')": "", "NOT anywhere('x1')": "",
		"a = 1 AND anywhere('x1')": "x1", "a = 1 OR anywhere('x1')": "",
		"a LIKE 'x%long%y_z'": "long", `a LIKE "%12%"`: "", "a NOT LIKE '%x%'": "", "$failure.template LIKE '%#%'": "", "$body LIKE '%x%'": "",
		"a MATCHES '^00-[0-9]{6}a'": "00-", "a MATCHES 'abc|d'": "", "a MATCHES '(abc)?d'": "d", "a MATCHES '(?i)kelvin'": "",
	} {
		q, err := Compile(filter)
		if err != nil {
			t.Fatal(filter, err)
		}
		if got := requiredText(q.root); got != want {
			t.Errorf("%s requires %q, want %q", filter, got, want)
		}
	}
}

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

func TestRepeatable(t *testing.T) {
	for filter, want := range map[string]bool{"a = 1": true, "$time > now() - 5": false, "a > UTC()": false, "$left = false": false} {
		if q, err := Compile(filter); err != nil || q.Repeatable() != want {
			t.Errorf("%s: want %t: %v", filter, want, err)
		}
	}
}
