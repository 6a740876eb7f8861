package query

import (
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query/internal/body"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// search is the condition of the search box, such as
//
//	search('"status": "failed",')
//
// It holds if the text is part of what a page shows of a message's headers, properties, exception or body. With a
// time as its second argument, it leaves out the bodies of the messages that were received before.
type search struct {
	// node is the search in headers OR that in the body. Each has an index of its own.
	node

	text    string
	since   string
	headers *everywhere
}

// newSearch takes since as RFC 3339, or "".
func newSearch(text, since string) *search {
	p := newPhrase(text)
	headers := newEverywhere(p.text)
	headers.phrase = p

	var inBody node = &condition{prop: new(wholeBody()), body: &bodyPath{}, test: &bodyPhrase{p}}
	if since != "" {
		recent, _, _ := parse("$received >= " + Text(since)) // the caller has checked the time
		inBody = join(false, []node{recent, inBody})
	}
	return &search{node: join(true, []node{headers, inBody}), text: text, since: since, headers: headers}
}

func (q *search) append(dst []byte) []byte { return appendSearch(dst, q.text, q.since) }

func appendSearch(dst []byte, text, since string) []byte {
	dst = append(dst, "search("...)
	switch {
	case string(appendName(nil, text)) == text:
		dst = append(dst, text...)
	case utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl):
		dst = appendText(dst, text)
	default:
		dst = appendQuoted(dst, text)
	}

	if since != "" {
		dst = appendText(append(dst, ", "...), since)
	}
	return append(dst, ')')
}

func (p *parser) search() (node, *Error) {
	text := p.tok
	if !text.isValue() || text.text == "" {
		return nil, p.expected("Expected the text to look for, as in search('order not found')")
	}
	if err := p.advance(); err != nil {
		return nil, err
	}

	var since string
	if p.tok.is(",") {
		if err := p.advance(); err != nil {
			return nil, err
		}
		if _, err := time.Parse(time.RFC3339, p.tok.text); err != nil {
			return nil, p.expected("Expected a time such as '2026-01-31T18:00:00Z'")
		}

		since = p.tok.text
		if err := p.advance(); err != nil {
			return nil, err
		}
	}
	return newSearch(text.text, since), p.expect(")", "after the text")
}

func (t token) isValue() bool { return t.kind == tokWord || t.kind == tokName || t.kind == tokText }

// evalPhrase is eval for the headers and properties of search().
func (q *everywhere) evalPhrase(s *Scratch) truths {
	m, p := &s.message, q.phrase
	s.bytesRead += int64(len(m.Header().Payload()))

	isSound := s.marked && !m.Marks().Damaged && !m.Redacted()
	inTexts := !isSound || p.mayBeInEncoded(m.Header().Payload()) || p.mayBeIn(m.Exchange()) || p.mayBeIn(m.RoutingKey())

	found := isNo
	switch {
	case inTexts:
		found = q.look(s, nil)
	case p.textAnchors > 0:
		return isNo
	case p.isOnePiece: // it may be part of a number
		found = q.headers(s, false, nil)
	}

	if found == isYes || p.inNumericProperty(s) || p.spansValues(s) {
		return isYes
	}
	return found
}

// spansValues looks for a phrase in the lines that a page puts together from several names and values.
func (p *phrase) spansValues(s *Scratch) bool {
	switch {
	case p.isOnePiece:
		return false
	case p.textAnchors == 0: // only an array has no names
		return strings.ContainsAny(p.text, "[,]{}") && p.inHeaderLine(s)
	}
	return p.inHeaderLine(s) || p.inException(s)
}

func (p *phrase) inNumericProperty(s *Scratch) bool {
	for property, err := range s.message.Header().All() {
		if err != nil || s.message.RemovedWithin(property.Offset, property.End) {
			continue
		}
		if s.text = appendNumericProperty(s.text[:0], property); len(s.text) > 0 && p.in(s, s.text) {
			return true
		}
	}
	return false
}

// appendNumericProperty appends nothing for a property that is no number.
func appendNumericProperty(dst []byte, property wire.Property) []byte {
	if n, ok := property.Uint8(); ok {
		return strconv.AppendUint(dst, uint64(n), 10)
	}
	if n, ok := property.Timestamp(); ok {
		return strconv.AppendInt(dst, n, 10)
	}
	return dst
}

// inHeaderLine looks for a phrase that spans names and values, as in the row {count: 1, reason: rejected}.
func (p *phrase) inHeaderLine(s *Scratch) bool {
	if s.tableState() != present {
		return false
	}

	for scan := s.table().Scan(); scan.Next(); {
		s.text = append(append(s.text[:0], scan.Name()...), ": "...)
		s.text = s.appendOnOneLine(s.text, scan.Value())
		if p.in(s, s.text) {
			return true
		}
	}
	return false
}

func (s *Scratch) appendOnOneLine(line []byte, v fieldtable.Value) []byte {
	var scan fieldtable.Scanner
	var brackets string
	if table, ok := v.Table(); ok {
		scan, brackets = table.Scan(), "{}"
	} else if array, ok := v.Array(); ok {
		scan, brackets = array.Scan(), "[]"
	} else if s.message.ValueRemoved(&v) {
		return append(line, 0) // no phrase spans it
	} else if text, ok := printableBytes(&v); ok {
		return append(line, text...)
	} else {
		return v.AppendText(line)
	}

	line = append(line, brackets[0])
	for separator := ""; scan.Next(); separator = ", " {
		line = append(line, separator...)
		if name := scan.Name(); len(name) > 0 {
			line = append(append(line, name...), ": "...)
		}
		line = s.appendOnOneLine(line, scan.Value())
	}
	return append(line, brackets[1])
}

func isContainer(v *fieldtable.Value) bool {
	return v.Kind() == fieldtable.KindTable || v.Kind() == fieldtable.KindArray
}

// printableBytes returns a byte array that is text.
func printableBytes(v *fieldtable.Value) (text []byte, ok bool) {
	text, ok = v.Bytes()
	isPrintable := utf8.Valid(text) && !strings.ContainsFunc(string(text), func(r rune) bool { return !unicode.IsPrint(r) })
	return text, ok && len(text) > 0 && isPrintable
}

// inException looks in the exception as a page shows it, whose type and message may be stored apart.
func (p *phrase) inException(s *Scratch) bool {
	f, _ := s.failure()
	if f == nil {
		return false
	}

	for _, separator := range [...]string{" ", ": "} {
		s.text = append(append(append(s.text[:0], f.Type...), separator...), f.Message...)
		if p.in(s, s.text) {
			return true
		}
	}
	return false
}

// bodyPhrase is the test of $body within search(). No filter can write it alone.
type bodyPhrase struct{ *phrase }

// holds reads the body itself, and ignores the datum.
func (b *bodyPhrase) holds(s *Scratch, _ *datum) truths {
	if s.message.BodyRedacted() {
		return isUnknown
	}

	found := isNo
	mayBeException := false
	try := func(form body.Text) (more bool) {
		if b.inForm(s, form.Bytes) {
			found = isYes
		} else if !form.Whole {
			found = noOrYes
		}

		mayBeException = mayBeException || (found != isYes && !b.isOnePiece && b.textAnchors > 0 && allIn(b.anchors, form.Bytes))
		return found != isYes
	}

	texts := s.bodyTexts()
	s.body.decoder.EachForm(texts, try)
	if found == isYes {
		return isYes
	}

	if content := texts[len(texts)-1]; s.hasMessagePack(content.Bytes) {
		s.text = body.AppendMessagePack(s.text[:0], content.Bytes, MaxBodyLayerBytes)
		try(body.Text{Bytes: s.text, Whole: content.Whole && len(s.text) < MaxBodyLayerBytes})
	}
	if mayBeException && found != isYes && b.inException(s) {
		return isYes
	}
	return found
}

func (s *Scratch) hasMessagePack(content []byte) bool {
	return len(content) > 0 && content[0] >= utf8.RuneSelf && body.IsMessagePack(string(storedBody(&s.message).ContentType), content)
}

func (*bodyPhrase) absent() truths { return isUnknown }

func (*bodyPhrase) tag(byte, *fieldtable.Dialect) truths { return anyTruth }

func (b *bodyPhrase) append(dst []byte, _ string) []byte { return appendSearch(dst, b.text, "") }
