package body

import (
	"mime"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
)

// codings counts the transformations that a message declares for its body.
type codings struct {
	compressions int // in a format that Decoder reads
	unknown      int
	deflate      bool // one of the compressions
	base64       bool
}

// without returns what is left to undo after a layer. A compression that was recognized by its first bytes
// accounts for one name, even an unknown one. Base64 accounts only for its own, as it also carries ciphertext.
func (c codings) without(format string) codings {
	switch {
	case format == formatBase64:
		c.base64 = false
	case c.compressions > 0:
		c.compressions--
		c.deflate = c.deflate && format != formatDeflate && c.compressions > 0
	case c.unknown > 0:
		c.unknown--
	}
	return c
}

// declaredCodings reads content_encoding and the charset of content_type.
//
// AMQP defines content_encoding as HTTP does, but publishers also put a charset there ("utf-8", "gzip:UTF-8"),
// a transfer encoding of MIME ("binary", "7bit") or, by mistake, a media type. None of those hides the text.
// Any other name may stand for a compression or a cipher.
func declaredCodings(contentEncoding, contentType string) (c codings) {
	for contentEncoding != "" {
		end := strings.IndexAny(contentEncoding, ":,;")
		if end < 0 {
			end = len(contentEncoding)
		}
		c.add(contentEncoding[:end])
		contentEncoding = contentEncoding[min(end+1, len(contentEncoding)):]
	}
	if strings.Contains(contentType, ";") {
		if _, parameters, err := mime.ParseMediaType(contentType); err == nil {
			c.add(parameters["charset"])
		}
	}
	return c
}

func (c *codings) add(name string) {
	name = strings.TrimPrefix(strings.ToLower(strings.TrimSpace(name)), "charset=")
	switch strings.TrimPrefix(strings.TrimPrefix(name, "application/"), "x-") {
	case formatDeflate:
		c.compressions++
		c.deflate = true
	case formatGzip, "zlib", formatZstd:
		c.compressions++
	case formatBase64, "base64url":
		c.base64 = true
	case "", "identity", "none", "null", "binary", "7bit", "8bit", "raw", "plain", "text", "string", "json", "xml", "octet-stream", "utf-8":
	default:
		if !isCharset(name) && !isTextType(name) {
			c.unknown++
		}
	}
}

func isTextType(name string) bool {
	return strings.HasPrefix(name, "text/") || strings.HasSuffix(name, "+json") || strings.HasSuffix(name, "+xml")
}

// isCharset reports whether Decoder converts from this charset, or reads at least its ASCII as it is.
func isCharset(name string) bool {
	if found, err := htmlindex.Get(name); err == nil {
		return found != encoding.Replacement
	}
	// Python, Java and .NET have spellings of their own: "latin-1", "ISO8859_1", "Unicode (UTF-8)".
	bare := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, name)
	switch bare {
	case "ascii", "usascii", "utf8", "utf8sig", "utf8bom", "utf8mb4", "unicodeutf8", "cp437", "ibm437", "cp850", "ibm850":
		return true
	}
	return slices.ContainsFunc([]string{"latin", "iso8859", "windows125", "cp125"}, func(family string) bool {
		return strings.HasPrefix(bare, family)
	})
}
