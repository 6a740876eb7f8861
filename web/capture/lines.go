package capture

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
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
	text := bytes.TrimSpace(bytes.TrimPrefix(head, []byte(byteOrderMark)))
	if items, isArray := bytes.CutPrefix(text, []byte("[")); isArray {
		text = bytes.TrimSpace(items)
		return bytes.HasPrefix(text, []byte("{")) || string(text) == "]"
	}
	return bytes.HasPrefix(text, []byte("{"))
}

// readLines reads an export.jsonl, or the JSON of another tool.
func readLines(ctx context.Context, f *File, s *streams, _ Config) error {
	in := bufio.NewReaderSize(f.in, readBuffer)
	if head, _ := in.Peek(peeked); isLaidOut(head) {
		return readValues(ctx, in, s)
	}
	filter := &bodyFilter{in: in, keep: s.retention, layout: oneEachLine}
	in = bufio.NewReaderSize(filter, readBuffer)
	var line []byte
	for n := 1; ; n++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		fail := func(err error) error { return &Error{Line: n, Err: err} }
		var err error
		line, err = readLine(in, line[:0])
		if err != nil && err != io.EOF {
			return fail(err)
		}
		if n == 1 {
			line = bytes.TrimPrefix(line, []byte(byteOrderMark))
		}
		if text := bytes.TrimSpace(line); len(text) > 0 {
			if err := s.line(text, filter.take()); err != nil {
				return fail(err)
			}
		}
		if err == io.EOF {
			return nil
		}
		if cap(line) > largeBuffer {
			line = nil
		}
	}
}

func (s *streams) line(text []byte, long longBodies) error {
	if !utf8.Valid(text) {
		return errNotUTF8
	}
	e := exportLine{long: long}
	err := json.Unmarshal(text, &e)
	if _, ok := errors.AsType[*time.ParseError](err); ok {
		if err = unmarshalRespelled(text, &e); err != nil {
			return err
		}
	}
	if e.ContentHeader == nil {
		if m, ok, err := parseDump(text, long); err != nil {
			return err
		} else if ok {
			return s.reconstruct(m)
		}
	}
	if err != nil {
		return explainJSON[exportLine](text, err)
	}
	if e.ContentHeader == nil {
		var end map[string]json.RawMessage
		if json.Unmarshal(text, &end) == nil && json.Unmarshal(end[CutMember], &s.Missing) == nil {
			return nil
		}
		if isOwnFlat(end) {
			return outputError("flat")
		}
		return errNoContent
	}
	if err := checkReceived(e.Received); err != nil {
		return err
	}
	if edited, err := e.applyEdits(); err != nil {
		return err
	} else if edited {
		s.Edited++
		s.logEdits(e.changes, e.warnings...)
		if string(e.ConsumerTag) != wire.ReconstructedTag {
			e.ConsumerTag = []byte(EditedTag)
		}
	}
	removed, err := e.Removed()
	if err != nil {
		return err
	}
	s.Partial = s.Partial || marksIncomplete(text)
	d := e.Delivery()
	if err := checkAddress(d.Exchange, d.RoutingKey); err != nil {
		return err
	}
	s.writer.AddEmptySources(e.Empty)
	s.record(recorded{source: e.Source, noTime: e.NoTime}, &d, e.Received, e.Body, removed)
	return nil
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

// readLine appends the next line to dst, with its end. The error is io.EOF with the last line.
func readLine(in *bufio.Reader, dst []byte) ([]byte, error) {
	for {
		part, err := in.ReadSlice('\n')
		if len(dst)+len(part) > maxLine {
			return dst, errLineLength
		}
		dst = append(dst, part...)
		if err != bufio.ErrBufferFull {
			return dst, err
		}
	}
}
