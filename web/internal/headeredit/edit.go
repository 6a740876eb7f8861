// Package headeredit changes values in encoded header tables, and turns text into typed values.
// An Edit is a change that an action asks for, and a JSONHeader is one that was made in an export.
package headeredit

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
)

// Edit changes the value at one path.
type Edit struct {
	Kind Kind
	Name string // as it was written
	Path []fieldtable.Step
	// Without a type, a value keeps the header's own, and a new header is a longstr.
	TypeName, Value string
}

// Kind is what an Edit does.
type Kind uint8

// The kinds of edit.
const (
	Set     Kind = iota
	Reset        // as Set, if there is one
	Convert      // to TypeName
	Unset
)

// ParseSet reads NAME=VALUE, NAME:TYPE=VALUE or NAME:TYPE.
func ParseSet(text string) (e Edit, err error) {
	name, value, hasValue := cutOutsideQuotes(text)
	e = Edit{Name: name, Value: value}
	// A colon may also be a part of the name, as in cloudEvents:id.
	if at := strings.LastIndexByte(name, ':'); at >= 0 && tagOf(name[at+1:]) != 0 {
		e.Name, e.TypeName = name[:at], name[at+1:]
	}
	if !hasValue {
		e.Kind = Convert
	}
	if _, err := ParseName(e.Name); err != nil || !hasValue { // the suffix cannot be part of a name
		e, _ = e.Aliased()
	}
	if e.Name == "" || (!hasValue && e.TypeName == "") {
		return e, fmt.Errorf("%q is not a valid change: write NAME=VALUE, NAME:TYPE=VALUE or NAME:TYPE", text)
	}
	if isPadded(e.Name) {
		return e, paddedError(e.Name, e.trimmed(hasValue))
	}
	if e.Path, err = ParseName(e.Name); err != nil {
		return e, err
	}
	switch _, reason := e.replace(fieldtable.Value{}); {
	case routes(e.Path) || strings.HasPrefix(e.Name, "$"):
		return e, errors.New("CC, BCC and properties cannot be set")
	case reason != "":
		return e, errors.New(reason)
	}
	return e, nil
}

// isPadded reports white space at an end of a name. It is nearly always the spacing of a filter, as in tenant = acme.
func isPadded(name string) bool { return name != strings.TrimSpace(name) }

func paddedError(name, rightForm string) error {
	return fmt.Errorf("the name %q begins or ends with white space: write %s, or put the name in double quotes if that is part of it",
		name, rightForm)
}

// trimmed writes the edit as ParseSet reads it, without white space around its parts.
func (e Edit) trimmed(hasValue bool) string {
	text := strings.TrimSpace(e.Name)
	if e.TypeName != "" {
		text += ":" + e.TypeName
	}
	if hasValue {
		text += "=" + strings.TrimSpace(e.Value)
	}
	return text
}

// cutOutsideQuotes cuts at the first = that is not a part of a quoted name.
func cutOutsideQuotes(text string) (name, value string, found bool) {
	for i, inQuotes := 0, false; i < len(text); i++ {
		switch {
		case text[i] == '"':
			inQuotes = !inQuotes
		case text[i] == '\\' && inQuotes:
			i++
		case text[i] == '=' && !inQuotes:
			return text[:i], text[i+1:], true
		}
	}
	return text, "", false
}

// TopLevel returns the path of a header that is not nested.
func TopLevel(name string) []fieldtable.Step { return []fieldtable.Step{{Name: name}} }

// ParseName reads a name, which is a path if it has double quotes.
func ParseName(name string) (path []fieldtable.Step, err error) {
	if isPadded(name) {
		return nil, paddedError(name, strings.TrimSpace(name))
	}

	path = TopLevel(name)
	if strings.Contains(name, `"`) {
		if path, err = fieldtable.ParsePath(name); err != nil {
			return nil, err
		}
	}
	if slices.ContainsFunc(path, func(s fieldtable.Step) bool { return len(s.Name) > 255 }) {
		return nil, errors.New("a header name is limited to 255 bytes")
	}
	return path, nil
}

// SamePath reports whether both change the same value.
func (e Edit) SamePath(other Edit) bool { return slices.Equal(e.Path, other.Path) }

// replace is a replacement.
func (e Edit) replace(old fieldtable.Value) (value []byte, reason string) {
	tag := tagOf(e.TypeName)
	switch {
	case e.Kind == Unset, e.Kind != Set && old.IsZero():
		return nil, ""
	case e.Kind == Convert:
		if value, ok := convert(old, tag); ok {
			return value, ""
		}
		return nil, fmt.Sprintf("the %s in header %s cannot be converted to %s exactly", old.Kind(), e.Name, e.TypeName)
	case tag != 0:
	case old.IsZero() || old.Kind() == fieldtable.KindVoid:
		tag = 'S'
	default:
		tag = old.Tag()
	}
	kind := fieldtable.RabbitMQ().Kind(tag)
	value, err := AppendValue([]byte{tag}, kind, e.Value)
	if err != nil {
		return nil, fmt.Sprintf("%q is not a valid %s for header %s; another type can be named, as in %s:longstr=VALUE", e.Value, kind, e.Name, e.Name)
	}
	return value, ""
}

// Aliased reads a final :int, :long or :string of the name as a type. ok is false if there is none.
func (e Edit) Aliased() (_ Edit, ok bool) {
	at := strings.LastIndexByte(e.Name, ':')
	if at <= 0 || e.TypeName != "" || e.Kind == Unset {
		return e, false
	}

	typeName := map[string]string{"int": "int32", "long": "int64", "string": "longstr"}[e.Name[at+1:]]
	path, err := ParseName(e.Name[:at])
	if typeName == "" || err != nil || routes(path) {
		return e, false
	}
	return Edit{Kind: e.Kind, Name: e.Name[:at], Path: path, TypeName: typeName, Value: e.Value}, true
}

func routes(path []fieldtable.Step) bool { return path[0].Name == "CC" || path[0].Name == "BCC" }

// For returns what the edit means in a table. v:int is a valid header name, so it has a type only where v exists.
func (e Edit) For(table []byte) Edit {
	if typed, ok := e.Aliased(); ok {
		fields := Split(table)
		if exists, _ := fields.Apply(Edit{Kind: Unset, Path: typed.Path}); exists {
			return typed
		}
	}
	return e
}

// Without returns a table without a top-level header.
func Without(table []byte, name string) []byte { return With(table, name, nil) }

// With returns a table in which a top-level header has this value, which begins with its tag.
func With(table []byte, name string, value []byte) []byte {
	fields := Split(table)
	fields.Set(name, value)
	return fields.table()
}
