package query

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query/internal/body"
)

const maxSampledPaths = 400

// sampledPath is the evidence about an operand with steps: whether any message has it, and which paths others have.
type sampledPath struct {
	occurrence

	source *condition
	// root is the header or $body, in which the steps begin.
	root   string
	reader *Operand
	read   int // messages whose paths were collected
	// seen are the paths of values, with [*] for every index.
	seen []steps
	// inString is set if the header is a string of JSON with the path's last name in it.
	inString bool
}

func newSampledPath(c *condition) *sampledPath {
	if len(c.allSteps()) == 0 {
		return nil
	}

	p := &sampledPath{source: c, root: "$" + bodyProperty}
	p.filter = "EXISTS(" + c.operand() + ")"
	if c.body == nil {
		p.root = string(appendQuoted(nil, c.path.name))
	}
	return p
}

func (p *sampledPath) add(m archive.Message, d *fieldtable.Dialect, s *Scratch) {
	// Past the first messages, only every so many are worth their cost.
	const firstMessages, laterStride = 32, 16

	p.occurrence.add(m, d, s)
	if p.held {
		return
	}
	if p.source.body != nil && m.BodyRedacted() {
		p.unverified = true
		return
	}

	p.read++
	if p.read > firstMessages && p.read%laterStride != 0 && len(p.seen) > 0 {
		return
	}

	if p.source.body != nil {
		s.body.decoder.Leaves(s.bodyContent(), maxSteps, func(path []body.Step, _ body.Value) bool {
			return p.see((&condition{body: &bodyPath{path}}).allSteps())
		})
		return
	}

	if p.reader == nil {
		p.reader, _ = CompileOperand(p.root) // a quoted name is valid
	}
	switch cell := p.reader.Cell(m, d, s); {
	case cell.Removed:
		p.unverified = true
	case cell.Set:
		p.seeValue(nil, cell.Value)
		written := p.source.path.steps
		name := []byte(`"` + written[len(written)-1].name + `"`)
		text, isText := (&datum{}).textOf(&cell.Value)
		p.inString = p.inString || (isText && bytes.Contains(text, name) && bytes.ContainsAny(text[:1], "{["))
	}
}

func (d *datum) textOf(v *fieldtable.Value) (text []byte, ok bool) {
	d.setValue(v)
	return d.asText()
}

func (p *sampledPath) seeValue(at steps, v fieldtable.Value) {
	if len(at) == maxSteps || len(p.seen) == maxSampledPaths {
		return
	}

	if table, ok := v.Table(); ok {
		for fields := table.Scan(); fields.Next(); {
			p.seeValue(append(at, step{string(fields.Name()), byName}), fields.Value())
		}
	} else if array, ok := v.Array(); ok {
		for elements := array.Scan(); elements.Next(); {
			p.seeValue(append(at, step{index: each}), elements.Value())
		}
	} else if len(at) > 0 {
		p.see(slices.Clone(at))
	}
}

func (p *sampledPath) see(path steps) (more bool) {
	for i := range path {
		if path[i].index != byName {
			path[i] = step{index: each}
		}
	}

	more = len(p.seen) < maxSampledPaths
	if more && !slices.ContainsFunc(p.seen, func(known steps) bool { return slices.Equal(known, path) }) {
		p.seen = append(p.seen, path)
	}
	return more
}

func (p *sampledPath) suspected() bool { return p.inString || p.meant() != "" }

// meant returns the operand that resembles the written one most, or "".
func (p *sampledPath) meant() string {
	written := p.source.allSteps()
	sameName := func(a, b string) bool { return fold(a) == fold(b) }
	identical := func(a, b string) bool { return a == b }
	similar := func(a, b string) bool { return sameName(a, b) || isTypo(a, b) }

	for _, same := range []func(a, b string) bool{identical, sameName, similar} {
		for _, seen := range p.seen {
			if path, ok := alignSteps(written, seen, same); ok {
				return p.operandUnless(written, path)
			}
		}
	}

	// The written path may lack its first steps.
	for _, seen := range p.seen {
		for start := 1; start < len(seen); start++ {
			if path, ok := alignSteps(written, seen[start:], sameName); ok && len(written.names()) > 0 {
				return p.operandUnless(written, slices.Concat(seen[:start], path))
			}
		}
	}
	return ""
}

func (p *sampledPath) operandUnless(written, path steps) string {
	if slices.Equal(written, path) { // only an index is out of range
		return ""
	}
	return string(path.append([]byte(p.root)))
}

func (st steps) names() steps {
	return slices.DeleteFunc(slices.Clone(st), func(s step) bool { return s.index != byName })
}

// alignSteps returns the start of seen that has the names of written, with the indexes of written where it has any.
func alignSteps(written, seen steps, same func(a, b string) bool) (path steps, ok bool) {
	for len(written) > 0 {
		w := written[0]
		switch {
		case len(seen) == 0 || (w.index != byName && seen[0].index == byName):
			if w.index == byName {
				return nil, false
			}
			written = written[1:] // an index of what is no array
			continue
		case seen[0].index == byName:
			if !same(w.name, seen[0].name) {
				return nil, false
			}
			path = append(path, seen[0])
			written = written[1:]
		case w.index != byName:
			path = append(path, w)
			written = written[1:]
		case w.name != "" && leadingDigits([]byte(w.name)) == len(w.name) && len(w.name) < 4: // items.0.sku
			index := 0
			for _, digit := range w.name {
				index = index*10 + int(digit-'0')
			}
			path = append(path, step{index: index})
			written = written[1:]
		default:
			path = append(path, seen[0])
		}
		seen = seen[1:]
	}
	return path, true
}

// pathNotes are for operands with steps that no message has.
func (s *ValueSample) pathNotes(none string) (notes []Note) {
	noted := map[string]bool{}
	for _, c := range s.conditions {
		if c.path == nil || !c.path.never() || noted[c.operand] {
			continue
		}
		noted[c.operand] = true

		if c.path.inString {
			notes = append(notes, s.jsonStringNote(c))
		}
		meant, _, err := parseOperand(c.path.meant())
		if err != nil {
			continue
		}

		text := "The body has a field " + meant.operand() + "."
		if c.source.body == nil {
			text = none + " has " + c.operand + ", but there is " + meant.operand() + "."
		}
		notes = append(notes, Note{Text: text, Readings: s.filter.rewritten(func(other *condition) {
			if other.operand() == c.operand {
				other.moveTo(meant.operand())
			}
		})})
	}
	return notes
}

func (s *ValueSample) jsonStringNote(c *sampledCondition) Note {
	header := Name([]byte(c.source.path.name))
	note := Note{Text: header + " is a string of JSON, and a filter cannot name the fields in it."}

	written := c.source.path.steps
	meant := map[*sampledTerm]string{}
	for _, t := range c.terms {
		if !isEquality(t.test) {
			return note
		}
		name := regexp.QuoteMeta(written[len(written)-1].name)
		meant[t] = header + " MATCHES " + Text(`"`+name+`"\s*:\s*"?`+regexp.QuoteMeta(string(t.literals[0].text))+`"?\s*[,}]`)
	}
	if len(meant) > 0 {
		note.Readings = s.filter.replaced(map[node]string{c.written: c.rewrite(meant)})
	}
	return note
}

// fieldWithValue returns the step to a field of a table for which a test holds, or "".
func fieldWithValue(s *Scratch, d *datum, test predicate) (found string) {
	if !isEquality(test) {
		return ""
	}

	var field datum
	if d.value == nil {
		var decoder body.Decoder
		decoder.Leaves(body.Text{Bytes: d.bytes, Whole: true}, 1, func(path []body.Step, v body.Value) bool {
			field.setJSON(v)
			if len(path) == 1 && !field.nested() && test.holds(s, &field) == isYes {
				found = string(steps{{path[0].Name, byName}}.append(nil))
			}
			return found == ""
		})
		return found
	}

	table, ok := d.value.Table()
	if !ok {
		return ""
	}
	for fields := table.Scan(); fields.Next(); {
		value := fields.Value()
		field.setValue(&value)
		if !field.nested() && test.holds(s, &field) == isYes {
			return string(steps{{string(fields.Name()), byName}}.append(nil))
		}
	}
	return ""
}

// operandOfField returns the operand with a further step to a field of its table, or of each of its tables.
func (c *sampledCondition) operandOfField(field string) string {
	switch {
	case c.inArray:
		return c.operand + "[*]" + field
	case c.source.body == nil && len(c.source.path.steps) == 0:
		return string(appendQuoted(nil, c.source.path.name)) + field
	}
	return c.operand + field
}
