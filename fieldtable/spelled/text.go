// Package spelled reads text files and typed values as people write and save them, so that flags, the
// environment, files, URLs and filters all accept the same forms.
package spelled

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrEncoding is returned for a text with NUL bytes, such as UTF-16 without a byte order mark.
var ErrEncoding = errors.New("text must be UTF-8, or UTF-16 with a byte order mark")

// MayHaveMark reports whether a text can begin with a byte order mark. A reader of much text skips the decoder for the
// others, which it would only copy: that costs a count in JSON Lines half as much time again.
func MayHaveMark(text []byte) bool {
	const lowestStartOfMark = 0xef
	return len(text) > 0 && text[0] >= lowestStartOfMark
}

// Text returns the content of a text file as UTF-8, without a byte order mark and with \n as its line end.
func Text(saved []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), saved)
	if err != nil {
		return nil, err
	}
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, fmt.Errorf("it has NUL bytes: %w", ErrEncoding)
	}
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), nil
}

// ReadFile returns the Text of a file of at most so many MiB. It reads no more than that, so a device or an
// endless pipe is refused quickly too. The error is a *fs.PathError.
func ReadFile(name string, limitMiB int64) ([]byte, error) {
	f, err := os.Open(name) // #nosec G304 -- the user named it
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return Read(f, limitMiB)
}

// Read is ReadFile for an open file.
func Read(f *os.File, limitMiB int64) ([]byte, error) {
	saved, err := io.ReadAll(io.LimitReader(f, limitMiB<<20+1))
	if err != nil {
		return nil, err
	}
	if int64(len(saved)) > limitMiB<<20 {
		err = fmt.Errorf("it is larger than the limit of %d MiB", limitMiB)
	} else {
		saved, err = Text(saved)
	}
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: f.Name(), Err: err}
	}
	return saved, nil
}
