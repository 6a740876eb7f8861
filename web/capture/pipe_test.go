package capture

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

func TestBlocksReadAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	for _, size := range []int{0, 1, blockBytes, 2*blockBytes + 1} {
		content := randomBytes(1, size)
		held := &blocks{}
		for piece := range slices.Chunk(content, 100_000) {
			_, _ = held.Write(piece) // it never fails
		}

		if err := iotest.TestReader(io.NewSectionReader(held, 0, int64(size)), content); err != nil {
			t.Errorf("size %d: %.200v", size, err)
		}
		if n, err := held.ReadAt(make([]byte, 2), int64(max(size-1, 0))); n != min(size, 1) || !errors.Is(err, io.EOF) {
			t.Errorf("size %d: got %d bytes and %v at the end, want %d and EOF", size, n, err, min(size, 1))
		}
	}
}

func TestAPipedZipThatIsTooLargeIsHeldOnlyOnce(t *testing.T) {
	const limit = 16 << 20
	pipe := io.MultiReader(strings.NewReader("PK\x03\x04"), bytes.NewReader(make([]byte, limit)))

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := NewPipe("test", pipe, limit)
	runtime.ReadMemStats(&after)

	if allocated := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, ErrStream) || allocated > limit+limit/4 {
		t.Errorf("got %v after allocating %d bytes, want ErrStream after about %d", err, allocated, limit)
	}
}
