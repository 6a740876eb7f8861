package headeredit

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
)

// Fields are the encoded top-level fields of a valid table. Any number of edits of them copies the table only once.
type Fields []string

// Split returns the fields of a valid table.
func Split(table []byte) Fields {
	const usual = 24

	text := string(table)
	fields := make(Fields, 0, usual)
	scan := fieldtable.View(table, fieldtable.RabbitMQ()).Scan()
	for from := scan.Offset(); scan.Next(); from = scan.Offset() {
		fields = append(fields, text[from:scan.Offset()])
	}
	return fields
}

func fieldName(field string) string { return field[1 : 1+int(field[0])] }

func valueOf(field string) fieldtable.Value {
	scan := fieldtable.View(WithLength([]byte(field)), fieldtable.RabbitMQ()).Scan()
	scan.Next()
	return scan.Value()
}

// Apply makes an edit, and returns whether it has matched, or why it cannot be made.
func (f *Fields) Apply(e Edit) (matched bool, reason string) {
	reason = f.replace(e.Path, func(old fieldtable.Value) ([]byte, string) {
		matched = e.Kind == Set || !old.IsZero()
		return e.replace(old)
	})
	return matched, reason
}

// Set gives a header a value, which begins with its tag. A nil value removes the header.
func (f *Fields) Set(name string, value []byte) {
	isNamed := func(field string) bool { return fieldName(field) == name }

	at := slices.IndexFunc(*f, isNamed)
	if at < 0 {
		at = len(*f)
	} else {
		*f = slices.DeleteFunc(*f, isNamed)
	}
	if value != nil {
		*f = slices.Insert(*f, at, string(AppendName(nil, name))+string(value))
	}
}

// Drop removes the headers for which drop is true.
func (f *Fields) Drop(drop func(name string) bool) {
	*f = slices.DeleteFunc(*f, func(field string) bool { return drop(fieldName(field)) })
}

// replace keeps the first of repeated names.
func (f *Fields) replace(path []fieldtable.Step, replace replacement) (reason string) {
	var old fieldtable.Value
	if at := slices.IndexFunc(*f, func(field string) bool { return fieldName(field) == path[0].Name }); at >= 0 {
		old = valueOf((*f)[at])
	}

	value, reason := editValue(old, path[1:], replace)
	f.Set(path[0].Name, value)
	return reason
}

// Join returns the content of their table.
func (f Fields) Join() []byte {
	size := 0
	for _, field := range f {
		size += len(field)
	}

	joined := make([]byte, 0, size)
	for _, field := range f {
		joined = append(joined, field...)
	}
	return joined
}

func (f Fields) table() []byte { return WithLength(f.Join()) }
