// Package body unwraps a message's body, turns it into UTF-8 text, and finds values in it if it is JSON.
package body

import (
	"bytes"
	"cmp"
	"math"
	"mime"
	"strings"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// Decoder reads one body after another, and reuses its buffers. The zero value is ready.
type Decoder struct {
	unwrapper unwrapper
	declared  declaration
	texts     [MaxLayers + 2]Text // of the layers, the content, and that as JSON
	unescaped []byte
	tokenizer

	// undecompressed is the last body without its base64, or nil if a compression was removed from it.
	undecompressed []byte
	inflated       bytes.Buffer // what was unpacked only to recognize raw deflate
	limited        bool

	asJSON    []byte // the last body that was MessagePack
	converted bool   // that is the last body
}

// tokenizer reads one JSON text.
type tokenizer struct {
	source   bytes.Buffer
	tokens   jsontext.Decoder
	quoted   []byte
	embedded *tokenizer // for JSON within a string
}

// Stored is a body as it is stored, with the properties that describe it.
type Stored struct {
	Text
	ContentEncoding, ContentType []byte
}

// Text is a body, or what a layer of it holds.
type Text struct {
	Bytes []byte
	// Whole is false if Bytes is only the beginning: the data is truncated, damaged or beyond a limit.
	Whole bool
}

// Decompress returns a body decompressed and as UTF-8, valid until d is used again. Base64 stays as it is.
func (d *Decoder) Decompress(b Stored) Text {
	texts, _ := d.decode(b, false)
	return texts[0]
}

// Texts returns the texts of a body, valid until d is given another. The last is the content of all layers, as
// UTF-8, or as JSON after a content that is MessagePack. Before them comes each text that was decoded as base64, which
// may be an id or a token that only looks like it. opaque is set if the message declares an encoding that was not undone,
// or begins with the signature of one, so that the texts say nothing about its content.
func (d *Decoder) Texts(b Stored) (texts []Text, opaque bool) {
	texts, opaque = d.decode(b, true)
	if opaque {
		return texts, true
	}

	content := texts[len(texts)-1]
	if converted, ok := d.AsJSON(content); ok {
		return append(texts, converted), false
	}
	if isBinaryMessagePack(d.declared.contentType, content.Bytes) && beginsWithExtension(content.Bytes) {
		d.converted = true
		d.limited = false
		return append(texts, Text{}), false // nothing is known of its JSON
	}
	return texts, false
}

// AsJSON converts the content of the last body, if that is MessagePack. The JSON of a damaged one is whole and ends early,
// as damaged JSON does. It is valid until d is given another body.
func (d *Decoder) AsJSON(content Text) (_ Text, ok bool) {
	if d.converted = ReadsAsJSON(d.declared.contentType, content.Bytes); !d.converted {
		return content, false
	}

	var limited bool
	d.asJSON, limited = AppendMessagePack(d.asJSON[:0], content.Bytes, math.MaxInt32) // at most six times the content
	d.limited = d.limited || (limited && content.Whole)
	return Text{d.asJSON, content.Whole && !limited}, true
}

// Converted reports whether the last of the last body's texts was made from MessagePack.
func (d *Decoder) Converted() bool { return d.converted }

// Limited reports whether the content of the last body is not whole only because of a limit: a part of the body is not
// stored, or it has more inside than is unpacked.
func (d *Decoder) Limited() bool { return d.limited }

// MayBeJSON reports whether a text that is not whole can be the beginning of JSON.
func (d *Decoder) MayBeJSON(text Text) bool {
	return len(bytes.TrimSpace(text.Bytes)) == 0 || d.isJSON(text)
}

func (d *Decoder) decode(b Stored, throughBase64 bool) (texts []Text, opaque bool) {
	if c := &d.declared; c.contentEncoding != string(b.ContentEncoding) || c.contentType != string(b.ContentType) {
		name, mediaType := string(b.ContentEncoding), string(b.ContentType)
		*c = declaration{name, mediaType, declaredCharset(name, mediaType), declaredCodings(name, mediaType), isCompressedType(mediaType)}
	}
	texts = d.texts[:0]
	d.converted = false
	text, left := b.Text, d.declared.codings
	undone := text // what the last layer held that accounts for a declared name
	layers := d.unwrapper.unwrap(b.Bytes, left, throughBase64)
	decompressed, damaged := false, false
	for _, layer := range layers {
		if layer.Format == formatBase64 {
			texts = append(texts, text)
		} else {
			decompressed = true
		}
		damaged = damaged || layer.isDamaged(text.Whole)
		text = Text{layer.Inside, text.Whole && !layer.More && layer.Err == nil}
		if layer.Format != formatBase64 || left.base64 {
			undone = text
		}
		left = left.without(layer.Format)
	}
	if len(layers) == MaxLayers && throughBase64 {
		_, wrapped := recognize(text.Bytes, left)
		text.Whole = text.Whole && !wrapped
	}
	// A known compression without a layer is harmless on text: a consumer has decompressed it and kept the property.
	if len(undone.Bytes) > 0 {
		opaque = left.unknown > 0 || left.base64 || (left.compressions > 0 && undone.Whole && !utf8.Valid(undone.Bytes))
	}
	opaque = opaque || hasUnsupportedSignature(text.Bytes)

	d.limited = !text.Whole && !damaged && !opaque

	d.undecompressed = text.Bytes
	if decompressed {
		d.undecompressed = nil
	}

	return append(texts, asUTF8(text, d.declared.charset)), opaque
}

// asUTF8 converts from a charset, which may be nil, unless a byte order mark names another.
func asUTF8(text Text, charset encoding.Encoding) Text {
	if charset == nil && !spelled.MayHaveMark(text.Bytes) {
		return text
	}

	converted, _, err := transform.Bytes(unicode.BOMOverride(cmp.Or(charset, encoding.Nop).NewDecoder()), text.Bytes)
	return Text{converted, text.Whole && err == nil}
}

// declaration caches what a pair of properties declares.
type declaration struct {
	contentEncoding, contentType string
	charset                      encoding.Encoding
	codings                      codings
	compressedType               bool
}

// declaredCharset reads the charset parameter of the content type, or else the content encoding, where Spring and
// Celery put it: "ISO-8859-1", "gzip:UTF-8" or "gzip, UTF-8".
func declaredCharset(contentEncoding, contentType string) encoding.Encoding {
	name := contentEncoding[strings.LastIndexAny(contentEncoding, ":,")+1:]
	if _, parameters, err := mime.ParseMediaType(contentType); err == nil && parameters["charset"] != "" {
		name = parameters["charset"]
	}
	found, err := htmlindex.Get(name)
	if err != nil || found == unicode.UTF8 || found == encoding.Replacement || strings.Contains(strings.ToLower(name), "ascii") {
		return nil
	}
	return found
}
