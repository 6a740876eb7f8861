package journal

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/durable"
	"github.com/headerglass/headerglass/web/sources"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestContentIsReadBackUnlessItsLineIsDamaged(t *testing.T) {
	sizes := []int{0, 1, 2, 3, 20_000, 20_000, 100_000, 7}
	bodyOf := func(i int) []byte { return bytes.Repeat([]byte{"abcdefgh"[i]}, sizes[i]) }
	headerOf := func(i int) []byte {
		return wire.AppendContentHeaderPayload(nil, uint64(len(bodyOf(i))), wire.Property{Name: "type", Raw: bodyOf(i % 4)})
	}

	e, err := At(durable.OS{}, t.TempDir()).Stage()
	noError(t, err)
	defer e.Close()

	var batch sources.Batch
	originals := make([]Original, len(sizes))
	for i := range sizes {
		m, err := batch.Put(wire.Delivery{Header: headerOf(i), BodySize: uint64(len(bodyOf(i)))}, time.Now(), bodyOf(i), nil)
		noError(t, err)
		noError(t, e.AddOriginal(m, "q", &originals[i]))
	}
	noError(t, e.Begin(struct{}{}))

	const flipped, cut = 4, 7
	path := filepath.Join(e.path, OriginalsFile)
	text, err := os.ReadFile(filepath.Clean(path))
	noError(t, err)
	text[originals[flipped].offset+5000] ^= 1
	noError(t, os.WriteFile(filepath.Clean(path), text[:len(text)-1], 0o600)) // #nosec G703 -- a temporary file

	for _, i := range []int{0, 1, 2, 3, 4, 5, 6, 7, 2, 6, 0} {
		header, body, err := e.ReadContent(&originals[i])
		if i == flipped || i == cut {
			if err == nil || !strings.Contains(err.Error(), "is damaged") {
				t.Errorf("message %d: got %v, want the damage", i, err)
			}
		} else if err != nil || !bytes.Equal(header, headerOf(i)) || !bytes.Equal(body, bodyOf(i)) {
			t.Errorf("message %d: got header %x, %d bytes of body and %v", i, header, len(body), err)
		}
	}
}
