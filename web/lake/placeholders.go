package lake

import (
	"io"
	"slices"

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
	keys, values *mapColumn // nil: the row group has no readable column headers
	row          int64      // the next one that keys and values will return
}

func newPlaceholders(m *metadata, g group, r io.ReaderAt, size int64, u *unpacker) *placeholders {
	var columns []*mapColumn
	for _, l := range m.mapLeaves(colHeaders) {
		if l.at >= len(g.chunks) {
			break
		}
		if c, err := newColumn(l, g.chunks[l.at], r, size, u); err == nil {
			columns = append(columns, &mapColumn{column: c, unread: c.values})
		}
	}
	if len(columns) != 2 {
		return &placeholders{}
	}
	return &placeholders{keys: columns[0], values: columns[1]}
}

// spans returns what was redacted in a row of the group. Rows must be asked for in order.
func (p *placeholders) spans(row int64, payload []byte) []archive.Span {
	h := wire.ViewContentHeader(payload)
	if p.keys == nil || len(redacted.Headers(h, func([]byte) bool { return true })) == 0 {
		return nil
	}
	var keys, values [][]byte
	for ; p.row <= row; p.row++ {
		var errKeys, errValues error
		keys, errKeys = p.keys.nextRow(keys[:0])
		values, errValues = p.values.nextRow(values[:0])
		if errKeys != nil || errValues != nil || len(keys) != len(values) {
			p.keys, p.values = nil, nil // the column is optional, so the file still opens
			return nil
		}
	}
	if !slices.ContainsFunc(values, func(v []byte) bool { return string(v) == redactedText }) {
		return nil
	}
	names := make(map[string]bool)
	for i, key := range keys {
		names[string(octets(string(key)))] = string(values[i]) == redactedText
	}
	spans := redacted.Headers(h, func(name []byte) bool { return names[string(name)] })
	return append(spans, redacted.Properties(h, false)...)
}

// mapLeaves returns the key and value columns of a top-level map of text, or nil if there is none.
func (m *metadata) mapLeaves(name string) []leaf {
	top, ok := m.leaf(name)
	if !ok || top.children != 1 || top.repetition > 1 || top.index+3 >= len(m.schema) {
		return nil
	}
	if entries := m.schema[top.index+1]; entries.repetition != 2 || entries.children != 2 {
		return nil
	}
	var leaves []leaf
	for i, e := range m.schema[top.index+2:][:2] {
		if e.physical != physicalByteArray || e.children > 0 || e.repetition > 1 {
			return nil
		}
		around := uint32(1)
		if top.repetition == 1 {
			around++
		}
		leaves = append(leaves, leaf{element: e, at: top.at + i, around: around})
	}
	return leaves
}

// mapColumn reads the keys or the values of a map, a row at a time.
type mapColumn struct {
	*column
	unread int64 // entries of the column chunk
	// A row ends where the next one begins, so the first entry of that one has been read ahead.
	ahead    []byte
	hasAhead bool
}

// nextRow appends the entries of the next row. An empty or null map has one entry, nil.
func (c *mapColumn) nextRow(row [][]byte) ([][]byte, error) {
	if c.hasAhead {
		row, c.hasAhead = append(row, c.ahead), false
	}
	for c.unread > 0 {
		c.unread--
		v, err := c.next()
		if err != nil {
			return nil, err
		}
		repeated, err := c.repeats.next()
		if err != nil || len(row) > maxFields {
			return nil, errPage
		}
		if repeated == 0 && len(row) > 0 {
			c.ahead, c.hasAhead = v, true
			break
		}
		row = append(row, v)
	}
	return row, nil
}
