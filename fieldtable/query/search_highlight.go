package query

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query/internal/layout"
)

// maxHighlights limits the operands and the conditions that a Highlighter considers. A filter may have thousands.
const maxHighlights = 32

// Highlighter shows what made a message match a filter. It is safe for concurrent use.
type Highlighter struct {
	operands   []string
	conditions []highlighted
	searches   []textSearch
}

// highlighted is a condition that is not negated.
type highlighted struct {
	operand string
	test    predicate
	part    textPattern // zero if the condition is about the whole value
}

type textSearch struct {
	*everywhere
	part textPattern
}

// Highlighter returns the Highlighter of the filter.
func (q *Filter) Highlighter() *Highlighter {
	h := &Highlighter{}
	visit(q.root, func(c *condition) {
		if len(h.operands) < maxHighlights && !slices.Contains(h.operands, c.operand()) {
			h.operands = append(h.operands, c.operand())
		}
	})

	h.collect(q.root)
	return h
}

func (h *Highlighter) collect(n node) {
	if len(h.conditions)+len(h.searches) == maxHighlights {
		return
	}

	switch n := n.(type) {
	case *junction:
		for _, of := range n.written {
			h.collect(of)
		}
	case *search:
		h.searches = append(h.searches, textSearch{n.headers, n.headers.phrase.pattern()})
	case *everywhere:
		re, _ := regexp.Compile("(?i)" + regexp.QuoteMeta(n.text)) // text that is not UTF-8 gets no highlight
		h.searches = append(h.searches, textSearch{n, textPattern{re: re, literal: &n.find}})
	case *condition:
		if !n.negate {
			h.conditions = append(h.conditions, highlighted{n.operand(), n.test, patternOf(n.test)})
		}
	}
}

// Operands returns the first headers, properties and body fields that the filter names, as written.
func (h *Highlighter) Operands() []string { return slices.Clone(h.operands) }

// Searches reports whether the filter looks for a text anywhere.
func (h *Highlighter) Searches() bool { return len(h.searches) > 0 }

// Cell is [Operand.Cell], with the range of its Text that matched. Under [*] it returns the first value that matched.
func (h *Highlighter) Cell(o *Operand, m archive.Message, d *fieldtable.Dialect, s *Scratch) (c Cell, from, to int) {
	c = o.Cell(m, d, s)
	if !c.Set || c.Removed {
		return c, 0, 0
	}

	if o.text == "$"+bodyProperty {
		from, to = h.InBody(c.Text)
		return c, from, to
	}

	for _, condition := range h.conditions {
		if condition.operand != o.text {
			continue
		}
		if c, from, to = condition.firstMatch(o, c, s); from < to {
			return c, from, to
		}
	}

	from, to = h.searched(c.Text)
	return c, from, to
}

// InBody returns the range of the first match in a body, which may have been formatted. It is empty if there is none.
func (h *Highlighter) InBody(text []byte) (from, to int) {
	for _, condition := range h.conditions {
		if condition.operand != "$"+bodyProperty {
			continue
		}
		if from, to = condition.part.find(text); from < to {
			return from, to
		}
	}
	return h.searched(text)
}

func (h *Highlighter) searched(text []byte) (from, to int) {
	for _, search := range h.searches {
		if from, to = search.part.find(text); from < to {
			break
		}
	}
	return from, to
}

// firstMatch returns the first value of o that passes the test, or else first. s holds the message.
func (h highlighted) firstMatch(o *Operand, first Cell, s *Scratch) (c Cell, from, to int) {
	c = first
	c.Text = bytes.Clone(c.Text) // the test may reuse the scratch buffer

	o.condition.with(visitor{func(s *Scratch, d *datum) (more bool) {
		if d.removed || h.test.holds(s, d) != isYes {
			return true
		}

		c.Text = s.displayed(d)
		if d.value != nil {
			c.Value = *d.value
		}
		if from, to = h.part.find(c.Text); from == to {
			from, to = 0, len(c.Text)
		}
		return false
	}}).eval(s)

	return c, from, to
}

// Locate returns the first header or property in which m has a text that the filter looks for anywhere, or "".
func (h *Highlighter) Locate(m archive.Message, d *fieldtable.Dialect, s *Scratch) (operand string) {
	for _, search := range h.searches {
		s.message = m
		s.start(orLenient(d), nil, nil)

		search.locate(s, func(found string) {
			if operand == "" {
				operand = found
			}
		})
		if strings.HasPrefix(operand, "$") {
			return operand
		}
		if operand != "" {
			nested := search.descend(s, s.table().Scan(), false)
			return path{name: nested[0].name, steps: nested[1:]}.String()
		}
	}
	return ""
}

// descend returns the steps to the first name or value of a table or an array that has the text.
func (t textSearch) descend(s *Scratch, scan fieldtable.Scanner, isArray bool) steps {
	for i := 0; scan.Next(); i++ {
		v := scan.Value()
		if !t.has(s, scan.Name()) && t.value(s, v, true) != isYes {
			continue
		}

		found := steps{{string(scan.Name()), byName}}
		if isArray {
			found[0].index = i
		}
		if table, ok := v.Table(); ok {
			return append(found, t.descend(s, table.Scan(), false)...)
		}
		if array, ok := v.Array(); ok {
			return append(found, t.descend(s, array.Scan(), true)...)
		}
		return found
	}
	return nil
}

// textPattern finds the part of a value that matched.
type textPattern struct {
	re *regexp.Regexp
	// literal is set if re is a plain text. It is much faster, but does not tell the position.
	literal *finder
	// phrase is set for search(). stripped then finds it in a text without its layout.
	phrase   *phrase
	stripped *textPattern
}

func patternOf(test predicate) (p textPattern) {
	switch test := test.(type) {
	case *regularExpression:
		if !test.not {
			return textPattern{re: test.re, literal: test.anyCase}
		}
	case *likePattern:
		if !test.not {
			p.re, _ = regexp.Compile(likeAsRegexp(test)) // without it, the whole value is highlighted
		}
	}
	return p
}

// likeAsRegexp matches from the first to the last character that is not a %.
func likeAsRegexp(l *likePattern) string {
	var runs []string
	for _, p := range l.pieces {
		run := regexp.QuoteMeta(string(p.text))
		for i := 0; p.wild != nil && i < len(p.wild.runes); i++ {
			if r := p.wild.runes[i]; r == anyRune {
				run += "."
			} else {
				run += regexp.QuoteMeta(string(r))
			}
		}
		if run != "" {
			runs = append(runs, run)
		}
	}
	return "(?s)" + strings.Join(runs, ".*?")
}

func (p textPattern) find(text []byte) (from, to int) {
	if from, to = p.findExact(text); from < to || p.phrase == nil || !p.phrase.mayBeIn(text) {
		return from, to
	}

	stripped, spans := layout.StripWithSpans(text)
	if from, to = p.stripped.findExact(stripped); from == to {
		return 0, 0
	}
	return spans[from].From, spans[to-1].To
}

func (p textPattern) findExact(text []byte) (from, to int) {
	if p.re == nil || (p.literal != nil && !p.literal.in(text)) {
		return 0, 0
	}

	// Overlapping windows skip what precedes the match.
	const minStride = 256
	stride := max(minStride, 3*len(p.re.String()))
	for p.literal != nil && from+2*stride < len(text) && !p.literal.in(text[from:from+2*stride]) {
		from += stride
	}

	at := p.re.FindIndex(text[from:])
	if at == nil {
		return 0, 0
	}
	return from + at[0], from + at[1]
}
