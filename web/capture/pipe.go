package capture

import (
	"bytes"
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

	content, err := io.ReadAll(io.LimitReader(f.in, limit+1))
	if err != nil {
		return nil, err
	}
	f.size = int64(len(content))
	if f.size > limit {
		return nil, fmt.Errorf("it does not fit into the memory limit, and %w", ErrStream)
	}

	held := bytes.NewReader(content)
	f.at = &counted{ReaderAt: held}
	f.close = func() error {
		held.Reset(nil)
		return nil
	}
	return f, nil
}
