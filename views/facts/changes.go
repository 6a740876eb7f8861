package facts

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Word is a part of a sentence: plain, or a name or a tag as it stands in the message.
type Word struct {
	Text    string
	Literal bool
}

// Change is one thing that differs, in words: second `tenant` dropped.
type Change []Word

// String writes literal words in backticks.
func (c Change) String() string {
	var b strings.Builder
	for _, w := range c {
		if w.Literal {
			b.WriteString("`" + w.Text + "`")
		} else {
			b.WriteString(w.Text)
		}
	}
	return b.String()
}

// maxTold bounds the changes that are told.
const maxTold = 20

// Changes says what was made of a published message on its way to a consumer; none where the
// headers, the properties, the route and the body arrived as they were.
func Changes(published, delivered Message, d *fieldtable.Dialect) []Change {
	var c changes
	switch {
	case published.HasHeaders && !delivered.HasHeaders:
		c.say(Change{{"header table dropped", false}})
	case !bytes.Equal(published.Headers, delivered.Headers):
		c.table("", pairHeaders(published, delivered, d))
		c.tags()
		if len(c.told) == 0 && published.HasHeaders {
			c.say(Change{{"header table encoded differently", false}})
		}
	}
	for _, p := range changedProperties(published, delivered) {
		c.say(Change{{"property ", false}, {p.name, true}, {" " + p.verb(), false}})
	}
	c.became("exchange ", published.Exchange, delivered.Exchange)
	c.became("routing key ", published.RoutingKey, delivered.RoutingKey)
	if published.BodySize != delivered.BodySize || !samePrefix(published.Body, delivered.Body) {
		c.say(Change{{"body changed", false}})
	}
	if more := len(c.told) - maxTold; more > 0 {
		c.told = append(c.told[:maxTold], Change{{"and " + strconv.Itoa(more) + " more", false}})
	}
	return c.told
}

// samePrefix compares as much as is kept of both.
func samePrefix(a, b []byte) bool {
	n := min(len(a), len(b))
	return bytes.Equal(a[:n], b[:n])
}

// changes collects what differs.
type changes struct {
	told  []Change
	moved []retagged
}

// retagged is how many values have another tag and the same meaning.
type retagged struct {
	from, to byte
	times    int
}

func (c *changes) say(one Change) { c.told = append(c.told, one) }

func (c *changes) became(what string, before, after []byte) {
	if !bytes.Equal(before, after) {
		c.say(Change{{what, false}, {string(before), true}, {" became ", false}, {string(after), true}})
	}
}

func pairHeaders(before, after Message, d *fieldtable.Dialect) []query.Pair {
	return query.PairFields(fieldtable.View(before.Headers, d), fieldtable.View(after.Headers, d))
}

// table compares the fields of a table, which is at a path.
func (c *changes) table(path string, pairs []query.Pair) {
	var order []int
	var names []string
	positions := map[string][]int{} // in the earlier table
	for _, p := range pairs {
		if !p.After.IsZero() {
			names = append(names, p.Name)
		}
		if !p.Before.IsZero() {
			positions[p.Name] = append(positions[p.Name], p.Was)
		}
		if !p.Before.IsZero() && !p.After.IsZero() {
			order = append(order, p.Was)
		}
	}

	if !slices.IsSorted(order) {
		word := "reordered"
		if slices.IsSorted(names) {
			word = "sorted"
		}
		if path != "" {
			c.say(Change{{path, true}, {" " + word, false}})
		} else {
			c.say(Change{{word, false}})
		}
	}
	for _, all := range positions {
		slices.Sort(all)
	}
	for _, p := range pairs {
		field := query.FieldPath(path, []byte(p.Name))
		if all := positions[p.Name]; p.After.IsZero() && len(all) > 1 {
			earlier, _ := slices.BinarySearch(all, p.Was)
			c.say(Change{{ordinal(earlier+1) + " ", false}, {field, true}, {" dropped", false}})
		} else {
			c.value(field, p)
		}
	}
}

func ordinal(n int) string {
	words := []string{"first", "second", "third", "fourth", "fifth"}
	if n <= len(words) {
		return words[n-1]
	}
	return strconv.Itoa(n) + "th"
}

func (c *changes) value(path string, p query.Pair) {
	switch {
	case !p.Differs():
	case p.After.IsZero():
		c.say(Change{{path, true}, {" dropped", false}})
	case p.Before.IsZero():
		c.say(Change{{path, true}, {" added", false}})
	case !p.MeansTheSame():
		c.say(Change{{path, true}, {" changed", false}})
	case p.After.Kind() == fieldtable.KindTable:
		c.table(path, p.Inside())
	case p.After.Kind() == fieldtable.KindArray:
		for i, element := range p.Inside() {
			c.value(query.ElementPath(path, i), element)
		}
	case p.Before.Tag() != p.After.Tag():
		c.retag(p.Before.Tag(), p.After.Tag())
	default:
		c.say(Change{{path, true}, {" encoded differently, with the same meaning", false}})
	}
}

func (c *changes) retag(from, to byte) {
	for i := range c.moved {
		if m := &c.moved[i]; m.from == from && m.to == to {
			m.times++
			return
		}
	}
	c.moved = append(c.moved, retagged{from, to, 1})
}

// tags says which tags became which.
func (c *changes) tags() {
	for _, m := range c.moved {
		one := Change{{string(rune(m.from)), true}, {" became ", false}, {string(rune(m.to)), true}}
		if m.times > 1 {
			one = append(one, Word{" " + strconv.Itoa(m.times) + " times", false})
		}
		c.say(one)
	}
}

// changedProperty is nil in a message that lacks it.
type changedProperty struct {
	name          string
	before, after *wire.Property
}

func (p changedProperty) verb() string {
	switch {
	case p.before == nil:
		return "added"
	case p.after == nil:
		return "dropped"
	}
	return "changed"
}

// changedProperties compares the basic properties but for the headers.
func changedProperties(before, after Message) (changed []changedProperty) {
	find := func(m Message, name string) *wire.Property {
		if i := slices.IndexFunc(m.Properties, func(p wire.Property) bool { return p.Name == name }); i >= 0 {
			return &m.Properties[i]
		}
		return nil
	}

	for _, name := range wire.PropertyNames() {
		was, is := find(before, name), find(after, name)
		isSame := was == is || (was != nil && is != nil && bytes.Equal(was.Raw, is.Raw))
		if !isSame && wire.FormOf(name) != wire.FormTable {
			changed = append(changed, changedProperty{name, was, is})
		}
	}
	return changed
}
