package durable

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/windows"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func fileWith(t *testing.T, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// hold opens a file as most programs do, which lets nobody remove or replace it.
func hold(t *testing.T, path string) (release func()) {
	t.Helper()
	f, err := os.Open(filepath.Clean(path))
	must(t, err)

	release = func() { _ = f.Close() }
	t.Cleanup(release)
	return release
}

func wantContent(t *testing.T, path, want string) {
	t.Helper()
	if got, err := ReadFile(OS{}, path); string(got) != want || err != nil {
		t.Errorf("%s: got %q, %v, want %q", path, got, err, want)
	}
}

func TestWindowsReaderDoesNotPreventRemoval(t *testing.T) {
	path := fileWith(t, t.TempDir(), "log", "messages")
	reader, err := Open(path)
	must(t, err)

	must(t, os.Remove(path))
	content, err := io.ReadAll(reader)
	must(t, errors.Join(err, reader.Close()))

	if _, err := os.Stat(path); string(content) != "messages" || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %q and %v, want the content of a file that is gone", content, err)
	}
}

func TestWindowsRefusalIsTriedAgain(t *testing.T) {
	for name, tt := range map[string]struct {
		held          string
		plain, retry  func(dir string) error
		wantNew, gone string
	}{
		"rename a held file":        {"new", renaming(os.Rename, "new", "old"), renaming(Rename, "new", "old"), "old", "new"},
		"replace a held file":       {"old", renaming(os.Rename, "new", "old"), renaming(OS{}.Rename, "new", "old"), "old", "new"},
		"remove a held file":        {"old", removing(os.Remove, "old"), removing(Remove, "old"), "new", "old"},
		"remove all of a held file": {"old", removing(os.RemoveAll, "old"), removing(OS{}.RemoveAll, "old"), "new", "old"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			fileWith(t, dir, "old", "before")
			fileWith(t, dir, "new", "after")

			synctest.Test(t, func(t *testing.T) {
				release := hold(t, filepath.Join(dir, tt.held))
				if err := tt.plain(dir); !isHeld(err) {
					t.Fatalf("the first attempt: got %v, want a refusal", err)
				}

				time.AfterFunc(heldTimeout/2, release)
				must(t, tt.retry(dir))
			})

			wantContent(t, filepath.Join(dir, tt.wantNew), "after")
			if _, err := os.Stat(filepath.Join(dir, tt.gone)); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%s: got %v, want it gone", tt.gone, err)
			}
		})
	}
}

func renaming(with func(from, to string) error, from, to string) func(dir string) error {
	return func(dir string) error { return with(filepath.Join(dir, from), filepath.Join(dir, to)) }
}

func removing(with func(name string) error, name string) func(dir string) error {
	return func(dir string) error { return with(filepath.Join(dir, name)) }
}

func TestWindowsLastingRefusalKeepsTheOldContent(t *testing.T) {
	path := fileWith(t, t.TempDir(), "state", "before")
	hold(t, path)

	synctest.Test(t, func(t *testing.T) {
		if err := Replace(OS{}, path, []byte("after")); !isHeld(err) {
			t.Errorf("got %v, want the refusal", err)
		}
	})
	wantContent(t, path, "before")
}

func TestWindowsReaderWaitsForAnExclusiveHolder(t *testing.T) {
	path := fileWith(t, t.TempDir(), "state", "content")
	const shareNothing = 0
	holder, err := windows.CreateFile(windows.StringToUTF16Ptr(path), windows.GENERIC_READ, shareNothing, nil, windows.OPEN_EXISTING, 0, 0)
	must(t, err)

	if _, err := os.ReadFile(filepath.Clean(path)); !isOpenElsewhere(err) {
		t.Errorf("the first attempt: got %v, want a refusal", err)
	}
	synctest.Test(t, func(t *testing.T) {
		time.AfterFunc(heldTimeout/2, func() { _ = windows.CloseHandle(holder) })
		wantContent(t, path, "content")
	})
}
