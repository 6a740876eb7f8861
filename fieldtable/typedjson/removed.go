package typedjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Removed returns what redaction removed from the message, as [archive.Writer.BeginRedacted] takes
// it. It returns an error if the member "redacted" does not fit the content header, because the
// placeholders would then pass for values.
func (m *Message) Removed() ([]archive.Span, error) {
	if len(m.Redacted) == 0 || string(m.Redacted) == "null" || string(m.Redacted) == "false" {
		return nil, nil
	}
	var marks struct {
		Headers    []struct{ Offset, End int }
		Properties []string
		Body       bool
		BodyValues bool `json:"body_values"`
	}
	if err := json.Unmarshal(m.Redacted, &marks); err != nil {
		return nil, errors.New(`"redacted" is not valid: it must list the headers and properties that were removed`)
	}
	var spans []archive.Span
	h := wire.ViewContentHeader(m.ContentHeader)
	table, _ := h.HeaderTable()
	base := h.HeaderTableOffset()
	for _, r := range marks.Headers {
		if r.Offset < 0 || r.Offset >= r.End || r.End > len(table) {
			return nil, fmt.Errorf(`"redacted" names bytes %d to %d, which are not in the header table`,
				r.Offset, r.End)
		}
		spans = append(spans, archive.Span{From: base + r.Offset, To: base + r.End})
	}
	for _, name := range marks.Properties {
		p, ok := h.Property(name)
		if !ok {
			return nil, fmt.Errorf(`"redacted" names the property %q, which the message does not have`, name)
		}
		spans = append(spans, archive.Span{From: p.End - len(p.Raw), To: p.End})
	}
	spans = append(spans, afterDamage(h)...)
	if marks.Body {
		spans = append(spans, archive.BodySpan())
	}
	if marks.BodyValues {
		spans = append(spans, archive.BodyValuesSpan())
	}
	return spans, nil
}

// afterDamage returns the bytes after damage in the property list if redaction has overwritten
// them. The JSON form has no name for them.
func afterDamage(h wire.ContentHeader) []archive.Span {
	damage, ok := errors.AsType[*wire.PropertyError](h.Valid())
	if !ok {
		return nil
	}
	from := damage.Offset
	if errors.Is(damage.Err, wire.ErrPropertyTruncated) {
		switch wire.FormOf(damage.Name) {
		case wire.FormTable:
			return nil // listed under "headers"
		case wire.FormShortStr:
			from++ // its length stays
		}
	}
	if from >= len(h.Payload()) || len(bytes.Trim(h.Payload()[from:], "*")) > 0 {
		return nil
	}
	return []archive.Span{{From: from, To: len(h.Payload())}}
}
