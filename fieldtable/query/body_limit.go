package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// StopsAtLimit reports whether the filter leaves m undecided because its body is larger than what is stored or
// decompressed. That is not so for a body that is damaged, redacted or in an unknown encoding, nor for the field of one
// that is no JSON: all of such a body would decide nothing either.
func (q *Filter) StopsAtLimit(m archive.Message, d *fieldtable.Dialect, s *Scratch) bool {
	return q.Match(m, d, s) == Damaged && s.metBodyLimit(q.readsBodyAsText)
}

// StopsAtLimit reports whether a value of m cannot be read for the reason that [Filter.StopsAtLimit] names.
func (o *Operand) StopsAtLimit(m archive.Message, d *fieldtable.Dialect, s *Scratch) bool {
	unread := o.Cell(m, d, s).Damaged
	if o.ReadsBodyField() { // under [*], a cell is only the first value
		unread = o.condition.body.find(s, func() bool { return true }) == unreadable
	}
	return unread && s.metBodyLimit(func() bool { return !o.ReadsBodyField() })
}

// ReadsBodyField reports whether the operand is a field of a JSON body.
func (o *Operand) ReadsBodyField() bool { return o.condition.testsBodyField() }

// metBodyLimit is about the message that was just read. asText reports whether a body that is no JSON was of use.
func (s *Scratch) metBodyLimit(asText func() bool) bool {
	if s.message.BodyRedacted() {
		return false
	}
	if s.failed != nil && s.failed.begun && s.failed.reader.Truncated() {
		return true
	}
	if s.body == nil || !s.body.read || !s.body.decoder.Limited() || s.isStillCompressed() {
		return false
	}
	return s.body.decoder.MayBeJSON(s.bodyContent()) || asText()
}

// readsBodyAsText reports whether the filter has search(), or $body without a path.
func (q *Filter) readsBodyAsText() bool {
	previous := token{}
	for l := (lexer{src: q.text}); ; {
		t, err := l.next()
		switch {
		case previous.kind == tokWord && previous.text == "$"+bodyProperty && t.text != "[":
			return true
		case previous.kind == tokWord && previous.text == "search" && t.text == "(":
			return true
		case err != nil || t.kind == tokEnd:
			return false
		}
		previous = t
	}
}
