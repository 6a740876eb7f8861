package lake

import (
	"bytes"
	"maps"
	"math"
	"slices"
	"testing"
	"testing/quick"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

var received = time.Date(2026, 3, 1, 12, 0, 0, 123456789, time.UTC)

// stored is an archive with these messages; of a body there is what is given, whatever it declares.
func stored(bodies string, deliveries ...wire.Delivery) *archive.Archive {
	a := archive.New(archive.Config{Origin: archive.Origin{Source: "orders"}})
	w := a.Writer()
	for _, d := range deliveries {
		w.Begin(&d, received)
		w.Body([]byte(bodies))
		w.Commit()
	}
	return a
}

// written is a file of everything in an archive.
func written(t testing.TB, a *archive.Archive) []byte {
	t.Helper()
	var b bytes.Buffer
	w, err := NewWriter(&b, nil, "a test")
	if err != nil {
		t.Fatal(err)
	}
	for m := range a.Snapshot().Forward(0) {
		if err := w.Write(m); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestColumns(t *testing.T) {
	want := []string{
		"source", "seq", "received", "exchange", "routing_key", "redelivered",
		"content_type", "content_encoding", "delivery_mode", "priority", "correlation_id", "reply_to", "expiration",
		"message_id", "timestamp", "type", "user_id", "app_id", "cluster_id",
		"headers", "header_types", "damaged", "duplicates", "body_size", "body", "content_header",
	}
	var got []string
	for _, f := range parquet.SchemaOf(row{}).Fields() {
		got = append(got, f.Name())
	}
	if !slices.Equal(got, want) {
		t.Errorf("columns %q, want %q", got, want)
	}
}

// The header table of the test: tenant=acme, retries=3 (I), tenant=other, an empty table, a name
// that is no UTF-8.
const headerTable = "\x00\x00\x00\x38" +
	"\x06tenantS\x00\x00\x00\x04acme" + "\x07retriesI\x00\x00\x00\x03" + "\x06tenantS\x00\x00\x00\x05other" +
	"\x01tF\x00\x00\x00\x00" + "\x01\xffV"

func TestRow(t *testing.T) {
	header := wire.AppendContentHeaderPayload(nil, 5,
		wire.Property{Name: "content_type", Raw: []byte("text/plain")},
		wire.Property{Name: "headers", Raw: []byte(headerTable)},
		wire.Property{Name: "priority", Raw: []byte{9}},
		wire.Property{Name: "message_id", Raw: []byte("a\xff")},
		wire.Property{Name: "timestamp", Raw: []byte{0, 0, 0, 0, 0x69, 0, 0, 0}},
	)
	plain := wire.AppendContentHeaderPayload(nil, 5, wire.Property{Name: "headers", Raw: []byte("\x00\x00\x00\x00")},
		wire.Property{Name: "timestamp", Raw: []byte{0x7f, 0, 0, 0, 0, 0, 0, 0}})
	file := written(t, stored("hello",
		wire.Delivery{Exchange: []byte("e"), RoutingKey: []byte("k"), Redelivered: true, Header: header, BodySize: 5},
		wire.Delivery{RoutingKey: []byte("\xfe"), Header: plain, BodySize: math.MaxUint64},
		wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 5), BodySize: 5},
	))
	rows, err := parquet.Read[row](bytes.NewReader(file), int64(len(file)))
	if err != nil || len(rows) != 3 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	r := rows[0]
	if r.Source != "orders" || r.Seq != 1 || r.Received != received.UnixMicro() || r.Exchange != "e" || r.RoutingKey != "k" ||
		!r.Redelivered || *r.ContentType != "text/plain" || r.ContentEncoding != nil || *r.Priority != 9 ||
		*r.MessageID != "hex:61ff (not UTF-8)" || *r.Timestamp != 0x69000000*1e6 || r.DeliveryMode != nil ||
		!r.Duplicates || r.Damaged || r.BodySize != 5 || string(r.Body) != "hello" || !bytes.Equal(r.ContentHeader, header) {
		t.Errorf("%+v", r)
	}
	if want := map[string]string{
		"tenant": "acme", "retries": "3", "t": `{"fields":[],"error":null}`, "hex:ff (not UTF-8)": "void",
	}; !maps.Equal(r.Headers, want) {
		t.Errorf("headers %q, want %q", r.Headers, want)
	}
	if want := map[string]string{"tenant": "S", "retries": "I", "t": "F", "hex:ff (not UTF-8)": "V"}; !maps.Equal(r.HeaderTypes, want) {
		t.Errorf("types %q, want %q", r.HeaderTypes, want)
	}
	if r = rows[1]; r.RoutingKey != "hex:fe (not UTF-8)" || len(r.Headers) != 0 || r.Timestamp != nil || r.BodySize != math.MaxInt64 {
		t.Errorf("%+v", r)
	}
	if r = rows[2]; r.Headers != nil || r.HeaderTypes != nil {
		t.Errorf("headers without a table: %q, %q", r.Headers, r.HeaderTypes)
	}
}

func TestTextStandsForOctets(t *testing.T) {
	for _, tt := range []struct{ octets, text string }{
		{"", ""},
		{"grün", "grün"},
		{"\xff", "hex:ff (not UTF-8)"},
		{"hex:ff", "hex:ff"},
		{"hex:ff (not UTF-8)", "hex:6865783a666620286e6f74205554462d3829 (not UTF-8)"},
		{"hex:f (not UTF-8)", "hex:f (not UTF-8)"},
	} {
		t.Run(tt.octets, func(t *testing.T) {
			if got := string(appendText(nil, []byte(tt.octets))); got != tt.text {
				t.Errorf("%q is written %q, want %q", tt.octets, got, tt.text)
			}
		})
	}
	law := func(b []byte) bool {
		once := appendText(nil, b)
		twice := appendText(nil, once)
		return bytes.Equal(octets(string(once)), b) && bytes.Equal(octets(string(twice)), once)
	}
	if err := quick.Check(law, nil); err != nil {
		t.Error(err)
	}
}

func TestTags(t *testing.T) {
	for tag, want := range map[byte]string{'S': "S", 0: "0x00", ' ': "0x20", 0x7f: "0x7f", 0xc3: "0xc3"} {
		if got := string(appendTag(nil, tag)); got != want {
			t.Errorf("tag %#x is %q, want %q", tag, got, want)
		}
	}
}
