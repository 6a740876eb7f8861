package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query/internal/body"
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
	case !s.bodyContent().Whole:
		return noOrYes
	}

	content := s.bodyContent().Bytes
	wellFormed := parses(content) || (s.isBatch() && body.ParsesAsBatch(content, parses))
	return truthOf(!wellFormed)
}

func (syntaxCheck) absent() truths { return isUnknown }

func (syntaxCheck) tag(byte, *fieldtable.Dialect) truths { return anyTruth }

func (syntaxCheck) append(dst []byte, left string) []byte {
	return append(dst, "malformed("+left+")"...)
}

// malformed reads malformed() and malformed($body).
func (p *parser) malformed() (node, *Error) {
	first := p.tok
	if first.kind != tokWord || first.text[0] != '$' || !isBodyOperand(first.text) {
		return damageCheck{}, p.expect(")", "after malformed(")
	}

	c, err := p.bodyOperand()
	if err != nil {
		return nil, err
	}
	if len(c.body.steps) > 0 {
		return nil, errorAt(first, "Only the whole body can be malformed: write malformed($body).")
	}

	c.test = syntaxCheck{}
	return c, p.expect(")", "after $body")
}
