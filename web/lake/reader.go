package lake

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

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
	// ConsumerTag is empty, or marks a message that came from another tool's JSON or out of a trace.
	ConsumerTag string
	// Source is the name of the place that the message was read from; "" where the file does not say.
	Source string
	// Waited says that Received tells nothing about the message, which was in its queue before the reading began.
	Waited bool

	marked bool // the row has a value in the column redacted
}

// wanted is a column that is read.
type wanted struct {
	name     string
	what     string // its values must be
	required bool
	fits     func(parquet.Type) bool
	take     func(*Row, parquet.Type, parquet.Value) error

	column    *parquet.Column // nil: partition has the value for all rows
	partition parquet.Value
}

// slab makes many small copies with one allocation.
type slab []byte

func (s *slab) copyOf(b []byte) []byte {
	const slabBytes = 32 << 10

	if *s == nil || len(b) > cap(*s) {
		*s = make([]byte, 0, max(len(b), slabBytes))
	}
	kept := append(*s, b...)
	*s = kept[len(b):]
	return slices.Clip(kept)
}

func wantedColumns() []wanted {
	var kept slab
	kind := func(kinds ...parquet.Kind) func(parquet.Type) bool {
		return func(t parquet.Type) bool { return slices.Contains(kinds, t.Kind()) }
	}
	octetsOf := func(name, what string, required bool, set func(*Row, []byte)) wanted {
		return wanted{name: name, what: what, required: required, fits: kind(parquet.ByteArray),
			take: func(r *Row, _ parquet.Type, v parquet.Value) error {
				if !v.IsNull() {
					set(r, kept.copyOf(v.ByteArray()))
				} else if name == colContentHeader {
					return errNoHeader
				}
				return nil
			}}
	}
	return []wanted{
		{name: colReceived, what: "times", required: true, take: takeReceived,
			fits: func(t parquet.Type) bool { return t.Kind() == parquet.Int96 || timeUnit(t) != 0 }},
		octetsOf(colExchange, "text", true, func(r *Row, b []byte) { r.Exchange = octets(string(b)) }),
		octetsOf(colRoutingKey, "text", true, func(r *Row, b []byte) { r.RoutingKey = octets(string(b)) }),
		{name: colRedelivered, what: "true or false", fits: kind(parquet.Boolean),
			take: func(r *Row, _ parquet.Type, v parquet.Value) error {
				r.Redelivered = v.String() == "true" // text in the name of a partition
				return nil
			}},
		{name: colBodySize, what: "integers", fits: kind(parquet.Int64, parquet.Int32),
			take: func(r *Row, _ parquet.Type, v parquet.Value) error {
				if v.Kind() == parquet.Int64 && v.Int64() >= 0 {
					r.BodySize = v.Uint64()
				} else if n, err := strconv.ParseUint(v.String(), 10, 64); err == nil {
					r.BodySize = n
				}
				return nil
			}},
		octetsOf(colContentHeader, "bytes", true, func(r *Row, b []byte) { r.ContentHeader = b }),
		octetsOf(colBody, "bytes", true, func(r *Row, b []byte) { r.Body = b }),
		octetsOf(colRedacted, "text", false, func(r *Row, b []byte) {
			r.Removed, r.marked = redacted.Marks(b).Spans(r.ContentHeader), true
		}),
		octetsOf(colSource, "text", false, func(r *Row, b []byte) { r.Source = string(b) }),
		octetsOf(colMethod, "text", false, func(r *Row, b []byte) {
			r.Method, r.ConsumerTag = parseMethod(string(b))
		}),
	}
}

var (
	errInflation = errors.New("the rows decompress to an implausible size")

	errNoHeader = errors.New("there is no content_header")
	errNoTime   = errors.New("there is no time of receipt")
)

// uploadRounds is how many times ReadOptions.Memory all rows may have together. It bounds the time.
const uploadRounds = 16

// ReadOptions say how a file is read.
type ReadOptions struct {
	// Path may name columns that the file lacks, as directories such as exchange=orders.
	Path string
	// BodyLimit is how long a body may be, in bytes.
	BodyLimit int
	// Memory bounds the pages that are decoded at one time, in bytes, for a file that a server was sent.
	// With 0 only the size of each page is limited.
	Memory int64
	// FirstBodies, if positive, leaves the bodies of all later rows unread.
	FirstBodies int
}

// About is what a file says is in it. Both may be "".
type About struct {
	Text string
	// EmptySources is a JSON array of the exported sources that have no row.
	EmptySources string
}

// ReadExport is ReadWith, and also returns what the file says is in it.
func ReadExport(ctx context.Context, r io.ReaderAt, size int64, o ReadOptions, each func(Row) error) (about About, err error) {
	inLibrary := true
	defer func() {
		if !inLibrary {
			return
		}
		if cause := recover(); cause != nil { // the library trusts some of what a file says
			err = fmt.Errorf("the Parquet file is damaged: %v", cause)
		}
	}()
	f, err := openFile(r, size, o)
	if err != nil {
		return about, err
	}
	about.Text, _ = f.Lookup(aboutKey)
	about.EmptySources, _ = f.Lookup(emptySourcesKey)
	columns, err := f.findColumns(o.Path)
	if err != nil {
		return about, err
	}
	noTime := f.noTimeSpans()
	done, left := 0, size*maxInflation
	if o.Memory > 0 {
		left = min(left, o.Memory*uploadRounds)
	}
	for group := range f.RowGroups() {
		if o.Memory > 0 {
			f.room = new(o.Memory)
		}
		bodies := int64(math.MaxInt64)
		if o.FirstBodies > 0 {
			bodies = int64(o.FirstBodies - done)
		}
		for row, err := range f.rows(group, columns, bodies) {
			if done++; ctx.Err() != nil {
				return about, ctx.Err()
			}
			if left -= int64(len(row.ContentHeader) + len(row.Body) + len(row.Exchange) + len(row.RoutingKey) + len(row.Source) + 1); left < 0 {
				return about, errInflation
			}
			if err == nil {
				row.Waited = noTime.contains(row.Source, row.Received)
				inLibrary = false
				err = each(row)
				inLibrary = true
			}
			if err != nil {
				return about, fmt.Errorf("row %d: %w", done, err)
			}
		}
	}
	return about, nil
}

func (f file) findColumns(path string) (found []wanted, err error) {
	for _, w := range wantedColumns() {
		w.column = f.column(w.name)
		var inPath bool
		if w.name != colReceived && w.what != "bytes" {
			w.partition, inPath = partitionValue(path, w.name)
		}
		switch c := w.column; {
		case c == nil && inPath, c != nil && c.Leaf() && !c.Repeated() && (w.fits(c.Type()) || onlyNulls(c.Type())):
			found = append(found, w)
		case c == nil && w.required:
			return nil, fmt.Errorf("the column %s is missing: messages are rebuilt from received, exchange, routing_key, "+
				"content_header and body", w.name)
		case c != nil && w.name != colRedacted && w.name != colMethod && w.name != colSource: // older files may use these names otherwise
			return nil, fmt.Errorf("the column %s is of another type: its values must be %s", w.name, w.what)
		}
	}
	return found, nil
}

// onlyNulls reports the type that pandas gives a column without any value.
func onlyNulls(t parquet.Type) bool { return t.String() == "NULL" }

// partitionValue finds a directory NAME=VALUE in path, as Hive, Spark and DuckDB write them.
func partitionValue(path, name string) (v parquet.Value, ok bool) {
	for part := range strings.SplitSeq(filepath.ToSlash(filepath.Dir(path)), "/") {
		key, text, found := strings.Cut(part, "=")
		if !found || !strings.EqualFold(key, name) {
			continue
		}
		if unescaped, err := url.PathUnescape(text); err == nil {
			text = unescaped
		}
		if v, ok = parquet.ByteArrayValue([]byte(text)), true; text == "__HIVE_DEFAULT_PARTITION__" {
			v = parquet.NullValue()
		}
	}
	return v, ok
}

// rows yields the rows of a row group, of which the first so many have bodies. An error is the last thing that it yields.
func (f file) rows(group int, columns []wanted, bodies int64) iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		count := f.RowGroups()[group].NumRows()
		readers, unmarked := make([]*values, len(columns)), placeholders{file: f, group: group}
		defer func() {
			unmarked.close()
			for _, r := range readers {
				r.close()
			}
		}()
		for i, w := range columns {
			if count == 0 || w.column == nil || (w.name == colBody && bodies <= 0) {
				continue
			}
			var err error
			if readers[i], err = f.values(group, w.column); err != nil {
				yield(Row{}, fmt.Errorf("the column %s %w", w.name, err))
				return
			}
		}
		for i := range count {
			row, err := nextRow(columns, readers, i < bodies)
			if err == nil && !row.marked {
				row.Removed = unmarked.spans(i, row.ContentHeader)
			}
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

func nextRow(columns []wanted, readers []*values, withBody bool) (r Row, err error) {
	r.BodySize = math.MaxUint64
	for i := range columns {
		w := &columns[i]
		if !withBody && w.name == colBody {
			continue
		}
		v, t := w.partition, parquet.ByteArrayType
		if w.column != nil {
			if v, err = readers[i].next(); errors.Is(err, io.EOF) {
				return r, fmt.Errorf("the column %s ends before the rows do", w.name)
			} else if err != nil {
				return r, fmt.Errorf("the column %s cannot be read: %w", w.name, err)
			}
			t = w.column.Type()
		}
		if err := w.take(&r, t, v); err != nil {
			return r, err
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

// timeUnit returns what a column of timestamps counts, or 0 for another column.
func timeUnit(t parquet.Type) time.Duration {
	if logical := t.LogicalType(); logical != nil {
		if stamp, ok := logical.Value.(*format.TimestampType); ok {
			switch stamp.Unit.Value.(type) {
			case *format.MilliSeconds:
				return time.Millisecond
			case *format.MicroSeconds:
				return time.Microsecond
			case *format.NanoSeconds:
				return time.Nanosecond
			}
		}
	}
	return 0
}

func takeReceived(r *Row, t parquet.Type, v parquet.Value) error {
	const unixEpoch = 2440588 // as a Julian day
	switch {
	case v.IsNull():
		return errNoTime
	case v.Kind() == parquet.Int96: // Spark's: the nanoseconds of the day, and the day
		n := v.Int96()
		r.Received = time.Unix((int64(n[2])-unixEpoch)*86400, int64(n[1])<<32|int64(n[0])).UTC()
	default:
		unit := timeUnit(t)
		perSecond := int64(time.Second / unit)
		r.Received = time.Unix(v.Int64()/perSecond, v.Int64()%perSecond*int64(unit)).UTC()
	}
	return nil
}
