package headeredit

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/printable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// leafDepth is how deep tables and arrays are opened. A deeper one is a leaf.
const leafDepth = 8

// Leaf is a value with nothing in it to open. Unlike a path, it can name the second of two equal names.
type Leaf struct {
	// ID stays the same if other headers are removed or reordered.
	ID string
	// Label is its path without quotes, and may have any bytes.
	Label  string
	Nested bool
	Value  fieldtable.Value
}

// Text returns the value as an Edit would spell it. ok is false for a table, an array and binary data.
func (l Leaf) Text() (text string, ok bool) {
	if l.Value.Kind() == fieldtable.KindVoid {
		return "", true
	}
	if _, isText := printable.Bytes(l.Value); l.Value.Kind() == fieldtable.KindBytes && !isText {
		return "", false
	}

	text, _, ok = spell(l.Value)
	return text, ok
}

// Edited returns the encoded value after an edit, whose path does not matter, or nil if that removes it.
func (l Leaf) Edited(e Edit) (value []byte, reason string) {
	e.Name = l.Label
	if e.Kind != Unset && tagOf(e.TypeName) == 0 {
		return nil, fmt.Sprintf("%q is not a type", e.TypeName)
	}

	value, reason = e.replace(l.Value)
	if reason != "" && e.Kind == Set { // that reason shows the syntax of a command
		reason = fmt.Sprintf("%q is not a valid %s for header %s", e.Value, e.TypeName, e.Name)
	}
	return value, reason
}

// TypeNames are those that an Edit takes.
func TypeNames() (names []string) {
	for _, tag := range []byte(scalarTags) {
		names = append(names, fieldtable.RabbitMQ().Kind(tag).String())
	}
	return names
}

// ReplaceLeaves returns the fields of a valid table, with each leaf replaced by an encoded value, or removed by nil.
// A table or an array that loses all its leaves goes too.
func ReplaceLeaves(table []byte, replace func(Leaf) []byte) Fields {
	return Split(WithLength(replaceInTable(fieldtable.View(table, fieldtable.RabbitMQ()), Leaf{}, 0, replace)))
}

func replaceInTable(table fieldtable.Table, parent Leaf, depth int, replace func(Leaf) []byte) (content []byte) {
	earlier := map[string]int{}
	for scan := table.Scan(); scan.Next(); {
		name := string(scan.Name())
		leaf := Leaf{ID: fmt.Sprintf("%s%q%d", parent.ID, name, earlier[name]), Label: name, Nested: depth > 0, Value: scan.Value()}
		earlier[name]++
		if leaf.Nested {
			leaf.Label = parent.Label + "." + name
		}

		if value := replaceInValue(leaf, depth, replace); value != nil {
			content = append(AppendName(content, name), value...)
		}
	}
	return content
}

func replaceInValue(at Leaf, depth int, replace func(Leaf) []byte) []byte {
	const emptyContainer = 1 + lengthBytes

	table, isTable := at.Value.Table()
	array, isArray := at.Value.Array()
	if (!isTable && !isArray) || depth == leafDepth || len(at.Value.Encoded()) == emptyContainer {
		return replace(at)
	}

	var content []byte
	if isTable {
		content = replaceInTable(table, at, depth+1, replace)
	}
	for scan, i := array.Scan(), 0; isArray && scan.Next(); i++ {
		index := "[" + strconv.Itoa(i) + "]"
		element := Leaf{ID: at.ID + index, Label: at.Label + index, Value: scan.Value()}
		content = append(content, replaceInValue(element, depth+1, replace)...)
	}

	if len(content) == 0 {
		return nil
	}
	return append([]byte{at.Value.Tag()}, WithLength(content)...)
}

// Add sets a header that the fields do not have yet. Its name is read as by ParseName.
func (f *Fields) Add(name, typeName, value string) error {
	path, err := ParseName(name)
	if err != nil {
		return err
	}
	if routes(path) {
		return errors.New("CC and BCC cannot be set")
	}
	if _, err := fieldtable.View(f.table(), fieldtable.RabbitMQ()).Follow(path); err == nil {
		return fmt.Errorf("header %s exists already; change it in its own row", name)
	}

	e := Edit{Name: name, Path: path, TypeName: typeName, Value: value}
	_, reason := Leaf{Label: name}.Edited(e)
	if reason == "" {
		_, reason = f.Apply(e)
	}
	if reason != "" {
		return errors.New(reason)
	}
	return nil
}

// PropertyText returns a property other than the headers as WithProperty reads it.
func PropertyText(p wire.Property) string {
	if n, ok := p.Uint8(); ok {
		return strconv.Itoa(int(n))
	}
	if p.Form() == wire.FormTimestamp && len(p.Raw) > 0 {
		return strconv.FormatUint(binary.BigEndian.Uint64(p.Raw), 10)
	}
	return string(p.Raw)
}

// WithProperty returns a valid content header in which a property has this value. An empty text removes it.
func WithProperty(header []byte, name, text string) (_ []byte, err error) {
	const longestText = 255

	changed := wire.Property{Name: name, Raw: []byte(text)}
	switch form := wire.FormOf(name); {
	case text == "":
	case form == wire.FormOctet:
		changed.Raw, err = AppendValue(nil, fieldtable.KindUint8, text)
	case form == wire.FormTimestamp:
		changed.Raw, err = AppendValue(nil, fieldtable.KindTimestamp, text)
	case len(text) > longestText:
		return nil, fmt.Errorf("property %s is limited to %d bytes", name, longestText)
	}
	if err != nil {
		return nil, fmt.Errorf("%q is not valid for property %s", text, name)
	}

	h := wire.ViewContentHeader(header)
	var properties []wire.Property
	for p := range h.All() {
		properties = append(properties, p)
	}
	properties = slices.DeleteFunc(properties, func(p wire.Property) bool { return p.Name == name })
	if text != "" {
		properties = append(properties, changed)
	}
	return wire.AppendContentHeaderPayload(nil, h.BodySize(), properties...), nil
}

// WithBodySize returns a content header for a body of another size. The rest of it may be damaged.
func WithBodySize(header []byte, size int) []byte {
	const bodySizeAt = 4 // after the class and the weight

	header = slices.Clone(header)
	binary.BigEndian.PutUint64(header[bodySizeAt:], uint64(size)) // #nosec G115 -- a length
	return header
}
