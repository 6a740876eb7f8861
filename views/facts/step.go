package facts

import (
	"bytes"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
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
	if d == nil {
		d = fieldtable.Lenient()
	}
	was, is := stepFields(before, d), stepFields(after, d)
	from := pair(was.fields, is.fields)
	for i, f := range was.fields {
		if !slices.Contains(from, i) {
			gone := StepField{Name: query.Name([]byte(f.name)), Was: f.v.Tag(), Before: was.text(f.v)}
			s.Removed = append(s.Removed, gone)
		}
	}
	for i, f := range is.fields {
		to := StepField{Name: query.Name([]byte(f.name)), Tag: f.v.Tag(), Text: is.text(f.v)}
		if from[i] < 0 {
			s.Added = append(s.Added, to)
		} else if v := was.fields[from[i]].v; !bytes.Equal(v.Encoded(), f.v.Encoded()) {
			to.Was, to.Before = v.Tag(), was.text(v)
			s.Changed = append(s.Changed, to)
		}
	}
	s.properties(before, after)
	return s
}

// stepTable is the fields of a message's header table.
type stepTable struct {
	fields  []named
	removed []archive.Span
}

func stepFields(m Message, d *fieldtable.Dialect) stepTable {
	t := stepTable{removed: Within(m.Removed, m.HeadersOffset)}
	if m.HasHeaders {
		t.fields = fieldsOf(fieldtable.View(m.Headers, d).Scan())
	}
	return t
}

// text is a short value; "" for a table, an array, what is long and what was removed.
func (t stepTable) text(v fieldtable.Value) string {
	if _, container := ContainerOf(v); container || len(v.Raw()) > stepText || Without(t.removed, v) {
		return ""
	}
	if text := string(v.AppendText(nil)); text != "" {
		return text
	}
	return empty
}

func (s *Step) properties(before, after Message) {
	for _, name := range wire.PropertyNames() {
		was, had := property(before, name)
		is, has := property(after, name)
		f := StepField{Name: "$" + name, Before: was.text, Text: is.text}
		switch {
		case wire.FormOf(name) == wire.FormTable || !had && !has:
		case !had:
			s.Added = append(s.Added, f)
		case !has:
			s.Removed = append(s.Removed, f)
		case !bytes.Equal(was.raw, is.raw):
			s.Changed = append(s.Changed, f)
		}
	}
}

type propertyText struct {
	raw  []byte
	text string
}

func property(m Message, name string) (p propertyText, ok bool) {
	i := slices.IndexFunc(m.Properties, func(p wire.Property) bool { return p.Name == name })
	if i < 0 {
		return p, false
	}
	one := m.Properties[i]
	p.raw = one.Raw
	if one.Form() == wire.FormShortStr && len(p.raw) <= stepText && !Touched(m.Removed, one.Offset, one.End) {
		if p.text = string(p.raw); p.text == "" {
			p.text = empty
		}
	}
	return p, true
}
