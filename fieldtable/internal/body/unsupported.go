package body

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/printable"
)

// This file recognizes compressed data that Decoder does not unpack. Taken for the content, such data would pass
// NOT $body CONTAINS 'x' whatever it holds, and a delete would take it.
//
// A header's word is not enough: "compression: bzip2" may be about a file that a job makes, beside a body in
// Protocol Buffers. So the bytes decide wherever the format allows that.

// hasUnsupportedSignature reports whether b begins as only compressed data does, so that it needs no declaration.
func hasUnsupportedSignature(b []byte) bool {
	if len(b) == 0 {
		return false
	}

	switch b[0] {
	case 'B': // bzip2, with a digit for the size of its blocks
		return hasPrefix(b, "BZh") && len(b) > 4 && hasPrefix(b[4:], "1AY&SY")
	case 0xfd: // xz
		return hasPrefix(b, "\xfd7zXZ\x00")
	case 0x04: // a frame of LZ4
		return hasPrefix(b, "\x04\x22\x4d\x18")
	case 0xff: // a stream of Snappy
		return hasPrefix(b, "\xff\x06\x00\x00sNaPpY")
	}
	return false
}

func hasPrefix(b []byte, prefix string) bool { return bytes.HasPrefix(b, []byte(prefix)) }

// MayBeCompressed reports whether the last body is binary, and no compression was removed from it. It reads only the
// first bytes, so that most bodies need no look at their headers.
func (d *Decoder) MayBeCompressed() bool {
	const probedBytes = 256 // compressed data is not UTF-8 for that long

	return !isPlainText(d.undecompressed[:min(len(d.undecompressed), probedBytes)])
}

// isPlainText also looks for control characters, because a short block of Snappy or LZ4 is often valid UTF-8.
func isPlainText(b []byte) bool {
	const shortBlock = 64 // bytes

	for _, c := range b[:min(len(b), shortBlock)] {
		if c < ' ' && c != '\n' && c != '\r' && c != '\t' && c != '\x1b' {
			return false
		}
	}
	return utf8.Valid(b)
}

// isCompressionHeader reports whether a header of this name may describe the body's compression, as compression,
// x-compressed, Content-Encoding and rbs2-content-encoding do.
func isCompressionHeader(name []byte) bool {
	for i, c := range name {
		if c != 'c' && c != 'C' {
			continue
		}
		for _, word := range []string{"compress", "content-encoding", "content_encoding", "contentencoding"} {
			if len(name)-i >= len(word) && bytes.EqualFold(name[i:i+len(word)], []byte(word)) {
				return true
			}
		}
	}
	return false
}

// isCompressedByHeader reports whether the last body is still compressed, given a header that isCompressionHeader
// accepts. The header is harmless on text: a consumer has decompressed the body and kept it.
func (d *Decoder) isCompressedByHeader(name, value []byte) bool {
	if string(name) == "compression" && isCeleryCompression(string(value)) && !utf8.Valid(d.undecompressed) {
		return true
	}
	return d.isCompressedAs(string(value))
}

// IsStillCompressed reports whether a header or the content type declares a compression of the last body that was not
// undone. Some frameworks use a header, and leave the properties as they are for the content.
func (d *Decoder) IsStillCompressed(headers fieldtable.Table) bool {
	if !d.MayBeCompressed() {
		return false
	}
	if d.declared.compressedType && d.isCompressedAs(d.declared.contentType) {
		return true
	}

	for field, err := range headers.All() {
		if err == nil && isCompressionHeader(field.Name) && d.isCompressedByHeader(field.Name, HeaderText(field.Value)) {
			return true
		}
	}
	return false
}

// HeaderText returns a string, or a byte array that is printable.
func HeaderText(value fieldtable.Value) []byte {
	if text, ok := printable.Bytes(value); ok {
		return text
	}
	text, _ := value.Text()
	return text
}

func (d *Decoder) isCompressedAs(declared string) bool {
	b := d.undecompressed
	switch {
	case isPlainText(b):
		return false
	case namesUnmarkedFormat(declared), hasLZMAHeader(b):
		return true
	case hasPrefix(b, "PK\x03\x04"), hasPrefix(b, "7z\xbc\xaf"), hasPrefix(b, "LZIP"), hasPrefix(b, "\x1f\x9d"): // the last is .Z
		return true
	}

	// Raw deflate has no signature, but other data does not inflate.
	return d.unwrapper.confirms(d.unwrapper.unpack(formatDeflate, b, &d.inflated), b)
}

// isCeleryCompression reports whether the value of the header compression is a media type, such as application/x-bz2.
// Celery writes those, also for formats that an application has registered.
func isCeleryCompression(name string) bool {
	var c codings
	if strings.HasPrefix(name, "application/") {
		c.add(name)
	}
	return c.compressions+c.unknown > 0
}

// namesUnmarkedFormat reports whether a declaration names a format that its bytes need not reveal. Any binary body
// may then be in it.
func namesUnmarkedFormat(declared string) bool {
	return slices.ContainsFunc(wordsOf(declared), func(word string) bool {
		return slices.Contains([]string{"br", "brotli", "snappy", "s2", "lzo", "lzf", "lzfse", "lzma2"}, word) ||
			strings.HasPrefix(word, "lz4") // also Lz4Block and lz4hc
	})
}

// isCompressedType reports whether a content type is that of compressed data.
func isCompressedType(contentType string) bool {
	mediaType, _, _ := strings.Cut(contentType, ";")

	return namesUnmarkedFormat(mediaType) || slices.ContainsFunc(wordsOf(mediaType), func(word string) bool {
		return slices.Contains([]string{"deflate", "zlib", "gzip", "zip", "lzma", "lzip", "compress", "compressed"}, word)
	})
}

// wordsOf splits spellings such as COMPRESSION_SNAPPY and application/x-brotli.
func wordsOf(declared string) []string {
	return strings.FieldsFunc(strings.ToLower(declared), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// hasLZMAHeader recognizes the format .lzma: a byte of settings, the sizes of the dictionary and of the content, and
// a zero. Some libraries leave out the second size, and are known by the default settings.
func hasLZMAHeader(b []byte) bool {
	const (
		headerBytes  = 13
		settings     = 9 * 5 * 5
		largestKnown = 1 << 38 // as xz assumes
	)

	if hasPrefix(b, "\x5d\x00\x00") {
		return true
	}
	if len(b) <= headerBytes || b[0] >= settings || b[1] != 0 || b[headerBytes] != 0 {
		return false
	}

	size := binary.LittleEndian.Uint64(b[5:])
	return size == math.MaxUint64 || size < largestKnown
}
