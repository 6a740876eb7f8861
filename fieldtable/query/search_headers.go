package query

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
	"github.com/headerglass/headerglass/fieldtable/printable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// evalPhrase is eval for the headers and properties of search().
func (q *everywhere) evalPhrase(s *Scratch) truths {
	m, p := &s.message, q.phrase
	s.bytesRead += int64(len(m.Header().Payload()))

	isSound := s.marked && !m.Marks().Damaged && !m.Redacted()
	inTexts := !isSound || p.mayBeInEncoded(m.Header().Payload()) || p.mayBeIn(m.Exchange()) || p.mayBeIn(m.RoutingKey())

	found := isNo
	switch {
	case inTexts:
		found = q.look(s, nil)
	case p.textAnchors > 0:
		return p.inUnpacked(s, nil)
	case p.isOnePiece: // it may be part of a number
		found = q.headers(s, false, nil)
	}
	if found != isYes {
		found = found.or(p.inUnpacked(s, nil))
	}

	if found == isYes || p.inNumericProperty(s) || p.spansValues(s) {
		return isYes
	}
	return found
}

// spansValues looks for a phrase in the lines that a page puts together from several names and values.
func (p *phrase) spansValues(s *Scratch) bool {
	switch {
	case p.isOnePiece:
		return false
	case p.textAnchors == 0: // only an array has no names
		return (strings.ContainsAny(p.text, "[,]{}") && p.inHeaderLine(s)) || p.inHeadersAsJSON(s)
	}
	return p.inHeaderLine(s) || p.inHeadersAsJSON(s) || p.inException(s)
}

// inNumericProperty compares whole numbers, because all timestamps of these years begin with the same digits.
func (p *phrase) inNumericProperty(s *Scratch) bool {
	for property, err := range s.message.Header().All() {
		if err != nil || s.message.RemovedWithin(property.Offset, property.End) {
			continue
		}
		if s.text = appendNumericProperty(s.text[:0], property); p.isNumber(s.text) {
			return true
		}
	}
	return false
}

func (p *phrase) isNumber(digits []byte) bool {
	const perUnit = 3 // digits from seconds to milliseconds, and so on
	if extra := len(digits) - len(p.stripped); p.isSeconds && extra > 0 && extra%perUnit == 0 {
		digits = digits[:len(p.stripped)]
	}
	return string(digits) == p.stripped
}

// appendNumericProperty appends nothing if the property is not numeric.
func appendNumericProperty(dst []byte, property wire.Property) []byte {
	if n, ok := property.Uint8(); ok {
		return strconv.AppendUint(dst, uint64(n), 10)
	}
	if n, ok := property.Timestamp(); ok {
		return strconv.AppendInt(dst, n, 10)
	}
	return dst
}

// inHeaderLine looks for a phrase that spans names and values, as in the row {count: 1, reason: rejected}.
func (p *phrase) inHeaderLine(s *Scratch) bool {
	if s.tableState() != present {
		return false
	}

	for scan := s.table().Scan(); scan.Next(); {
		s.text = append(append(s.text[:0], scan.Name()...), ": "...)
		s.text = s.appendOnOneLine(s.text, scan.Value())
		if p.in(s, s.text) {
			return true
		}
	}
	return false
}

func (s *Scratch) appendOnOneLine(line []byte, v fieldtable.Value) []byte {
	var scan fieldtable.Scanner
	var brackets string
	if table, ok := v.Table(); ok {
		scan, brackets = table.Scan(), "{}"
	} else if array, ok := v.Array(); ok {
		scan, brackets = array.Scan(), "[]"
	} else if s.message.ValueRemoved(&v) {
		return append(line, 0) // no phrase spans it
	} else if text, ok := printable.Bytes(v); ok {
		return append(line, text...)
	} else {
		return v.AppendText(line)
	}

	line = append(line, brackets[0])
	for separator := ""; scan.Next(); separator = ", " {
		line = append(line, separator...)
		if name := scan.Name(); len(name) > 0 {
			line = append(append(line, name...), ": "...)
		}
		line = s.appendOnOneLine(line, scan.Value())
	}
	return append(line, brackets[1])
}

func isContainer(v *fieldtable.Value) bool {
	return v.Kind() == fieldtable.KindTable || v.Kind() == fieldtable.KindArray
}

// inException looks in the exception and its cause as pages show them. Their types and messages may be stored apart.
func (p *phrase) inException(s *Scratch) bool {
	f, _ := s.failure()
	if f == nil {
		return false
	}

	root := s.cause()
	template := failure.AppendTemplate(nil, root.Message)
	for _, line := range [...][2][]byte{{f.Type, f.Message}, {root.Type, root.Message}, {root.Type, template}} {
		for _, separator := range [...]string{" ", ": "} {
			s.text = append(append(append(s.text[:0], line[0]...), separator...), line[1]...)
			if p.in(s, s.text) {
				return true
			}
		}
	}
	return p.in(s, root.Site)
}

// inHeadersAsJSON looks for a line of the headers as JSON, such as "shop": "north", which a Copy button, an export or the
// management UI has written. Those order the members differently, so the comma after the line does not count.
func (p *phrase) inHeadersAsJSON(s *Scratch) bool {
	if !strings.Contains(p.text, `"`) || s.tableState() != present {
		return false
	}

	s.text = s.appendMembers(s.text[:0], s.table().Scan(), "{}", false)
	if p.in(s, s.text) {
		return true
	}
	if !strings.HasSuffix(p.text, ",") {
		return false
	}

	s.text = s.appendMembers(s.text[:0], s.table().Scan(), "{}", true)
	return p.in(s, s.text)
}

// appendMembers appends a table or an array. It escapes nothing, because a phrase ignores escapes.
func (s *Scratch) appendMembers(dst []byte, scan fieldtable.Scanner, brackets string, lastComma bool) []byte {
	dst = append(dst, brackets[0])
	for scan.Next() {
		if brackets == "{}" {
			dst = append(appendInQuotes(dst, scan.Name()), ':')
		}
		dst = append(s.appendAsJSON(dst, scan.Value(), lastComma), ',')
	}

	if last := len(dst) - 1; dst[last] == ',' && !lastComma {
		dst = dst[:last]
	}
	return append(dst, brackets[1])
}

func (s *Scratch) appendAsJSON(dst []byte, v fieldtable.Value, lastComma bool) []byte {
	if table, ok := v.Table(); ok {
		return s.appendMembers(dst, table.Scan(), "{}", lastComma)
	}
	if array, ok := v.Array(); ok {
		return s.appendMembers(dst, array.Scan(), "[]", lastComma)
	}
	if s.message.ValueRemoved(&v) {
		return append(dst, 0) // no phrase spans it
	}

	switch v.Kind() {
	case fieldtable.KindVoid:
		return append(dst, "null"...)
	case fieldtable.KindLongStr, fieldtable.KindShortStr, fieldtable.KindBytes, fieldtable.KindChar8:
		if utf8.Valid(v.Raw()) {
			return appendInQuotes(dst, v.Raw())
		}
	}
	return v.AppendText(dst)
}

func appendInQuotes(dst, text []byte) []byte { return append(append(append(dst, '"'), text...), '"') }
