package query

import (
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
)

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
