package opened

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"strconv"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func gzipped(text string) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return packed.Bytes()
}

// unpackedRows returns the layers and the text of each row, or "".
func unpackedRows(encoded []byte, o TreeOptions) (rows []string) {
	for _, n := range BuildTree(encoded, fieldtable.View(encoded, fieldtable.Lenient()), nil, o).Nodes {
		row := ""
		if u := n.Value.unpacked; u != nil {
			row = u.layers + ": "
			for _, part := range u.parts {
				row += part.Text
			}
		}
		rows = append(rows, row)
	}
	return rows
}

func TestUnpack(t *testing.T) {
	const text = "the card was declined"
	inBase64 := base64.StdEncoding.EncodeToString
	encoded := encode.Table(func(e *encode.Encoder) {
		e.Str("a", inBase64([]byte(text)))
		e.Bytes("b", gzipped(text))
		e.Str("c", inBase64(gzipped(`{"n":1}`)))
		e.Str("binary", inBase64(gzipped("\x00\x01\x02")))
		e.Str("word", "OrderPaymentDeclinedEvent2")
	})

	got := strings.Join(unpackedRows(encoded, TreeOptions{}), "|")
	if want := "base64: " + text + "|gzip: " + text + "|base64, gzip: {\n  \"n\": 1\n}||"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	redacted := TreeOptions{Removed: []archive.Span{{From: 0, To: len(encoded)}}}
	if got := strings.Join(unpackedRows(encoded, redacted), ""); got != "" {
		t.Errorf("redacted values are opened: %q", got)
	}
}

func TestUnpack_IsLimited(t *testing.T) {
	bomb := gzipped(strings.Repeat("x", 1<<20))
	rows := unpackedRows(encode.Table(func(e *encode.Encoder) {
		for i := range 50 {
			e.Bytes(strconv.Itoa(i), bomb)
		}
	}), TreeOptions{})

	if got := len(rows[0]); got != len("gzip: ")+shownUnpackedBytes || rows[len(rows)-1] != "" {
		t.Errorf("the first row has %d bytes, and the last %d", got, len(rows[len(rows)-1]))
	}
}
