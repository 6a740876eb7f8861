package stamps

import (
	"bytes"
	"encoding/binary"
	"math/rand"
	"runtime"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func randomTable(r *rand.Rand) []byte {
	names := []string{"", "a", "b", "ab", "aa", DeliveryCount, SentTime}
	table := encode.Table(func(e *encode.Encoder) {
		for range r.Intn(80) {
			switch name := names[r.Intn(len(names))]; r.Intn(3) {
			case 0:
				e.Str(name, names[r.Intn(len(names))])
			case 1:
				e.Int64(name, r.Int63n(3))
			default:
				e.Nested(name, func(e *encode.Encoder) { e.Void(DeliveryCount) })
			}
		}
	})
	if r.Intn(3) == 0 {
		table[r.Intn(len(table))] = '?'
	}
	return table
}

func TestSortedEqualsSortingTheFields(t *testing.T) {
	r := rand.New(rand.NewSource(1)) // #nosec G404 -- seeded on purpose
	for range 5000 {
		table := randomTable(r)
		var want [][]byte
		damaged := false
		for f, err := range fieldtable.View(table, fieldtable.RabbitMQ()).All() {
			if damaged = err != nil; !damaged && !Named(f.Name) {
				want = append(want, table[f.Offset:f.End])
			}
		}
		slices.SortFunc(want, bytes.Compare)

		fields, _, damage := Walk{Dialect: fieldtable.RabbitMQ()}.Sorted(table)
		if got := slices.Collect(fields); !slices.EqualFunc(got, want, bytes.Equal) || (damage != nil) != damaged {
			t.Fatalf("%q: got %q, %v, want %q, damaged: %t", table, got, damage, want, damaged)
		}
	}
}

func TestSortedTakesFourBytesForAField(t *testing.T) {
	const fields = 1 << 20
	table := append(binary.BigEndian.AppendUint32(nil, 2*fields), bytes.Repeat([]byte{0, 'V'}, fields)...)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	sorted, _, _ := Walk{Dialect: fieldtable.RabbitMQ()}.Sorted(table)
	n := 0
	for range sorted {
		n++
	}
	runtime.ReadMemStats(&after)

	if took := after.TotalAlloc - before.TotalAlloc; n != fields || took > 5*fields {
		t.Errorf("got %d fields in %d bytes, want %d in at most %d", n, took, fields, 5*fields)
	}
}
