package layers

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/headerglass/headerglass/fieldtable/bodies"
	"github.com/headerglass/headerglass/fieldtable/query"
)

func packed(t testing.TB, name string, b []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	var w io.WriteCloser
	switch name {
	case "gzip":
		w = gzip.NewWriter(&out)
	case "zlib":
		w = zlib.NewWriter(&out)
	case "flate":
		w, _ = flate.NewWriter(&out, 9)
	case "zstd":
		w, _ = zstd.NewWriter(&out)
	case "base64":
		w = base64.NewEncoder(base64.StdEncoding, &out)
	}
	if _, err := w.Write(b); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestLayersAreTakenOff(t *testing.T) {
	const text = `{"order":8812,"customer":"ACME","lines":[1,2,3]}`
	gz := packed(t, "gzip", []byte(text))
	for _, tc := range []struct {
		name, said string
		body       []byte
		want       string
	}{
		{"gzip", "", gz, "gzip"},
		{"zstd", "", packed(t, "zstd", []byte(text)), "zstd"},
		{"deflate with a header", "", packed(t, "zlib", []byte(text)), "deflate"},
		{"deflate without", "deflate", packed(t, "flate", []byte(text)), "deflate"},
		{"base64", "", packed(t, "base64", []byte(text)), "base64"},
		{"base64 for addresses", "base64", []byte(base64.RawURLEncoding.EncodeToString([]byte(text))), "base64"},
		{"gzip in base64", "", packed(t, "base64", gz), "base64 gzip"},
		{"more than are taken off", "", packed(t, "gzip", packed(t, "gzip", packed(t, "gzip",
			packed(t, "gzip", packed(t, "gzip", []byte(text)))))), "gzip gzip gzip gzip"},
		{"text", "", []byte(text), ""},
		{"a word", "", []byte("Hello123"), ""},
		{"a hexadecimal id", "", []byte("0123456789abcdef0123456789abcdef"), ""},
		{"nothing", "gzip", nil, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			list := Unwrap(tc.said, tc.body)
			var names []string
			for _, one := range list {
				if names = append(names, one.Name); one.Damage != "" || one.More {
					t.Errorf("%s: %q, more %t", one.Name, one.Damage, one.More)
				}
			}
			if got := strings.Join(names, " "); got != tc.want {
				t.Fatalf("%q, want %q", got, tc.want)
			}
			if n := len(list); n > 0 && n < query.MaxBodyLayers && string(list[n-1].Inside) != text {
				t.Errorf("inside is %q", list[n-1].Inside)
			}
		})
	}
}

func TestDamagedLayersShowWhatWasReadable(t *testing.T) {
	long := []byte(strings.Repeat("0123456789", 10_000))
	for _, tc := range []struct{ name, damage string }{
		{"gzip", "the data is truncated"}, {"zstd", "the data is truncated"}, {"zlib", "the data is truncated"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			b := packed(t, tc.name, long)
			list := Unwrap("", b[:len(b)-6])
			if len(list) != 1 || list[0].Damage != tc.damage || !bytes.HasPrefix(long, list[0].Inside) {
				t.Errorf("%d layers, %q", len(list), list[0].Damage)
			}
		})
	}
}

// TestBombsAreBounded: what claims to be huge, or is, takes no more than is allowed.
func TestBombsAreBounded(t *testing.T) {
	zeros := make([]byte, 4<<20)
	var window []byte // a frame of zstd that asks for a window of 512 MiB
	window = append(window, 0x28, 0xb5, 0x2f, 0xfd, 0x00, (29-10)<<3, 0x01, 0x00, 0x00)
	for _, tc := range []struct {
		name string
		body []byte
		more bool
	}{
		{"gzip", packed(t, "gzip", zeros), true},
		{"zstd", packed(t, "zstd", zeros), true},
		{"deflate", packed(t, "zlib", zeros), true},
		{"a window of 512 MiB", window, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			list := Unwrap("", tc.body)
			runtime.ReadMemStats(&after)
			if took := after.TotalAlloc - before.TotalAlloc; took > Memory {
				t.Errorf("%d bytes were taken, at most %d", took, Memory)
			}
			if len(list) != 1 || list[0].More != tc.more || len(list[0].Inside) > query.MaxBodyLayerBytes ||
				tc.more == (list[0].Damage != "") {
				t.Errorf("%+v", fmt.Sprint(len(list), list[0].More, len(list[0].Inside), list[0].Damage))
			}
		})
	}
}

func rows(list []bodies.Row, more bool) string {
	var b strings.Builder
	for _, r := range list {
		fmt.Fprintf(&b, "%s%s %s %q %d-%d %s\n", strings.Repeat("  ", r.Level), r.Name, r.Type, r.Text, r.Offset, r.End, r.Damage)
	}
	if more {
		b.WriteString("more\n")
	}
	return b.String()
}

func octets(t testing.TB, digits string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(digits, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// The octets of the first two are those of the documentation of Protocol Buffers ("Encoding").
func TestProtobuf(t *testing.T) {
	for _, tc := range []struct{ name, octets, want string }{
		{"a number", "08 96 01", "1 varint \"150\" 0-3 \n"},
		{"a text", "12 07 74 65 73 74 69 6e 67", "2 string \"testing\" 0-9 \n"},
		{"a message within", "1a 03 08 96 01", "3 message \"\" 0-5 \n  1 varint \"150\" 2-5 \n"},
		{"minus two", "08 fe ff ff ff ff ff ff ff ff 01", "1 varint \"18446744073709551614 or -2\" 0-11 \n"},
		{"a float", "15 00 00 c0 3f", "2 fixed32 \"1069547520 or 1.5\" 0-5 \n"},
		{"a double", "09 00 00 00 00 00 00 f8 3f", "1 fixed64 \"4609434218613702656 or 1.5\" 0-9 \n"},
		{"cut off", "08 96 01 12 07 74", "1 varint \"150\" 0-3 \n  \"\" 4-4 the value is incomplete\n"},
		{"no field", "07", "  \"\" 0-0 not the start of a valid field\n"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := rows(Protobuf(octets(t, tc.octets), 100)); got != tc.want {
				t.Errorf("got\n%swant\n%s", got, tc.want)
			}
		})
	}
}

// The octets of the first are those of the front page of msgpack.org.
func TestMessagePack(t *testing.T) {
	for _, tc := range []struct{ name, octets, want string }{
		{
			"a map", "82 a7 636f6d70616374 c3 a6 736368656d61 00",
			" map \"2 items\" 0-1 \n  compact bool \"true\" 9-10 \n  schema int \"0\" 17-18 \n",
		},
		{"an array", "93 01 ff ca 3f c0 00 00", " array \"3 items\" 0-1 \n  [0] int \"1\" 1-2 \n  [1] int \"-1\" 2-3 \n  [2] float 32 \"1.5\" 3-8 \n"},
		{"octets", "c4 02 00 ff", " bin \"00ff\" 0-4 \n"},
		{"a timestamp", "d6 ff 00 00 00 00", " timestamp \"1970-01-01T00:00:00Z\" 0-6 \n"},
		{"a key that is no text", "81 01 c0", " map \"1 items\" 0-1 \n  01 nil \"nil\" 2-3 \n"},
		{"a count that is not there", "df ff ff ff ff", " map \"4294967295 items\" 0-5 \n    \"\" 5-5 a map key is invalid or missing\n"},
		{"more behind it", "c0 c0", " nil \"nil\" 0-1 \n  \"\" 1-1 trailing bytes after the last value\n"},
		{"nothing", "", "  \"\" 0-0 the value is missing\n"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := rows(MessagePack(octets(t, tc.octets), 100)); got != tc.want {
				t.Errorf("got\n%swant\n%s", got, tc.want)
			}
		})
	}
	deep := bytes.Repeat([]byte{0x91}, 1000)
	if got := rows(MessagePack(deep, 100)); !strings.Contains(got, "nested more than 32 levels deep") {
		t.Error(got)
	}
	if got := rows(MessagePack(deep, 3)); !strings.HasSuffix(got, "more\n") {
		t.Error(got)
	}
}

func TestContents(t *testing.T) {
	for _, tc := range []struct{ name, said, octets, want string }{
		{"Avro", "", "c301 0102030405060708 0a", "Avro"},
		{"MessagePack", "", "82 a7 636f6d70616374 c3 a6 736368656d61 00", "MessagePack"},
		{"Protocol Buffers", "", "08 96 01 12 07 74 65 73 74 69 6e 67", "Protocol Buffers"},
		{"as it says", "application/x-protobuf", "08 01", "Protocol Buffers"},
		{"as it says, too", "application/msgpack", "c0", "MessagePack"},
		{"text", "", hex.EncodeToString([]byte("plain text, no more")), ""},
		{"noise", "", "ff ff ff ff ff ff", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := Contents(tc.said, octets(t, tc.octets)); got != tc.want {
				t.Errorf("%q, want %q", got, tc.want)
			}
		})
	}
	if got := rows(Avro(octets(t, "c301 0102030405060708 0a")), false); got != "schema CRC-64-AVRO \"0807060504030201\" 2-10 \nobject octets \"0a\" 10-11 \n" {
		t.Error(got)
	}
}

// FuzzBodies: whatever a body holds, it is read within bounds, and rows stay within the octets.
func FuzzBodies(f *testing.F) {
	for _, name := range []string{"gzip", "zlib", "zstd", "base64"} {
		f.Add("", packed(f, name, []byte(`{"a":1}`)))
	}
	f.Add("deflate", []byte{0x78, 0x9c})
	f.Add("", []byte{0xdf, 0xff, 0xff, 0xff, 0xff})
	f.Add("", []byte{0x1a, 0x03, 0x08, 0x96, 0x01})
	f.Fuzz(func(t *testing.T, said string, b []byte) {
		for _, one := range Unwrap(said, b) {
			if len(one.Inside) > query.MaxBodyLayerBytes || Outer(said, b) == "" {
				t.Fatalf("%d octets", len(one.Inside))
			}
		}
		Contents(said, b)
		for _, read := range []func([]byte, int) ([]bodies.Row, bool){Protobuf, MessagePack} {
			list, _ := read(b, 50)
			if len(list) > 50 {
				t.Fatalf("%d rows", len(list))
			}
			for _, r := range list {
				if r.Offset < 0 || r.End < r.Offset || r.End > len(b) {
					t.Fatalf("a row is at %d to %d of %d", r.Offset, r.End, len(b))
				}
			}
		}
	})
}
