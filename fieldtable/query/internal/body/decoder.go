// Package body turns a message's body into UTF-8 text, and finds values in it if it is JSON.
package body

import (
	"bytes"
	"io"
	"mime"
	"strings"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
)

// The limits are those with which the page shows a body.
const (
	maxUnpacked = 256 << 10
	maxLayers   = 4
	maxWindow   = 8 << 20
)

// Decoder reads one body after another, and reuses its buffers. The zero value is ready.
type Decoder struct {
	in       bytes.Reader
	layers   [2]bytes.Buffer // in turn, the input and the output of a decompressor
	gzip     gzip.Reader
	zlib     io.ReadCloser
	zstd     *zstd.Decoder
	declared declaration

	source bytes.Buffer
	tokens jsontext.Decoder
	quoted []byte
}

// Text returns a body decompressed and as UTF-8, valid until the next call. whole is false if it is only
// the beginning, because the compressed data is truncated, damaged or beyond the limit. opaque is set if
// the message declares an encoding that was not undone, so that text says nothing about its content.
func (d *Decoder) Text(raw, contentEncoding, contentType []byte) (text []byte, whole, opaque bool) {
	if c := &d.declared; c.contentEncoding != string(contentEncoding) || c.contentType != string(contentType) {
		name, mediaType := string(contentEncoding), string(contentType)
		*c = declaration{name, mediaType, declaredCharset(name, mediaType), declaredCodings(name, mediaType)}
	}
	text, whole = raw, true
	layer := 0
	deflated := len(contentEncoding) >= len("deflate") && bytes.EqualFold(contentEncoding[:len("deflate")], []byte("deflate"))
	for ; layer < maxLayers && whole; layer++ {
		r, compressed := d.decompressor(text, deflated && layer == 0)
		if !compressed {
			break
		}
		if r == nil {
			return nil, false, false
		}
		out := &d.layers[layer%2]
		out.Reset()
		_, err := out.ReadFrom(io.LimitReader(r, maxUnpacked+1))
		text, whole = out.Bytes()[:min(out.Len(), maxUnpacked)], err == nil && out.Len() <= maxUnpacked
	}
	// A layer that was recognized by its first bytes accounts for one name, even an unknown one. A known
	// compression without a layer is harmless on text: a consumer has decompressed it and kept the property.
	c := d.declared.codings
	if layer < c.compressions+c.unknown && len(text) > 0 {
		opaque = c.unknown > 0 || whole && !utf8.Valid(text)
	}
	if from := d.encodingOf(text); from != nil {
		converted, err := from.NewDecoder().Bytes(text)
		text, whole = converted, whole && err == nil
	}
	return bytes.TrimPrefix(text, []byte("\ufeff")), whole, opaque
}

// decompressor recognizes a format by its first bytes, since publishers name it in many ways or not at
// all. Only raw deflate has none, and must be declared. r is nil if the header is damaged.
func (d *Decoder) decompressor(b []byte, deflated bool) (r io.Reader, compressed bool) {
	var err error
	d.in.Reset(b)
	switch {
	case bytes.HasPrefix(b, []byte("\x1f\x8b\x08")):
		r, err = &d.gzip, d.gzip.Reset(&d.in)
	case bytes.HasPrefix(b, []byte("\x28\xb5\x2f\xfd")):
		if d.zstd == nil {
			d.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
				zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderMaxMemory(maxWindow))
		}
		if r = d.zstd; err == nil {
			err = d.zstd.Reset(&d.in)
		}
	case len(b) > 2 && b[0] == 0x78 && (b[1] == 0x01 || b[1] == 0x9c || b[1] == 0xda || deflated && b[1] == 0x5e):
		if used, ok := d.zlib.(zlib.Resetter); ok {
			err = used.Reset(&d.in, nil)
		} else {
			d.zlib, err = zlib.NewReader(&d.in)
		}
		r = d.zlib
	case deflated && len(b) > 0:
		r = flate.NewReader(&d.in)
	default:
		return nil, false
	}
	if err != nil {
		return nil, true
	}
	return r, true
}

// declaration caches what a pair of properties declares.
type declaration struct {
	contentEncoding, contentType string
	charset                      encoding.Encoding
	codings                      codings
}

// encodingOf returns the character encoding of text, or nil for UTF-8 and for none that is known.
func (d *Decoder) encodingOf(text []byte) encoding.Encoding {
	switch {
	case bytes.HasPrefix(text, []byte("\xff\xfe")), bytes.HasPrefix(text, []byte("\xfe\xff")):
		return unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM)
	case bytes.HasPrefix(text, []byte("\ufeff")):
		return nil
	}
	return d.declared.charset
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
