package action

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// Edits are changes to the headers of redriven messages. The zero value changes nothing.
type Edits struct {
	list       []edit
	properties []string // to remove
}

// edit changes the value at one path.
type edit struct {
	kind editKind
	name string // as it was written
	path []fieldtable.Step
	// Without a type, a value keeps the header's own, and a new header is a longstr.
	typeName, value string
	shown           actionplan.ChangeKind
}

type editKind uint8

const (
	setValue     editKind = iota
	resetValue            // as setValue, if there is one
	convertValue          // to typeName
	unsetValue
)

// ParseEdits reads NAME=VALUE or NAME:TYPE=VALUE for each header to set, NAME:TYPE for each to convert, and the names
// of the headers and $properties to remove. A name with double quotes is a path, as in a filter: "laravel".attempts.
func ParseEdits(sets, unset []string) (e Edits, err error) {
	for _, text := range sets {
		one, err := parseSet(text)
		if err != nil {
			return e, err
		}
		if slices.ContainsFunc(e.list, one.samePath) {
			return e, UsageError(fmt.Sprintf("header %s is changed twice", one.name))
		}
		e.list = append(e.list, one)
	}
	for _, name := range unset {
		if property, ok := strings.CutPrefix(name, "$"); ok {
			if wire.FlagOf(property) == 0 || property == "headers" {
				return e, UsageError(name + " is not a property that can be removed")
			}
			e.properties = append(e.properties, property)
			continue
		}
		one := edit{kind: unsetValue, name: name}
		if one.path, err = parseName(name); err != nil {
			return e, err
		}
		if i := slices.IndexFunc(e.list, one.samePath); i < 0 {
			e.list = append(e.list, one)
		} else if e.list[i].kind != unsetValue {
			return e, UsageError(fmt.Sprintf("header %s is changed twice", name))
		}
	}
	return e, nil
}

func parseSet(text string) (e edit, err error) {
	name, value, hasValue := cutOutsideQuotes(text)
	e = edit{name: name, value: value}
	// A colon may also be a part of the name, as in cloudEvents:id.
	if at := strings.LastIndexByte(name, ':'); at >= 0 && tagOf(name[at+1:]) != 0 {
		e.name, e.typeName = name[:at], name[at+1:]
	}
	if !hasValue {
		e.kind = convertValue
	}
	if e.name == "" || (!hasValue && e.typeName == "") {
		return e, UsageError(fmt.Sprintf("%q is not a valid change: write NAME=VALUE, NAME:TYPE=VALUE or NAME:TYPE", text))
	}
	if e.path, err = parseName(e.name); err != nil {
		return e, err
	}
	switch _, reason := e.apply(fieldtable.Value{}); {
	case e.path[0].Name == "CC" || e.path[0].Name == "BCC" || strings.HasPrefix(e.name, "$"):
		return e, UsageError("CC, BCC and properties cannot be set")
	case reason != "":
		return e, UsageError(reason)
	}
	return e, nil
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

func topLevel(name string) []fieldtable.Step { return []fieldtable.Step{{Name: name}} }

func parseName(name string) (path []fieldtable.Step, err error) {
	path = topLevel(name)
	if strings.Contains(name, `"`) {
		if path, err = fieldtable.ParsePath(name); err != nil {
			return nil, UsageError(err.Error())
		}
	}
	if slices.ContainsFunc(path, func(s fieldtable.Step) bool { return len(s.Name) > 255 }) {
		return nil, UsageError("a header name is limited to 255 bytes")
	}
	return path, nil
}

func (e edit) samePath(other edit) bool { return slices.Equal(e.path, other.path) }

// words returns the edits as the journal records them.
func (e *Edits) words() (list []string) {
	for _, one := range e.list {
		if one.kind == unsetValue {
			list = append(list, "unset "+one.name)
		} else {
			list = append(list, one.describe())
		}
	}
	for _, property := range e.properties {
		list = append(list, "unset $"+property)
	}
	return list
}

// unmatched names the edits that apply to no message of the plan, which is most often a misspelling.
func (e *Edits) unmatched(p *queuePlan) (notes []string) {
	if p.Changes[actionplan.Change{Text: furtherChanges}] > 0 || len(p.targets) == 0 { // not every change is counted
		return nil
	}
	for _, one := range e.list {
		if p.Changes[one.change()] > 0 {
			continue
		}
		note := fmt.Sprintf("No message has the header %s, so that edit matches nothing.", one.name)
		if before, after, dotted := strings.Cut(one.name, "."); dotted && len(one.path) == 1 {
			note += fmt.Sprintf(" A nested header is written %q.%s.", before, after)
		}
		notes = append(notes, note)
	}
	for _, property := range e.properties {
		if p.Changes[actionplan.Change{Text: "drop property " + property}] == 0 {
			notes = append(notes, fmt.Sprintf("No message has the property %s, so that edit matches nothing.", property))
		}
	}
	return notes
}

func (e edit) change() actionplan.Change {
	if e.shown == actionplan.DropFailureHeader {
		return actionplan.Change{Kind: e.shown, Text: e.name}
	}
	return actionplan.Change{Kind: e.shown, Text: e.describe()}
}

func (e edit) describe() string {
	switch {
	case e.kind == unsetValue:
		return "drop header " + e.name
	case e.kind == convertValue:
		return fmt.Sprintf("convert header %s to %s", e.name, e.typeName)
	case e.name == counterHeader:
		return "count the redrive in header " + counterHeader
	}
	return fmt.Sprintf("set header %s to %s", e.name, strings.TrimSpace(e.typeName+" "+strconv.Quote(e.value)))
}

// apply is a replacement.
func (e edit) apply(old fieldtable.Value) (value []byte, reason string) {
	tag := tagOf(e.typeName)
	switch {
	case e.kind == unsetValue, e.kind != setValue && old.IsZero():
		return nil, ""
	case e.kind == convertValue:
		if value, ok := convert(old, tag); ok {
			return value, ""
		}
		return nil, fmt.Sprintf("the %s in header %s cannot be converted to %s exactly", old.Kind(), e.name, e.typeName)
	case tag != 0:
	case old.IsZero() || old.Kind() == fieldtable.KindVoid:
		tag = 'S'
	default:
		tag = old.Tag()
	}
	kind := fieldtable.RabbitMQ().Kind(tag)
	value, err := appendValue([]byte{tag}, kind, e.value)
	if err != nil {
		return nil, fmt.Sprintf("%q is not a valid %s for header %s; another type can be named, as in %s:longstr=VALUE", e.value, kind, e.name, e.name)
	}
	return value, ""
}
