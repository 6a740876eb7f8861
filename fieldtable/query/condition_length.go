package query

import (
	"bytes"
	"strconv"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
)

// lengthCheck compares the number of characters of a text, of the elements of an array, or of the fields of a table:
//
//	length($body.title) > 60
//	length($body.items) = 0
//
// Any other value has no length.
type lengthCheck struct {
	op    string
	limit int
}

func (l *lengthCheck) holds(_ *Scratch, d *datum) truths {
	switch {
	case d.class == classText:
		return l.compare(utf8.RuneCount(d.bytes))
	case !d.nested() || d.removed: // redaction may have overwritten the elements' lengths
		return isUnknown
	case d.value == nil:
		return l.compare(jsonLength(d.bytes))
	}

	table, _ := d.value.Table()
	scan := table.Scan()
	if array, ok := d.value.Array(); ok {
		scan = array.Scan()
	}

	n := 0
	for scan.Next() {
		n++
	}
	if scan.Err() != nil {
		return anyTruth
	}
	return l.compare(n)
}

// jsonLength counts the elements of a valid JSON array, or the members of an object.
func jsonLength(json []byte) int {
	if isEmptyJSON(json) {
		return 0
	}

	n, depth := 1, 0
	inString := false
	for i := 0; i < len(json); i++ {
		switch c := json[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		case c == ',' && depth == 1:
			n++
		}
	}
	return n
}

// isEmptyJSON is given an array or an object.
func isEmptyJSON(json []byte) bool {
	rest := bytes.TrimSpace(json[1:])
	return len(rest) == 1 && (rest[0] == ']' || rest[0] == '}')
}

func (l *lengthCheck) compare(n int) truths {
	switch {
	case n < l.limit:
		return truthOf(l.op == "<" || l.op == "<=" || l.op == "<>")
	case n > l.limit:
		return truthOf(l.op == ">" || l.op == ">=" || l.op == "<>")
	}
	return truthOf(l.op == "=" || l.op == "<=" || l.op == ">=")
}

func (*lengthCheck) absent() truths { return isUnknown }

func (*lengthCheck) tag(byte, *fieldtable.Dialect) truths { return anyTruth }

func (l *lengthCheck) append(dst []byte, left string) []byte {
	return append(dst, "length("+left+") "+l.op+" "+strconv.Itoa(l.limit)...)
}

func (p *parser) length() (node, *Error) {
	const wanted = "Expected a comparison with a whole number, as in length(title) > 60"

	first := p.tok
	read := p.argument
	if first.kind == tokWord && first.text[0] == '$' && isBodyOperand(first.text) {
		read = p.bodyOperand
	} else if isTraceOperand(first) {
		read = p.propertyName
	}
	c, err := read()
	if err != nil {
		return nil, err
	}
	if c.body != nil && len(c.body.steps) == 0 {
		return nil, errorAt(first, "The length of the body is $size.")
	}
	if err := p.expect(")", "after the name"); err != nil {
		return nil, err
	}

	op := p.tok
	if op.kind != tokOp {
		return nil, p.expected(wanted)
	}
	if err := p.advance(); err != nil {
		return nil, err
	}
	limit, notWhole := strconv.Atoi(p.tok.text)
	if notWhole != nil || limit < 0 {
		return nil, p.expected(wanted)
	}

	c.also = nil
	c.test = &lengthCheck{op.text, limit}
	return c, p.advance()
}
