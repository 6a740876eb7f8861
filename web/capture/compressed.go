package capture

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
)

var errCompressed = fmt.Errorf("%w: zip and Parquet are read from their end, so decompress the file first", ErrFormat)

// decompressor returns what unpacks a file that begins like this, or nil. window is how much memory a
// zstd frame may ask for.
func decompressor(head []byte, window uint64) func(io.Reader) (io.Reader, error) {
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return func(r io.Reader) (io.Reader, error) { return gzip.NewReader(r) }
	case bytes.HasPrefix(head, []byte("\x28\xb5\x2f\xfd")):
		return func(r io.Reader) (io.Reader, error) {
			// With one decoder it starts no goroutine, so it needs no Close.
			return zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(window))
		}
	}
	return nil
}

// Decompress returns the content of a gzip or zstd file, if it has at most limit bytes. It returns any
// other file as it is.
func Decompress(file []byte, limit int) ([]byte, error) {
	unpack := decompressor(file, 8<<20) // the largest window of zstd's ordinary levels
	if unpack == nil {
		return file, nil
	}
	r, err := unpack(bytes.NewReader(file))
	if err == nil {
		file, err = io.ReadAll(io.LimitReader(r, int64(limit)+1))
	}
	if err != nil {
		return nil, fmt.Errorf("the file cannot be decompressed: %w", err)
	} else if len(file) > limit {
		return nil, fmt.Errorf("the file decompresses to more than %d bytes", limit)
	}
	return file, nil
}
