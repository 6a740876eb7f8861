package headeredit

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Change is one difference between two versions of a message. Its texts are safe to print.
type Change struct {
	// Field is such as `header "retries"`. Before and After are empty where there is no such field.
	Field, Before, After string
	// Duplicate is set for an added header whose name the table already has.
	Duplicate bool
}

// Diff lists the properties and headers that differ between two content headers.
func Diff(before, after wire.ContentHeader, d *fieldtable.Dialect) (changes []Change) {
	for _, name := range wire.PropertyNames() {
		if name == "headers" {
			continue
		}

		change := Change{Field: "property " + name, Before: propertyText(before, name), After: propertyText(after, name)}
		if change.Before != change.After {
			changes = append(changes, change)
		}
	}

	oldTable, _ := before.HeaderTable()
	newTable, _ := after.HeaderTable()
	return diffElements(changes, elementsOfTable("", fieldtable.View(oldTable, d)), elementsOfTable("", fieldtable.View(newTable, d)))
}

func propertyText(h wire.ContentHeader, name string) string {
	p, ok := h.Property(name)
	if !ok {
		return ""
	}
	if n, ok := p.Uint8(); ok {
		return fmt.Sprint(n)
	}
	if at, ok := p.Timestamp(); ok {
		return fmt.Sprint(at)
	}
	return strconv.Quote(string(p.Raw))
}

// pathValue is a field of a table or an item of an array.
type pathValue struct {
	path  string
	value fieldtable.Value
}

func elementsOfTable(prefix string, t fieldtable.Table) (elements []pathValue) {
	for scan := t.Scan(); scan.Next(); {
		f := scan.Field()
		elements = append(elements, pathValue{prefix + string(f.Name), f.Value})
	}
	return elements
}

// maxPath is the length of a path below which values are compared as a whole.
const maxPath = 255

func (p pathValue) elements() (elements []pathValue) {
	if len(p.path) > maxPath {
		return nil
	}
	if table, ok := p.value.Table(); ok {
		return elementsOfTable(p.path+".", table)
	}

	if array, ok := p.value.Array(); ok {
		for scan := array.Scan(); scan.Next(); {
			elements = append(elements, pathValue{fmt.Sprintf("%s[%d]", p.path, len(elements)), scan.Value()})
		}
	}
	return elements
}

func (p pathValue) field() string { return "header " + strconv.Quote(p.path) }

func (p pathValue) text() string {
	return fmt.Sprintf("%s %q", p.value.Kind(), p.value.AppendText(nil))
}

// diffElements pairs elements by their path, and those of a repeated name in their order.
func diffElements(changes []Change, before, after []pathValue) []Change {
	unpaired := map[string][]pathValue{}
	for _, old := range before {
		unpaired[old.path] = append(unpaired[old.path], old)
	}

	seen := map[string]bool{}
	for _, edited := range after {
		if candidates := unpaired[edited.path]; len(candidates) > 0 {
			changes = diffValues(changes, candidates[0], edited)
			unpaired[edited.path] = candidates[1:]
		} else {
			changes = append(changes, Change{Field: edited.field(), After: edited.text(), Duplicate: seen[edited.path]})
		}
		seen[edited.path] = true
	}

	for _, old := range before {
		for _, removed := range unpaired[old.path] {
			changes = append(changes, Change{Field: removed.field(), Before: removed.text()})
		}
		delete(unpaired, old.path)
	}
	return changes
}

func diffValues(changes []Change, old, edited pathValue) []Change {
	if bytes.Equal(old.value.Encoded(), edited.value.Encoded()) {
		return changes
	}

	if old.value.Kind() == edited.value.Kind() {
		if more := diffElements(changes, old.elements(), edited.elements()); len(more) > len(changes) {
			return more
		}
	}
	return append(changes, Change{Field: old.field(), Before: old.text(), After: edited.text()})
}
