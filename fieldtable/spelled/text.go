// Package spelled reads text files and typed values as people write and save them, so that flags, the
// environment, files, URLs and filters all accept the same forms.
package spelled

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unicode/utf16"
	"unicode/utf8"
)

// ByteOrder returns the order of a text that begins like this if it is UTF-16, and nil otherwise. Without
// a byte order mark, the first two characters must be ASCII.
func ByteOrder(head []byte) binary.ByteOrder {
	ascii := func(b byte) bool { return (b >= ' ' && b < 0x7f) || b == '\t' || b == '\r' || b == '\n' }
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe")), len(head) >= 4 && ascii(head[0]) && head[1] == 0 && ascii(head[2]) && head[3] == 0:
		return binary.LittleEndian
	case bytes.HasPrefix(head, []byte("\xfe\xff")), len(head) >= 4 && head[0] == 0 && ascii(head[1]) && head[2] == 0 && ascii(head[3]):
		return binary.BigEndian
	}
	return nil
}

// ErrTruncated is returned for UTF-16 that ends within a character.
var ErrTruncated = errors.New("it looks like UTF-16, but has an odd number of bytes")

// Text returns the content of a text file as UTF-8, without a byte order mark and with \n as its line end.
func Text(saved []byte) ([]byte, error) {
	if order := ByteOrder(saved); order != nil {
		if len(saved)%2 == 1 {
			return nil, ErrTruncated
		}
		units := make([]uint16, len(saved)/2)
		for i := range units {
			units[i] = order.Uint16(saved[2*i:])
		}
		saved = nil
		for _, r := range utf16.Decode(units) {
			saved = utf8.AppendRune(saved, r)
		}
	}
	return bytes.ReplaceAll(bytes.TrimPrefix(saved, []byte("\ufeff")), []byte("\r\n"), []byte("\n")), nil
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
