package query

import (
	"bytes"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// positiveTest is a comparison without its negation: = for <>, LIKE for NOT LIKE.
//
// An array is tested element by element, and the negation is applied to the result. Negating each element instead
// would make tags <> vip true for [vip, eu], because of eu.
type positiveTest interface {
	// positive tests one value, without looking inside it.
	positive(s *Scratch, d *datum) truths
}

// elementCursor holds the element under test, which would otherwise be allocated for each message.
type elementCursor struct {
	datum datum
	value fieldtable.Value
	json  *body.Elements // made when it is first needed
}

// nested reports whether d is an array or a table, of a header or of a JSON body.
func (d *datum) nested() bool {
	if d.class != classOther {
		return false
	}
	if d.value != nil {
		return isContainer(d.value)
	}
	return len(d.bytes) > 0 && (d.bytes[0] == '[' || d.bytes[0] == '{')
}

func isContainerKind(k fieldtable.Kind) bool {
	return k == fieldtable.KindTable || k == fieldtable.KindArray
}

func (d *datum) isArray() bool {
	if d.value != nil {
		return d.value.Kind() == fieldtable.KindArray
	}
	return d.nested() && d.bytes[0] == '['
}

// isTable reports whether d is a table in a header. An object in a body is compared as its text.
func (d *datum) isTable() bool { return d.value != nil && d.value.Kind() == fieldtable.KindTable }

// testValue is t for a single value, and for any element of an array. With entersTables it is also for any value of a
// table.
func (s *Scratch) testValue(t positiveTest, d *datum, entersTables bool) truths {
	if !d.nested() {
		return t.positive(s, d)
	}

	result := isNo
	if d.value == nil && t.positive(s, d) == isYes { // a field of a body also matches by its JSON text
		return isYes
	}

	hidden := s.eachElement(d, entersTables, func(element *datum) bool {
		of := isUnknown
		if !element.isTable() {
			of = t.positive(s, element)
		}
		if of == isYes || element.class != classVoid { // one void must not make the whole array unknown
			result = result.or(of)
		}
		return result != isYes
	})
	return result.or(hidden)
}

// eachElement calls visit for the elements of a nested value until it returns false. It flattens nested arrays. A
// table is one element, unless entersTables is set. visit must not call eachElement.
//
// hidden is the outcome of a comparison with the elements that could not be visited: no if there are none, unknown
// for redacted ones, and undecided for damaged ones.
func (s *Scratch) eachElement(d *datum, entersTables bool, visit func(element *datum) (more bool)) (hidden truths) {
	if d.value == nil {
		s.eachJSONElement(d.bytes, entersTables, visit)
		return isNo
	}

	hidden, _ = s.walkElements(*d.value, d.removed, entersTables, visit)
	return hidden
}

// walkElements recurses at most fieldtable.MaxDepth levels, since anything deeper is read as damage.
func (s *Scratch) walkElements(
	v fieldtable.Value, removed, entersTables bool, visit func(*datum) bool,
) (hidden truths, more bool) {
	hidden = isNo
	if removed {
		hidden = isUnknown
	}

	var scan fieldtable.Scanner
	if array, ok := v.Array(); ok {
		scan = array.Scan()
	} else if table, ok := v.Table(); ok && entersTables {
		scan = table.Scan()
	} else if removed {
		return hidden, true
	} else {
		s.element.value = v
		s.element.datum.setValue(&s.element.value)
		return hidden, visit(&s.element.datum)
	}

	for scan.Next() {
		element := scan.Value()
		inner, more := s.walkElements(element, removed && s.message.ValueRemoved(&element), entersTables, visit)
		hidden = hidden.or(inner)
		if !more {
			return hidden, false
		}
	}
	if scan.Err() != nil && !removed { // the zeros that redaction leaves are no damage
		hidden = hidden.or(anyTruth)
	}
	return hidden, true
}

func (s *Scratch) eachJSONElement(json []byte, entersObjects bool, visit func(*datum) bool) {
	if s.element.json == nil {
		s.element.json = new(body.Elements)
	}

	s.element.json.Each(json, entersObjects, func(v body.Value) bool {
		s.element.datum.setJSON(v)
		return visit(&s.element.datum)
	})
}

// spellsNested reports whether l may be an array or a table as a row shows it, such as "[vip, eu]".
func (l *literal) spellsNested() bool {
	return len(l.text) >= len("[]") && (l.text[0] == '[' || l.text[0] == '{')
}

// orEqualsRow returns yes if l is the whole text that a row shows for the array or table d. Otherwise it returns
// byElements, the outcome for the elements of d.
func (l *literal) orEqualsRow(byElements truths, s *Scratch, d *datum) truths {
	if byElements&isYes != 0 || !l.spellsNested() || !d.nested() || d.removed {
		return byElements
	}
	if d.value == nil {
		bothEmpty := l.text[0] == d.bytes[0] && isEmptyJSON(l.text) && isEmptyJSON(d.bytes)
		return byElements.or(truthOf(bothEmpty || bytes.Equal(l.text, d.bytes)))
	}
	if s.eachElement(d, true, func(*datum) bool { return true }) != isNo { // damage cuts the text short
		return byElements
	}

	s.text = s.appendOnOneLine(s.text[:0], *d.value)
	if bytes.Equal(s.text, l.text) {
		return isYes
	}
	return byElements
}

// joinEmptyArray reads a [] that stands here as the value "[]", and not as the header without a name.
func (p *parser) joinEmptyArray() {
	if !p.tok.is("[") {
		return
	}

	rest, closes := strings.CutPrefix(strings.TrimLeft(p.lex.src[p.tok.end:], " "), "]")
	if closes && !strings.HasPrefix(rest, "]") { // in a name, ]] is one bracket
		p.lex.pos = len(p.lex.src) - len(rest)
		p.tok = token{kind: tokName, off: p.tok.off, end: p.lex.pos, text: "[]"}
	}
}

// notIf negates t if not is set.
func (a truths) notIf(not bool) truths {
	if not {
		return a.not()
	}
	return a
}

// compared returns the values that one side of a calculation offers to the other: the elements of an array, or else
// its one value. hidden is as for eachElement; it is also unknown if the value is absent.
func (s *Scratch) compared(values []result, side expression) (_ []result, hidden truths) {
	r := side.value(s)
	if r.state != isYes {
		return values, r.state
	}
	operand, isOperand := side.(*operandExpression)
	if !isOperand {
		return append(values, r), isNo
	}

	d := &s.datum // where value has left it
	if !d.nested() || (d.value == nil && !d.isArray()) {
		return append(values, r), isNo
	}
	if d.value == nil { // a field of a body also matches by its JSON text
		r.isArrayText = true
		values = append(values, r)
	}

	tables := isNo
	hidden = s.eachElement(d, false, func(element *datum) bool {
		if element.isTable() {
			tables = isUnknown
		} else if element.class != classVoid {
			values = append(values, operand.resultOf(s, element))
		}
		return len(values) <= maxComparedElements
	})
	if len(values) > maxComparedElements {
		hidden = anyTruth
	}
	return values, hidden.or(tables)
}

// maxComparedElements bounds the work of comparing two arrays, which is the product of their lengths.
const maxComparedElements = 256

// comparePair is the positive test of c for one value of each side.
func (c *calculation) comparePair(a, b *result) truths {
	if a.state != isYes || b.state != isYes {
		return isUnknown
	}
	if c.op == "=" || c.op == "<>" {
		return truthOf(a.equal(*b))
	}
	if a.isArrayText || b.isArrayText {
		return isNo
	}

	sign, ok := a.compare(*b)
	if !ok {
		return isUnknown
	}
	return truthOf(holdsOrder(c.op, sign))
}
