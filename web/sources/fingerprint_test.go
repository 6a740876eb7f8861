package sources

import (
	"bytes"
	"encoding/binary"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

func storedWith(t *testing.T, table []byte) archive.Message {
	t.Helper()
	f := newFixture(t, 0)
	f.add("order", table)
	m, err := f.View().Resolve(t.Context(), Ref{Seq: 1})
	if err != nil {
		t.Fatal(err)
	}
	if stored, _ := m.HeaderTable(); !bytes.Equal(stored, table) {
		t.Fatalf("%d of the table's %d bytes are stored", len(stored), len(table))
	}
	return m
}

// Users save links with fingerprints.
func TestFingerprintIsStable(t *testing.T) {
	table := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "t1")
		e.Str("region", "eu")
	})
	if got := fingerprintOf(storedWith(t, table)); got != "e4ztsdsihz" {
		t.Errorf("the fingerprint is %s", got)
	}
}

func TestFingerprintOfManyHeaders(t *testing.T) {
	of := func(names []string) string {
		return fingerprintOf(storedWith(t, encode.Table(func(e *encode.Encoder) {
			for _, name := range names {
				e.Str(name, "")
			}
		})))
	}
	var names []string
	for i := range maxSortedHeaders {
		names = append(names, strconv.Itoa(i))
	}

	redelivered := append(slices.Sorted(slices.Values(names)), stamps.DeliveryCount)
	if of(names) != of(redelivered) {
		t.Error("the order of the headers or a stamp has changed the fingerprint")
	}
	for _, further := range [][]string{nil, {"x"}, {"x", "y"}} {
		if of(slices.Concat(names, further, []string{"a"})) == of(slices.Concat(names, further, []string{"b"})) {
			t.Errorf("the last of %d headers is not in the fingerprint", len(names)+len(further)+1)
		}
	}
}

// Each row of a list has a fingerprint, and the request budget does not count its memory.
func TestFingerprintOfAHugeTableTakesLittleMemory(t *testing.T) {
	const size = 8 << 20
	for name, fields := range map[string][]byte{
		"many fields": bytes.Repeat([]byte{0, 'V'}, size/2),
		"one value":   append(binary.BigEndian.AppendUint32([]byte{0, 'S'}, size-6), make([]byte, size-6)...),
	} {
		m := storedWith(t, append(binary.BigEndian.AppendUint32(nil, size), fields...))

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		fingerprintOf(m)
		runtime.ReadMemStats(&after)
		if took := after.TotalAlloc - before.TotalAlloc; took > size/4 {
			t.Errorf("%s: %d bytes were allocated", name, took)
		}
	}
}
