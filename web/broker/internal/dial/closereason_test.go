package dial

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

func closeArgs(text string) []byte {
	head := []byte{0x01, 0x40, byte(len(text) & 0xff)} // reply code 320
	return slices.Concat(head, []byte(text), []byte{0, 0, 0, 0})
}

func TestCloseFinder(t *testing.T) {
	closing := func(text string) []byte { return wire.AppendMethod(nil, 0, 10, 50, closeArgs(text)) }
	longest := strings.Repeat("x", 255)
	others := slices.Concat(
		wire.AppendHeartbeat(nil),
		wire.AppendFrame(nil, wire.FrameMethod, 0, nil),
		wire.AppendMethod(nil, 0, 10, 60, []byte("\x03low")),
		wire.AppendMethod(nil, 0, 10, 10, bytes.Repeat(closing("in a large method"), 20)),
		wire.AppendMethod(nil, 1, 10, 50, closeArgs("on a channel")),
		wire.AppendMethod(nil, 1, 20, 40, closeArgs("of a channel")),
		wire.AppendFrame(nil, wire.FrameBody, 1, closing("in a body")),
	)
	for _, tc := range []struct {
		name   string
		stream []byte
		want   string // empty: none is found
	}{
		{"alone", closing("bye"), "bye"},
		{"longest text", closing(longest), longest},
		{"after other frames", slices.Concat(others, closing("bye"), closing("again")), "bye"},
		{"other frames only", others, ""},
		{"cut off", closing("bye")[:15], ""},
		{"text longer than the frame", wire.AppendMethod(nil, 0, 10, 50, []byte{1, 0x40, 200, 'a'}), ""},
		{"largest size", slices.Concat([]byte{1, 0, 0, 0xff, 0xff, 0xff, 0xff}, closing("bye")), ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for size := 1; size <= len(tc.stream); size++ {
				var f closeFinder
				for chunk := range slices.Chunk(tc.stream, size) {
					f.scan(chunk)
				}
				r := f.reason
				if (r == nil) != (tc.want == "") || (r != nil && (r.Reason != tc.want || r.Code != 320 || !r.Server)) {
					t.Fatalf("in chunks of %d bytes: %v", size, r)
				}
			}
		})
	}
}
