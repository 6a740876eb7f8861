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
}

// declaredCodings reads content_encoding and the charset of content_type.
//
// AMQP defines content_encoding as HTTP does, but publishers also put a charset there ("utf-8", "gzip:UTF-8"),
// a transfer encoding of MIME ("binary", "7bit") or, by mistake, a media type. None of those hides the text.
// Any other name may stand for a compression or a cipher.
func declaredCodings(contentEncoding, contentType string) (c codings) {
	names := strings.FieldsFunc(contentEncoding, func(r rune) bool { return r == ':' || r == ',' || r == ';' })
	if _, parameters, err := mime.ParseMediaType(contentType); err == nil {
		names = append(names, parameters["charset"])
	}
	for _, name := range names {
		name = strings.TrimPrefix(strings.ToLower(strings.TrimSpace(name)), "charset=")
		switch strings.TrimPrefix(strings.TrimPrefix(name, "application/"), "x-") {
		case "gzip", "deflate", "zlib", "zstd":
			c.compressions++
		case "", "identity", "none", "null", "binary", "7bit", "8bit", "raw", "plain", "text", "string", "json", "xml", "octet-stream":
		default:
			if !isCharset(name) && !isTextType(name) {
				c.unknown++
			}
		}
	}
	return c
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
