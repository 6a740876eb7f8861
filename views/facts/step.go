package facts

import (
	"cmp"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Step is what differs in a message from its previous appearance: headers at top level, and
// basic properties.
type Step struct{ Added, Removed, Changed []StepField }

// StepField is a header or a property of a step.
type StepField struct {
	Name string // as a filter names it
	// Was and Tag are its types before and now, 0 where it was or is not there, or is a property.
	Was, Tag byte
	// Before and Text are the beginnings of its values before and now, "" where a look at the whole
	// comparison is better.
	Before, Text string
}

const (
	stepText = 40   // bytes of a value that a step tells
	empty    = `""` // an empty text
)

// StepBetween compares a message with the one before it.
func StepBetween(before, after Message, d *fieldtable.Dialect) (s Step) {
	for _, p := range pairHeaders(before, after, d) {
		if p.Differs() {
			s.add(!p.Before.IsZero(), !p.After.IsZero(), StepField{
				Name: query.Name([]byte(p.Name)),
				Was:  p.Before.Tag(), Before: valueText(before, p.Before),
				Tag: p.After.Tag(), Text: valueText(after, p.After),
			})
		}
	}
	for _, p := range changedProperties(before, after) {
		f := StepField{Name: "$" + p.name, Before: propertyText(before, p.before), Text: propertyText(after, p.after)}
		s.add(p.before != nil, p.after != nil, f)
	}
	return s
}

func (s *Step) add(had, has bool, f StepField) {
	switch {
	case !had:
		s.Added = append(s.Added, f)
	case !has:
		s.Removed = append(s.Removed, f)
	default:
		s.Changed = append(s.Changed, f)
	}
}

// valueText is a short value; "" for a table, an array, what is long and what was removed.
func valueText(m Message, v fieldtable.Value) string {
	_, container := ContainerOf(v)
	if v.IsZero() || container || len(v.Raw()) > stepText || Without(Within(m.Removed, m.HeadersOffset), v) {
		return ""
	}
	return cmp.Or(string(v.AppendText(nil)), empty)
}

func propertyText(m Message, p *wire.Property) string {
	if p == nil || p.Form() != wire.FormShortStr || len(p.Raw) > stepText || Touched(m.Removed, p.Offset, p.End) {
		return ""
	}
	return cmp.Or(string(p.Raw), empty)
}
