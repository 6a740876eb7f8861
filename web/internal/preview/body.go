package preview

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const (
	// envelopeTypePath is where MassTransit names the type. It sets no header for it.
	envelopeTypePath = "$body.messageType[0]"
	// maxEnvelopeBytes is how far the message is looked for in its envelope.
	maxEnvelopeBytes = 4 << 10
)

// bodyCell shows the match in a body, or else the start of a text body.
func (l *Layout) bodyCell(column *Column, m archive.Message, scratch *query.Scratch) Cell {
	shown := m.Unwrapped()
	if shown.BodyRedacted() {
		return Cell{Cell: query.Cell{Removed: true}}
	}

	var c query.Cell
	var from, to int
	if l.decodesBody {
		c, from, to = l.highlighter.Cell(column.Operand, m, l.request.DialectOf(m), scratch)
	} else {
		c.Text = readableBody(shown, scratch)
	}

	if query.ReadsAsJSON(shown, c.Text) {
		c.Text, from, to = l.messagePackCell(c.Text)
	}

	if from == to {
		c.Text = withoutPreamble(shown, c.Text)
		if !isMostlyText(c.Text) && l.ChosenIndex(bodyPath) < 0 {
			return Cell{}
		}
	}

	e := column.excerpt(c.Text, from, to)
	cell := query.Cell{Set: true}
	if strings.HasPrefix(e.Before, ellipsis) && len(c.Text) <= maxExcerptBytes { // a wide list has room for its start
		cell.Text = []byte(oneLine(string(c.Text)))
	}
	return Cell{Cell: cell, Excerpt: Excerpt{oneLine(e.Before), oneLine(e.Match), oneLine(e.After)}}
}

// readableBody decodes a body only if it is no text as it was sent. The result is valid until scratch is used again.
func readableBody(m archive.Message, scratch *query.Scratch) []byte {
	if len(m.Body()) == 0 || startsWithText(m.Body()) {
		return m.Body()
	}

	decoded, _ := scratch.Body(m)
	return decoded
}

// messagePackCell converts only what a row shows, unless it has to find the match of a search.
func (l *Layout) messagePackCell(body []byte) (text []byte, from, to int) {
	if !l.decodesBody {
		return query.MessagePackAsJSON(body, 2*maxExcerptBytes), 0, 0
	}

	text = query.MessagePackAsJSON(body, query.MaxBodyLayerBytes)
	from, to = l.highlighter.InBody(text)
	return text, from, to
}

// isEnvelope reports whether the body is MassTransit's envelope, which begins with ids and addresses.
func isEnvelope(m archive.Message) bool {
	shown := m.Unwrapped()
	contentType, _, _ := shown.Property(wire.FlagOf("content_type"))
	return bytes.Contains(contentType, []byte("vnd.masstransit+json"))
}

// withoutPreamble skips a byte order mark, an XML declaration and an envelope.
func withoutPreamble(m archive.Message, body []byte) []byte {
	body = bytes.TrimPrefix(body, []byte("\ufeff"))
	start := body[:min(len(body), maxEnvelopeBytes)]

	if bytes.HasPrefix(start, []byte("<?xml")) {
		_, document, _ := bytes.Cut(start, []byte("?>"))
		return bytes.TrimSpace(document)
	}
	if !isEnvelope(m) {
		return body
	}

	_, rest, found := bytes.Cut(start, []byte(`"message":`))
	if !found {
		return body
	}

	var message json.RawMessage
	if json.NewDecoder(bytes.NewReader(rest)).Decode(&message) != nil {
		return bytes.TrimSpace(rest) // it is long, or truncated
	}
	return message
}

func startsWithText(body []byte) bool {
	return isMostlyText(body) && utf8.Valid(body[:runeStart(body, maxExcerptBytes)])
}

// isMostlyText lets a quarter of the start be other than UTF-8, as the letters of Latin-1 are.
func isMostlyText(body []byte) bool {
	start := body[:runeStart(body, maxExcerptBytes)]
	isBinary := func(r rune) bool { return r < ' ' && !unicode.IsSpace(r) }
	return len(start) > 0 && !bytes.ContainsFunc(start, isBinary) && (utf8.Valid(start) || 4*len(bytes.ToValidUTF8(start, nil)) >= 3*len(start))
}

// oneLine replaces each line break and its indentation with a space.
func oneLine(text string) string {
	if !strings.Contains(text, "\n") {
		return text
	}

	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	for i := 1; i < len(lines); i++ {
		lines[i] = strings.TrimLeft(lines[i], " \t")
	}
	return strings.Join(lines, " ")
}
