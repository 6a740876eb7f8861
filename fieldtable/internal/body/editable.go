package body

import (
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"github.com/tinylib/msgp/msgp"

	"github.com/headerglass/headerglass/fieldtable"
)

// Form says how the bytes of a body hold its members, for a caller that overwrites them in place.
type Form uint8

// The forms of a body.
const (
	// FormOther has no members, as far as is known: plain text, XML, an image.
	FormOther Form = iota
	FormJSON
	FormMessagePack
	// FormCompressed is a compression that Decoder undoes. It has a checksum, which any edit would break.
	FormCompressed
	// FormConcealed may have members that cannot be found in its bytes: it is damaged, or in another encoding.
	FormConcealed
)

const byteOrderMark = "\ufeff"

// FormOf returns the form of a body, and as much of its content as can be decoded. That is valid until d is used again.
func (d *Decoder) FormOf(b Stored, headers fieldtable.Table) (form Form, content []byte) {
	if d.isSoundJSON(b.Text) {
		return FormJSON, b.Bytes
	}
	if isSoundMessagePack(b) {
		return FormMessagePack, b.Bytes
	}

	texts, opaque := d.decode(b, true)
	content = texts[len(texts)-1].Bytes
	switch {
	case d.undecompressed == nil:
		return FormCompressed, content
	case opaque, d.IsStillCompressed(headers), mayBeJSONObject(b.ContentType, content), mayBeMessagePack(b.ContentType, content):
		return FormConcealed, content
	}
	return FormOther, content
}

// isSoundJSON reports whether a text is one JSON value in UTF-8, or the beginning of one if it is not whole.
func (d *Decoder) isSoundJSON(text Text) bool {
	d.begin(bytes.TrimPrefix(text.Bytes, []byte(byteOrderMark)))

	if err := d.tokens.SkipValue(); err != nil {
		return !text.Whole && errors.Is(err, io.ErrUnexpectedEOF)
	}
	_, err := d.tokens.ReadToken()
	return errors.Is(err, io.EOF) && utf8.Valid(text.Bytes)
}

// isSoundMessagePack has no limit on the size of an undeclared body, since its bytes show a value even where no filter
// reads it.
func isSoundMessagePack(b Stored) bool {
	if !isBinaryMessagePack(b.ContentType, b.Bytes) && !beginsWithContainer(b.Bytes) {
		return false
	}

	err := WalkMessagePack(b.Bytes, func(Packed) {})
	return !beginsWithExtension(b.Bytes) && (err == nil || (!b.Whole && errors.Is(err, msgp.ErrShortBytes)))
}

func beginsWithContainer(b []byte) bool {
	kind := msgp.NextType(b)
	return kind == msgp.MapType || kind == msgp.ArrayType
}

// mayBeJSONObject does not take a text such as "[ERROR] disk full" for damaged JSON.
func mayBeJSONObject(contentType, content []byte) bool {
	if bytes.EqualFold(syntaxOf(contentType), []byte("json")) {
		return true
	}

	content = bytes.TrimSpace(content)
	return len(content) > 0 && bytes.ContainsAny(content[:1], `{["`) && bytes.IndexByte(content, '{') >= 0
}

// mayBeMessagePack wants a name in an undeclared body, because PNG and pickle also begin like a map.
func mayBeMessagePack(contentType, content []byte) (may bool) {
	if isBinaryMessagePack(contentType, content) || (beginsWithExtension(content) && !utf8.Valid(content)) {
		return true
	}

	if beginsWithContainer(content) && !utf8.Valid(content) {
		err := WalkMessagePack(content, func(v Packed) { may = may || (v.IsKey && v.Text != nil) })
		may = may || errors.Is(err, errRecords)
	}
	return may
}
