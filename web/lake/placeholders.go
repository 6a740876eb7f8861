package lake

import (
	"slices"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/redacted"
)

// redactedText is the value of a redacted header in the column headers.
const redactedText = "(redacted)"

// placeholders recovers redaction marks for rows that have no value in the column redacted, as in
// older files. The column headers tells which top-level headers were redacted. It is read only as
// far as the last row in which some value looks like a placeholder.
type placeholders struct {
	file         file
	group        int
	opened       bool
	keys, values *values // nil: the row group has no readable column headers
	row          int64   // the next one that keys and values will return
}

func (p *placeholders) open() {
	p.opened = true
	headers := p.file.column(colHeaders)
	if headers == nil || len(headers.Columns()) != 1 || len(headers.Columns()[0].Columns()) != 2 {
		return
	}
	for i, into := range []**values{&p.keys, &p.values} {
		if c := headers.Columns()[0].Columns()[i]; c.Leaf() && c.Type().Kind() == parquet.ByteArray {
			*into, _ = p.file.values(p.group, c) // the column is optional, so the file still opens
		}
	}
}

func (p *placeholders) close() {
	p.keys.close()
	p.values.close()
	p.keys, p.values = nil, nil
}

// spans returns what was redacted in a row of the group. Rows must be asked for in order.
func (p *placeholders) spans(row int64, payload []byte) []archive.Span {
	h := wire.ViewContentHeader(payload)
	if len(redacted.Headers(h, func([]byte) bool { return true })) == 0 {
		return nil
	}
	if !p.opened {
		p.open()
	}
	if p.keys == nil || p.values == nil {
		return nil
	}
	var keys, values []string
	for ; p.row <= row; p.row++ {
		var errKeys, errValues error
		keys, errKeys = p.keys.nextRow()
		values, errValues = p.values.nextRow()
		if errKeys != nil || errValues != nil || len(keys) != len(values) {
			p.close()
			return nil
		}
	}
	if !slices.Contains(values, redactedText) {
		return nil
	}
	names := make(map[string]bool)
	for i, key := range keys {
		names[string(octets(key))] = values[i] == redactedText
	}
	spans := redacted.Headers(h, func(name []byte) bool { return names[string(name)] })
	return append(spans, redacted.Properties(h, false)...)
}
