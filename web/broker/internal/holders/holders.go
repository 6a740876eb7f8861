// Package holders tells the readers on one machine how many messages each holds after basic.get.
//
// Such a reader is no consumer, so AMQP gives no sign of it, and the queue looks shorter than it is.
//
// A queue has a directory. Each reader locks a file in it, and writes its count beside that. The lock ends with the
// process, as does the hold at the broker, so a crash leaves nothing that counts.
package holders

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/web/internal/durable"
)

const countSuffix = ".count"

// Holder is one reader of one queue. The zero value is ready, and safe for concurrent use.
type Holder struct {
	mu     sync.Mutex
	file   string // "" while it holds nothing
	unlock func()
}

// Hold announces that the reader is about to hold n messages in all.
func (h *Holder) Hold(dir string, n int) error {
	h.mu.Lock()
	defer h.mu.Unlock()

	if h.file == "" {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		file := filepath.Join(dir, rand.Text())
		unlock, err := durable.OS{}.TryLock(file)
		if err != nil {
			return err
		}
		h.file = file
		h.unlock = unlock
	}
	return os.WriteFile(h.file+countSuffix, strconv.AppendInt(nil, int64(n), 10), 0o600)
}

// Release announces that the reader has requeued everything.
func (h *Holder) Release() {
	h.mu.Lock()
	defer h.mu.Unlock()

	if h.file != "" {
		h.unlock()
		remove(h.file)
		h.file = ""
	}
}

// Others returns how many messages other readers hold. used is false if no reader has ever held any.
func (h *Holder) Others(dir string) (held uint64, used bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		file, isCount := strings.CutSuffix(filepath.Join(dir, entry.Name()), countSuffix)
		if isCount && file != h.file {
			held += heldBy(file)
		}
	}
	return held, err == nil
}

func heldBy(file string) uint64 {
	unlock, err := durable.OS{}.TryLock(file)
	unlock()
	if !errors.Is(err, durable.ErrLocked) {
		remove(file)
		return 0
	}

	// The file is empty for a moment while it is rewritten.
	text, _ := durable.ReadFile(durable.OS{}, file+countSuffix)
	n, _ := strconv.ParseUint(string(text), 10, 32)
	return max(n, 1)
}

// remove ignores errors, since a file without a lock counts for nothing. The count goes last, because it makes the next
// reader try again.
func remove(file string) {
	if err := durable.Remove(file); err == nil || errors.Is(err, fs.ErrNotExist) {
		_ = durable.Remove(file + countSuffix)
	}
}
