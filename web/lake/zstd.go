package lake

import (
	"errors"

	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
)

// zstdCodec compresses the pages of one writer with an encoder for each goroutine, whose window is no larger than
// they are. The library's own takes 8 MiB and more for each encoder.
type zstdCodec struct{ *zstd.Encoder }

func newZstdCodec(pageBytes, goroutines int) (zstdCodec, error) {
	e, err := zstd.NewWriter(nil,
		zstd.WithEncoderConcurrency(goroutines), zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithAllLitEntropyCompression(true), // random ids repeat nothing, but use few characters
		zstd.WithWindowSize(pageBytes), zstd.WithLowerEncoderMem(true),
		zstd.WithEncoderCRC(false), zstd.WithZeroFrames(true))
	return zstdCodec{e}, err
}

func (zstdCodec) String() string { return "ZSTD" }

func (zstdCodec) CompressionCodec() format.CompressionCodec { return format.Zstd }

// Encode compresses a page.
func (c zstdCodec) Encode(dst, src []byte) ([]byte, error) { return c.EncodeAll(src, dst[:0]), nil }

// Decode is there for the library's interface; a writer reads nothing.
func (zstdCodec) Decode(dst, _ []byte) ([]byte, error) { return dst, errors.ErrUnsupported }
