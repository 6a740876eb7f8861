package pasted

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Form says which part of a message some bytes are, in the page's words.
type Form string

// The forms that [Recognize] tells apart.
const (
	FieldTable    Form = "field table"
	Fields        Form = "field table without its length"
	ContentHeader Form = "content header"
	// Properties is how RabbitMQ logs a content header.
	Properties Form = "content header from its property flags on"
)

// IsHeader reports whether the form completes to a content header, and not to a field table.
func (f Form) IsHeader() bool { return f == ContentHeader || f == Properties }

const (
	lengthBytes = 4
	flagBytes   = 2
)

// Recognize returns the form of data, and data completed to a field table or a content header. If the bytes are
// damaged, the form that gets furthest wins, so that the damage is reported where it is and not as a wrong length.
func Recognize(data []byte, d *fieldtable.Dialect) (_ Form, whole []byte, _ error) {
	if _, _, err := wire.CutFrame(data); err == nil {
		return FieldTable, data, Error("These frames include no content header.")
	}

	switch {
	case TableFits(data):
		return FieldTable, data, nil
	case BeginsContentHeader(data):
		return ContentHeader, data, nil
	case LacksLength(data, d):
		return Fields, WithLength(data), nil
	}

	start := make([]byte, wire.ContentHeaderFixed-flagBytes)
	binary.BigEndian.PutUint16(start, wire.ClassBasic)
	header := slices.Concat(start, data)

	asTable := tableProgress(data, d)
	asFields := fieldsProgress(data, d)
	asProperties := propertiesProgress(wire.ViewContentHeader(header), d) - len(start)
	switch {
	case asProperties > max(asTable, asFields):
		return Properties, header, nil
	case asFields > asTable:
		return Fields, WithLength(data), nil
	}
	return FieldTable, data, nil
}

// BeginsContentHeader reports whether data has the class and at least the size of a content header.
func BeginsContentHeader(data []byte) bool {
	return len(data) >= wire.ContentHeaderFixed && wire.ViewContentHeader(data).ClassID() == wire.ClassBasic
}

// tableProgress returns how many bytes make sense as a table. A length of 16 MiB or more does so only before a field.
func tableProgress(data []byte, d *fieldtable.Dialect) int {
	if len(data) < lengthBytes {
		return len(data) - len(bytes.TrimLeft(data, "\x00"))
	}

	fields := fieldsProgress(data[lengthBytes:], d)
	if fields == 0 && data[0] != 0 {
		return 0
	}
	return lengthBytes + fields
}

// fieldsProgress returns how many bytes make sense as fields. That includes the name of one whose value is damaged.
func fieldsProgress(data []byte, d *fieldtable.Dialect) (n int) {
	for scan := fieldtable.View(WithLength(data), d).Scan(); scan.Next(); {
		n = scan.Field().End - lengthBytes
	}
	if n == len(data) {
		return n
	}

	if end := n + 1 + int(data[n]); data[n] > 0 && end < len(data) && isPrintable(data[n+1:end]) {
		return end
	}
	return n
}

// propertiesProgress returns how many bytes make sense as a content header. Nearly any bytes are a damaged list of
// properties, so one that is damaged counts only if a table begins where the flags put it.
func propertiesProgress(h wire.ContentHeader, d *fieldtable.Dialect) int {
	if h.Valid() == nil && h.Flags() != 0 {
		return len(h.Payload())
	}

	table, _ := h.HeaderTable()
	if n := tableProgress(table, d); n >= lengthBytes {
		return h.HeaderTableOffset() + n
	}
	return 0
}

func isPrintable(text []byte) bool {
	return utf8.Valid(text) && !bytes.ContainsFunc(text, unicode.IsControl)
}
