package opened

import (
	"slices"
	"strconv"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/views/address"
)

func TestANumberGetsTheDateOfItsDigits(t *testing.T) {
	for _, tt := range []struct {
		number int64
		notes  int
	}{{1799024039000, 1}, {1799024039, 1}, {4711, 0}, {-1799024039, 0}} {
		nodes := build(encode.Table(func(e *encode.Encoder) {
			e.Str("text", strconv.FormatInt(tt.number, 10))
			e.Int64("int64", tt.number)
			e.Float64("float64", float64(tt.number))
		}), address.State{}).Nodes

		want := nodes[0].Value.Notes
		for _, n := range nodes {
			if got := n.Value.Notes; len(got) != tt.notes || !slices.Equal(got, want) {
				t.Errorf("%d as %s: got %v, want the %d notes %v", tt.number, n.Path, got, tt.notes, want)
			}
		}
	}
}
