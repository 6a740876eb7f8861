package query

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestSearch(t *testing.T) {
	body := []byte(`{"id":70,"status":"failed","city":"K\u00f6ln"}`)
	a := archive.New(archive.Config{})
	appendWithBody(a.Writer(), &testMessage{bodySize: uint64(len(body)), received: testTime, table: encode.Table(func(e *encode.Encoder) {
		e.Str("trace", "boom\n\tat shop.Pay")
		e.Timestamp("at", 1796115600)
		e.Void("eta")
		e.Bytes("raw", []byte{0xde, 0xad, 0xbe, 0xef})
		e.Nested("death", func(e *encode.Encoder) {
			e.Int64("count", 3)
			e.Str("reason", "rejected")
		})
	})}, body)

	for m := range a.Snapshot().Forward(0) {
		checkVerdicts(t, m, []verdictCase{
			{searchFor(`"Status": "failed",`), Yes},
			{searchFor(`"id": 7,`), No},
			{searchFor(`"status": "fail ed"`), No},
			{searchFor(`"city": "KÖLN"`), Yes},
			{searchFor(`boom\n\tat shop`), Yes},
			{searchFor(`boomat shop`), No},
			{searchFor(`…ject…`), Yes},
			{searchFor(`"rejected"`), Yes},
			{searchFor(`{count: 3, reason: rejected}`), Yes},
			{searchFor(`count: 4`), No},
			{searchFor(`"count": 3,`), Yes},
			{searchFor(`"reason": "rejected",`), Yes},
			{searchFor("\"death\": {\n  \"count\": 3,\n  \"reason\": \"rejected\"\n}"), Yes},
			{searchFor(`"eta": null`), Yes},
			{searchFor(`"count": 33,`), No},
			{searchFor(`"reason": "reject",`), No},
			{searchFor(`de ad be ef`), Yes},
			{searchFor(`2026-12-01 09:00:00 UTC`), Yes},
			{searchFor(`2026-12-01 06:00:00 UTC-03`), Yes},
			{searchFor(`2026-12-01 09:00:01`), No},
			{searchFor(fmt.Sprintf("%08x", crc32.ChecksumIEEE(body))), Yes},
			{searchFor("null"), Yes},
			{"NOT search(failed)", No},
			{"search(failed, '2999-01-01T00:00:00Z')", No},
			{"search(boom, '2999-01-01T00:00:00Z')", Yes},
			{"search(failed, '2001-01-01T00:00:00Z')", Yes},
		})
	}
}

func TestSearch_ANumericPropertyMatchesOnlyAsAWhole(t *testing.T) {
	for _, stamp := range []uint64{1796115600, 1796115600123} {
		a := archive.New(archive.Config{})
		appendWithBody(a.Writer(), &testMessage{props: []wire.Property{
			{Name: "priority", Raw: []byte{25}}, {Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, stamp)},
		}}, nil)

		for m := range a.Snapshot().Forward(0) {
			checkVerdicts(t, m, []verdictCase{
				{searchFor("17"), No},
				{searchFor("5"), No},
				{searchFor("25"), Yes},
				{searchFor(fmt.Sprint(stamp)), Yes},
				{searchFor("2026-12-01 09:00:00 UTC"), Yes},
			})
		}
	}
}

func TestSearch_FindsAMessagePackFloatAsJSONWritesIt(t *testing.T) {
	body := binary.BigEndian.AppendUint64([]byte("\x81\xa3sum\xcb"), math.Float64bits(5000000001))
	a := archive.New(archive.Config{})
	appendWithBody(a.Writer(), &testMessage{bodySize: uint64(len(body))}, body)

	for m := range a.Snapshot().Forward(0) {
		checkVerdicts(t, m, []verdictCase{{searchFor(`"sum": 5000000001`), Yes}})
	}
}

func TestSearch_WithATimeDependsOnTheReading(t *testing.T) {
	q, err := Compile("search(a, '2026-01-01T00:00:00Z')")
	if err != nil || !slices.Equal(q.Properties(), []string{"$received"}) {
		t.Errorf("got %v, %v; want the property $received", q, err)
	}
}
