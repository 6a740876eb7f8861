package framework

import (
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// Text returns a field that is a string.
func Text(t fieldtable.Table, name string) (string, bool) {
	v, _ := t.Get(name)
	return TextOf(v)
}

// TextOf returns a value that is a string.
func TextOf(v fieldtable.Value) (string, bool) {
	text, ok := v.Text()
	if !ok { // .NET clients send bytes for strings
		text, ok = v.Bytes()
	}
	return string(text), ok
}

func (m Message) count(header string) uint64 {
	const maxCount = 1 << 10

	v, _ := m.Headers.Get(header)
	n, _ := v.Uint64()
	text, _ := Text(m.Headers, header)
	parsed, _ := strconv.ParseUint(text, 10, 16)
	return min(max(n, parsed), maxCount)
}

// nested returns edits that remove or zero fields of a table, if the message has that table.
func (m Message) nested(kind headeredit.Kind, table string, names ...string) (edits []headeredit.Edit) {
	if _, has := m.Headers.Get(table); !has {
		return nil
	}

	for _, name := range names {
		path := []fieldtable.Step{{Name: table}, {Name: name}}
		edits = append(edits, headeredit.Edit{Kind: kind, Name: strconv.Quote(table) + "." + name, Path: path, Value: "0"})
	}
	return edits
}
