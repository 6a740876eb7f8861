package query

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// bodyProperty is the only property that may be large.
const bodyProperty = "body"

// bodyCache decodes the body of the current message once for all conditions.
type bodyCache struct {
	decoder body.Decoder
	texts   []body.Text
	read    bool
}

// bodyTexts returns the texts of the body, of which the last is its content. Of a body in an unknown
// encoding not even the beginning is known, which leaves every test of its content undecided.
func (s *Scratch) bodyTexts() []body.Text {
	c := s.bodyCache()
	if !c.read {
		var opaque bool
		if c.texts, opaque = c.decoder.Texts(storedBody(&s.message)); opaque || s.isStillCompressed() {
			c.texts = append(c.texts[:0], body.Text{})
		}
		c.read = true
	}
	return c.texts
}

// bodyContent returns what is inside all layers of the body, with MessagePack as JSON.
func (s *Scratch) bodyContent() body.Text {
	texts := s.bodyTexts()
	return texts[len(texts)-1]
}

// unconvertedContent is bodyContent as a consumer gets it.
func (s *Scratch) unconvertedContent() body.Text {
	texts := s.bodyTexts()
	if s.body.decoder.Converted() && len(texts) > 1 { // of an opaque body, only one is left
		return texts[len(texts)-2]
	}
	return texts[len(texts)-1]
}

func (s *Scratch) bodyCache() *bodyCache {
	if s.body == nil {
		s.body = new(bodyCache)
	}
	return s.body
}

func storedBody(m *archive.Message) body.Stored {
	declared := func(name string) []byte {
		encoded, _, _ := m.Property(wire.FlagOf(name))
		return encoded[min(len(encoded), 1):]
	}
	return body.Stored{
		Text:            body.Text{Bytes: m.Body(), Whole: uint64(len(m.Body())) == m.BodySize()},
		ContentEncoding: declared("content_encoding"), ContentType: declared("content_type"),
	}
}

// Body returns the body of m decompressed and as UTF-8, valid until s is used again. whole is false if
// that is only its beginning. Base64 and an unknown content_encoding are not undone.
func (s *Scratch) Body(m archive.Message) (text []byte, whole bool) {
	s.message = m
	s.start(fieldtable.Lenient(), nil, nil)
	decompressed := s.bodyCache().decoder.Decompress(storedBody(&s.message))
	return decompressed.Bytes, decompressed.Whole
}

// ShownBody is [Scratch.Body] with MessagePack as JSON. converted reports whether it was that.
func (s *Scratch) ShownBody(m archive.Message) (text []byte, whole, converted bool) {
	text, whole = s.Body(m)
	shown, converted := s.body.decoder.AsJSON(body.Text{Bytes: text, Whole: whole})
	return shown.Bytes, shown.Whole, converted
}

// wholeBody is the property $body. Where one value is needed, as for an ordering, it is the first of the texts.
func wholeBody() property {
	return property{bodyProperty, propertyText, "the body, decompressed; $body.a.b is a field of it", func(s *Scratch, d *datum) presence {
		text := s.bodyTexts()[0]
		d.setText(text.Bytes)
		if d.removed = s.message.BodyRedacted(); !d.removed && len(text.Bytes) == 0 && !text.Whole {
			return unreadable
		}
		return present
	}}
}

// bodyPath is $body, or with steps a field of a JSON body, such as
//
//	$body.items[*].sku
type bodyPath struct{ steps []body.Step }

// bodyOperand reads $body and the steps after it.
func (p *parser) bodyOperand() (*condition, *Error) {
	// The lexer takes "$body.a.b" for one word. Split off, its rest reads like the steps after a quoted name.
	const n = len("$" + bodyProperty)
	word := p.tok
	p.last = (token{kind: tokName, off: word.off, end: word.off + n})
	if len(word.text) > n {
		p.tok = token{kind: tokWord, off: word.off + n, end: word.end, text: word.text[n:]}
	} else if err := p.advance(); err != nil {
		return nil, err
	}
	var parsed condition
	if err := p.steps(&parsed, word); err != nil {
		return nil, err
	}
	if len(parsed.path.steps) == 0 {
		return &condition{prop: new(wholeBody()), body: &bodyPath{}}, nil
	}
	b := &bodyPath{}
	for _, s := range parsed.path.steps {
		b.steps = append(b.steps, body.Step{Name: s.name, Index: s.index})
	}
	return &condition{prop: &property{name: bodyName(b.steps), load: b.first}, body: b}, nil
}

func isBodyOperand(word string) bool {
	const n = len("$" + bodyProperty)
	return len(word) >= n && strings.EqualFold(word[1:n], bodyProperty) && (len(word) == n || word[n] == '.')
}

// bodyName writes a path without its $.
func bodyName(path []body.Step) string { return stepsOf(path).inBody() }

func stepsOf(path []body.Step) (all steps) {
	for _, s := range path {
		all = append(all, step{s.Name, s.Index})
	}
	return all
}

func (st steps) inBody() string { return string(st.append([]byte(bodyProperty))) }

// columnable reports whether the path names one small value.
func (b *bodyPath) columnable() bool {
	for _, s := range b.steps {
		if s.Index == body.Each {
			return false
		}
	}
	return len(b.steps) > 0
}

// find calls visit with each value in s.datum, until it returns false.
func (b *bodyPath) find(s *Scratch, visit func() (more bool)) presence {
	if s.message.BodyRedacted() {
		s.datum = datum{class: classText, removed: true}
		visit()
		return present
	}
	text := s.bodyContent()
	if len(text.Bytes) == 0 && text.Whole {
		return absent
	}
	found := absent
	outcome := s.body.decoder.Find(text, b.steps, func(v body.Value) bool {
		s.datum.setJSON(v)
		s.datum.removed = b.isPlaceholder(&s.message, v)
		found = present
		return visit()
	})
	if outcome == body.Unreadable {
		return unreadable
	}
	return found
}

// isPlaceholder reports whether a value looks as redaction leaves one. A real 0 under such a name becomes unknown too,
// which is better than a placeholder that passes for a value.
func (b *bodyPath) isPlaceholder(m *archive.Message, v body.Value) bool {
	if !m.BodyValuesRedacted() {
		return false
	}
	if v.Kind == '"' {
		return len(v.Text) > 0 && len(bytes.TrimLeft(v.Text, "*")) == 0
	}

	return v.Kind == '0' && string(v.Text) == "0" && slices.ContainsFunc(b.steps, func(step body.Step) bool {
		name := strings.ToLower(step.Name)
		return name == "headers" || strings.HasSuffix(name, "properties") || m.Origin().Redaction().RedactsMember([]byte(step.Name))
	})
}

func (b *bodyPath) first(s *Scratch, d *datum) presence {
	p := b.find(s, func() bool { return false })
	*d = s.datum
	return p
}

func (b *bodyPath) eval(s *Scratch, c *condition) truths {
	if len(b.steps) == 0 {
		return evalBodyText(s, c)
	}
	result := isNo
	switch b.find(s, func() bool {
		result = result.or(s.holds(c.test))
		return result != isYes
	}) {
	case absent:
		return c.test.absent()
	case unreadable:
		return result.or(undecided(c.test))
	}
	return result
}

// findPattern tests a text for LIKE or MATCHES. A field of a body is also tested without its JSON escapes, as the whole
// body is. The pattern has to know inBodyField, because a value from a column does not tell where it came from.
func (s *Scratch) findPattern(matches func([]byte) bool, text []byte, inBodyField bool) truths {
	found := truthOf(matches(text))
	if found == isYes || !inBodyField {
		return found
	}

	s.bodyCache().decoder.EachUnescapedForm(text, func(form body.Text) (more bool) {
		if matches(form.Bytes) {
			found = isYes
		} else if !form.Whole {
			found = noOrYes
		}
		return found != isYes
	})
	return found
}

func (c *condition) testsBodyField() bool { return c.body != nil && len(c.body.steps) > 0 }

// evalBodyText tests $body. A pattern or a value matches if it matches any form of the body, and its negation
// if it matches none.
func evalBodyText(s *Scratch, c *condition) truths {
	switch c.test.(type) {
	case syntaxCheck, fieldSyntaxCheck, *bodyPhrase:
		return c.test.holds(s, nil)
	case existence, nullCheck: // these ask whether any of the body is stored
		if m := &s.message; len(m.Body()) == 0 && m.BodySize() > 0 && !m.BodyRedacted() {
			return c.test.absent()
		}
		s.datum = datum{class: classText, removed: s.message.BodyRedacted()}
		return s.holds(c.test)
	}
	if p := c.prop.load(s, &s.datum); p != present {
		return outcome(p, c.test)
	}
	if s.datum.removed {
		return s.holds(c.test)
	}
	texts := s.bodyTexts()
	var negated bool
	switch test := c.test.(type) {
	case *likePattern:
		negated = test.not
	case *regularExpression:
		negated = test.not
	case *inList:
		negated = test.not
	case *comparison:
		if isOrdering(test) {
			return testBodyForm(s, test, texts[0])
		}
		negated = test.op != "="
	default:
		return testBodyForm(s, test, texts[0])
	}
	found := isNo
	try := func(form body.Text) (more bool) {
		t := testBodyForm(s, c.test, form)
		if negated {
			t = t.not()
		}
		found = found.or(t)
		return found != isYes
	}
	s.body.decoder.EachForm(texts, try)
	// A pattern may also be about the bytes as they were sent, such as the magic number of gzip.
	if _, like := c.test.(*likePattern); like && found != isYes && !sameBytes(s.message.Body(), texts[0].Bytes) {
		try(storedBody(&s.message).Text)
	}
	if negated {
		return found.not()
	}
	return found
}

// testBodyForm tests one form of the body. Of a truncated one, only what its beginning settles is yes or no.
func testBodyForm(s *Scratch, p predicate, form body.Text) truths {
	text, whole := form.Bytes, form.Whole
	s.datum.setText(text)
	switch test := p.(type) {
	case *likePattern:
		last := test.pieces[len(test.pieces)-1]
		endsOpen := len(test.pieces) > 1 && last.wild == nil && len(last.text) == 0
		found := test.matches(text)
		head := test.pieces[0]
		ruledOut := head.wild == nil && len(text) >= len(head.text) && head.prefix(text) < 0
		if !whole && ((found && !endsOpen) || (!found && !ruledOut)) {
			return noOrYes
		}
		return truthOf(found != test.not)
	case *regularExpression:
		if !whole && (!test.foundIn(text) || test.mayTestEnd()) {
			return noOrYes
		}
	case *comparison:
		if !whole && bytes.HasPrefix(test.to.text, text) {
			return noOrYes
		}
	case *inList, *betweenBounds:
		if !whole {
			return noOrYes
		}
	}
	return s.holds(p)
}

func sameBytes(a, b []byte) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

// setJSON keeps a number that is not an int64 as its digits, so that none is rounded.
func (d *datum) setJSON(v body.Value) {
	switch *d = (datum{bytes: v.Text}); v.Kind {
	case '"':
		d.class = classText
	case 'n':
		d.class = classVoid
	case 't', 'f':
		d.class, d.bool = classBool, v.Kind == 't'
	case '0':
		d.class = classNumber
		if len(v.Text) <= len("-9223372036854775808") && !bytes.ContainsAny(v.Text, ".eE") {
			if n, err := strconv.ParseInt(string(v.Text), 10, 64); err == nil {
				d.class, d.int = classInt, n
			}
		}
	}
}

// jsonKind returns the field table type that is closest to that of a JSON value.
func (d *datum) jsonKind() fieldtable.Kind {
	switch d.class {
	case classText:
		return fieldtable.KindLongStr
	case classInt:
		return fieldtable.KindInt64
	case classNumber:
		return fieldtable.KindDecimal
	case classBool:
		return fieldtable.KindBool
	case classVoid:
		return fieldtable.KindVoid
	}
	if bytes.HasPrefix(d.bytes, []byte("[")) {
		return fieldtable.KindArray
	}
	return fieldtable.KindTable
}

// BodyPaths returns the operands of the first values in m's JSON body, such as $body.items[0].sku. They include those
// of JSON inside a string, but not objects and arrays.
func BodyPaths(m archive.Message, limit int) (paths []string) {
	var w fieldWalker
	w.open(m, nil)
	w.walkBody(w.bodyContent(), nil, func() body.Next {
		if len(paths) == limit {
			return body.Stop
		}

		w.keepPosition()
		if path := w.path().operand; path != "" && len(path) <= maxFacetText && !isContainerKind(w.kind()) && w.read() {
			paths = append(paths, path)
		}
		return body.Enter
	})
	return paths
}

// InBody writes the filter for the messages whose body contains a text.
func InBody(text string) string { return "$body CONTAINS " + Text(text) }
