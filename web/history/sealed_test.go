package history

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// small has segments of some hundred messages.
var small = archive.Config{MaxBytes: 1 << 20, BodyLimit: 100}

// sealedHistory is a folder with messages of 300 octets of body, most of them in sealed files.
func sealedHistory(t testing.TB, n int) (dir string, files []string) {
	t.Helper()
	dir = fresh(t)
	s := open(t, dir, Config{})
	for i := 0; i < n; i += 500 {
		appendAll(t, s, messages(s, i, 500, 300))
	}
	load(t, s, small)
	s.Close()
	files, err := filepath.Glob(filepath.Join(dir, "*"+sealedSuffix))
	if err != nil || len(files) < 2 {
		t.Fatalf("%v, %v", files, err)
	}
	return dir, files
}

// readable are the numbers of the messages that can be read, and how many are known to be lost.
func readable(a *archive.Archive) (got []int, lost int) {
	for m := range a.Snapshot().Forward(0) {
		if m.Lost() {
			lost++
		} else {
			got = append(got, int(m.DeliveryTag()))
		}
	}
	return got, lost
}

// TestDamageInSealedFiles: whatever is flipped in a sealed file, what it touches is named with its
// file and block, all else is readable, and nothing is shown that is not as it was.
func TestDamageInSealedFiles(t *testing.T) {
	const n = 3000
	dir, files := sealedHistory(t, n)
	name := files[1]
	whole, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.WriteFile(name, whole, 0o600) }()
	s := open(t, dir, Config{})
	first, _ := parseSealedName(filepath.Base(name))
	l, f, x, err := s.openSealed(first)
	if err != nil {
		t.Fatal(err)
	}
	at := l.index
	_ = f.Close()
	s.Close()
	in := x.record.Messages
	size := len(whole)
	for _, tc := range []struct {
		name string
		at   int
		lost int // messages; negative: all of the file, and not one by one
		says string
	}{
		{"the header", 9, 0, ""}, // the name says the same
		{"the first block", headerBytes + 5, x.records[0].messages, "block 1 at offset 64"},
		{"the slots", int(x.slots.at) + 3, in, fmt.Sprintf("block %d at offset %d", len(x.records)+1, x.slots.at)},
		{"the prints", int(x.prints.at) + 3, 0, ""},
		{"a body", int(x.bodies[0].blocks[0].at) + 3, 0, ""},
		{"the index", size - trailerBytes - 20, 0, "no message is lost"},
		{"the trailer", size - 5, 0, "no message is lost"},
		{"the other index", int(at) - trailerBytes - 5, 0, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if err := os.WriteFile(name, flip(tc.at)(slices.Clone(whole)), 0o600); err != nil {
				t.Fatal(err)
			}
			s := open(t, dir, Config{})
			a, _ := load(t, s, small)
			got, lost := readable(a)
			if len(got)+lost != n || lost != tc.lost || !slices.IsSorted(got) {
				t.Errorf("%d are readable and %d lost", len(got), lost)
			}
			all := strings.Join(s.Stats().Damage, "\n")
			if tc.says == "" && tc.lost == 0 && all != "" || !strings.Contains(all, tc.says) ||
				all != "" && !strings.Contains(all, filepath.Base(name)) {
				t.Errorf("it says %q", all)
			}
			number := x.record.First + uint64(x.bodies[0].message)
			m, err := a.Snapshot().Get(number)
			if err != nil {
				t.Fatal(err)
			}
			var b bytes.Buffer
			b.Write(m.Body())
			err = s.Rest(number, int64(b.Len()), &b)
			if m.Lost() {
				return // and nobody is offered its body
			}
			if good := err == nil && bytes.Equal(b.Bytes(), body(int(number)-1, 300)); good == (tc.name == "a body") {
				t.Errorf("its body has %d octets, %v", b.Len(), err)
			}
		})
	}
	t.Run("both indexes", func(t *testing.T) {
		broken := flip(size - 5)(slices.Clone(whole))
		at := bytes.Index(broken, sealedMagic())
		if err := os.WriteFile(name, flip(at+9)(broken), 0o600); err != nil {
			t.Fatal(err)
		}
		s := open(t, dir, Config{})
		a, _ := load(t, s, small)
		got, _ := readable(a)
		if all := strings.Join(s.Stats().Damage, "\n"); len(got) != n-in || !strings.Contains(all, "no valid index") {
			t.Errorf("%d are readable of %d: %q", len(got), n, all)
		}
	})
	t.Run("the file is missing", func(t *testing.T) {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
		s := open(t, dir, Config{})
		a, _ := load(t, s, small)
		got, _ := readable(a)
		all := strings.Join(s.Stats().Damage, "\n")
		want := fmt.Sprintf("is not there: %d messages, %d to %d, are lost", in, first, int(first)+in-1)
		if len(got) != n-in || !strings.Contains(all, want) || s.Stats().Lost != uint64(in) {
			t.Errorf("%d are readable: %q", len(got), all)
		}
	})
}

// TestEveryFlippedBitOfASealedFile: no message is ever shown that is not as it was.
func TestEveryFlippedBitOfASealedFile(t *testing.T) {
	dir, files := sealedHistory(t, 1500)
	name := files[0]
	whole, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	want := open(t, dir, Config{})
	before, _ := load(t, want, small)
	good := map[uint64][]byte{}
	for m := range before.Snapshot().Forward(0) {
		good[m.Seq()] = m.Header().Payload()
	}
	want.Close()
	for at := 0; at < len(whole); at += testtier.Pick(1999, 97) {
		if err := os.WriteFile(name, flip(at)(slices.Clone(whole)), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := View(dir, nil)
		if err != nil {
			t.Fatal(err)
		}
		a, _ := load(t, s, small)
		for m := range a.Snapshot().Forward(0) {
			if !m.Lost() && !bytes.Equal(m.Header().Payload(), good[m.Seq()]) {
				t.Fatalf("octet %d: message %d is another one", at, m.Seq())
			}
		}
		s.Close()
	}
}

// TestViewChangesNothing: a folder is read while another process writes there, and so is a copy
// that others may read, in which a file was only half copied.
func TestViewChangesNothing(t *testing.T) {
	const n = 2000
	dir, files := sealedHistory(t, n)
	working := open(t, dir, Config{})
	names := func(dir string) (list []string) {
		entries, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			info, _ := e.Info()
			list = append(list, fmt.Sprint(e.Name(), info.Size(), info.ModTime()))
		}
		return list
	}
	shows := func(dir string) {
		before := names(dir)
		s, err := View(dir, nil)
		if err != nil {
			t.Fatal(err)
		}
		a, _ := load(t, s, small)
		if got, lost := readable(a); !slices.Equal(got, upTo(0, n)) || lost > 0 || len(s.Stats().Damage) > 0 {
			t.Errorf("%d messages, %q", len(got), s.Stats().Damage)
		}
		s.Close()
		if !slices.Equal(names(dir), before) {
			t.Error("the folder was changed")
		}
	}
	shows(dir)
	working.Close()

	elsewhere := filepath.Join(t.TempDir(), "copy")
	if err := os.CopyFS(elsewhere, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(elsewhere, 0o755); err != nil {
		t.Fatal(err)
	}
	shows(elsewhere)
	if len(files) == 0 || Is(t.TempDir()) || !Is(elsewhere) {
		t.Error("a folder is taken for what it is not")
	}
}

// readOnlyFolder is on a disk that is mounted read-only.
type readOnlyFolder struct{ *folder }

func (readOnlyFolder) lock() error {
	return &fs.PathError{Op: "open", Path: lockFile, Err: syscall.EROFS}
}
func (readOnlyFolder) create(string) (file, error) { return nil, syscall.EROFS }
func (readOnlyFolder) open(string) (file, error)   { return nil, syscall.EROFS }
func (readOnlyFolder) remove(string) error         { return syscall.EROFS }

// TestReadOnlyFolder: everything in it is shown, and what cannot be written is not taken.
func TestReadOnlyFolder(t *testing.T) {
	const n = 2000
	dir, _ := sealedHistory(t, n)
	s, err := openOn(readOnlyFolder{&folder{path: dir}}, dir, Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	a, _ := load(t, s, small)
	if got, lost := readable(a); !slices.Equal(got, upTo(0, n)) || lost > 0 || len(s.Stats().Damage) > 0 {
		t.Errorf("%d messages, %q", len(got), s.Stats().Damage)
	}
	if err := s.Check(); !errors.Is(err, ErrReadOnly) {
		t.Errorf("checked: %v", err)
	}
	if kept, err := s.Append(messages(s, n, 1, 10)); kept != 0 || !errors.Is(err, ErrReadOnly) {
		t.Errorf("%d appended: %v", kept, err)
	}
	elsewhere := filepath.Join(t.TempDir(), "new")
	if _, err := openOn(readOnlyFolder{&folder{path: elsewhere}}, elsewhere, Config{}); !errors.Is(err, syscall.EROFS) {
		t.Errorf("a new one: %v", err)
	}
}

// TestOldFilesGo: what is older than the bound goes, whatever the clock has done meanwhile.
func TestOldFilesGo(t *testing.T) {
	dir, files := sealedHistory(t, 3000)
	now := noon.Add(time.Hour)
	s := open(t, dir, Config{MaxAge: 2 * time.Hour, Now: func() time.Time { return now }})
	a, _ := load(t, s, small)
	s.sealAll()
	if st := s.Stats(); st.Messages != 3000 || st.Dropped != 0 || !st.Oldest.Equal(noon) {
		t.Errorf("%+v", st)
	}
	now = noon.Add(-time.Hour) // the clock was set back
	s.sealAll()
	if st := s.Stats(); st.Dropped != 0 {
		t.Errorf("%d dropped", st.Dropped)
	}
	now = noon.Add(3 * time.Hour)
	s.sealAll()
	st, snap := s.Stats(), a.Snapshot()
	if left, _ := filepath.Glob(filepath.Join(dir, "*"+sealedSuffix)); len(left) != 0 || len(files) == 0 ||
		st.Dropped != 3000 || st.Messages != 0 || snap.Len() != 0 {
		t.Errorf("%v, %+v, from %d on", left, st, snap.First())
	}
}

// TestSealingThatFailsGoesOn: while sealed files cannot be written nothing more is taken, and
// nothing is lost.
func TestSealingThatFailsGoesOn(t *testing.T) {
	d := newMemoryDisk()
	s, err := openOn(d, "folder", Config{})
	if err != nil {
		t.Fatal(err)
	}
	a, _ := load(t, s, archive.Config{MaxBytes: 64 << 10, BodyLimit: 10})
	sent := 0
	more := func(n int) error {
		records := messages(s, sent, n, 20)
		took, err := s.Append(records)
		for _, r := range records[:took] {
			if e := r.Store(a.Writer()); e != nil {
				t.Fatal(e)
			}
		}
		sent += took
		return err
	}
	if err := more(100); err != nil {
		t.Fatal(err)
	}
	d.left, d.forever = 0, true
	s.sealAll()
	if err := more(10); err == nil || sent != 100 {
		t.Errorf("%d were taken: %v", sent, err)
	}
	if s.Check() == nil {
		t.Error("it is said to be well")
	}
	d.left, d.forever = -1, false
	if err := s.Check(); err != nil {
		t.Fatal(err)
	}
	for range 10 {
		s.sealAll()
		if err := more(30); err != nil {
			t.Fatal(err)
		}
	}
	if got, lost := readable(a); !slices.Equal(got, upTo(0, sent)) || lost > 0 {
		t.Errorf("%d of %d, %d lost", len(got), sent, lost)
	}
}

// FuzzIndex: whatever is said to be an index, reading it ends and takes no memory for what is not
// there.
func FuzzIndex(f *testing.F) {
	x := index{record: archive.SegmentRecord{
		First: 3, Messages: 2, Shapes: []archive.ShapeRecord{{Key: "abc"}},
		Arrivals: []archive.Arrivals{{Second: 5, N: 2}},
	}, records: []block{{messages: 2, raw: 5, bytes: 3}}, bodies: []sealedBody{{blocks: []block{{raw: 1}}}}}
	f.Add(x.append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if x, ok := parseIndex(b); ok {
			if again, ok := parseIndex(x.append(nil)); !ok || again.record.First != x.record.First {
				t.Error("it does not read what it writes")
			}
		}
	})
}

func deliveryOf(m demoserver.Message) *wire.Delivery {
	return &wire.Delivery{
		Exchange: []byte(m.Exchange), RoutingKey: []byte(m.RoutingKey), Header: m.Header, BodySize: uint64(len(m.Body)),
	}
}
