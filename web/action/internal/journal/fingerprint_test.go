package journal

import (
	"fmt"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// The values are those that release c38b438 has stored.
func TestFingerprintsKeepTheirValues(t *testing.T) {
	many := encode.Table(func(e *encode.Encoder) {
		e.Int64(stamps.DeliveryCount, 2)
		for i := range 100 {
			e.Str(fmt.Sprint("h", i*7%40), fmt.Sprint(-i))
		}
	})
	damaged := append([]byte{}, many...)
	damaged[len(damaged)-len("S1234-99")] = '?'

	for i, c := range []struct {
		table []byte
		want  string
	}{{nil, "008dd9503cc2662e85e2a109cee818d8"}, {many, "307460a224286b31a4576d00adc8fc1b"}, {damaged, "196333ce0e3d78edb608006d255376ca"}} {
		properties := []wire.Property{{Name: "type", Raw: []byte("order")}}
		if c.table != nil {
			properties = append([]wire.Property{{Name: "headers", Raw: c.table}}, properties...)
		}
		header := wire.AppendContentHeaderPayload(nil, 2, properties...)

		a := archive.New(archive.Config{})
		w := a.Writer()
		w.BeginRedacted(&wire.Delivery{Exchange: []byte("e"), RoutingKey: []byte("k"), Header: header, BodySize: 2}, time.Unix(1e9, 0), nil)
		w.Body([]byte("{}"))
		seq := w.Commit()
		m, err := a.Snapshot().Get(seq)
		if got := fmt.Sprintf("%x", FingerprintOf(m)); got != c.want || err != nil {
			t.Errorf("table %d: got %s, %v, want %s", i, got, err, c.want)
		}
	}
}
