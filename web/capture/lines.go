package capture

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
)

// maxLine is the longest line of an export that is read, in bytes, not counting a long body. It is
// also the most that is read of a message.json.
const maxLine = 64 << 20

var (
	errLineLength = fmt.Errorf("a message takes more than %d MiB, not counting a body that is a string", maxLine>>20)
	errFileLength = fmt.Errorf("a message takes more than %d MiB", maxLine>>20)
	errNoContent  = errors.New("content_header_base64 is missing: this is not a line of an export, nor a message that the management API " +
		`or rabtap wrote. To read plain JSON as headers, wrap it as {"properties": {"headers": {…}}, "payload": "", "payload_encoding": "string"}`)
	errTime = errors.New("received is missing, or out of range")
)

// checkReceived refuses times that an archive, which counts nanoseconds in 64 bits, cannot keep.
func checkReceived(t time.Time) error {
	if y := t.Year(); y < 1970 || y > 2200 {
		return errTime
	}
	return nil
}

// isJSON reports whether a file begins with an object, or with an array of objects or of nothing.
func isJSON(head []byte) bool {
	text := bytes.TrimSpace(head)
	if items, isArray := bytes.CutPrefix(text, []byte("[")); isArray {
		text = bytes.TrimSpace(items)
		return bytes.HasPrefix(text, []byte("{")) || string(text) == "]"
	}
	return bytes.HasPrefix(text, []byte("{")) && !bytes.HasPrefix(text, []byte("{\x00"))
}

// readLines reads an export.jsonl, or the JSON of another tool.
func readLines(ctx context.Context, f *File, s *streams, _ Config) error {
	in := bufio.NewReaderSize(f.in, readBuffer)
	if head, _ := in.Peek(peeked); isLaidOut(head) {
		return readValues(ctx, in, s)
	}
	if f.at != nil {
		in = bufio.NewReaderSize(in, batchBytes)
	}
	filter := &bodyFilter{in: in, keep: s.retention, layout: oneEachLine}
	return readBatches(ctx, &lineSplitter{in: filter, mayPause: f.at == nil}, s)
}

// unmarshalRespelled reads a line whose time of receipt another program has written in its own way.
func unmarshalRespelled(text []byte, e *exportLine) error {
	var members map[string]json.RawMessage
	var written string
	if err := json.Unmarshal(text, &members); err != nil {
		return err
	}
	err := json.Unmarshal(members["received"], &written)
	received, ok := spelled.Time(written, time.UTC)
	if err != nil || !ok {
		return fmt.Errorf("received is not a time such as 2026-12-25T14:05:01Z: %.60s", members["received"])
	}
	members["received"] = typedjson.AppendTime(nil, received)
	if text, err = json.Marshal(members); err != nil {
		return err
	}
	if err := json.Unmarshal(text, e); err != nil {
		return explainJSON[exportLine](text, err)
	}
	return nil
}
