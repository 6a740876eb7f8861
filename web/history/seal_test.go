package history

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// atWork returns a history that seals on its own, and what takes a message in as a consumer does.
func atWork(t *testing.T, cfg archive.Config) (s *History, a *archive.Archive, take func(n, size int)) {
	t.Helper()
	s = open(t, fresh(t), Config{fileBytes: 64 << 10})
	a, _ = load(t, s, cfg)
	s.keep()
	return s, a, func(n, size int) {
		t.Helper()
		r := message(s, n, size)
		defer r.Discard()
		_, err := s.Append([]*Record{r})
		if err = errors.Join(err, r.Store(a.Writer()), s.Pace()); err != nil {
			t.Fatalf("message %d: %v", n, err)
		}
	}
}

// Of these messages memory holds one. None makes way for the next before it is in a sealed file.
func TestNothingLeavesMemoryUnsealed(t *testing.T) {
	const size = 600 << 10
	_, a, take := atWork(t, archive.Config{MaxBytes: 1 << 20, BodyLimit: size})
	for n := 1; n <= 10; n++ {
		take(n, size)
		if got := a.Stats().Bytes; got > 1<<20+size {
			t.Fatalf("%d bytes are in memory, more than one message above the bound", got)
		}
	}
	if got := numbers(a); !slices.Equal(got, upTo(1, 11)) {
		t.Errorf("the messages are %v", got)
	}
}

// interrupted is a download during which something happens once.
type interrupted struct {
	bytes.Buffer
	by func()
}

func (w *interrupted) Write(p []byte) (int, error) {
	if w.Len() == 0 {
		w.by()
	}
	return w.Buffer.Write(p)
}

func TestDownloadOutlastsTheLog(t *testing.T) {
	const size = 5 << 20
	s, a, take := atWork(t, archive.Config{BodyLimit: 2})
	take(1, size)
	w := &interrupted{by: func() {
		take(2, 10)
		a.Writer().Seal()
		err := s.pace(0)
		s.writing.Lock()
		s.trim()
		s.writing.Unlock()
		if err != nil || s.list()[0].first == 1 {
			t.Fatalf("the log is still there: %v", err)
		}
	}}
	if err := s.Rest(1, 2, w); err != nil || !bytes.Equal(w.Bytes(), body(1, size)[2:]) {
		t.Errorf("%d of %d octets: %v", w.Len(), size-2, err)
	}
}

func TestCloseRemovesSealedLogs(t *testing.T) {
	s, a, take := atWork(t, archive.Config{BodyLimit: 2})
	take(1, 100<<10)
	take(2, 10)
	if got := logs(t, s.Dir()); len(got) != 2 {
		t.Fatalf("the logs are %v, want one for each message", got)
	}
	a.Writer().Seal()
	if err := errors.Join(s.pace(0), s.Close()); err != nil {
		t.Fatal(err)
	}
	if got := logs(t, s.Dir()); len(got) != 1 {
		t.Errorf("the logs are %v, want only the newest", got)
	}
	a, _ = load(t, open(t, s.Dir(), Config{}), archive.Config{BodyLimit: 2})
	if got := numbers(a); !slices.Equal(got, []int{1, 2}) {
		t.Errorf("after a restart the messages are %v", got)
	}
}

// The open logs are all that is left of a deleted folder, so Close must not remove any.
func TestCloseKeepsSealedLogsOfADeletedFolder(t *testing.T) {
	s, a, take := atWork(t, archive.Config{BodyLimit: 2})
	take(1, 100<<10)
	take(2, 10)
	a.Writer().Seal()
	if err := errors.Join(s.pace(0), os.RemoveAll(s.Dir()), s.Close()); err != nil {
		t.Fatal(err)
	}
	a, _ = load(t, open(t, s.Dir(), Config{}), archive.Config{BodyLimit: 2})
	if got := numbers(a); !slices.Equal(got, []int{1, 2}) {
		t.Errorf("after a restart the messages are %v", got)
	}
}

func TestLargeMessageFromDiskIsNotCopiedAgain(t *testing.T) {
	const size = 600 << 10
	cfg := archive.Config{MaxBytes: 1 << 20, BodyLimit: size}
	s, a, take := atWork(t, cfg)
	for n := 1; n <= 3; n++ {
		take(n, size)
	}
	a.Writer().Seal()
	if err := errors.Join(s.pace(0), s.Close()); err != nil {
		t.Fatal(err)
	}
	for _, whole := range []bool{false, true} {
		s = open(t, s.Dir(), Config{})
		a, _ = load(t, s, cfg)
		fetched := 0
		for g := range a.Snapshot().SegmentsBackward(0) {
			if whole {
				g = g.Here()
			}
			if read, kept := g.At(0), g.Keep(0); kept.OwnBytes() > 0 {
				if fetched++; &read.Body()[0] != &kept.Body()[0] {
					t.Errorf("message %d was copied (whole segment fetched: %t)", kept.Seq(), whole)
				}
			}
		}
		if err := s.Close(); err != nil || fetched == 0 {
			t.Fatalf("%d messages came from disk: %v", fetched, err)
		}
	}
}
