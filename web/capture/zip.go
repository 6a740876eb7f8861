package capture

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/klauspost/compress/zip"

	"github.com/headerglass/headerglass/web/internal/exportcomment"
)

const (
	// maxDirectory is how much of a zip's directory is read, in bytes.
	maxDirectory = 16 << 20
	// maxInflation is how many times larger than the zip its files may be in all. Deflate cannot
	// reach it, but files that share their octets can.
	maxInflation = 1032
)

var (
	errDirectory = fmt.Errorf("the directory of the zip takes more than %d MiB", maxDirectory>>20)
	errInflation = errors.New("the files of the zip decompress to an implausible size")
)

// readZip reads an export.zip, also after it was unpacked and zipped again.
func readZip(ctx context.Context, f *File, s *streams, _ Config) error {
	limited := &directoryReader{r: newBlockReader(f.at), left: maxDirectory}
	z, err := zip.NewReader(limited, f.size)
	if err != nil {
		return &Error{Offset: -1, Err: err}
	}
	limited.left = -1
	s.Missing, s.Partial = cut(z.Comment), saysIncomplete(z.Comment)
	entries := make([]*entry, len(z.File))
	for i, file := range z.File {
		// Windows PowerShell writes backslashes.
		entries[i] = &entry{
			name: strings.ReplaceAll(file.Name, `\`, "/"), modified: file.Modified,
			size: file.UncompressedSize64, sum: file.CRC32, open: file.Open,
		}
	}
	return s.folders(ctx, entries, strings.Contains(z.Comment, exportcomment.Prefix), f.size*maxInflation)
}

// directoryReader bounds how much is read while left is not negative.
type directoryReader struct {
	r    io.ReaderAt
	left int64
}

func (d *directoryReader) ReadAt(p []byte, off int64) (int, error) {
	if d.left < 0 {
		return d.r.ReadAt(p, off)
	}
	if int64(len(p)) > d.left {
		return 0, errDirectory
	}
	d.left -= int64(len(p))
	return d.r.ReadAt(p, off)
}

// blockReader keeps the blocks that were read last, since each small file of a zip would take three system calls.
type blockReader struct {
	r      io.ReaderAt
	blocks *lru.Cache[int64, []byte]
}

func newBlockReader(r io.ReaderAt) blockReader {
	blocks, _ := lru.New[int64, []byte](2 * mostAhead) // the size is valid
	return blockReader{r, blocks}
}

func (b blockReader) ReadAt(p []byte, off int64) (int, error) {
	within := int(off % readBuffer)
	if off < 0 || within+len(p) > readBuffer {
		return b.r.ReadAt(p, off)
	}

	start := off - int64(within)
	block, ok := b.blocks.Get(start)
	if !ok {
		block = make([]byte, readBuffer)
		n, _ := b.r.ReadAt(block, start) // a read beyond n meets the error again
		block = block[:n]
		b.blocks.Add(start, block)
	}
	if within+len(p) > len(block) {
		return b.r.ReadAt(p, off)
	}
	return copy(p, block[within:]), nil
}
