package capture

import (
	"errors"
	"fmt"
	"io"
)

// NewPipe is New for what can be read only once, such as standard input. JSON and captures are read as they arrive.
//
// A zip or Parquet file is read from its end, so it is held in memory until Close. A temporary file would put values
// on disk that the archive is to redact. If it has more than limit bytes, the error is ErrStream.
func NewPipe(name string, r io.Reader, limit int64) (*File, error) {
	f := &File{name: name, close: func() error { return nil }}
	if err := f.recognize(r); err != nil {
		return nil, err
	}
	if !f.format.input().fromEnd {
		return f, nil
	}

	held := &blocks{}
	var err error
	if f.size, err = io.Copy(held, io.LimitReader(f.in, limit+1)); err != nil {
		return nil, err
	}
	if f.size > limit {
		return nil, fmt.Errorf("it does not fit into the memory limit, and %w", ErrStream)
	}

	f.at = &counted{ReaderAt: held}
	f.close = func() error {
		*held = nil
		return nil
	}
	return f, nil
}

// blocks holds a file in memory. Unlike a growing slice, it never has a second copy of it.
type blocks [][]byte

// blockBytes is the length of every block but the last.
const blockBytes = 256 << 10

// Write implements io.Writer.
func (b *blocks) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		if len(*b) == 0 || len((*b)[len(*b)-1]) == blockBytes {
			*b = append(*b, make([]byte, 0, blockBytes))
		}

		last := &(*b)[len(*b)-1]
		n := min(len(rest), blockBytes-len(*last))
		*last = append(*last, rest[:n]...)
		rest = rest[n:]
	}
	return len(p), nil
}

// ReadAt implements io.ReaderAt.
func (b *blocks) ReadAt(p []byte, offset int64) (n int, err error) {
	if offset < 0 {
		return 0, errors.New("an offset is negative")
	}

	for n < len(p) {
		index := offset / blockBytes
		within := int(offset % blockBytes)
		if index >= int64(len(*b)) || within >= len((*b)[index]) {
			return n, io.EOF
		}

		copied := copy(p[n:], (*b)[index][within:])
		n += copied
		offset += int64(copied)
	}
	return n, nil
}
