package web

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web/internal/pasted"
)

// ParseNotation is [ParseBytes] with an error for text in an unknown notation, and for an export or a capture.
func ParseNotation(file []byte) ([]byte, error) {
	data, _, err := pasted.FromFile(file)
	if isPlainJSON(data) {
		return nil, errors.New("the input is JSON, which has no wire types: a field table is expected as bytes, hex or base64, " +
			"such as the content_header_base64 of an export")
	}
	if pasted.IsCapture(data) {
		return nil, errors.New("the input is an export or a capture, not one table: read it with query or replay")
	}
	return data, err
}

// ParseBase64 reads standard or URL-safe base64, also if it is cut.
func ParseBase64(text []byte) ([]byte, error) {
	data, err := pasted.FromBase64(string(text))
	if err != nil {
		return nil, errors.New("the input is not base64")
	}
	return data, nil
}

// isPlainJSON reports whether data begins with a JSON object other than an exported message.
func isPlainJSON(data []byte) bool {
	var members map[string]json.RawMessage
	if json.NewDecoder(bytes.NewReader(data)).Decode(&members) != nil || !pasted.IsCapture(data) {
		return false
	}
	return members["content_header_base64"] == nil && members["payload"] == nil && members["Body"] == nil
}

// FindTable returns the field table in a frame, a content header or its properties, or adds the length that a table lacks. Other
// bytes are returned as they are.
func FindTable(data []byte, d *fieldtable.Dialect) ([]byte, error) { return pasted.Table(data, d) }
