package capture

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"unicode/utf8"
)

// errNotUTF8 refuses JSON that encoding/json would read with U+FFFD in the place of each such byte.
var errNotUTF8 = errors.New("the text is not UTF-8, perhaps Windows-1252: save the file as UTF-8, or convert it with iconv -f cp1252 -t utf-8")

// checkUTF8 names the first line that is not UTF-8.
func checkUTF8(text []byte) error {
	if utf8.Valid(text) {
		return nil
	}
	n := 1
	for line := range bytes.Lines(text) {
		if !utf8.Valid(line) {
			break
		}
		n++
	}
	return fmt.Errorf("line %d: %w", n, errNotUTF8)
}

// lineCounter counts the line ends that were read.
type lineCounter struct {
	io.Reader
	ends int
}

func (c *lineCounter) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.ends += bytes.Count(p[:n], []byte("\n"))
	return n, err
}

// OutputError refuses a form that headerglass writes but cannot read. It is an ErrFormat.
type OutputError string

func (e OutputError) Error() string {
	return "this is headerglass's " + string(e) + " output, which lacks the messages' bytes and types: write the file with --format jsonl"
}

func (OutputError) Unwrap() error { return ErrFormat }

func isOwnCSV(head []byte) bool {
	return regexp.MustCompile(`^\x{feff}?(sep=.\r?\n)?("?source"?[,;\t])?"?seq"?[,;\t]"?(received|time)`).Match(head)
}

func isOwnFlat(members map[string]json.RawMessage) bool {
	return members["seq"] != nil && members["time"] != nil && members["routing_key"] != nil
}
