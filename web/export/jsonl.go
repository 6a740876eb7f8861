package export

import (
	"fmt"
	"io"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/capture"
)

// jsonLines is a message a line: its typed JSON, with its octets in base64.
func jsonLines() Format {
	return Format{
		Extension: "jsonl",
		Type:      "application/jsonl",
		Label:     "JSON Lines",
		Use:       "typed headers and raw bytes, a line each",
		Decodes:   true,
		Begin: func(w io.Writer, s Selection) (Writer, error) {
			return &jsonlWriter{w: w, s: s, line: openLine{w: w}, written: writtenSources{}}, nil
		},
	}
}

// jsonlWriter puts what it says of the whole file into further members of its last message, so that every line is still a
// message. Where that may be needed, it leaves each line open until it knows whether another follows.
type jsonlWriter struct {
	w    io.Writer
	s    Selection
	buf  []byte
	line openLine

	written    writtenSources
	hasMessage bool
}

func (e *jsonlWriter) Write(m archive.Message) error {
	m = e.written.add(m)
	e.hasMessage = true
	err := e.line.end("", "")
	if err != nil {
		return err
	}
	if e.s.More || e.s.Incomplete != "" || e.s.Late != nil || e.s.Sources != nil {
		e.buf, err = typedjson.WriteWhole(&e.line, e.buf, m, e.s.dialect(m))
		return err
	}
	if e.buf, err = typedjson.WriteWhole(e.w, e.buf, m, e.s.dialect(m)); err != nil {
		return err
	}
	_, err = e.w.Write([]byte{'\n'})
	return err
}

// Close gives the remark a line of its own if there is no message, since an empty file would pass for a complete export.
func (e *jsonlWriter) Close() error {
	remark := e.s.Remark()
	if e.hasMessage || remark == "" {
		return e.line.end(remark, e.written.emptyJSON(e.s))
	}

	_, err := fmt.Fprintf(e.w, "{%q:%q}\n", capture.IncompleteMember, remark)
	return err
}

// openLine writes a JSON object but for its last byte, the closing brace.
type openLine struct {
	w    io.Writer
	held []byte
}

func (l *openLine) Write(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	_, err := l.w.Write(l.held)
	if err == nil {
		_, err = l.w.Write(b[:len(b)-1])
	}
	if err != nil {
		return 0, err
	}
	l.held = append(l.held[:0], b[len(b)-1])
	return len(b), nil
}

// end closes the line if one is open, with a remark and the JSON of the empty sources, unless they are "".
func (l *openLine) end(remark, emptySources string) error {
	if len(l.held) == 0 {
		return nil
	}
	rest := l.held[:0]
	if remark != "" {
		rest = fmt.Appendf(rest, ",%q:%q", capture.IncompleteMember, remark)
	}
	if emptySources != "" {
		rest = fmt.Appendf(rest, ",%q:%s", capture.EmptySourcesMember, emptySources)
	}
	rest = append(rest, '}', '\n')
	l.held = rest[:0]
	_, err := l.w.Write(rest)
	return err
}

// Cut writes a line that is no message, which replay understands.
func (e *jsonlWriter) Cut(missing int) error {
	if err := e.Close(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(e.w, "{%q:%d,%q:%q}\n", capture.CutMember, missing, "reason", capture.CutOff(missing))
	return err
}
