package body

import (
	"bytes"
	"unicode"
	"unicode/utf8"
)

// HeaderUnpacker opens header values that are text in base64, gzip or zlib, and reuses its buffers. The zero value is
// ready. It leaves zstd alone, whose window would take megabytes for a value of a few bytes.
type HeaderUnpacker struct {
	// Produced counts the bytes of all layers so far, including those that were no text.
	Produced int

	unwrapper *unwrapper // made for the first packed value
}

// MayBePacked looks only at the first bytes.
func (*HeaderUnpacker) MayBePacked(value []byte) bool {
	if compression(value) != "" {
		return true
	}
	if len(value) < shortestBase64 {
		return false
	}

	// Most ids have no capitals, and base64 of text has one in nearly every four characters.
	start := value[:shortestBase64]
	return isBase64(start, true) && bytes.ContainsFunc(start, unicode.IsUpper)
}

func compression(b []byte) string {
	switch {
	case bytes.HasPrefix(b, []byte(gzipMagic)):
		return formatGzip
	case hasUsualZlibHeader(b):
		return formatDeflate
	}
	return ""
}

// Layers returns the layers of a value, the outermost first, or nil unless the last one holds text. They are valid until
// the next call.
func (h *HeaderUnpacker) Layers(value []byte) []Layer {
	if !h.MayBePacked(value) {
		return nil
	}
	if h.unwrapper == nil {
		h.unwrapper = new(unwrapper)
	}

	u := h.unwrapper
	layers := u.layers[:0]
	for len(layers) < MaxLayers {
		format := compression(value)
		if format == "" && isPackedBase64(value) {
			format = formatBase64
		}
		if format == "" {
			break
		}

		layers = append(layers, u.unpack(format, value, &u.buffers[len(layers)]))
		value = layers[len(layers)-1].Inside
		h.Produced += len(value)
	}

	// A text may be a token that only looks like base64.
	for last := len(layers) - 1; last >= 0; last-- {
		if text, ok := asText(layers[last].Inside, isWhole(layers[:last+1])); ok {
			layers[last].Inside = text
			return layers[:last+1]
		}
	}
	return nil
}

// isPackedBase64 is wider than the test for a body, because the result must also be text. A short sentence in base64 often
// has no digit, and a framework may have cut a long stack anywhere.
func isPackedBase64(b []byte) bool { return len(b) >= shortestBase64 && isBase64(b, true) }

// Text returns what the last of the Layers holds, or nil. whole is false if that is only the beginning.
func (h *HeaderUnpacker) Text(value []byte) (text []byte, whole bool) {
	layers := h.Layers(value)
	if layers == nil {
		return nil, false
	}
	return layers[len(layers)-1].Inside, isWhole(layers)
}

func isWhole(layers []Layer) bool {
	for _, layer := range layers {
		if layer.More || layer.Err != nil {
			return false
		}
	}
	return true
}

// asText accepts UTF-8 without control characters. It removes, in place, the colours that Ruby puts into an exception's
// text when the worker runs on a terminal.
func asText(b []byte, whole bool) (text []byte, ok bool) {
	for cut := 1; !whole && cut < utf8.UTFMax && len(b) > 0; cut++ { // it may end within a character
		if r, size := utf8.DecodeLastRune(b); r == utf8.RuneError && size == 1 {
			b = b[:len(b)-1]
		}
	}

	coloured := false
	for i, c := range b {
		if (c >= ' ' && c != '\x7f') || c == '\n' || c == '\r' || c == '\t' {
			continue
		}
		if colourLength(b[i:]) == 0 {
			return nil, false
		}
		coloured = true
	}
	if !utf8.Valid(b) {
		return nil, false
	}

	if coloured {
		b = withoutColours(b)
	}
	return b, len(bytes.TrimSpace(b)) > 0
}

// colourLength returns the length of the escape sequence, such as ESC [1;4m, with which b begins, or 0.
func colourLength(b []byte) int {
	parameters, opens := bytes.CutPrefix(b, []byte("\x1b["))
	if !opens {
		return 0
	}

	rest, closes := bytes.CutPrefix(bytes.TrimLeft(parameters, "0123456789;"), []byte("m"))
	if !closes {
		return 0
	}
	return len(b) - len(rest)
}

func withoutColours(b []byte) []byte {
	plain := b[:0]
	for len(b) > 0 {
		n := colourLength(b)
		if n == 0 {
			plain = append(plain, b[0])
			n = 1
		}
		b = b[n:]
	}
	return plain
}
