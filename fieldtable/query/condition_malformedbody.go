package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// syntaxCheck is the condition
//
//	malformed($body)
//
// Does the body fail to parse as the JSON or XML that its content type declares?
type syntaxCheck struct{}

func (syntaxCheck) holds(s *Scratch, _ *datum) truths {
	parses := body.ParserFor(storedBody(&s.message).ContentType)
	switch {
	case parses == nil:
		return isNo
	case s.message.BodyRedacted():
		return isUnknown
	}

	content := s.unconvertedContent()
	if !content.Whole {
		return noOrYes
	}

	wellFormed := parses(content.Bytes) || (s.isBatch() && body.ParsesAsBatch(content.Bytes, parses))
	return truthOf(!wellFormed)
}

func (syntaxCheck) absent() truths { return isUnknown }

func (syntaxCheck) tag(byte, *fieldtable.Dialect) truths { return anyTruth }

func (syntaxCheck) append(dst []byte, left string) []byte {
	return append(dst, "malformed("+left+")"...)
}

// fieldSyntaxCheck is a condition such as
//
//	malformed($body.order.id)
//
// Is the field unreadable because the body is not JSON? For a body that is only cut, or cannot be decoded, that is undecided.
type fieldSyntaxCheck struct{ field *bodyPath }

func (c fieldSyntaxCheck) holds(s *Scratch, _ *datum) truths {
	if s.message.BodyRedacted() {
		return isUnknown
	}
	if c.field.find(s, func() bool { return true }) != unreadable {
		return isNo
	}

	if content := s.bodyContent(); !content.Whole && s.body.decoder.MayBeJSON(content) {
		return noOrYes
	}
	return isYes
}

func (fieldSyntaxCheck) absent() truths { return isUnknown }

func (fieldSyntaxCheck) tag(byte, *fieldtable.Dialect) truths { return anyTruth }

func (c fieldSyntaxCheck) append(dst []byte, _ string) []byte {
	return append(dst, NotJSON("$"+bodyName(c.field.steps))...)
}

// NotJSON writes the filter for the messages in which a field of the body cannot be read, because the body is not JSON.
func NotJSON(field string) string { return "malformed(" + field + ")" }

// malformed reads malformed(), and malformed($body) with or without a path.
func (p *parser) malformed() (node, *Error) {
	first := p.tok
	if first.kind != tokWord || first.text[0] != '$' || !isBodyOperand(first.text) {
		return damageCheck{}, p.expect(")", "after malformed(")
	}

	c, err := p.bodyOperand()
	if err != nil {
		return nil, err
	}

	c.test = syntaxCheck{}
	if len(c.body.steps) > 0 { // the operand is the whole body, since no column or index of the field has the answer
		c = &condition{prop: new(wholeBody()), body: &bodyPath{}, test: fieldSyntaxCheck{c.body}}
	}
	return c, p.expect(")", "after $body")
}
