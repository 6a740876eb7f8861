package capture

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// heardBodies is a Listener that keeps bodies.
type heardBodies []string

func (*heardBodies) Method(_, _, _ uint16, _ []byte) {}
func (h *heardBodies) Content(c Content)             { *h = append(*h, string(c.Body)) }

func TestBodiesWithoutRoom(t *testing.T) {
	begin := func(channel uint16, size uint64) []byte {
		b := wire.AppendMethod(nil, channel, wire.ClassBasic, wire.MethodBasicPublish, make([]byte, 5))
		return wire.AppendContentHeader(b, channel, wire.AppendContentHeaderPayload(nil, size))
	}
	body := func(text string) []byte { return wire.AppendBody(nil, 1, []byte(text), 4096) }
	for _, c := range []struct {
		name   string
		frames [][]byte
		want   []string
	}{
		{
			"what is kept has no hole",
			[][]byte{begin(1, 2002), body("a"), body(strings.Repeat("b", 2000)), body("c")},
			[]string{"a"},
		},
		{
			"other messages are not crowded out",
			[][]byte{begin(1, 2000), body(strings.Repeat("b", 980)), begin(2, 0)},
			[]string{""},
		},
	} {
		var heard heardBodies
		NewReader(4096, 1000).Stream(&heard).Data(slices.Concat(c.frames...), time.Now())
		if !slices.Equal(heard, c.want) {
			t.Errorf("%s: heard %q, want %q", c.name, heard, c.want)
		}
	}
}
