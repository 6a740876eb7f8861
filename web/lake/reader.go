package lake

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/redacted"
)

// Row is what a message is made again from. Its slices are not used again.
type Row struct {
	Received      time.Time
	Exchange      []byte
	RoutingKey    []byte
	Redelivered   bool
	BodySize      uint64 // octets, as delivered; Body may be only the beginning
	ContentHeader []byte // the payload of the frame
	Body          []byte
	// Removed is what redaction removed, as [archive.Writer.BeginRedacted] takes it.
	Removed []archive.Span
	Method  wire.Method // Deliver where the file does not say

	marked bool // the row has a value in the column redacted
}

// want is a column that is read.
type want struct {
	name string
	what string // that its values are
	may  bool   // be missing
	fits func(leaf) bool
}

// wants are the columns that are read, in the order of the fields of Row that take them.
func wants() []want {
	octets := func(l leaf) bool { return l.physical == physicalByteArray }
	return []want{
		{colReceived, "times", false, func(l leaf) bool {
			return l.physical == physicalInt64 && l.unit != noUnit || l.physical == physicalInt96
		}},
		{colExchange, "text", false, octets},
		{colRoutingKey, "text", false, octets},
		{colRedelivered, "true or false", true, func(l leaf) bool { return l.physical == physicalBoolean }},
		{colBodySize, "64-bit integers", true, func(l leaf) bool { return l.physical == physicalInt64 }},
		{colContentHeader, "bytes", false, octets},
		{colBody, "bytes", false, octets},
		{colRedacted, "text", true, octets},
		{colMethod, "text", true, octets},
	}
}

// rowsBetween is after how many rows the context is asked.
const rowsBetween = 1024

// Read calls each for every row of a file, in order. bodyLimit is how long a body may be. The error
// is that of ctx or of each, or one plain line that says what is wrong with the file.
func Read(ctx context.Context, r io.ReaderAt, size int64, bodyLimit int, each func(Row) error) error {
	m, err := readMetadata(r, size)
	if err != nil {
		return err
	}
	var leaves []leaf
	var there []want
	for _, w := range wants() {
		l, ok := m.leaf(w.name)
		added := w.name == colRedacted || w.name == colMethod // older files may use the name otherwise
		switch {
		case !ok && w.may, ok && added && (l.children > 0 || l.repetition > 1 || !w.fits(l)):
			continue
		case !ok:
			return fmt.Errorf("the column %s is missing: messages are rebuilt from received, exchange, routing_key, "+
				"content_header and body", w.name)
		case l.children > 0 || l.repetition > 1 || !w.fits(l):
			return fmt.Errorf("the column %s is of another type: its values must be %s", w.name, w.what)
		}
		leaves, there = append(leaves, l), append(there, w)
	}
	u := &unpacker{most: maxPage + max(bodyLimit, 0)}
	defer u.close()
	done, left := int64(0), size*maxInflation
	for _, g := range m.groups {
		columns := make([]*column, len(leaves))
		for i, l := range leaves {
			if l.at >= len(g.chunks) {
				return errMetadata
			}
			if columns[i], err = newColumn(l, g.chunks[l.at], r, size, u); err != nil {
				return err
			}
		}
		unmarked := newPlaceholders(&m, g, r, size, u)
		for i := range g.rows {
			if done%rowsBetween == 0 && ctx.Err() != nil {
				return ctx.Err()
			}
			done++
			row, err := next(columns, there)
			if err != nil {
				return fmt.Errorf("row %d: %w", done, err)
			}
			left -= int64(len(row.ContentHeader) + len(row.Body) + len(row.Exchange) + len(row.RoutingKey) + 1)
			if left < 0 {
				return errInflation
			}
			if !row.marked {
				row.Removed = unmarked.spans(i, row.ContentHeader)
			}
			if err := each(row); err != nil {
				return fmt.Errorf("row %d: %w", done, err)
			}
		}
	}
	return nil
}

var (
	errInflation = errors.New("the rows decompress to an implausible size")

	errNoHeader = errors.New("there is no content_header")
	errNoTime   = errors.New("there is no time of receipt")
)

// next reads a row.
func next(columns []*column, there []want) (r Row, err error) {
	r.BodySize = math.MaxUint64
	for i, c := range columns {
		v, err := c.next()
		if err != nil {
			return r, fmt.Errorf("the column %s %w", c.name, err)
		}
		switch there[i].name {
		case colReceived:
			if v == nil {
				return r, errNoTime
			}
			r.Received = c.time(v)
		case colExchange:
			r.Exchange = octets(string(v))
		case colRoutingKey:
			r.RoutingKey = octets(string(v))
		case colRedelivered:
			r.Redelivered = v != nil && v[0] == 1
		case colBodySize:
			if v != nil {
				r.BodySize = binary.LittleEndian.Uint64(v)
			}
		case colContentHeader:
			if v == nil {
				return r, errNoHeader
			}
			r.ContentHeader = v
		case colBody:
			r.Body = v
		case colMethod:
			r.Method = wire.MethodByName(string(v))
		case colRedacted:
			r.Removed, r.marked = redacted.Marks(v).Spans(r.ContentHeader), v != nil
		}
	}
	if r.BodySize > math.MaxInt64 { // it is not there
		r.BodySize = 0
		if h := wire.ViewContentHeader(r.ContentHeader); h.ClassID() == wire.ClassBasic {
			r.BodySize = min(h.BodySize(), math.MaxInt64)
		}
	}
	r.BodySize = max(r.BodySize, uint64(len(r.Body)))
	return r, nil
}

// julian is the day of 1970-01-01 in the count that INT96 begins with.
const julian = 2440588

// time reads a time.
func (c *column) time(v []byte) time.Time {
	if c.physical == physicalInt96 { // nanoseconds of the day, and the day
		n := int64(binary.LittleEndian.Uint64(v))
		days := int64(binary.LittleEndian.Uint32(v[8:])) - julian
		return time.Unix(days*86400, 0).Add(time.Duration(n)).UTC()
	}
	n := int64(binary.LittleEndian.Uint64(v))
	switch c.unit {
	case millis:
		return time.UnixMilli(n).UTC()
	case nanos:
		return time.Unix(0, n).UTC()
	}
	return time.UnixMicro(n).UTC()
}
