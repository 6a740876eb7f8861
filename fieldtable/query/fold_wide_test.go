package query

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// foldingCases calls check with seeded texts and haystacks that nearly contain them, in other cases and lengths.
func foldingCases(check func(text, haystack string)) {
	letters := [][]string{
		{"a", "A"}, {"-"}, {"0"}, {"k", "K", "\u212a"}, {"s", "S", "ſ"}, {"i", "I", "İ", "ı"}, {"ü", "Ü"}, {"ß", "ẞ"},
		{"å", "Å", "\u212b"}, {"м", "М"}, {"р", "Р"}, {"о", "О", "ᲂ"}, {"т", "Т", "ᲄ", "ᲅ"}, {"σ", "ς", "Σ"}, {"ǆ", "ǅ", "Ǆ"},
		{"ⱥ", "Ⱥ"}, {"東"}, {"𐐨", "𐐀"}, {"\ufffd", "\xff"}, {"\xc3"}, {"\xbc"},
	}
	r := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- test data
	word := func(alphabet [][]string, n int) (chars [][]string) {
		for range n {
			chars = append(chars, alphabet[r.IntN(len(alphabet))])
		}
		return chars
	}
	spell := func(chars [][]string) string {
		var b strings.Builder
		for _, forms := range chars {
			b.WriteString(forms[r.IntN(len(forms))])
		}
		return b.String()
	}

	for range 20_000 {
		alphabet := word(letters, 2+r.IntN(4))
		text := word(alphabet, 1+r.IntN(6))
		haystack := slices.Concat(word(alphabet, r.IntN(40)), text[r.IntN(2):], word(alphabet, r.IntN(3)*r.IntN(20)))
		check(spell(text), spell(haystack))
	}
}

func TestWideText_AgreesWithLowRune(t *testing.T) {
	lowered := func(text string) (runes []rune, offsets []int) {
		for at := 0; at < len(text); {
			r, n := decode([]byte(text[at:]))
			runes = append(runes, lowRune(r))
			offsets = append(offsets, at)
			at += n
		}
		return runes, offsets
	}

	foldingCases(func(text, haystack string) {
		sought, _ := lowered(text)
		runes, offsets := lowered(haystack)
		want := -1
		for i := len(runes) - len(sought); i >= 0; i-- {
			if slices.Equal(runes[i:i+len(sought)], sought) {
				want = offsets[i]
			}
		}

		f := newFinder(text)
		if got := f.index([]byte(haystack)); got != want {
			t.Fatalf("%+q is at %d of %+q, want %d", text, got, haystack, want)
		}
	})
}

func TestWideText_AgreesWithRegexp(t *testing.T) {
	foldingCases(func(text, haystack string) {
		text = strings.ToValidUTF8(text, "\ufffd")
		pattern := "(?i)" + regexp.QuoteMeta(text)
		parsed, err := syntax.Parse(pattern, syntax.Perl)
		if err != nil {
			t.Fatal(err)
		}
		f := anyCaseFinder(parsed)
		if want := !strings.Contains(text, "\ufffd"); (f != nil) != want {
			t.Fatalf("%+q has a finder: %t, want %t", pattern, f != nil, want)
		}
		if f == nil {
			return
		}

		want := -1
		if at := regexp.MustCompile(pattern).FindStringIndex(haystack); at != nil {
			want = at[0]
		}
		if got := f.index([]byte(haystack)); got != want {
			t.Fatalf("%+q is at %d of %+q, want %d", pattern, got, haystack, want)
		}
	})
}

// newFinder looks for the forms of a character only among its foldedForms.
func TestFoldedForms_IncludeLowerCase(t *testing.T) {
	for r := range unicode.MaxRune {
		if low := lowRune(r); low != r && !slices.Contains(foldedForms(low), r) {
			t.Errorf("%U is not among the forms of %U", r, low)
		}
	}
}

// BenchmarkSearchWords searches 20,000 messages for words that none of them has. The ASCII word is the peer of the others.
//
// They take up to 1.5 times as long.
func BenchmarkSearchWords(b *testing.B) {
	for _, language := range []struct{ name, sentence string }{
		{"English", "The parcel was left with a neighbour, and the customer has asked for a refund. "},
		{"German", "Das Päckchen wurde beim Nachbarn abgegeben, und der Käufer möchte die Gebühr zurück. "},
		{"Russian", "Посылку оставили у соседа, и покупатель просит вернуть деньги за доставку. "},
	} {
		a := archive.New(archive.Config{})
		w := a.Writer()
		for i := range 20_000 {
			body := fmt.Appendf(nil, `{"order":%d,"total":1099,"note":%q}`, i, strings.Repeat(language.sentence, 6))
			id := wire.Property{Name: "message_id", Raw: fmt.Appendf(nil, "5f2b7f3e-2d7a-4b0e-9f5e-%012d", i)}
			header := wire.AppendContentHeaderPayload(nil, uint64(len(body)), id)
			w.Begin(&wire.Delivery{Exchange: []byte("shop"), RoutingKey: []byte("order.created"), Header: header}, time.Now())
			w.Body(body)
			w.Commit()
		}

		for _, word := range []string{"miller", "basket", "müller", "москва", "straße", "東京", "the customer left"} {
			b.Run(language.name+"/"+word+"/box", func(b *testing.B) { countNone(b, a, searchFor(word)) })
			b.Run(language.name+"/"+word+"/matches", func(b *testing.B) { countNone(b, a, Search(word)) })
		}
	}
}

func countNone(b *testing.B, a *archive.Archive, filter string) {
	q := compile(b, filter)
	for b.Loop() {
		if n, err := q.Count(context.Background(), a.Snapshot(), PageRequest{}); err != nil || n.Matched != 0 {
			b.Fatal(n, err)
		}
	}
}
