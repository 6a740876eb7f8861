package capture

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"
)

// isLaidOut reports whether JSON that begins like this is an array, or has objects of several lines.
func isLaidOut(head []byte) bool {
	text := bytes.TrimSpace(head)
	first, _, more := bytes.Cut(text, []byte("\n"))
	return bytes.HasPrefix(text, []byte("[")) || (more && string(bytes.TrimSpace(first)) == "{")
}

// readValues reads messages that follow each other in any layout, or are the items of arrays.
func readValues(ctx context.Context, in *bufio.Reader, s *streams) error {
	head, _ := in.Peek(peeked)
	inArrays := bytes.HasPrefix(bytes.TrimSpace(head), []byte("["))
	filter := &bodyFilter{in: in, keep: s.retention, layout: inSequence}
	if inArrays {
		filter.layout = asItems
	}
	lines := &lineCounter{Reader: transform.NewReader(filter, encoding.UTF8Validator)}
	limited := &io.LimitedReader{R: lines, N: maxLine}
	values := json.NewDecoder(limited)
	parser := newLineParser()
	for open := false; ctx.Err() == nil; limited.N = maxLine {
		var err error
		at := values.InputOffset() + filter.removed
		if inArrays && (!open || !values.More()) {
			_, err = values.Token() // a bracket
			open = open != (err == nil)
		} else {
			var text json.RawMessage
			if err = values.Decode(&text); err == nil {
				err = s.recordLine(parser.parse(text, filter.take()))
			}
		}
		switch {
		case errors.Is(err, encoding.ErrInvalidUTF8), errors.Is(err, errNotUTF8):
			return &Error{Line: lines.ends + 1, Err: errNotUTF8}
		case err != nil && limited.N == 0:
			err = errLineLength
		case errors.Is(err, io.EOF) && !open:
			return nil
		case errors.Is(err, io.EOF):
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return &Error{Offset: at, Err: err}
		}
	}
	return ctx.Err()
}
