package query

import (
	"cmp"
	"slices"
	"strings"
)

// Field is a name in the tables that an operand has, or in the tables of its arrays. In a body, those are objects.
type Field struct {
	Name string
	// Operand is its path, as [Operand.String] writes it, such as "context".channel or x-death[*].reason.
	Operand string
	// Tags counts its values by their type on the wire. It is empty for an open or chosen field that no match has.
	// A field of the body has the closest types of its values in the sample.
	Tags map[byte]uint64

	count uint64
}

// Field returns the operand whose tables have o as a field, and the name of that field. For x-death[*].reason, that is
// x-death and reason. The table is "" for a header, a property, an outermost field of the body, and a path such as
// x-death[0].reason.
func (o *Operand) Field() (table, name string) {
	table, name = o.parent()
	if table == "$"+bodyProperty {
		return "", ""
	}
	return table, name
}

// parent is Field, with $body as the table of its outermost fields.
func (o *Operand) parent() (table, name string) {
	path := o.condition.allSteps()
	last := len(path) - 1
	if last < 0 || path[last].index != byName {
		return "", ""
	}

	name = path[last].name
	path = path[:last]
	for len(path) > 0 && path[len(path)-1].index == each {
		path = path[:len(path)-1]
	}
	if slices.ContainsFunc(path, func(s step) bool { return s.index >= 0 }) {
		return "", ""
	}
	return o.withSteps(path), name
}

// withSteps writes the operand with other steps into its header, or into the body.
func (o *Operand) withSteps(other steps) string {
	if o.condition.body != nil {
		return "$" + other.inBody()
	}
	return path{o.condition.path.name, other}.String()
}

// fieldAt is a field before its path is written. Few of thousands are listed.
type fieldAt struct {
	name  string
	depth int
}

func (f fieldAt) in(table *Operand) string {
	arrays := slices.Repeat(steps{{index: each}}, f.depth)
	return table.withSteps(slices.Concat(table.condition.allSteps(), arrays, steps{{f.name, byName}}))
}

// addFields lists the fields of the operand's tables as addValues lists values. Open and chosen ones are listed in any case.
func (b *optionBuilder) addFields(table *Operand, c Choices) {
	counted := map[fieldAt]*Field{}
	var ranked []fieldAt
	for _, v := range b.facet.Values {
		if !v.isField {
			continue
		}

		at := fieldAt{v.Text, v.depth}
		if counted[at] == nil {
			counted[at] = &Field{Name: v.Text, Tags: map[byte]uint64{}}
			ranked = append(ranked, at)
		}
		counted[at].Tags[v.Tag] += v.Count
		counted[at].count += v.Count
	}
	slices.SortStableFunc(ranked, func(x, y fieldAt) int { return cmp.Compare(counted[y].count, counted[x].count) })

	rule := b.listingOf(len(ranked))
	list := func(at fieldAt) {
		field := cmp.Or(counted[at], &Field{Name: at.name})
		field.Operand = at.in(table)
		if !slices.ContainsFunc(b.Fields, func(listed Field) bool { return listed.Operand == field.Operand }) {
			b.Fields = append(b.Fields, *field)
			delete(counted, at)
		}
	}

	for _, at := range ranked {
		if rule.admits(len(b.Fields), counted[at].count) {
			list(at)
		}
	}
	for _, at := range fieldsAmong(slices.Concat(b.browsing.Open, c.Chosen()), table) {
		list(at)
	}
	b.More += len(counted)

	slices.SortStableFunc(b.Fields, func(x, y Field) int {
		if rule.byCount && x.count != y.count {
			return cmp.Compare(y.count, x.count)
		}
		return strings.Compare(x.Name, y.Name)
	})
}

// fieldsAmong returns those of the operands that are fields of a table.
func fieldsAmong(operands []string, table *Operand) (fields []fieldAt) {
	for _, text := range operands {
		o, err := CompileOperand(text)
		if err != nil {
			continue
		}

		of, name := o.parent()
		depth := len(o.condition.allSteps()) - len(table.condition.allSteps()) - 1
		if of == table.text && depth >= 0 {
			fields = append(fields, fieldAt{name, depth})
		}
	}
	return fields
}
