package web

import (
	"errors"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web/internal/pasted"
)

// ParseNotation is [ParseBytes] with an error for text in an unknown notation, and for an export or a capture.
func ParseNotation(file []byte) ([]byte, error) {
	data, _, err := pasted.FromFile(file)
	if pasted.IsCapture(data) {
		return nil, errors.New("the input is an export or a capture, not one table: read it with query or replay")
	}
	return data, err
}

// FindTable returns the field table in a frame, a content header or its properties, or adds the length that a table lacks. Other
// bytes are returned as they are.
func FindTable(data []byte, d *fieldtable.Dialect) ([]byte, error) { return pasted.Table(data, d) }
