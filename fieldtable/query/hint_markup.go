package query

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// markupText is the evidence about a text that is looked for in the body, and that XML or HTML would escape, such as
// Miller & Sons.
type markupText struct {
	written node
	// plain is the positive test as it was written, and respell writes it for another text.
	plain   string
	negated bool
	respell func(text string) string

	// pattern matches every spelling of the text.
	pattern  string
	compiled *regexp.Regexp
	test     occurrence
	// likely is set once the text is worth a search. Quotes and accents are common in a search of JSON, so for them a
	// body must look like markup first.
	likely bool
	// spellings are the escaped ones, of messages that fail the plain test.
	spellings []string
}

// newMarkupText returns nil unless n looks in the whole body for a text with a character that may be escaped.
func newMarkupText(n node) *markupText {
	t := &markupText{written: n}
	var text, flags string

	switch n := n.(type) {
	case *search:
		text = n.text
		flags = "(?i)"
		t.plain = string(n.append(nil))
		t.respell = func(text string) string { return string(appendSearch(nil, text, n.since)) }
	case *condition:
		positive, negated := withoutNegation(n.test)
		like, isLike := positive.(*likePattern)
		if !isLike || n.body == nil || len(n.body.steps) > 0 {
			return nil
		}
		text = like.contained()
		t.plain = string(like.append(nil, n.operand()))
		t.negated = negated
		t.respell = InBody
	}

	pattern, mayBeEscaped := markupPattern(text)
	if !mayBeEscaped || len(text) > maxSampledBytes || !utf8.ValidString(text) {
		return nil
	}
	t.pattern = flags + pattern
	t.test.filter = t.plain
	t.likely = strings.ContainsAny(text, "&<>")
	return t
}

// contained returns the text of a pattern that CONTAINS could have written, or "".
func (l *likePattern) contained() string {
	isOpen := func(p piece) bool { return p.wild == nil && len(p.text) == 0 }
	if len(l.pieces) != 3 || !isOpen(l.pieces[0]) || !isOpen(l.pieces[2]) {
		return ""
	}
	return string(l.pieces[1].text)
}

// markupPattern returns a regular expression for a text with or without character references.
func markupPattern(text string) (pattern string, mayBeEscaped bool) {
	entities := map[rune]string{'&': "&amp;|", '<': "&lt;|", '>': "&gt;|", '"': "&quot;|", '\'': "&apos;|"}

	var b strings.Builder
	for _, r := range text {
		literal := regexp.QuoteMeta(string(r))
		if entities[r] == "" && r < utf8.RuneSelf {
			b.WriteString(literal)
			continue
		}
		mayBeEscaped = true
		_, _ = fmt.Fprintf(&b, "(?:%s&#0*%d;|(?i:&#x0*%x;)|%s)", entities[r], r, r, literal)
	}
	return b.String(), mayBeEscaped
}

func (t *markupText) add(m archive.Message, d *fieldtable.Dialect, s *Scratch) {
	if len(t.spellings) == maxReadings || m.BodyRedacted() {
		return
	}

	text, _ := s.Body(m)
	t.likely = t.likely || bytes.HasPrefix(bytes.TrimSpace(text), []byte("<"))
	if !bytes.Contains(text, []byte("&")) {
		return
	}

	if t.compiled == nil {
		t.compiled = regexp.MustCompile(t.pattern) // markupPattern has quoted the text
	}
	spelling := string(t.compiled.Find(text))
	if !strings.Contains(spelling, ";") || slices.Contains(t.spellings, spelling) {
		return
	}
	if t.test.probe() != nil && t.test.compiled.Match(m, d, s) == No {
		t.spellings = append(t.spellings, spelling)
	}
}

// probes find the messages that have the text only in an escaped spelling.
func (t *markupText) probes() []string {
	if !t.likely || len(t.spellings) > 0 {
		return nil
	}
	return []string{InBody("&") + " AND $body MATCHES " + Text(t.pattern) + " AND NOT " + t.plain}
}

func (s *ValueSample) markupNotes() (notes []Note) {
	for _, t := range s.markup {
		if len(t.spellings) == 0 {
			continue
		}

		spellings := slices.Sorted(slices.Values(t.spellings))
		either := t.plain
		for _, spelling := range spellings {
			either += " OR " + t.respell(spelling)
		}
		if t.negated {
			either = "NOT (" + either + ")"
		}
		notes = append(notes, Note{
			Text:     "A body spells this text as " + Text(spellings[0]) + ", and the escapes of XML and HTML are not undone.",
			Readings: s.filter.replaced(map[node]string{t.written: either}),
		})
	}
	return notes
}
