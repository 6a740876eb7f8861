package body

import (
	"bytes"
	"errors"
	"io"

	"github.com/go-json-experiment/json/jsontext"
)

// maxEscapeDepth is how many levels of JSON within strings are unescaped.
const maxEscapeDepth = 8

// EachForm calls visit, until it returns false, with each form in which a user may know a body: its texts, and
// then the last of them with JSON escapes replaced by their characters. Where strings hold JSON with escapes of
// its own, each level gives a further form. A form is valid during the call.
func (d *Decoder) EachForm(texts []Text, visit func(Text) (more bool)) {
	for _, text := range texts {
		if !visit(text) {
			return
		}
	}
	text := texts[len(texts)-1]
	if bytes.IndexByte(text.Bytes, '\\') >= 0 && d.isJSON(text) {
		d.eachUnescaped(text, visit)
	}
}

// EachUnescapedForm visits the further forms that EachForm gives a field which is JSON, or a string that holds JSON.
// Unlike EachForm, it may be called during Find.
func (d *Decoder) EachUnescapedForm(field []byte, visit func(Text) (more bool)) {
	if bytes.IndexByte(field, '\\') >= 0 && holdsJSON(field) {
		d.eachUnescaped(Text{field, true}, visit)
	}
}

func (d *Decoder) eachUnescaped(text Text, visit func(Text) (more bool)) {
	for depth, deeper := 1, true; deeper; depth++ {
		d.unescaped, deeper = appendUnescaped(d.unescaped[:0], text.Bytes, depth)
		last := depth == maxEscapeDepth
		if !visit(Text{d.unescaped, text.Whole && (!deeper || !last)}) || last {
			return
		}
	}
}

// isJSON also accepts the beginning of JSON, and several values in a row.
func (d *Decoder) isJSON(text Text) bool {
	d.begin(text.Bytes)
	if kind := d.tokens.PeekKind(); kind != '{' && kind != '[' && kind != '"' {
		return false
	}
	for {
		if _, err := d.tokens.ReadValue(); err != nil {
			return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
		}
	}
}

// holdsJSON reports whether the content of a string is a JSON object or array.
func holdsJSON(content []byte) bool {
	content = bytes.TrimLeft(content, " \t\r\n")
	return len(content) > 0 && (content[0] == '{' || content[0] == '[') &&
		jsontext.Value(content).IsValid(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

// appendUnescaped appends JSON with the escapes of depth levels replaced. deeper reports whether a further level
// has escapes.
func appendUnescaped(dst, text []byte, depth int) (_ []byte, deeper bool) {
	for {
		start := bytes.IndexByte(text, '"')
		if start < 0 {
			return append(dst, text...), deeper
		}
		end, closed := stringEnd(text, start)
		dst = append(dst, text[:start+1]...)
		at := len(dst)
		dst, _ = jsontext.AppendUnquote(dst, text[start:end]) // a truncated string gives what it has
		if content := dst[at:]; bytes.IndexByte(content, '\\') >= 0 && holdsJSON(content) {
			more := true
			if depth > 1 { // the next level is written after this one, and then takes its place
				dst, more = appendUnescaped(dst, content, depth-1)
				dst = append(dst[:at], dst[at+len(content):]...)
			}
			deeper = deeper || more
		}
		if closed {
			dst = append(dst, '"')
		}
		text = text[end:]
	}
}

// stringEnd returns the offset after the string whose opening quote is at start.
func stringEnd(text []byte, start int) (end int, closed bool) {
	for i := start + 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i + 1, true
		}
	}
	return len(text), false
}
