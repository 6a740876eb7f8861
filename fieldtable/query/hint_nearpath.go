package query

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

const maxSampledPaths = 400

// nearPaths collects the paths that messages have in place of an operand with steps.
type nearPaths struct {
	source *condition
	// root is the header or $body, in which the steps begin.
	root   string
	reader *Operand
	// lastName is the end of the operand, after its last dot. A message that mentions it may have the path that is meant.
	lastName string
	mention  finder
	walker   fieldWalker

	read, mentioning int // messages
	// seen are the paths of values, with [*] for every index.
	seen []steps
	// inString is set if the header is a string of JSON with the path's last name in it.
	inString bool
}

func newNearPaths(c *condition) *nearPaths {
	if len(c.allSteps()) == 0 || c.prop.isOfTrace() {
		return nil
	}

	p := &nearPaths{source: c, root: "$" + bodyProperty}
	if c.body == nil {
		p.root = string(appendQuoted(nil, c.path.name))
	}

	dotted := c.allSteps().names().dotted()
	if p.lastName = dotted[strings.LastIndexByte(dotted, '.')+1:]; p.lastName != "" {
		p.mention = newFinder(p.lastName)
	}
	return p
}

// add is shown a message that lacks the operand, and s has just matched it. It returns false if redaction hides its paths.
func (p *nearPaths) add(m archive.Message, d *fieldtable.Dialect, s *Scratch) (isVisible bool) {
	p.walker.Scratch = s
	if p.source.body != nil {
		if content := s.bodyContent(); p.isWorthReading(content.Bytes) {
			p.walker.walkBody(content, nil, p.seeField)
		}
		return true
	}

	if p.reader == nil {
		p.reader, _ = CompileOperand(p.root) // a quoted name is valid
	}
	cell := p.reader.Cell(m, d, s)
	if cell.Set && !cell.Removed && p.isWorthReading(m.Header().Payload()) {
		p.walker.walkValue(&cell.Value, p.seeField)
		written := p.source.path.steps
		name := []byte(`"` + written[len(written)-1].name + `"`)
		text, isText := (&datum{}).textOf(&cell.Value)
		p.inString = p.inString || (isText && bytes.Contains(text, name) && bytes.ContainsAny(text[:1], "{["))
	}
	return !cell.Removed
}

// isWorthReading chooses the messages whose paths are collected. Past the first ones, few are worth their cost.
func (p *nearPaths) isWorthReading(encoded []byte) bool {
	const firstMessages, laterStride = 32, 16
	const mostMentioning = 200

	p.read++
	if p.read <= firstMessages || p.read%laterStride == 0 || len(p.seen) == 0 {
		return true
	}
	if p.lastName == "" || p.mentioning == mostMentioning || !p.mention.in(encoded) {
		return false
	}
	p.mentioning++
	return true
}

// probes find the messages that may have the path that is meant, which can be rare.
func (p *nearPaths) probes() []string {
	switch {
	case len(p.seen) == 0:
		return append(p.mentionProbes(), exists(p.root))
	case p.meant() == "":
		return p.mentionProbes()
	}
	return nil
}

func (p *nearPaths) mentionProbes() []string {
	switch {
	case p.lastName == "":
		return nil
	case p.source.body != nil:
		return []string{InBody(p.lastName)}
	}
	return []string{exists(p.root) + " AND " + Anywhere(p.lastName)}
}

func (d *datum) textOf(v *fieldtable.Value) (text []byte, ok bool) {
	d.setValue(v)
	return d.asText()
}

// seeField sees the path of the walker's current field, unless that is a table or an array.
func (p *nearPaths) seeField() body.Next {
	w := &p.walker
	if len(p.seen) == 2*maxSampledPaths {
		return body.Stop
	}

	if !isContainerKind(w.kind()) && w.read() && w.path().operand != "" {
		path := w.path().steps
		if !w.inBody {
			path = path[1:] // the header is the root
		}
		p.see(stepsOf(path))
	}
	return body.Enter
}

func (p *nearPaths) see(path steps) {
	for i := range path {
		if path[i].index != byName {
			path[i].index = each
		}
	}

	// Bodies with ids as keys must leave room for the path that is meant.
	isWanted := len(p.seen) < maxSampledPaths || (p.lastName != "" && p.mention.in([]byte(path.names().dotted())))
	if isWanted && !slices.ContainsFunc(p.seen, func(known steps) bool { return slices.Equal(known, path) }) {
		p.seen = append(p.seen, path)
	}
}

// meant returns the operand that resembles the written one most, or "".
func (p *nearPaths) meant() string {
	written := p.source.allSteps()
	identical := func(a, b string) bool { return a == b }
	similar := func(a, b string) bool { return isSameName(a, b) || isTypo(a, b) }

	for _, same := range []func(a, b string) bool{identical, isSameName, similar} {
		for _, seen := range p.seen {
			if path, ok := alignDotted(written, seen, same); ok {
				return p.operandUnless(written, path)
			}
		}
	}

	// The written path may lack its first steps.
	for _, seen := range p.seen {
		for start := 1; start < len(seen); start++ {
			if path, ok := alignDotted(written, seen[start:], isSameName); ok && len(written.names()) > 0 {
				return p.operandUnless(written, slices.Concat(seen[:start], path))
			}
		}
	}
	return ""
}

func (p *nearPaths) operandUnless(written, path steps) string {
	if slices.Equal(written, path) { // only an index is out of range
		return ""
	}
	meant, _, err := parseOperand(string(path.append([]byte(p.root))))
	if err != nil {
		return ""
	}
	return meant.operand()
}

func (st steps) names() steps {
	return slices.DeleteFunc(slices.Clone(st), func(s step) bool { return s.index != byName })
}

// dotted joins steps by name as a flat key would have them.
func (st steps) dotted() string {
	names := make([]string, len(st))
	for i, s := range st {
		names[i] = s.name
	}
	return strings.Join(names, ".")
}

// spelling returns how many of the first steps are the parts of a name with dots, or 0.
func (st steps) spelling(name string, same func(a, b string) bool) int {
	n := strings.Count(name, ".") + 1
	if n == 1 || n > len(st) || len(st[:n].names()) < n || !same(st[:n].dotted(), name) {
		return 0
	}
	return n
}

// alignDotted is alignSteps, but the dots in a written name may also separate steps.
func alignDotted(written, seen steps, same func(a, b string) bool) (path steps, ok bool) {
	hasDot := func(s step) bool { return strings.Contains(s.name, ".") }
	if path, ok = alignSteps(written, seen, same); ok || !slices.ContainsFunc(written, hasDot) {
		return path, ok
	}

	var split steps
	for _, s := range written {
		for name := range strings.SplitSeq(s.name, ".") {
			split = append(split, step{name, s.index})
		}
	}
	return alignSteps(split, seen, same)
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
			n := written.spelling(seen[0].name, same)
			if n == 0 && !same(w.name, seen[0].name) {
				return nil, false
			}
			path = append(path, seen[0])
			written = written[max(n, 1):]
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

func (s *ValueSample) jsonStringNote(p *sampledPath) Note {
	header := Name([]byte(p.source.path.name))
	note := Note{Text: header + " is a string of JSON, and a filter cannot name the fields in it."}

	i := slices.IndexFunc(s.conditions, func(c *sampledCondition) bool { return c.operand == p.operand })
	if i < 0 {
		return note
	}

	c := s.conditions[i]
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

	w := fieldWalker{Scratch: new(Scratch)} // s is in the middle of its own value
	try := func() body.Next {
		if w.isElement() {
			return body.Stop
		}
		if !w.read() || w.datum.nested() || test.holds(s, &w.datum) != isYes {
			return body.Skip
		}
		found = string(steps{{string(w.level().name), byName}}.append(nil))
		return body.Stop
	}

	if d.value == nil {
		w.walkBody(body.Text{Bytes: d.bytes, Whole: true}, nil, try)
	} else {
		w.walkValue(d.value, try)
	}
	return found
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
