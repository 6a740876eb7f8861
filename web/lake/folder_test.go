package lake

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// keyed adds a message to an archive.
func keyed(w *archive.Writer, key string, at time.Time) {
	w.Begin(&wire.Delivery{RoutingKey: []byte(key), Header: wire.AppendContentHeaderPayload(nil, 0)}, at)
	w.Commit()
}

// kept is the files of a folder, by their name, with the routing keys in them.
func kept(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		file, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		rows, err := readAll(file)
		var keys []string
		for _, r := range rows {
			keys = append(keys, string(r.RoutingKey))
		}
		name, _ := filepath.Rel(dir, path)
		files[filepath.ToSlash(name)] = strings.Join(keys, " ")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func orders() *archive.Archive {
	return archive.New(archive.Config{Origin: archive.Origin{Source: "orders"}, MaxBytes: 1 << 20})
}

// running runs a keeper until the function that it returns is called.
func running(k *Keeper) (end func()) {
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		k.Run(ctx)
	}()
	return func() {
		stop()
		<-done
	}
}

// A file ends with its hour and with its age, and the last one when the keeper ends.
func TestKeeperWritesFileAfterFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, a := t.TempDir(), orders()
		left := filepath.Join(dir, "source=orders", "date=2026-02-28", "hour=23", ".headerglass-1.tmp")
		if err := os.MkdirAll(filepath.Dir(left), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(left, []byte("PAR1"), 0o600); err != nil {
			t.Fatal(err)
		}
		w := a.Writer()
		keyed(w, "before", received)
		k, err := New(Config{Dir: dir, Archive: a})
		if err != nil {
			t.Fatal(err)
		}
		end := running(k)
		keyed(w, "a", received)
		keyed(w, "b", received)
		keyed(w, "c", received.Add(time.Hour))
		synctest.Wait()
		time.Sleep(DefaultMaxAge)
		synctest.Wait()
		keyed(w, "d", received.Add(time.Hour))
		end()
		want := map[string]string{
			"source=orders/date=2026-03-01/hour=12/20260301T120000.123456Z.parquet":   "a b",
			"source=orders/date=2026-03-01/hour=13/20260301T130000.123456Z.parquet":   "c",
			"source=orders/date=2026-03-01/hour=13/20260301T130000.123456Z-2.parquet": "d",
		}
		if got := kept(t, dir); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("the folder has %v, want %v", got, want)
		}
		if s := k.Stats(); s.Messages != 4 || s.Files != 3 || s.Missed != 0 || s.Trouble != "" || len(Notes(s)) != 0 {
			t.Errorf("%+v", s)
		}
	})
}

// full is a file on a disk that is full.
type full struct{ *os.File }

func (full) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

// What could not be written is written once there is room, in order and once; what was evicted
// until then is counted.
func TestKeeperTriesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, a := t.TempDir(), orders()
		var noRoom atomic.Bool
		noRoom.Store(true)
		k, err := New(Config{Dir: dir, Archive: a, Create: func(name string) (File, error) {
			f, err := os.Create(name)
			if noRoom.Load() {
				return full{f}, err
			}
			return f, err
		}})
		if err != nil {
			t.Fatal(err)
		}
		end := running(k)
		w := a.Writer()
		keyed(w, "a", received)
		synctest.Wait()
		time.Sleep(DefaultMaxAge)
		synctest.Wait()
		want := "The lake cannot be written: no space left on device. Retrying."
		if notes := Notes(k.Stats()); !slices.Equal(notes, []string{want}) {
			t.Fatalf("notes %q", notes)
		}
		keyed(w, "b", received)
		time.Sleep(10 * retryAfter)
		synctest.Wait()
		if k.Stats().Trouble != want {
			t.Errorf("%+v", k.Stats())
		}
		noRoom.Store(false)
		time.Sleep(retryAfter)
		synctest.Wait()
		if s := k.Stats(); s.Trouble != "" {
			t.Errorf("%+v", s)
		}
		keyed(w, "c", received)
		end()
		if got := fmt.Sprint(kept(t, dir)); !strings.HasSuffix(got, ".parquet:a b c]") || strings.Count(got, ":") != 1 {
			t.Errorf("the folder has %v", got)
		}
	})
}

func TestKeeperCountsWhatItMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, a := t.TempDir(), orders()
		k, err := New(Config{Dir: dir, Archive: a, Create: func(string) (File, error) { return nil, errors.New("no") }})
		if err != nil {
			t.Fatal(err)
		}
		end := running(k)
		w := a.Writer()
		for i := range 20_000 {
			keyed(w, fmt.Sprint(i), received)
		}
		synctest.Wait()
		end()
		if s := k.Stats(); s.Missed != a.Snapshot().First()-1 || s.Messages != 0 || len(Notes(s)) != 2 {
			t.Errorf("%+v, the first is %d", s, a.Snapshot().First())
		}
	})
}

func TestKeeperNeedsItsFolder(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := New(Config{Dir: file, Archive: orders()}); err == nil {
		t.Error("a file is taken for a folder")
	}
}
