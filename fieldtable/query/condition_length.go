package query

import (
	"strconv"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
)

// lengthCheck compares the number of characters of a text, such as
//
//	length($body.title) > 60
//
// Any other value has no length.
type lengthCheck struct {
	op    string
	limit int
}

func (l *lengthCheck) holds(_ *Scratch, d *datum) truths {
	if d.class != classText {
		return isUnknown
	}

	switch n := utf8.RuneCount(d.bytes); {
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
