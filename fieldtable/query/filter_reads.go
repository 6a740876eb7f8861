package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
	"github.com/headerglass/headerglass/fieldtable/wire"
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
// $left, $skipped or $no_time.
func (q *Filter) Repeatable() bool {
	changes := func(name string) bool { return name == "$left" || name == "$skipped" || name == "$no_time" }
	return !q.ReadsClock() && !slices.ContainsFunc(q.Properties(), changes)
}

// ReadsClock reports whether the filter may select other messages as time passes.
func (q *Filter) ReadsClock() bool {
	text := strings.ToUpper(q.text)
	return strings.Contains(text, "NOW(") || strings.Contains(text, "UTC(")
}

// MatchQueued is Match for a message that has waited in a queue for an unknown time. Its arrival says nothing
// about it, so the verdict is Damaged where it depends on a $time that the message does not record.
func (q *Filter) MatchQueued(m archive.Message, d *fieldtable.Dialect, s *Scratch) Verdict {
	s.queued = true
	verdict := q.Match(m, d, s)
	s.queued = false
	return verdict
}

// ReadsRedacted returns a test of whether the filter may read a value that redaction has removed from a message.
// Where the test says no, the original of the message gets the same verdict.
func (q *Filter) ReadsRedacted(d *fieldtable.Dialect) func(archive.Message) bool {
	d = orLenient(d)
	properties := q.Properties()
	readsAll := strings.Contains(q.text, "anywhere(") || strings.Contains(q.text, "search(")
	readsBody := strings.Contains(q.text, "$body")

	return func(m archive.Message) bool {
		if q.byShape || !m.Redacted() {
			return false
		}
		if readsAll || (readsBody && (m.BodyRedacted() || m.BodyValuesRedacted())) {
			return true
		}

		if slices.ContainsFunc(properties, func(name string) bool { return traceRedacted(name, &m, d) }) {
			return true
		}

		m = m.Unwrapped()
		headers := redactedHeaders(&m, d)
		return slices.ContainsFunc(q.keys, func(key string) bool { return slices.Contains(headers, key) }) ||
			slices.ContainsFunc(properties, func(name string) bool { return propertyRedacted(name, &m, d, headers) })
	}
}

// redactedHeaders returns the top-level headers that have lost their value or a part of it.
func redactedHeaders(m *archive.Message, d *fieldtable.Dialect) (names []string) {
	table, _ := m.HeaderTable()
	base := m.Header().HeaderTableOffset()
	for scan := fieldtable.View(table, d).Scan(); scan.Next(); {
		if f := scan.Field(); m.RemovedWithin(base+f.End-len(f.Value.Raw()), base+f.End) {
			names = append(names, string(f.Name))
		}
	}
	return names
}

func traceRedacted(name string, m *archive.Message, d *fieldtable.Dialect) bool {
	field, ok := strings.CutPrefix(name, "$"+tracePrefix)
	return ok && m.Traced() && slices.Contains(redactedHeaders(m, d), field)
}

func propertyRedacted(name string, m *archive.Message, d *fieldtable.Dialect, headers []string) bool {
	if flag := wire.FlagOf(name[1:]); flag != 0 {
		_, _, removed := m.Property(flag)
		return removed
	}
	if name != "$time" && !strings.HasPrefix(name, "$failure") {
		return name == "$sent" || name == "$publisher" // many headers and properties can supply these
	}

	if m.BodyRedacted() || slices.ContainsFunc(headers, failure.Echoes) || slices.ContainsFunc(headers, failure.Marks) {
		return true
	}

	f := FailureOf(*m, d)
	if name == "$time" {
		return f == nil || f.Time.IsZero() // it falls back on $sent
	}
	if f == nil {
		return false
	}

	readsTask := name == "$failure.cause" && f.Convention == "celery"
	return failure.HasPlaceholder(f.Reason+f.Type+f.Message+f.Stack+f.Queue) || (readsTask && slices.Contains(headers, "task")) ||
		slices.ContainsFunc(headers, func(header string) bool { return failure.Resets(f.Convention, header) })
}
