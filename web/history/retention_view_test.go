package history

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func viewBeside(t *testing.T, dir string, log io.Writer) (*History, *archive.Archive) {
	t.Helper()
	reader, err := View(dir, slog.New(slog.NewTextHandler(log, nil)))
	must(t, err)
	t.Cleanup(func() { _ = reader.Close() })

	a, _ := load(t, reader, archive.Config{})
	return reader, a
}

func TestViewEvictsWhatRetentionHasDeleted(t *testing.T) {
	dir := fresh(t)
	writer := startSmall(t, &folder{path: dir}, as(source.Copy, 0)).mustStore(t, 150, bulkySize).settle(t)
	var log bytes.Buffer
	reader, a := viewBeside(t, dir, &log)

	deleted := writer.mustStore(t, 150, bulkySize).settle(t).Stats().Dropped
	if deleted == 0 || deleted >= 150 {
		t.Fatalf("the writer has deleted %d messages, want some of the first 150", deleted)
	}
	if err := reader.Rest(1, 0, io.Discard); !errors.Is(err, archive.ErrEvicted) {
		t.Errorf("got %v for a deleted body, want ErrEvicted", err)
	}

	if got := a.Stats().Evicted; got != deleted {
		t.Errorf("got %d evicted messages, want %d", got, deleted)
	}
	if got := uint64(len(numbers(a))); got != 150-deleted {
		t.Errorf("got %d messages, want %d", got, 150-deleted)
	}
	if got := reader.Stats(); got.Dropped != deleted || got.Messages != 150-deleted || got.Lost > 0 || log.Len() > 0 {
		t.Errorf("got %+v and the log %q, want %d dropped and no damage", got, &log, deleted)
	}
}

func TestViewCallsAFileInTheMiddleLost(t *testing.T) {
	dir := fresh(t)
	writer := startSmall(t, &folder{path: dir}, as(source.Copy, 0)).mustStore(t, 150, bulkySize).settle(t)
	second := writer.sealed[1]
	writer.end(t)
	reader, a := viewBeside(t, dir, io.Discard)

	must(t, os.Remove(filesLike(t, dir, second.name)[0]))
	reader.Fetch(second.first)
	if got := reader.Stats(); got.Lost != second.messages || a.Stats().Evicted > 0 {
		t.Errorf("got %+v and %d evicted, want %d lost and none evicted", got, a.Stats().Evicted, second.messages)
	}
}
