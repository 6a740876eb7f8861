package export

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Flat writes messages as plain JSON objects, for tools such as jq. It loses wire types and repeated
// headers, so it is not a Format: nothing reads it back. The zero value is ready.
type Flat struct {
	// Columns become the object "columns", under the names in Paths.
	Columns []*query.Operand
	Paths   []string

	scratch   query.Scratch
	unwrapper archive.Unwrapper
	compact   []byte
}

// Append appends m, read under dialect d, without a line end.
func (f *Flat) Append(dst []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	member := typedjson.AppendMember
	shown := m.Unwrapped()
	at, failure := f.scratch.TimeAndFailure(m, d)
	dst = strconv.AppendUint(member(append(dst, '{'), "seq"), m.Seq(), 10)
	dst = typedjson.AppendString(member(dst, "source"), m.Origin().Source)
	dst = typedjson.AppendTime(member(dst, "time"), at)
	dst = typedjson.AppendOctets(member(dst, "exchange"), shown.Exchange())
	dst = typedjson.AppendOctets(member(dst, "routing_key"), shown.RoutingKey())
	dst = appendFlatProperties(member(dst, "properties"), shown.Header(), d)
	dst = appendFlatHeaders(member(dst, "headers"), shown, d)
	dst = appendFailure(member(dst, "failure"), failure)
	dst = f.appendBody(member(dst, "body"), m)
	if m.Traced() {
		dst = appendFlatHeaders(member(dst, "trace"), f.unwrapper.Trace(&m), d)
	}
	if len(f.Columns) > 0 {
		dst = f.appendColumns(member(dst, "columns"), m, d)
	}
	if m.Marks().Damaged {
		dst = append(member(dst, "damaged"), "true"...)
	}
	if m.Redacted() {
		dst = append(member(dst, "redacted"), "true"...)
	}
	if wire.IsReconstructed(m.ConsumerTag()) {
		dst = append(member(dst, "reconstructed"), "true"...)
	}
	return append(dst, '}')
}

func appendFlatProperties(dst []byte, h wire.ContentHeader, d *fieldtable.Dialect) []byte {
	dst = append(dst, '{')
	for p, err := range h.All() {
		if err != nil {
			break
		}
		if n, ok := p.Uint8(); ok {
			dst = strconv.AppendUint(typedjson.AppendMember(dst, p.Name), uint64(n), 10)
		} else if at, ok := p.Timestamp(); ok {
			dst = appendFlatTime(typedjson.AppendMember(dst, p.Name), fieldtable.Timestamp{Value: at, Unit: d.TimestampUnit()})
		} else if p.Form() == wire.FormShortStr {
			dst = typedjson.AppendOctets(typedjson.AppendMember(dst, p.Name), p.Raw)
		}
	}
	return append(dst, '}')
}

func appendFlatHeaders(dst []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	encoded, ok := m.HeaderTable()
	if !ok {
		return append(dst, "{}"...)
	}
	s := fieldtable.View(encoded, d).Scan()
	return appendFlatTable(dst, &s)
}

// appendFlatTable appends the first field of each name.
func appendFlatTable(dst []byte, s *fieldtable.Scanner) []byte {
	var seen nameSet
	dst = append(dst, '{')
	for first := true; s.Next(); {
		name := s.Name()
		if !utf8.Valid(name) {
			name = bytes.ToValidUTF8(name, []byte(string(utf8.RuneError)))
		}
		if !seen.add(name) {
			continue
		}
		if !first {
			dst = append(dst, ',')
		}
		first = false
		dst = appendFlatValue(append(typedjson.AppendString(dst, name), ':'), s.Value())
	}
	return append(dst, '}')
}

func appendFlatValue(dst []byte, v fieldtable.Value) []byte {
	if table, ok := v.Table(); ok {
		s := table.Scan()
		return appendFlatTable(dst, &s)
	}
	if array, ok := v.Array(); ok {
		dst = append(dst, '[')
		for s := array.Scan(); s.Next(); {
			dst = appendFlatValue(typedjson.AppendNext(dst), s.Value())
		}
		return append(dst, ']')
	}
	if at, ok := v.Timestamp(); ok {
		return appendFlatTime(dst, at)
	}
	if text, ok := v.Text(); ok {
		return typedjson.AppendOctets(dst, text)
	}
	switch n, _ := v.Float64(); v.Kind() {
	case fieldtable.KindVoid:
		return append(dst, "null"...)
	case fieldtable.KindBytes, fieldtable.KindChar8:
		return typedjson.AppendOctets(dst, v.Raw())
	case fieldtable.KindFloat32, fieldtable.KindFloat64:
		if math.IsNaN(n) || math.IsInf(n, 0) {
			return typedjson.AppendString(dst, v.AppendText(nil))
		}
	}
	start := len(dst)
	if dst = v.AppendText(dst); !jsontext.Value(dst[start:]).IsValid() { // it is neither a number nor a boolean
		return typedjson.AppendString(dst[:start], string(dst[start:]))
	}
	return dst
}

// appendFlatTime appends RFC 3339, or the number if it is outside of what that can express.
func appendFlatTime(dst []byte, at fieldtable.Timestamp) []byte {
	if text, ok := at.AppendRFC3339(nil); ok {
		return typedjson.AppendString(dst, text)
	}
	return strconv.AppendInt(dst, at.Value, 10)
}

func appendFailure(dst []byte, f *query.Failure) []byte {
	if f == nil {
		return append(dst, "null"...)
	}
	dst = append(dst, '{')
	for _, field := range [...][2]string{
		{"convention", f.Convention},
		{"reason", f.Reason},
		{"type", f.Type},
		{"message", f.Message},
		{"stack", f.Stack},
		{"queue", f.Queue},
		{"exchange", f.Exchange},
		{"routing_key", f.RoutingKey},
	} {
		dst = typedjson.AppendMember(dst, field[0])
		if field[1] == "" {
			dst = append(dst, "null"...)
		} else {
			dst = typedjson.AppendOctets(dst, []byte(field[1]))
		}
	}
	dst = typedjson.AppendMember(typedjson.AppendTime(typedjson.AppendMember(dst, "time"), f.Time), "attempts")
	if f.Attempts == 0 {
		return append(dst, "null}"...)
	}
	return append(strconv.AppendUint(dst, f.Attempts, 10), '}')
}

// appendBody appends a JSON body as JSON and text as a string. MessagePack is JSON too, and any other body null.
// Those two are followed by a member with their bytes.
func (f *Flat) appendBody(dst []byte, m archive.Message) []byte {
	text, whole, converted := f.scratch.ShownBody(m)
	isBinary := converted || !utf8.Valid(text) || (len(text) == 0 && !whole)
	switch {
	case m.BodyRedacted():
		return append(dst, "null"...)
	case whole && (converted || !isBinary) && f.compacts(text):
		dst = appendInert(dst, f.compact)
	case isBinary:
		dst = append(dst, "null"...)
	default:
		dst = typedjson.AppendString(dst, text)
	}

	if isBinary {
		dst = append(typedjson.AppendMember(dst, "body_base64"), '"')
		dst = append(base64.StdEncoding.AppendEncode(dst, m.Body()), '"')
		whole = uint64(len(m.Body())) == m.BodySize()
	}
	if !whole {
		dst = append(typedjson.AppendMember(dst, "body_truncated"), "true"...)
	}
	return dst
}

// compacts reports whether text is JSON, and leaves it in f.compact without its white space.
func (f *Flat) compacts(text []byte) bool {
	var err error
	f.compact, err = jsontext.AppendFormat(f.compact[:0], text,
		jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true), jsontext.PreserveRawStrings(true))
	return err == nil
}

// appendInert appends compact JSON, and escapes the characters in it that could steer a terminal.
func appendInert(dst, compact []byte) []byte {
	for {
		i := slices.IndexFunc(compact, func(c byte) bool { return c >= 0x7f })
		if i < 0 {
			return append(dst, compact...)
		}
		r, n := utf8.DecodeRune(compact[i:])
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
			dst = fmt.Appendf(append(dst, compact[:i]...), `\u%04x`, r)
		} else {
			dst = append(dst, compact[:i+n]...)
		}
		compact = compact[i+n:]
	}
}

func (f *Flat) appendColumns(dst []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	dst = append(dst, '{')
	for i, o := range f.Columns {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(typedjson.AppendString(dst, f.Paths[i]), ':')
		switch c := o.Cell(m, d, &f.scratch); {
		case !c.Set || c.Removed:
			dst = append(dst, "null"...)
		case c.IsHeader():
			dst = appendFlatValue(dst, c.Value)
		case c.Number && json.Valid(c.Text):
			dst = append(dst, c.Text...)
		default:
			dst = typedjson.AppendOctets(dst, c.Text)
		}
	}
	return append(dst, '}')
}
