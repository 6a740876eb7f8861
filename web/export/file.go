package export

import (
	"bufio"
	"io"
	"os"
	"path/filepath"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// WriteFile writes beside the file and renames, so that what has the name is whole. mayReplace is asked just before the
// rename, because somebody else may have taken the name meanwhile.
func WriteFile(name string, fill func(io.Writer) error, mayReplace func() error) (err error) {
	f, err := os.CreateTemp(filepath.Dir(name), "."+filepath.Base(name)+".*.tmp")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = f.Close()
			_ = durable.Remove(f.Name())
		}
	}()

	out := bufio.NewWriterSize(f, 1<<20)
	if err = fill(out); err == nil {
		err = out.Flush()
	}
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = f.Close()
	}
	if err == nil {
		err = mayReplace()
	}
	if err != nil {
		return err
	}
	return durable.Rename(f.Name(), name)
}
