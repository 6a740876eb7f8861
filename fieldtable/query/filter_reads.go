package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Properties returns the properties that the filter reads, such as "$size", each once. It includes those that
// a JMS name stands for, and leaves out $body and its fields.
func (q *Filter) Properties() (names []string) {
	if strings.Contains(q.text, "search(") && !q.bodiesSince().IsZero() {
		names = append(names, "$received")
	}
	for l := (lexer{src: q.text}); ; {
		t, err := l.next()
		if err != nil || t.kind == tokEnd {
			return names
		}
		if t.kind != tokWord {
			continue
		}
		alias, ok := aliasOf(t.text)
		p := &alias
		if name, marked := strings.CutPrefix(t.text, "$"); marked {
			p, ok = propertyByName(name)
		}
		if ok && !slices.Contains(names, "$"+p.name) {
			names = append(names, "$"+p.name)
		}
	}
}

// Repeatable reports whether a stored message always gets the same verdict. It does not if the filter reads the clock,
// $left or $skipped.
func (q *Filter) Repeatable() bool {
	text := strings.ToUpper(q.text)
	changes := func(name string) bool { return name == "$left" || name == "$skipped" }
	return !strings.Contains(text, "NOW(") && !strings.Contains(text, "UTC(") && !slices.ContainsFunc(q.Properties(), changes)
}

// MatchQueued is Match for a message that has waited in a queue for an unknown time. Its arrival says nothing
// about it, so the verdict is Damaged where it depends on a $time that the message does not record.
func (q *Filter) MatchQueued(m archive.Message, d *fieldtable.Dialect, s *Scratch) Verdict {
	s.queued = true
	verdict := q.Match(m, d, s)
	s.queued = false
	return verdict
}
