package lake

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// readAll are the rows of a file, and why it could not be read on.
func readAll(file []byte) (rows []Row, err error) {
	_, err = ReadExport(context.Background(), bytes.NewReader(file), int64(len(file)), ReadOptions{BodyLimit: 1 << 20}, func(r Row) error {
		rows = append(rows, r)
		return nil
	})
	return rows, err
}

// demo is an archive of the demo's traffic.
func demo(n int) *archive.Archive { return demoOf(n, 256<<20, 0) }

func demoOf(n int, most int64, bodies int) *archive.Archive {
	a := archive.New(archive.Config{MaxBytes: most, BodyLimit: bodies})
	w := a.Writer()
	g := traffic.New(1)
	for i := range n {
		m := g.Next()
		w.Begin(&wire.Delivery{
			Exchange: []byte(m.Exchange), RoutingKey: []byte(m.RoutingKey), Redelivered: m.Redelivered,
			Header: m.Header, BodySize: uint64(len(m.Body)),
		}, received.Add(time.Duration(i)*time.Millisecond))
		w.Body(m.Body)
		w.Commit()
	}
	return a
}

// What was written is read again, octet for octet, over several row groups.
func TestRoundTrip(t *testing.T) {
	n := testtier.Pick(1000, 20_000)
	a := demo(n)
	rows, err := readAll(written(t, a))
	if err != nil {
		t.Fatal(err)
	}
	i := 0
	for m := range a.Snapshot().Forward(0) {
		r := rows[i]
		if i++; !bytes.Equal(r.ContentHeader, m.Header().Payload()) || !bytes.Equal(r.Body, m.Body()) ||
			!bytes.Equal(r.Exchange, m.Exchange()) || !bytes.Equal(r.RoutingKey, m.RoutingKey()) ||
			r.Redelivered != m.Redelivered() || r.BodySize != m.BodySize() ||
			!r.Received.Equal(m.Received().Truncate(time.Microsecond)) {
			t.Fatalf("message %d came back as %+v", m.Seq(), r)
		}
	}
	if i != n || len(rows) != i {
		t.Errorf("%d rows of %d messages", len(rows), i)
	}
}

// other is a file as another program writes it: its columns in another order, some of its own.
type other struct {
	Body       []byte    `parquet:"body,optional"`
	Received   time.Time `parquet:"received,timestamp(nanosecond)"`
	Mine       string    `parquet:"mine,dict"`
	RoutingKey string    `parquet:"routing_key,optional,dict"`
	Nested     struct {
		Exchange int32 `parquet:"exchange"`
	} `parquet:"nested"`
	Exchange      *string `parquet:"exchange,optional"`
	ContentHeader []byte  `parquet:"content_header"`
	Redelivered   *bool   `parquet:"redelivered,optional"`
}

// delta is a file with the encodings of version 2.
type delta struct {
	Received      int64  `parquet:"received,delta,timestamp(millisecond)"`
	Exchange      string `parquet:"exchange,delta,optional"`
	RoutingKey    string `parquet:"routing_key,delta"`
	BodySize      int64  `parquet:"body_size,delta"`
	ContentHeader []byte `parquet:"content_header,delta"`
	Body          []byte `parquet:"body,delta"`
}

func write[T any](t testing.TB, rows []T, options ...parquet.WriterOption) []byte {
	t.Helper()
	var b bytes.Buffer
	w := parquet.NewGenericWriter[T](&b, options...)
	if _, err := w.Write(rows); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func others(n int) (rows []other, want []Row) {
	for i := range n {
		text, yes := fmt.Sprintf("key %d", i%7), i%3 == 0
		o := other{
			Received: received.Add(time.Duration(i)), Mine: text, RoutingKey: text,
			ContentHeader: []byte(strings.Repeat("h", i%50)),
		}
		r := Row{Received: o.Received, RoutingKey: []byte(text), ContentHeader: o.ContentHeader}
		if i%2 == 0 {
			o.Exchange, o.Redelivered, o.Body = &text, &yes, bytes.Repeat([]byte{byte(i)}, i%100+1)
			r.Exchange, r.Redelivered, r.Body = []byte(text), yes, o.Body
		}
		r.BodySize = uint64(len(r.Body))
		rows, want = append(rows, o), append(want, r)
	}
	return rows, want
}

func same(a, b Row) bool {
	return bytes.Equal(a.ContentHeader, b.ContentHeader) && bytes.Equal(a.Body, b.Body) &&
		bytes.Equal(a.Exchange, b.Exchange) && bytes.Equal(a.RoutingKey, b.RoutingKey) &&
		a.Redelivered == b.Redelivered && a.BodySize == b.BodySize && a.Received.Equal(b.Received)
}

func TestReadsWhatOthersWrite(t *testing.T) {
	rows, want := others(5000)
	for _, codec := range []compress.Codec{
		&parquet.Uncompressed, &parquet.Snappy, &parquet.Gzip, &parquet.Zstd, &parquet.Lz4Raw, &parquet.Brotli,
	} {
		for version := 1; version <= 2; version++ {
			t.Run(fmt.Sprintf("%s/%d", codec, version), func(t *testing.T) {
				file := write(t, rows, parquet.Compression(codec), parquet.DataPageVersion(version),
					parquet.PageBufferSize(4096), parquet.MaxRowsPerRowGroup(1500))
				got, err := readAll(file)
				if err != nil || len(got) != len(want) {
					t.Fatalf("%d rows, %v", len(got), err)
				}
				for i := range want {
					if !same(got[i], want[i]) {
						t.Fatalf("row %d is %+v, want %+v", i, got[i], want[i])
					}
				}
			})
		}
	}
}

func TestReadsDeltas(t *testing.T) {
	var rows []delta
	for i := range 3000 {
		rows = append(rows, delta{
			Received: received.UnixMilli() + int64(i*i%977) - int64(i),
			Exchange: strings.Repeat("e", i%3), RoutingKey: strings.Repeat("k", i%5), BodySize: int64(i%40) + 7,
			ContentHeader: bytes.Repeat([]byte{1}, i%33), Body: bytes.Repeat([]byte{2}, i%40),
		})
	}
	lengths := parquet.NewSchema("lengths", parquet.Group{
		"received":       parquet.Encoded(parquet.Timestamp(parquet.Millisecond), &parquet.DeltaBinaryPacked),
		"exchange":       parquet.Optional(parquet.Encoded(parquet.String(), &parquet.DeltaLengthByteArray)),
		"routing_key":    parquet.Encoded(parquet.String(), &parquet.DeltaLengthByteArray),
		"body_size":      parquet.Encoded(parquet.Int(64), &parquet.DeltaBinaryPacked),
		"content_header": parquet.Encoded(parquet.Leaf(parquet.ByteArrayType), &parquet.DeltaLengthByteArray),
		"body":           parquet.Encoded(parquet.Leaf(parquet.ByteArrayType), &parquet.DeltaLengthByteArray),
	})
	for _, file := range [][]byte{write(t, rows), write(t, rows, lengths)} { // the first has DELTA_BYTE_ARRAY
		got, err := readAll(file)
		if err != nil || len(got) != len(rows) {
			t.Fatalf("%d rows, %v", len(got), err)
		}
		for i, r := range rows {
			want := Row{
				Received: time.UnixMilli(r.Received), Exchange: []byte(r.Exchange), RoutingKey: []byte(r.RoutingKey),
				BodySize: uint64(r.BodySize), ContentHeader: r.ContentHeader, Body: r.Body,
			}
			if !same(got[i], want) {
				t.Fatalf("row %d is %+v, want %+v", i, got[i], want)
			}
		}
	}
}

func TestReadsPartitionsAndUpperCaseNames(t *testing.T) {
	type upper struct {
		Received time.Time `parquet:"RECEIVED,timestamp"`
		Header   []byte    `parquet:"CONTENT_HEADER"`
		Body     []byte    `parquet:"Body"`
	}
	file := write(t, []upper{{received.Truncate(time.Second), []byte("h"), []byte("b")}})
	want := Row{Received: received.Truncate(time.Second), RoutingKey: []byte("a/b"), Redelivered: true,
		ContentHeader: []byte("h"), Body: []byte("b"), BodySize: 1}
	var got []Row
	o := ReadOptions{Path: "exchange=__HIVE_DEFAULT_PARTITION__/ROUTING_KEY=a%2Fb/redelivered=true/0.parquet", BodyLimit: 10}
	_, err := ReadExport(t.Context(), bytes.NewReader(file), int64(len(file)), o, func(r Row) error { got = append(got, r); return nil })
	if err != nil || len(got) != 1 || !same(got[0], want) {
		t.Errorf("%+v, %v", got, err)
	}
}

// day is 2026-03-01 at 12 o'clock in the times that Spark writes: the nanoseconds of the day, and
// the day.
func TestJulianTimes(t *testing.T) {
	type row struct {
		Received      [12]byte `parquet:"received"`
		Exchange      string   `parquet:"exchange"`
		RoutingKey    string   `parquet:"routing_key"`
		ContentHeader []byte   `parquet:"content_header"`
		Body          []byte   `parquet:"body"`
	}
	// 43,200,000,000,000 ns are 0x274A48A78000; 2,461,101 days are 0x258DAD.
	var r Row
	err := takeReceived(&r, parquet.Int96Type, parquet.Int96Value(deprecated.Int96{0x48A78000, 0x274A, 0x258DAD}))
	got := r.Received
	if want := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC); err != nil || !got.Equal(want) {
		t.Errorf("%s, want %s", got, want)
	}
	if _, err := readAll(write(t, []row{{}})); err == nil || !strings.Contains(err.Error(), "received is of another type") {
		t.Errorf("%v", err)
	}
}

func TestSaysWhatIsWrong(t *testing.T) {
	type none struct {
		Received time.Time `parquet:"received,timestamp"`
		Exchange string    `parquet:"exchange"`
	}
	type bad struct {
		Received      string `parquet:"received"`
		Exchange      string `parquet:"exchange"`
		RoutingKey    string `parquet:"routing_key"`
		ContentHeader []byte `parquet:"content_header"`
		Body          []byte `parquet:"body"`
	}
	type null struct {
		Received      *time.Time `parquet:"received,optional,timestamp"`
		Exchange      string     `parquet:"exchange"`
		RoutingKey    string     `parquet:"routing_key"`
		ContentHeader []byte     `parquet:"content_header,optional"`
		Body          []byte     `parquet:"body"`
	}
	file := written(t, demo(3))
	for _, tt := range []struct {
		name string
		file []byte
		want string
	}{
		{"too short", file[:11], "has no Parquet footer"},
		{"cut off", file[:len(file)-100], "has no Parquet footer"},
		{"encrypted", append(bytes.Clone(file[:len(file)-4]), "PARE"...), "encrypted"},
		{"a footer that is longer than the file", append(bytes.Clone(file[:len(file)-8]), "\xff\xff\xff\x7fPAR1"...), "is damaged"},
		{"a column that is missing", write(t, []none{{}}), "the column routing_key is missing"},
		{"a column of another type", write(t, []bad{{}}), "the column received is of another type: its values must be times"},
		{"no time", write(t, []null{{ContentHeader: []byte{1}}}), "row 1: there is no time of receipt"},
		{"no content header", write(t, []null{{Received: &received}}), "row 1: there is no content_header"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := readAll(tt.file); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%v, want %q in it", err, tt.want)
			}
		})
	}
	boom := errors.New("enough")
	_, err := ReadExport(t.Context(), bytes.NewReader(file), int64(len(file)), ReadOptions{}, func(Row) error { return boom })
	if !errors.Is(err, boom) {
		t.Errorf("%v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := ReadExport(ctx, bytes.NewReader(file), int64(len(file)), ReadOptions{}, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}

// A claim allocates nothing: a page of a few bytes that says it has 127 MiB, or billions of values.
func TestClaimsAreRefused(t *testing.T) {
	for want, h := range map[error]format.PageHeader{
		nil:         {UncompressedPageSize: 100},
		errPage:     {UncompressedPageSize: 127 << 20},
		errPageSize: {DataPageHeader: thrift.New(format.DataPageHeader{NumValues: 1<<31 - 1})},
	} {
		h.CompressedPageSize = 20
		page, err := thrift.Marshal(new(thrift.CompactProtocol), &h)
		size := int64(len(page) + 20)
		if err == nil {
			_, err = checkPages(bytes.NewReader(append(page, make([]byte, 20)...)), size, &format.ColumnMetaData{TotalCompressedSize: size}, maxPage)
		}
		if !errors.Is(err, want) {
			t.Errorf("%v, want %v", err, want)
		}
	}
}

func TestAnUploadStaysWithinItsMemory(t *testing.T) {
	type plain struct {
		Received      time.Time `parquet:"received"`
		Exchange      string    `parquet:"exchange"`
		RoutingKey    string    `parquet:"routing_key"`
		ContentHeader []byte    `parquet:"content_header,plain,zstd"`
		Body          []byte    `parquet:"body,plain,zstd"`
	}
	type prefixed struct {
		Received      time.Time `parquet:"received"`
		Exchange      string    `parquet:"exchange"`
		RoutingKey    string    `parquet:"routing_key"`
		ContentHeader []byte    `parquet:"content_header,plain"`
		Body          []byte    `parquet:"body,delta"`
	}
	row := func(body int) plain { return plain{received, "", "", []byte("h"), make([]byte, body)} }
	for name, c := range map[string]struct {
		file []byte
		want error
	}{
		"small":          {write(t, []plain{row(1000)}), nil},
		"a large page":   {write(t, []plain{row(2 << 20)}), errMemory},
		"repeated bytes": {write(t, slices.Repeat([]prefixed{prefixed(row(4000))}, 1000), parquet.PageBufferSize(8<<20)), errMemory},
		"many rows":      {write(t, slices.Repeat([]plain{row(10_000)}, 2000)), errInflation},
	} {
		for memory, want := range map[int64]error{0: nil, 1 << 20: c.want} {
			_, err := ReadExport(t.Context(), bytes.NewReader(c.file), int64(len(c.file)), ReadOptions{Memory: memory}, func(Row) error { return nil })
			if !errors.Is(err, want) {
				t.Errorf("%s within %d: %v, want %v", name, memory, err, want)
			}
		}
	}
}

func TestPagesDecompressNoFurtherThanTheyClaim(t *testing.T) {
	for _, codec := range boundedCodecs() {
		bomb, err := codec.Encode(nil, make([]byte, 64<<20))
		if err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err = codec.Decode(make([]byte, 100), bomb)
		runtime.ReadMemStats(&after)
		if n := after.TotalAlloc - before.TotalAlloc; err == nil || n > 32<<20 {
			t.Errorf("%s: %d bytes, %v", codec, n, err)
		}
	}
}

// Whatever a file holds, reading it ends, and what is read does not depend on how often it is.
func FuzzRead(f *testing.F) {
	rows, _ := others(20)
	f.Add(written(f, demo(60)))
	for version := 1; version <= 2; version++ {
		f.Add(write(f, rows, parquet.Compression(&parquet.Snappy), parquet.DataPageVersion(version)))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		read := func() (rows []Row, text string) {
			stop := errors.New("enough")
			_, err := ReadExport(t.Context(), bytes.NewReader(file), int64(len(file)), ReadOptions{BodyLimit: 1 << 10}, func(r Row) error {
				if rows = append(rows, r); len(rows) == 1000 {
					return stop
				}
				return nil
			})
			return rows, fmt.Sprint(err)
		}
		once, err := read()
		twice, again := read()
		if !reflect.DeepEqual(once, twice) || err != again {
			t.Errorf("read twice: %v and %v", err, again)
		}
	})
}

func TestBulkWriterWritesTheSameRows(t *testing.T) {
	a := demo(testtier.Pick(1000, 60_000)) // the latter makes more row groups than workers
	var file bytes.Buffer
	w, err := NewBulkWriter(&file, "")
	for m := range a.Snapshot().Forward(0) {
		if err == nil {
			err = w.Write(m, nil)
		}
	}
	if err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	got, errGot := readAll(file.Bytes())
	want, errWant := readAll(written(t, a))
	if errGot != nil || errWant != nil || !slices.EqualFunc(got, want, same) {
		t.Errorf("%d rows, want %d: %v, %v", len(got), len(want), errGot, errWant)
	}
}
