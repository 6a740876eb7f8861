package headeredit

import (
	"encoding/binary"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// replacement returns the encoded value, with its tag, that takes the place of old. old is the zero Value if there
// is none, and a nil value leaves none.
type replacement func(old fieldtable.Value) (value []byte, reason string)

// replaceIn replaces the value at a path in a valid table. Of repeated names it keeps the first.
func replaceIn(table []byte, path []fieldtable.Step, replace replacement) (_ []byte, reason string) {
	fields := Split(table)
	reason = fields.replace(path, replace)
	return fields.table(), reason
}

// editValue follows the rest of a path into a value.
func editValue(v fieldtable.Value, path []fieldtable.Step, replace replacement) (_ []byte, reason string) {
	if len(path) == 0 {
		return replace(v)
	}
	array, isArray := v.Array()
	switch step := path[0]; {
	case !step.IsIndex && v.Kind() == fieldtable.KindTable:
		table, reason := replaceIn(v.Encoded()[1:], path, replace)
		return append([]byte{'F'}, table...), reason
	case step.IsIndex && isArray && hasIndex(array, step.Index):
		var elements []byte
		for scan, i := array.Scan(), 0; scan.Next(); i++ {
			element := scan.Value().Encoded()
			if i == step.Index {
				element, reason = editValue(scan.Value(), path[1:], replace)
			}
			elements = append(elements, element...)
		}
		return append([]byte{'A'}, WithLength(elements)...), reason
	}
	// The path leads nowhere, which matters only to an edit that would put something there.
	switch value, reason := replace(fieldtable.Value{}); {
	case value == nil && v.IsZero():
		return nil, reason
	case value == nil:
		return v.Encoded(), reason
	case v.IsZero() && !path[0].IsIndex:
		table, reason := replaceIn(WithLength(nil), path, replace)
		return append([]byte{'F'}, table...), reason
	}
	return nil, "a header to be set lies within a value that is not a table, or beyond the end of an array"
}

func hasIndex(a fieldtable.Array, i int) bool {
	v, _ := a.Index(i)
	return !v.IsZero()
}

// AppendName appends a field name of at most 255 bytes.
func AppendName(dst []byte, name string) []byte {
	return append(append(dst, byte(len(name))), name...) // #nosec G115 -- the callers check it
}

// WithLength returns a table, an array or a long string with this content.
func WithLength(content []byte) []byte {
	return append(binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(content)), uint32(len(content))), content...) // #nosec G115 -- it fits a frame
}

const basicProperties = 14

// Rebuild returns a content header with other header fields, and without some properties.
func Rebuild(h wire.ContentHeader, fields []byte, withTable bool, drop func(property string) bool) []byte {
	properties := make([]wire.Property, 0, basicProperties)
	for p, err := range h.All() {
		if err == nil && p.Name != "headers" && !drop(p.Name) {
			properties = append(properties, p)
		}
	}
	if withTable {
		properties = append(properties, wire.Property{Name: "headers", Raw: WithLength(fields)})
	}
	size := wire.ContentHeaderFixed
	for i := range properties {
		size += 1 + len(properties[i].Raw)
	}
	return wire.AppendContentHeaderPayload(make([]byte, 0, size), h.BodySize(), properties...)
}
