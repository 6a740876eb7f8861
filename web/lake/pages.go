package lake

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
	"github.com/pierrec/lz4/v4"
)

const (
	// maxPage is how large a page may be, in bytes, beside one body: other programs write pages of
	// 1 to 100 MiB.
	maxPage = 128 << 20
	// maxPageValues is four times the rows of pyarrow's row groups, which are the longest.
	maxPageValues = 4 << 20
	// maxInflation is how many bytes a compressed byte may stand for in a page above smallPage.
	maxInflation = 32 << 10
	smallPage    = 4 << 20
)

var (
	errPage     = errors.New("has a damaged page")
	errPageSize = fmt.Errorf("has a page above the limit of %d MiB or %d values", maxPage>>20, maxPageValues)
)

// checkPages reads the page headers of a column chunk. The library allocates what they claim, so it gets
// a chunk only after this check. most is the limit for a page, and need the most memory that the
// dictionary and one page can take, in bytes.
func checkPages(r io.ReaderAt, size int64, chunk *format.ColumnMetaData, most int64) (need int64, err error) {
	at := chunk.DataPageOffset
	if chunk.DictionaryPageOffset != 0 {
		at = chunk.DictionaryPageOffset
	}
	if at < 0 || at > size || chunk.TotalCompressedSize < 0 || chunk.TotalCompressedSize > size-at {
		return 0, errPage
	}
	var dictionary int64
	in := bufio.NewReaderSize(nil, 512)
	for end := at + chunk.TotalCompressedSize; at < end; {
		section := io.NewSectionReader(r, at, end-at)
		in.Reset(section)
		var h format.PageHeader
		if thrift.NewDecoder(new(thrift.CompactProtocol).NewReader(in)).Decode(&h) != nil {
			return 0, errPage
		}
		read, _ := section.Seek(0, io.SeekCurrent) // cannot fail
		packed, unpacked := int64(h.CompressedPageSize), int64(h.UncompressedPageSize)
		at += read - int64(in.Buffered()) + packed
		values := max(h.DataPageHeader.V.NumValues, h.DataPageHeaderV2.V.NumValues, h.DictionaryPageHeader.V.NumValues)
		switch {
		case packed < 0 || unpacked < 0 || at > end || unpacked > max(smallPage, packed*maxInflation):
			return 0, errPage
		case max(packed, unpacked) > most || values > maxPageValues:
			return 0, errPageSize
		case h.Type == format.DictionaryPage:
			dictionary += decodedSize(&h, int64(values))
		default:
			need = max(need, decodedSize(&h, int64(values)))
		}
	}
	return dictionary + need, nil
}

// decodedSize is an upper bound for the memory that decoding a page takes, in bytes.
func decodedSize(h *format.PageHeader, values int64) int64 {
	const perValue = 16 // levels, and an offset or a number
	size := int64(max(h.UncompressedPageSize, h.CompressedPageSize))
	if h.DataPageHeader.V.Encoding == format.DeltaByteArray || h.DataPageHeaderV2.V.Encoding == format.DeltaByteArray {
		size *= max(values, 1) // each value may repeat all of the one before
	}
	return size + perValue*max(values, 0)
}

// boundedCodec decompresses no more than the page header has claimed, which is the length of dst. The
// library's own codecs go on for as long as the data does.
type boundedCodec struct {
	compress.Codec
	decode func(dst, src []byte) (int, error)
}

// Decode implements compress.Codec.
func (c boundedCodec) Decode(dst, src []byte) ([]byte, error) {
	if len(src) == 0 {
		return dst[:0], nil
	}
	n, err := c.decode(dst, src)
	return dst[:max(n, 0)], err
}

// boundedCodecs returns the codecs for reading one file on one goroutine.
func boundedCodecs() []compress.Codec {
	var unzstd *zstd.Decoder
	return []compress.Codec{
		boundedCodec{&parquet.Lz4Raw, func(dst, src []byte) (int, error) { return lz4.UncompressBlock(src, dst) }},
		boundedCodec{&parquet.Brotli, func(dst, src []byte) (int, error) {
			return fill(dst, brotli.NewReader(bytes.NewReader(src)), nil)
		}},
		boundedCodec{&parquet.Gzip, func(dst, src []byte) (int, error) {
			r, err := gzip.NewReader(bytes.NewReader(src))
			return fill(dst, r, err)
		}},
		boundedCodec{&parquet.Snappy, func(dst, src []byte) (int, error) {
			if n, err := snappy.DecodedLen(src); err != nil || n > len(dst) {
				return 0, errPage
			}
			out, err := snappy.Decode(dst, src)
			return len(out), err
		}},
		boundedCodec{&parquet.Zstd, func(dst, src []byte) (n int, err error) {
			if unzstd == nil { // with one decoder it starts no goroutine, so it needs no Close
				unzstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
			}
			if err != nil {
				return 0, err
			}
			out, err := unzstd.DecodeAll(src, dst[:0:len(dst)])
			return copy(dst, out), err
		}},
	}
}

// fill reads all of r into dst, unless opening r has failed.
func fill(dst []byte, r io.Reader, opening error) (int, error) {
	if opening != nil {
		return 0, opening
	}
	out := bytes.NewBuffer(dst[:0])
	if n, err := io.Copy(out, io.LimitReader(r, int64(len(dst))+1)); err != nil || n > int64(len(dst)) {
		return 0, errPage
	}
	return copy(dst, out.Bytes()), nil
}
