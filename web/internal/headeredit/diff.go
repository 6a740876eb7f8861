package headeredit

import (
	"fmt"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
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
	return append(changes, diffFields("", query.PairFields(fieldtable.View(oldTable, d), fieldtable.View(newTable, d)))...)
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

func diffFields(prefix string, pairs []query.Pair) (changes []Change) {
	times := map[string]int{}
	for _, p := range pairs {
		if !p.Before.IsZero() && !p.After.IsZero() {
			times[p.Name]++
		}
	}

	previous := map[string]query.Pair{}
	for _, p := range pairs {
		changes = append(changes, diffValues(prefix+p.Name, p)...)
		if !p.Before.IsZero() && !p.After.IsZero() {
			// The order of a repeated name decides which value a consumer gets.
			if ahead := previous[p.Name]; p.Was < ahead.Was {
				changes = append(changes, diffValues(prefix+p.Name, query.Pair{Before: p.Before, After: ahead.After})...)
			}
			previous[p.Name] = p
		}
		if p.Before.IsZero() {
			changes[len(changes)-1].Duplicate = times[p.Name] > 0
			times[p.Name]++
		}
	}
	return changes
}

// maxPath is the length of a path below which values are compared as a whole.
const maxPath = 255

func diffValues(path string, p query.Pair) (changes []Change) {
	switch {
	case !p.Differs():
		return nil
	case len(path) > maxPath:
	case p.After.Kind() == fieldtable.KindTable:
		changes = diffFields(path+".", p.Inside())
	default:
		for i, element := range p.Inside() {
			changes = append(changes, diffValues(query.ElementPath(path, i), element)...)
		}
	}

	if len(changes) > 0 {
		return changes
	}
	return []Change{{Field: "header " + strconv.Quote(path), Before: valueText(p.Before), After: valueText(p.After)}}
}

func valueText(v fieldtable.Value) string {
	if v.IsZero() {
		return ""
	}
	return fmt.Sprintf("%s %q", v.Kind(), v.AppendText(nil))
}
