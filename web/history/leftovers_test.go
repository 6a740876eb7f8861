package history

import (
	"bytes"
	"errors"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

var errHeld = errors.New("another program holds the file")

// heldDisk refuses to remove the files that another program holds, as Windows does.
type heldDisk struct {
	disk
	mu      sync.Mutex
	pattern string // of the held files
}

func (d *heldDisk) hold(pattern string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pattern = pattern
}

func (d *heldDisk) remove(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	if held, _ := filepath.Match(d.pattern, name); held && d.size(name) > 0 {
		return errHeld
	}
	return d.disk.remove(name)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A history of smallLimit holds about 250 messages of bulkySize.
const (
	smallLimit = 4 << 20
	bulkySize  = 16 << 10
)

// startSmall is start with a limit below MinMaxBytes, so that a fast test can fill it.
func startSmall(t *testing.T, d disk, cfg Config) *started {
	t.Helper()
	cfg.MaxBytes = smallLimit
	cfg.fileBytes = smallLimit / 16

	s := &started{History: newHistory(d, "folder", cfg), random: rand.NewChaCha8([32]byte{1})}
	must(t, d.lock())
	must(t, s.open())
	t.Cleanup(func() { _ = s.Close() })

	s.archive = archive.New(archive.Config{Shelf: s.History})
	_, err := s.Load(s.archive, 0)
	must(t, err)
	return s
}

// fill stores more than the limit holds.
func (s *started) fill(t *testing.T) *started {
	t.Helper()
	return s.mustStore(t, int(s.cfg.MaxBytes/bulkySize*5/4), bulkySize).settle(t)
}

// settle returns when the background has nothing left to do.
func (s *started) settle(t *testing.T) *started {
	t.Helper()
	must(t, s.pace(0))
	s.sealAll()
	must(t, s.sealFailure())
	return s
}

// wantFull checks that most of the limit holds messages, and that a reader finds exactly those.
func (s *started) wantFull(t *testing.T, dir string) {
	t.Helper()
	got := s.Stats()
	if least := uint64(s.cfg.MaxBytes / bulkySize * 2 / 3); got.Messages < least { // #nosec G115 -- a limit
		t.Errorf("got %d messages, want at least %d", got.Messages, least)
	}

	reader, err := View(dir, nil)
	must(t, err)
	defer func() { _ = reader.Close() }()

	a, _ := load(t, reader, archive.Config{})
	if found := numbers(a); uint64(len(found)) != got.Messages || len(reader.Stats().Damage) > 0 {
		t.Errorf("a reader finds %d messages and the damage %q, want %d and none", len(found), reader.Stats().Damage, got.Messages)
	}
}

func filesLike(t *testing.T, dir, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, pattern))
	must(t, err)
	return paths
}

func wantNoLeftovers(t *testing.T, dir string, held ...string) {
	t.Helper()
	left := filesLike(t, dir, "*"+markerSuffix)
	for _, path := range held {
		left = append(left, filesLike(t, dir, filepath.Base(path))...)
	}
	if len(left) > 0 {
		t.Errorf("got %q, want them removed", left)
	}
}

func TestHeldFileCostsNoOtherMessages(t *testing.T) {
	for name, held := range map[string]string{"log": logName(1), "segment": sealedName(1)} {
		for _, budget := range []*Budget{nil, new(Budget)} {
			t.Run(name, func(t *testing.T) {
				dir := fresh(t)
				d := &heldDisk{disk: &folder{path: dir}, pattern: held}
				var log bytes.Buffer
				cfg := as(source.Copy, 0)
				cfg.Budget = budget
				cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))

				s := startSmall(t, d, cfg).fill(t).fill(t)
				s.wantFull(t, dir)
				if said := "file=" + held + ` error="` + errHeld.Error(); strings.Count(log.String(), said) != 1 {
					t.Errorf("want %s once in the log:\n%s", said, &log)
				}

				d.hold("")
				s.settle(t).wantFull(t, dir)
				wantNoLeftovers(t, dir, held)
			})
		}
	}
}

func TestHeldFileStaysDeletedAfterARestart(t *testing.T) {
	dir := fresh(t)
	d := &heldDisk{disk: &folder{path: dir}, pattern: "00000000000000000001.???"}
	before := startSmall(t, d, as(source.Copy, 0)).fill(t).fill(t).end(t)

	s := startSmall(t, d, as(source.Copy, 0))
	if got := s.Stats(); got.Messages != before || len(got.Damage) > 0 {
		t.Errorf("got %+v, want %d messages and no damage", got, before)
	}
	s.end(t)

	d.hold("")
	startSmall(t, d, as(source.Copy, 0))
	wantNoLeftovers(t, dir, logName(1), sealedName(1))
}

func TestHeldFileThatHasExpiredDoesNotStopADrain(t *testing.T) {
	dir := fresh(t)
	d := &heldDisk{disk: &folder{path: dir}, pattern: sealedName(1)}
	startSmall(t, d, as(source.Drain, 0)).mustStore(t, 50, bulkySize).settle(t).end(t)

	s := startSmall(t, d, withAge(as(source.Drain, 2*day), day))
	if got := s.Stats(); got.Messages != 0 || got.Dropped != 50 {
		t.Errorf("got %+v, want all 50 expired", got)
	}
	s.mustStore(t, 1, 100)
}

// A log shipper that never closes a file must neither fill the disk nor empty the history.
func TestHeldFilesBeyondTheLimitPauseTheHistory(t *testing.T) {
	dir := fresh(t)
	d := &heldDisk{disk: &folder{path: dir}}
	s := startSmall(t, d, as(source.Copy, 0)).fill(t)

	d.hold("*" + logSuffix)
	if kept, err := s.store(1000, bulkySize); !errors.Is(err, errHeld) || !errors.Is(s.Check(), errHeld) {
		t.Fatalf("got %v after %d messages, and then %v, want the refusal", err, kept, s.Check())
	}
	if got, most := bytesOf(t, dir), int64(2*smallLimit+2*s.fileBytes()); got > most || s.Stats().Bytes < smallLimit*2/3 {
		t.Errorf("got %d bytes on disk and %+v, want at most %d and a full history", got, s.Stats(), most)
	}

	d.hold("")
	must(t, s.Check())
	s.fill(t).wantFull(t, dir)
	wantNoLeftovers(t, dir)
}

func TestLeftoverDisk_NameIsReusedOnlyWithoutItsMarker(t *testing.T) {
	const index = "00000000000000000001-8.idx"
	dir := t.TempDir()
	write := func(name string) { must(t, os.WriteFile(filepath.Join(dir, name), []byte("content"), 0o600)) }

	for name, reuse := range map[string]func(d disk) error{
		"create": func(d disk) error {
			f, err := createAnew(d, index)
			if err != nil {
				return err
			}
			return f.Close()
		},
		"rename": func(d disk) error { return replaceFile(d, index, nil) },
	} {
		write(index)
		held := &heldDisk{disk: &folder{path: dir}, pattern: index}
		d := &leftoverDisk{disk: held, limit: smallLimit, deferred: func(string, error) {}}
		must(t, d.remove(index))
		if err := reuse(d); !errors.Is(err, errHeld) {
			t.Errorf("%s while it is held: got %v, want the refusal", name, err)
		}

		held.hold("")
		must(t, reuse(d))
		d.sweep()
		if got, err := d.names(); !slices.Equal(got, []string{index}) || err != nil {
			t.Errorf("%s: got %q, %v, want the new file", name, got, err)
		}
	}
}

func TestLeftoverDisk_IgnoresOtherNamesWithTheSuffix(t *testing.T) {
	dir := t.TempDir()
	want := []string{manifestFile, manifestFile + markerSuffix}
	for _, name := range want {
		must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}

	d := &leftoverDisk{disk: &folder{path: dir}, marked: true}
	d.sweep()
	if got, err := d.names(); !slices.Equal(got, want) || err != nil {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

// racedDisk runs a function once, between a listing and the opening of a segment file for its index.
type racedDisk struct {
	disk
	listings  int
	meanwhile func()
}

func (d *racedDisk) names() ([]string, error) {
	names, err := d.disk.names()
	d.listings++
	if d.listings == 2 { // the first is for the formats
		d.meanwhile()
	}
	return names, err
}

func TestViewWhileTheWriterRemovesFiles(t *testing.T) {
	dir := fresh(t)
	s := startSmall(t, &folder{path: dir}, as(source.Copy, 0)).fill(t)

	reader, err := viewOn(&racedDisk{disk: &folder{path: dir}, meanwhile: func() { s.fill(t) }}, dir, nil)
	must(t, err)
	defer func() { _ = reader.Close() }()

	if got, want := reader.Stats(), s.Stats().Messages; got.Messages != want || len(got.Damage) > 0 {
		t.Errorf("got %+v, want %d messages and no damage", got, want)
	}
}

// unopenedDisk cannot open the segment files once it is told so.
type unopenedDisk struct {
	disk
	refusal error
}

func (d *unopenedDisk) view(name string) (file, error) {
	if d.refusal != nil && strings.HasSuffix(name, sealedSuffix) {
		return nil, d.refusal
	}
	return d.disk.view(name)
}

func TestSegmentThatCannotBeOpenedIsNotCalledLost(t *testing.T) {
	dir := fresh(t)
	startSmall(t, &folder{path: dir}, as(source.Copy, 0)).mustStore(t, 50, bulkySize).settle(t).end(t)

	for refusal, want := range map[error]string{errHeld: "could not be opened", fs.ErrNotExist: "are lost"} {
		d := &unopenedDisk{disk: &folder{path: dir}}
		reader, err := viewOn(d, dir, nil)
		must(t, err)

		d.refusal = refusal
		reader.Fetch(1)
		if got := reader.Stats().Damage; len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("%v: got %q, want %q", refusal, got, want)
		}
		must(t, reader.Close())
	}
}
