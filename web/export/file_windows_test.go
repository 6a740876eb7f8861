package export

import (
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestWindowsWriteFileBesideAProgramThatHoldsIt(t *testing.T) {
	for held, want := range map[time.Duration]string{time.Second: "after", time.Hour: "before"} {
		name := filepath.Join(t.TempDir(), "out.csv")
		if err := os.WriteFile(name, []byte("before"), 0o600); err != nil {
			t.Fatal(err)
		}
		holder, err := os.Open(filepath.Clean(name))
		if err != nil {
			t.Fatal(err)
		}

		synctest.Test(t, func(*testing.T) {
			defer time.AfterFunc(held, func() { _ = holder.Close() }).Stop()
			err = WriteFile(name, func(w io.Writer) error {
				_, err := io.WriteString(w, "after")
				return err
			}, func() error { return nil })
		})
		_ = holder.Close()

		got, _ := os.ReadFile(filepath.Clean(name))
		files, _ := os.ReadDir(filepath.Dir(name))
		if string(got) != want || (err == nil) != (want == "after") || len(files) != 1 {
			t.Errorf("held for %v: got %q, %v and the files %v, want %q alone", held, got, err, files, want)
		}
	}
}
