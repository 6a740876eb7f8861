package history

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

const day = 24 * time.Hour

func queueOrigin(queue string) Origin {
	return Origin{Nodes: []string{"broker:5672"}, VHost: "/", Queue: queue}
}

// as returns the settings of a start in a mode with the default age limit, at a time after noon.
func as(mode source.Mode, after time.Duration) Config {
	return Config{
		MaxAge: DefaultMaxAge, Now: func() time.Time { return noon.Add(after) },
		Source: &Source{Origin: queueOrigin("q"), Mode: mode, DefaultAge: true},
	}
}

func withAge(cfg Config, age time.Duration) Config {
	cfg.MaxAge, cfg.Source.DefaultAge = age, false
	return cfg
}

// started is a history that is loaded as a consumer loads it.
type started struct {
	*History
	archive *archive.Archive
	loaded  Loaded
	random  *rand.ChaCha8
}

func start(t *testing.T, dir string, cfg Config) *started {
	t.Helper()
	s := &started{History: open(t, dir, cfg), random: rand.NewChaCha8([32]byte{1})}
	s.archive = archive.New(archive.Config{Shelf: s.History})
	var err error
	if s.loaded, err = s.Load(s.archive, 1000); err != nil {
		t.Fatal(err)
	}
	return s
}

// store appends n incompressible messages, received at noon, and returns how many were kept.
func (s *started) store(n, size int) (kept int, err error) {
	for kept < n && err == nil {
		var records []*Record
		for range min(n-kept, 16) {
			records = append(records, noise(s.History, s.random, kept+len(records)+1, 1, size))
		}
		var took int
		took, err = s.Append(records)
		for _, r := range records[:took] {
			err = errors.Join(err, r.Store(s.archive.Writer()), s.Pace())
		}
		kept += took
	}
	return kept, err
}

func (s *started) mustStore(t *testing.T, n, size int) *started {
	t.Helper()
	if kept, err := s.store(n, size); err != nil {
		t.Fatalf("kept %d of %d: %v", kept, n, err)
	}
	return s
}

// end closes the history and returns how many messages it has.
func (s *started) end(t *testing.T) uint64 {
	t.Helper()
	n := s.Stats().Messages
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return n
}

// loggedDeletions adds up the messages that a log says were deleted.
func loggedDeletions(log string) (n uint64) {
	for _, m := range regexp.MustCompile(`were deleted from the history.* messages=(\d+)`).FindAllStringSubmatch(log, -1) {
		some, _ := strconv.ParseUint(m[1], 10, 64)
		n += some
	}
	return n
}

func TestRetention_AgeAcrossStarts(t *testing.T) {
	older := Config{Now: func() time.Time { return noon }} // writes no manifest, as older releases
	drain, peek := source.Drain, source.Peek
	for _, tc := range []struct {
		name   string
		starts []Config // the first stores 10 messages
		want   uint64
	}{
		{"drained for ever, then the default", []Config{withAge(as(drain, 0), 0), as(peek, 99*day)}, 10},
		{"drained for ever, then a default drain", []Config{
			withAge(as(drain, 0), 0), as(drain, day), as(drain, 99*day),
		}, 10},
		{"within the age of the drain", []Config{withAge(as(drain, 0), 90*day), as(peek, 60*day)}, 10},
		{"past the age of the drain", []Config{withAge(as(drain, 0), day), as(peek, 2*day)}, 0},
		{"drained by default", []Config{as(drain, 0), as(peek, 31*day), as(drain, 999*day)}, 10},
		{"a stored limit of 30 days", []Config{withAge(as(drain, 0), 30*day), as(peek, 31*day), as(drain, 99*day)}, 10},
		{"30 days, given again", []Config{withAge(as(drain, 0), 30*day), withAge(as(drain, 31*day), 30*day)}, 0},
		{"a stored limit of 31 days", []Config{withAge(as(drain, 0), 31*day), as(drain, 32*day)}, 0},
		{"a given age", []Config{withAge(as(drain, 0), 0), withAge(as(peek, 2*day), day)}, 0},
		{"a peek's age does not last", []Config{
			withAge(as(drain, 0), 0), withAge(as(peek, 0), day), as(peek, 99*day),
		}, 10},
		{"a later drain lifts the limit", []Config{as(drain, 0), withAge(as(drain, day), 0), as(peek, 99*day)}, 10},
		{"peeked", []Config{as(peek, 0), as(peek, 31*day)}, 0},
		{"peeked, then drained as duplicates", []Config{as(peek, 0), as(drain, 29*day), as(peek, 999*day)}, 10},
		{"peeked, expired before the drain", []Config{as(peek, 0), as(drain, 31*day)}, 0},
		{"of an older release", []Config{older, as(peek, 99*day), as(drain, 199*day), as(peek, 299*day)}, 10},
		{"of an older release, a given age", []Config{older, withAge(as(peek, 2*day), day)}, 0},
		{"an older release in between", []Config{as(peek, 0), older, as(peek, 99*day)}, 10},
	} {
		t.Run(tc.name, func(t *testing.T) {
			dir := fresh(t)
			start(t, dir, tc.starts[0]).mustStore(t, 10, 100).end(t)
			var log bytes.Buffer
			for _, cfg := range tc.starts[1:] {
				cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
				s := start(t, dir, cfg)
				shown, prints := len(numbers(s.archive)), len(s.loaded.Prints)
				if n := s.end(t); uint64(shown) != n || prints != shown { // #nosec G115 -- a count
					t.Errorf("%d messages on disk, %d shown, %d fingerprints", n, shown, prints)
				}
			}
			s := start(t, dir, Config{})
			if st := s.Stats(); st.Messages != tc.want || len(st.Damage) > 0 {
				t.Errorf("want %d messages: %+v", tc.want, st)
			}
			if n := loggedDeletions(log.String()); n != 10-tc.want {
				t.Errorf("%d deletions are logged:\n%s", n, &log)
			}
			s.mustStore(t, 1, 100)
			if s.archive.Snapshot().Last() != 11 {
				t.Errorf("the next message has the number %d", s.archive.Snapshot().Last())
			}
		})
	}
}

func TestRetention_SmallerSizeKeepsDrained(t *testing.T) {
	testtier.Long(t)
	const n = 70 // of 1 MiB
	for name, first := range map[string]Config{"drain": as(source.Drain, 0), "older release": {}} {
		t.Run(name, func(t *testing.T) {
			dir := fresh(t)
			first.fileBytes = minFileBytes
			s := start(t, dir, first)
			for range n / 5 {
				s.mustStore(t, 5, 1<<20-1000)
				s.archive.Writer().Seal()
			}
			s.end(t)
			for _, mode := range []source.Mode{source.Peek, source.Relayed, source.Drain} {
				cfg := as(mode, 0)
				cfg.MaxBytes = MinMaxBytes
				s := start(t, dir, cfg)
				s.reclassify(t.Context(), s.archive) // which otherwise races with what follows
				if _, err := s.store(1, 100); !errors.Is(err, ErrFull) || !errors.Is(s.Check(), ErrFull) {
					t.Errorf("%s stores: %v", mode, err)
				}
				if got := s.end(t); got != n {
					t.Fatalf("%s leaves %d of %d", mode, got, n)
				}
			}
			var log bytes.Buffer
			cfg := as(source.Peek, 0)
			cfg.MaxBytes = MinMaxBytes
			cfg.DropOldest = true
			cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			left := start(t, dir, cfg).mustStore(t, 1, 100).end(t)
			if gone := loggedDeletions(log.String()); gone == 0 || left+gone != n+1 {
				t.Errorf("%d are left, and the log says:\n%s", left, &log)
			}
		})
	}
}

func TestRetention_IdleTailExpires(t *testing.T) {
	dir := fresh(t)
	var after atomic.Int64
	cfg := withAge(as(source.Drain, 0), 10*day)
	cfg.Now = func() time.Time { return noon.Add(time.Duration(after.Load())) }
	s := start(t, dir, cfg).mustStore(t, 10, 1000)
	s.stop() // the test does the upkeep
	s.working.Wait()
	for _, step := range []struct {
		after time.Duration
		want  int
	}{{time.Hour, 10}, {2 * day, 10}, {10 * day, 10}, {11 * day, 0}} {
		after.Store(int64(step.after))
		s.sealAll()
		if got := len(numbers(s.archive)); got != step.want || s.sealFailure() != nil {
			t.Errorf("after %v: %d messages are shown, want %d: %v", step.after, got, step.want, s.sealFailure())
		}
	}
	if size := bytesOf(t, dir); size > 1000 {
		t.Errorf("%d bytes are left on disk", size)
	}
}

func TestRetention_OldPartOfTheTailExpires(t *testing.T) {
	dir := fresh(t)
	s := open(t, dir, Config{})
	// Message n is received n nanoseconds after noon.
	appendAll(t, s, []*Record{message(s, 1, 10), message(s, 2, 10), message(s, 1_000_000, 10)})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	again := start(t, dir, withAge(as(source.Peek, time.Millisecond), time.Microsecond))
	if got := numbers(again.archive); !slices.Equal(got, []int{1_000_000}) {
		t.Errorf("left: %v", got)
	}
}

func TestBudget_IsSharedByNeed(t *testing.T) {
	testtier.Exhaustive(t)
	root, budget := t.TempDir(), new(Budget)
	var all []*started
	join := func(mode source.Mode) *started {
		cfg := as(mode, 0)
		cfg.MaxBytes, cfg.Budget = MinMaxBytes, budget
		all = append(all, start(t, filepath.Join(root, fmt.Sprint(len(all))), cfg))
		return all[len(all)-1]
	}
	total := func() (bytes int64) {
		for _, s := range all {
			bytes += s.Stats().Bytes
		}
		if bytes > MinMaxBytes {
			t.Errorf("the histories take %d bytes of %d", bytes, MinMaxBytes)
		}
		return bytes
	}
	const size = 128 << 10
	drain, quiet := join(source.Drain).mustStore(t, 20, size), join(source.Peek).mustStore(t, 5, size)
	busy := []*started{join(source.Peek), join(source.Stream), join(source.Copy)}
	busy[0].mustStore(t, 300, size)
	if busy[0].Stats().Dropped > 0 {
		t.Errorf("one of five cannot use more than half of the limit: %+v", busy[0].Stats())
	}
	var storing sync.WaitGroup
	for _, s := range busy {
		storing.Go(func() {
			for left := 250; left > 0; {
				kept, err := s.store(left, size)
				left -= kept
				if err != nil && !errors.Is(err, ErrFull) { // full while the others are busy
					t.Error(err)
					return
				}
			}
		})
	}
	storing.Wait()
	if total() < MinMaxBytes/2 || drain.Stats().Messages != 20 || quiet.Stats().Messages != 5 {
		t.Errorf("%d bytes; drain: %+v; the small one: %+v", total(), drain.Stats(), quiet.Stats())
	}
	kept, err := drain.store(1000, size)
	if !errors.Is(err, ErrFull) || kept < 400 || drain.Stats().Dropped > 0 || total() == 0 {
		t.Errorf("drain kept %d: %v, %+v", kept, err, drain.Stats())
	}
	_, err = busy[0].store(50, size)
	if drain.Stats().Dropped > 0 {
		t.Errorf("a peek took room from the drain: %v, %+v", err, drain.Stats())
	}
}

func TestPresence_DeletedFilesAreReported(t *testing.T) {
	dir := fresh(t)
	var log bytes.Buffer
	cfg := as(source.Drain, 0)
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	s := start(t, dir, cfg).mustStore(t, 7, 100)
	s.stop() // the test does the upkeep
	s.working.Wait()
	s.archive.Writer().Seal()
	s.sealAll()
	s.mustStore(t, 3, 100)
	for _, name := range []string{sealedName(1), logName(1), keyFile, manifestFile} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	s.checkPresence()
	s.sealAll()
	want := []string{sealedName(1) + " is not there: 7 messages, 1 to 7, are lost"}
	if st := s.Stats(); !slices.Equal(st.Damage, want) || st.Lost != 7 || st.Messages != 3 {
		t.Errorf("%+v", st)
	}
	for _, name := range []string{logName(1), keyFile, manifestFile} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Errorf("not written again: %v", err)
		}
	}
	if n := strings.Count(log.String(), "deleted by another process"); n != 2 {
		t.Errorf("the log says:\n%s", &log)
	}
}

func TestTrim_ReaderDoesNotStopAppend(t *testing.T) {
	d := newMemoryDisk()
	s, err := openOn(d, "folder", Config{fileBytes: 4 << 10})
	if err != nil {
		t.Fatal(err)
	}
	a, _ := load(t, s, archive.Config{})
	reader, err := d.view(logName(1))
	if err != nil {
		t.Fatal(err)
	}
	for n := range 10 {
		r := message(s, n, 3<<10)
		if _, err := s.Append([]*Record{r}); errors.Join(err, r.Store(a.Writer())) != nil {
			t.Fatalf("message %d: %v", n, err)
		}
		a.Writer().Seal()
		s.sealAll()
	}
	if d.now[logName(1)] == nil || reader.Close() != nil {
		t.Fatal("the disk has removed an open file")
	}
	s.sealAll()
	for name := range d.now {
		if first, ok := parseLogName(name); ok && first < 9 {
			t.Errorf("%s is left", name)
		}
	}
}
