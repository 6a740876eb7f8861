package capture

import (
	"bufio"
	"bytes"
	"fmt"
	"regexp"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// textDumpError refuses what another tool has written for people. It is an ErrFormat.
type textDumpError string

func (e textDumpError) Error() string { return string(e) }

func (textDumpError) Unwrap() error { return ErrFormat }

const (
	errTextTrace textDumpError = "this is a tracing log in the format Text, which cannot be read: " +
		"add the trace again with the format JSON, and open that log"
	errAdminTable textDumpError = "this is rabbitmqadmin's text output, which lacks the messages' exact bytes: " +
		"save the queue with headerglass export URL QUEUE --out FILE.jsonl, or with rabbitmqadmin 1 and -f raw_json (version 2 writes no JSON)"
)

// whyUnknown returns the error for a file of no format, with what to do if it is known what wrote the file.
func whyUnknown(in *bufio.Reader, head []byte) error {
	if isOwnCSV(head) {
		return OutputError("CSV")
	}
	if regexp.MustCompile(`={80}\s+\d{4}-.*: Message (published|received)`).Match(head) {
		return errTextTrace
	}

	// A table's upper border is as wide as its longest payload.
	if regexp.MustCompile(`^\s*(\+-|[\x{2500}-\x{257f}])`).Match(head) {
		head, _ = in.Peek(readBuffer) // a shorter file is no error here
	}
	inJSON := bytes.Contains(head, []byte(`"message_count"`)) // with other text before it
	if !inJSON && bytes.Contains(head, []byte("routing_key")) && bytes.Contains(head, []byte("message_count")) {
		return errAdminTable
	}
	if _, err := spelled.Text(head); err != nil {
		return fmt.Errorf("%w; %w", ErrFormat, spelled.ErrEncoding)
	}
	return ErrFormat
}
