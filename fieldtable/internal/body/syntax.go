package body

import (
	"bytes"
	"encoding/binary"
	"encoding/xml"
	"errors"
	"io"

	"github.com/go-json-experiment/json/jsontext"
)

// ParserFor returns the test of whether a decoded body has the syntax of a content type. It is nil unless that is
// JSON or XML.
func ParserFor(contentType []byte) func(text []byte) bool {
	switch syntax := syntaxOf(contentType); {
	case bytes.EqualFold(syntax, []byte("json")):
		return parsesAsJSON
	case bytes.EqualFold(syntax, []byte("xml")):
		return parsesAsXML
	}
	return nil
}

// syntaxOf returns the subtype of a content type, or its suffix after a +.
func syntaxOf(contentType []byte) []byte {
	mediaType, _, _ := bytes.Cut(contentType, []byte(";"))
	return bytes.TrimSpace(mediaType[bytes.LastIndexAny(mediaType, "/+")+1:])
}

// ParsesAsBatch reports whether a batch of Spring AMQP consists of bodies that parse, each after its length.
func ParsesAsBatch(batch []byte, parses func(text []byte) bool) bool {
	const lengthBytes = 4

	for len(batch) >= lengthBytes {
		length := uint64(binary.BigEndian.Uint32(batch))
		batch = batch[lengthBytes:]
		if length > uint64(len(batch)) || !parses(batch[:length]) {
			return false
		}
		batch = batch[length:]
	}
	return len(batch) == 0
}

func parsesAsJSON(text []byte) bool {
	return jsontext.Value(text).IsValid(jsontext.AllowDuplicateNames(true))
}

func parsesAsXML(text []byte) bool {
	tokens := xml.NewDecoder(bytes.NewReader(text))
	// Markup is ASCII in the charsets that a prolog names, so other characters need no conversion.
	tokens.CharsetReader = func(string, io.Reader) (io.Reader, error) {
		rest := text[min(tokens.InputOffset(), int64(len(text))):]
		tokens.CharsetReader = nil // a second prolog is an error
		return bytes.NewReader(bytes.ToValidUTF8(rest, []byte("x"))), nil
	}

	hasRoot := false
	for {
		token, err := tokens.Token()
		if err != nil {
			return hasRoot && errors.Is(err, io.EOF)
		}

		switch token.(type) {
		case xml.StartElement:
			hasRoot = true
		case xml.Directive: // it may define entities, which the decoder does not read
			tokens.Strict = false
		}
	}
}
