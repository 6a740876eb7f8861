package query

import (
	"regexp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/nearest"
)

// maxMisspelled is how many letters of a name can be wrong. Beyond that it is another name, as x-retry-limit is
// beside x-retry-count.
const maxMisspelled = 2

// WithoutKnownMistakes returns the corrections of those hints that leave little doubt: a misspelled name, a value that
// differs only in case, spacing, separators or type, and conditions that are joined wrongly. A value that is merely
// similar is not among them. rightName is a header that is spelled right even if no message has it. e needs its Values.
func (q *Filter) WithoutKnownMistakes(e Evidence, rightName string) []string {
	filters := slices.Concat(q.withoutMisspelledHeaders(e, rightName), e.Values.withoutMistakenValues(e.none()))

	paths, _ := e.Values.pathNotes(&e)
	for _, note := range slices.Concat(paths, q.quotedNameNotes(e), e.Values.junctionNotes(e.Written), e.Values.bareNameNotes()) {
		filters = append(filters, note.Readings...)
	}
	return filters
}

func (q *Filter) withoutMisspelledHeaders(e Evidence, rightName string) (filters []string) {
	names := map[string]bool{}
	for _, k := range e.Names {
		names[k.Key] = true
	}

	meant := map[string]string{}
	visit(q.root, func(c *condition) {
		name := c.path.name
		if c.prop != nil || names[name] || name == rightName {
			return
		}
		note, ok := q.missing(c, names, e)
		if !ok {
			return
		}

		header, others := misspelledHeader(name, e.Names)
		if header != "" {
			meant[name] = header
		}
		merelySimilar := q.nearest(name, others)
		filters = append(filters, slices.DeleteFunc(note.Readings, func(f string) bool { return slices.Contains(merelySimilar, f) })...)
	})

	// A hint corrects one name, and another misspelled one may still select every message.
	rename := func(name string) string {
		if header, ok := meant[name]; ok {
			return header
		}
		return name
	}
	if filter, ok := q.reread(&parser{rename: rename}); ok && len(meant) > 1 {
		filters = append(filters, filter)
	}
	return filters
}

// misspelledHeader returns the likeliest header that a name misspells, or "", and the headers that it does not misspell.
func misspelledHeader(name string, seen []archive.KeyCount) (header string, others []archive.KeyCount) {
	least := maxMisspelled + 1
	for _, k := range seen {
		switch distance, ok := nearest.Within(fold(name), fold(k.Key), min(max(len(name)/3, 1), maxMisspelled)); {
		case !ok:
			others = append(others, k)
		case distance < least:
			header, least = k.Key, distance
		}
	}
	return header, others
}

// withoutMistakenValues corrects all known mistakes at once, and nothing else.
func (s *ValueSample) withoutMistakenValues(none string) []string {
	var known []finding
	for _, f := range s.findings(none) {
		if f.correction != "" {
			f.meant = []string{f.correction}
			known = append(known, f)
		}
	}
	if known == nil {
		return nil
	}
	return s.corrected(known, known[0].term, known[0].correction)
}

// wholeInAnyCase writes the test for a text in any case, and with any white space around it.
func wholeInAnyCase(text []byte) string {
	return " MATCHES " + Text(`(?i)^\s*`+regexp.QuoteMeta(string(text))+`\s*$`)
}
