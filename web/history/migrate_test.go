package history

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/eventually"
)

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// addToSpool adds the messages with the delivery tags from to to-1. The spools that the release
// itself wrote are tested in cmd/headerglass.
func addToSpool(t *testing.T, root, format string, from, to, size int) {
	t.Helper()
	db, err := bbolt.Open(filepath.Join(root, spoolFile), 0o600, &bbolt.Options{NoSync: true})
	succeeds(t, err)
	s, random := newHistory(newMemoryDisk(), "", Config{MaxBytes: DefaultMaxBytes}), rand.NewChaCha8([32]byte{})
	succeeds(t, errors.Join(db.Update(func(tx *bbolt.Tx) error {
		meta, _ := tx.CreateBucketIfNotExists([]byte(spoolMeta))
		all, _ := tx.CreateBucketIfNotExists([]byte(spoolMessages))
		err := errors.Join(meta.Put([]byte("format"), []byte(format)), meta.Put([]byte("fingerprint key"), []byte("k")))
		for n, redactor := from, plain(); n < to; n++ {
			r, data := sealed(s, redactor, n, size), make([]byte, size)
			_, _ = random.Read(data)
			number, _ := all.NextSequence()
			err = errors.Join(err, all.Put(binary.BigEndian.AppendUint64(nil, number), slices.Concat(r.head, data)))
		}
		return err
	}), db.Close()))
}

func filesIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	names, err := fs.Glob(os.DirFS(dir), "*")
	succeeds(t, err)
	files := map[string]string{}
	for _, name := range names {
		data, err := fs.ReadFile(os.DirFS(dir), name)
		succeeds(t, err)
		files[name] = string(data)
	}
	return files
}

// The disk fails at each operation in turn, and then loses part of what was not synced.
func TestMigrate_SurvivesACrashAnywhere(t *testing.T) {
	const n = migrationBatch + 100
	root := t.TempDir()
	addToSpool(t, root, "1", 1, n+1, 8)
	run := func(d *memoryDisk) (*archive.Archive, error) {
		s, err := openOn(d, filepath.Join(root, "q"), as(source.Drain, 0))
		if err != nil {
			return nil, err
		}
		a := archive.New(archive.Config{Shelf: s, MaxBytes: 4 << 20})
		_, err = s.Load(a, 10)
		s.stop()
		s.working.Wait()
		return a, err
	}
	for left := 0; ; left += testtier.Pick(17, 1) {
		d := newMemoryDisk()
		d.left, d.forever = left, true
		d.random = rand.New(rand.NewChaCha8([32]byte{byte(left & 0xff)})) // #nosec G404 -- a test
		_, _ = run(d)
		a, err := run(d.crash())
		if err != nil {
			t.Fatalf("after operation %d: %v", left, err)
		}
		if got := slices.Sorted(slices.Values(numbers(a))); !slices.Equal(got, upTo(1, n+1)) {
			t.Fatalf("after operation %d: %d messages, want each of %d once", left, len(got), n)
		}
		if !d.failed {
			return
		}
	}
}

func TestMigrate_OnceAndWithoutAgeLimit(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "q")
	addToSpool(t, root, "1", 1, 11, 8)
	s := start(t, dir, as(source.Peek, 400*day))
	if s.Key() != [32]byte{'k'} || len(s.loaded.Prints) != 10 || s.loaded.Prints[9] != 10 {
		t.Errorf("redeliveries would be stored again: key %x, fingerprints %v", s.Key(), s.loaded.Prints)
	}
	s.end(t)
	if n := start(t, filepath.Join(root, "other"), as(source.Drain, 0)).end(t); n != 0 || Spool(root) != "" {
		t.Errorf("a second source got %d messages; still to migrate: %q", n, Spool(root))
	}
	addToSpool(t, root, "1", 11, 16, 8) // the old release ran again
	for _, mode := range []source.Mode{source.Drain, source.Copy, source.Drain} {
		s := start(t, dir, as(mode, 800*day))
		if got := numbers(s.archive); !slices.Equal(got, upTo(1, 16)) {
			t.Errorf("%s: %v", mode, got)
		}
		s.end(t)
	}
}

func TestMigrate_AddsToAHistoryBeyondItsSizeLimit(t *testing.T) {
	testtier.Long(t)
	root, cfg := t.TempDir(), as(source.Copy, 0)
	cfg.MaxBytes, cfg.Budget = MinMaxBytes, new(Budget)
	start(t, filepath.Join(root, "q"), cfg).mustStore(t, 3, 8).end(t)
	addToSpool(t, root, "1", 1, 5, MinMaxBytes/4+1)
	s := start(t, filepath.Join(root, "q"), cfg)
	if _, err := s.store(1, 8); !errors.Is(err, ErrFull) || s.end(t) != 7 {
		t.Errorf("%v, %+v", err, s.Stats())
	}
}

func TestSpool_NewerOrDamagedIsRefused(t *testing.T) {
	for format, want := range map[string]string{"2": "written by a newer version", "1": "read spool"} {
		root := t.TempDir()
		addToSpool(t, root, format, 1, 1000, 100)
		if format == "1" {
			succeeds(t, os.Truncate(filepath.Join(root, spoolFile), 20_000))
		}
		if _, err := View(Spool(root), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("view of format %s: %v", format, err)
		}
		s := open(t, filepath.Join(root, "q"), as(source.Drain, 0))
		_, err := s.Load(archive.New(archive.Config{Shelf: s}), 0)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("migration of format %s: %v", format, err)
		}
	}
}

func TestOpen_NewerFormatInAnyFileChangesNothing(t *testing.T) {
	dir := fresh(t)
	s := start(t, dir, as(source.Drain, 0)).mustStore(t, 3, 8)
	s.archive.Writer().Seal()
	s.sealAll()
	s.mustStore(t, 3, 8).end(t)
	files := filesIn(t, dir)
	for _, name := range []string{keyFile, manifestFile, sealedName(1), filepath.Base(logs(t, dir)[0])} {
		data := []byte(files[name])
		if name == manifestFile {
			data = bytes.Replace(data, []byte(`"format": 1`), []byte(`"format": 2`), 1)
		} else {
			binary.LittleEndian.PutUint32(data[8:], format+1)
			binary.LittleEndian.PutUint32(data[headerBytes-4:], checksum(0, data[:headerBytes-4]))
		}
		succeeds(t, os.WriteFile(filepath.Join(dir, name), data, 0o600))
		succeeds(t, os.WriteFile(filepath.Join(dir, lockFile), nil, 0o600))
		before := filesIn(t, dir)
		_, opened := Open(dir, as(source.Drain, 0))
		_, viewed := View(dir, nil)
		for _, err := range []error{opened, viewed} {
			if err == nil || !strings.Contains(err.Error(), name+" has format 2: it was written by a newer version") {
				t.Errorf("%s: %v", name, err)
			}
		}
		if !maps.Equal(before, filesIn(t, dir)) {
			t.Errorf("%s: the directory was changed", name)
		}
		succeeds(t, os.WriteFile(filepath.Join(dir, name), []byte(files[name]), 0o600))
	}
}

func TestReclassify_NeedsEveryMessageToBeUndrained(t *testing.T) {
	plainHeader := wire.AppendContentHeaderPayload(nil, 0)
	offset := wire.AppendContentHeaderPayload(nil, 0, wire.Property{
		Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { e.Int64("x-stream-offset", 7) }),
	})
	own := []byte(drainTag)
	drained := wire.Delivery{ConsumerTag: own, Header: plainHeader}
	streamed := wire.Delivery{ConsumerTag: own, Header: offset}
	copied := wire.Delivery{ConsumerTag: own, Exchange: []byte("x"), Header: plainHeader}
	published := wire.Delivery{Method: wire.Publish, Header: plainHeader}
	delivered := wire.Delivery{ConsumerTag: []byte("worker"), Header: plainHeader}
	for i, tt := range []struct {
		mode   source.Mode
		stored []wire.Delivery
		drops  bool
	}{
		{source.Stream, []wire.Delivery{streamed, streamed}, true},
		{source.Stream, []wire.Delivery{streamed, drained}, false},
		{source.Copy, []wire.Delivery{copied, copied}, false},
		{source.Relayed, []wire.Delivery{published, delivered}, true},
		{source.Relayed, []wire.Delivery{published, drained}, false},
		{source.Peek, []wire.Delivery{streamed}, false},
	} {
		dir, cfg := fresh(t), as(tt.mode, 0)
		old := open(t, dir, Config{})
		for _, d := range tt.stored {
			appendAll(t, old, []*Record{old.NewRecord(&d, noon)})
		}
		succeeds(t, old.Close())
		cfg.Source.Origin.Exchange = "x"
		s := start(t, dir, cfg)
		if tt.drops {
			eventually.True(t, time.Minute, "the oldest may be dropped", s.mayDropOldest)
		} else {
			s.reclassify(t.Context(), s.archive)
			if s.mayDropOldest() {
				t.Errorf("case %d: messages that may have been drained can be dropped", i)
			}
		}
		s.end(t)
		if m, err := readManifest(&folder{path: dir}); err != nil || m.Runs[0].Drained == tt.drops {
			t.Errorf("case %d: %+v, %v", i, m, err)
		}
	}
}
