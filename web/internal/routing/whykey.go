package routing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// maxComparedKeys is how many of a message's keys each miss is measured against.
const maxComparedKeys = 4

// keyExaminer explains the bindings of a direct or topic exchange.
type keyExaminer struct {
	keys      []key
	words     [][]string // of the first keys
	wildcards bool
}

func newKeyExaminer(keys []key, wildcards bool) *keyExaminer {
	x := &keyExaminer{keys: keys, wildcards: wildcards}
	for _, k := range keys[:min(len(keys), maxComparedKeys)] {
		x.words = append(x.words, words(strings.ToLower(k.text)))
	}
	return x
}

func (x *keyExaminer) examine(hop Hop) finding {
	if hop.Matched != No {
		return finding{Hop: hop, why: func() string { return x.whyTaken(hop) }}
	}

	// Case and the exchange's type are left out of the distance, so a binding that fails only by those comes first.
	pattern := words(strings.ToLower(hop.Key))
	var nearest string
	f := finding{Hop: hop, why: func() string { return x.whyMissed(hop.Key, nearest) }}
	for i, keyWords := range x.words {
		d := distance{wrongWords(pattern, keyWords), unlikeness(hop.Key, x.keys[i].text)}
		if i == 0 || d.compare(f.distance) < 0 {
			f.distance = d
			nearest = x.keys[i].text
		}
	}
	return f
}

// wrongWords is how many words must be added, removed or replaced for a key to fit a pattern.
func wrongWords(pattern, keyWords []string) int {
	row := make([]int, len(keyWords)+1)
	for i := range row {
		row[i] = i
	}

	for _, want := range pattern {
		if want == anyWords {
			for i := range keyWords {
				row[i+1] = min(row[i+1], row[i])
			}
			continue
		}

		diagonal := row[0]
		row[0]++
		for i, word := range keyWords {
			replaced := diagonal
			if want != oneWord && want != word {
				replaced++
			}
			diagonal = row[i+1]
			row[i+1] = min(replaced, row[i]+1, row[i+1]+1)
		}
	}
	return row[len(keyWords)]
}

// unlike is the unlikeness of texts that share nothing.
const unlike = 100

// unlikeness is the percentage of want outside the start and end that it shares with got. An edit distance would take
// quadratic time for each of many bindings.
func unlikeness(want, got string) int {
	shorter := min(len(want), len(got))
	var start, end int
	for start < shorter && want[start] == got[start] {
		start++
	}
	for start+end < shorter && want[len(want)-1-end] == got[len(got)-1-end] {
		end++
	}
	return unlike - unlike*(start+end)/max(len(want), 1)
}

func keyFits(pattern, text string, wildcards bool) (fits bool) {
	indexKeys([]*Binding{{Key: pattern}}, wildcards).match(key{text: text}, func(*Binding, Answer) { fits = true })
	return fits
}

func (x *keyExaminer) whyTaken(hop Hop) string {
	at := slices.IndexFunc(x.keys, func(k key) bool { return !k.isPattern && keyFits(hop.Key, k.text, x.wildcards) })
	switch {
	case hop.Matched == Unknown:
		return "It depends on routing keys that are redacted, not recorded or too many."
	case at < 0:
		return code(hop.Key) + " matches every key."
	case at > 0:
		return fmt.Sprintf("%s matches the additional key %s, from `CC` or `BCC`.", code(hop.Key), code(x.keys[at].text))
	}
	return code(hop.Key) + " matches the key."
}

func (x *keyExaminer) whyMissed(pattern, text string) string {
	wanted := words(pattern)
	embedsWildcard := func(word string) bool { return len(word) > 1 && strings.ContainsAny(word, "*#") }

	switch {
	case keyFits(strings.ToLower(pattern), strings.ToLower(text), x.wildcards):
		return fmt.Sprintf("%s and the key %s differ in case.", code(pattern), code(text))
	case !x.wildcards && keyFits(pattern, text, true):
		return fmt.Sprintf("A direct exchange has no wildcards, so %s matches only itself.", code(pattern))
	case !x.wildcards, !strings.ContainsAny(pattern, "*#"):
		return fmt.Sprintf("The key is %s; the binding wants %s.", code(text), code(pattern))
	case slices.ContainsFunc(wanted, embedsWildcard):
		return fmt.Sprintf("%s is plain text; a wildcard must be a whole word.", code(wanted[slices.IndexFunc(wanted, embedsWildcard)]))
	}
	return code(pattern) + " " + patternFault(wanted, words(text))
}

// patternFault names the first thing that keeps a key from a pattern with wildcards.
func patternFault(pattern, got []string) string {
	for i := 0; i < min(len(pattern), len(got)) && pattern[i] != anyWords; i++ {
		if pattern[i] != oneWord && pattern[i] != got[i] {
			return fmt.Sprintf("wants %s as word %d; the key has %s.", code(pattern[i]), i+1, code(got[i]))
		}
	}

	fixed := slices.DeleteFunc(slices.Clone(pattern), func(word string) bool { return word == anyWords })
	star := slices.Index(pattern, oneWord)
	switch exact := len(fixed) == len(pattern); {
	case exact && star > 0 && star <= len(got):
		prefix := strings.Join(pattern[:star], ".")
		return fmt.Sprintf("takes %s after %s; the key has %s.", wordCount(len(pattern)-star), code(prefix), numeral(len(got)-star))
	case exact:
		return fmt.Sprintf("takes %s; the key has %s.", wordCount(len(pattern)), numeral(len(got)))
	case len(got) < len(fixed):
		return fmt.Sprintf("takes at least %s; the key has %s.", wordCount(len(fixed)), numeral(len(got)))
	}

	for _, word := range fixed {
		if word != oneWord && !slices.Contains(got, word) {
			return fmt.Sprintf("wants the word %s, which the key lacks.", code(word))
		}
	}
	return fmt.Sprintf("wants its words in other places than %s has them.", code(strings.Join(got, ".")))
}

func wordCount(n int) string { return numeral(n) + " " + plural.Noun(n, "word") }

func numeral(n int) string {
	names := [...]string{"none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"}
	if n < len(names) {
		return names[n]
	}
	return fmt.Sprint(n)
}
