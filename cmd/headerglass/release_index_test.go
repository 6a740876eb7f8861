package main

import (
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/history"
)

// A stored index that is misread gives wrong answers without an error, so each filter uses another part of it.
func TestRelease_IndexedHistoryOpensWhole(t *testing.T) {
	forReleasesSince(t, "faf471e", func(t *testing.T, release string) {
		indexedHistoryOpensWhole(t, filepath.Join(storedBy(t, release), "indexed"))
	})
}

// Version 8 of the index added words that a header has only after decoding or case folding.
func TestRelease_IndexHasDecodedValues(t *testing.T) {
	forReleasesSince(t, "fee19a8", indexHasDecodedValues)
}

func indexHasDecodedValues(t *testing.T, release string) {
	dir := storedBy(t, release)
	for _, tt := range []struct {
		history, filter string
		want            int
	}{
		{"indexed", "amount = 90042", 1}, // the byte array "090042.0"
		{"indexed", "tags = vip", 4},
		{"indexed", "tags <> vip", 196},
		{"indexed", "search(kelvinscale)", 1}, // written with the Kelvin sign
		{"indexed-packed", "search(discountOf)", 1},
		{"indexed-packed", "$failure.site = 'app/orders.js:priceOf'", 9},
	} {
		got := asked(t, "", "query", filepath.Join(dir, tt.history), "--q", tt.filter, "--count")
		if got != fmt.Sprintln(tt.want) {
			t.Errorf("%s: %s matches %s, want %d", tt.history, tt.filter, got, tt.want)
		}
	}
}

// Version 9 of the index leaves a body undecided that Celery has compressed with bzip2 or lzma. An index that took
// those two for text would rule them out without a word.
func TestRelease_IndexLeavesCompressedBodiesUndecided(t *testing.T) {
	forReleasesSince(t, "84886e1", indexLeavesCompressedBodiesUndecided)
}

func indexLeavesCompressedBodiesUndecided(t *testing.T, release string) {
	dir := filepath.Join(storedBy(t, release), "indexed-encoded")
	for filter, want := range map[string]int{
		"search(initech)":        1, // all three tasks have the word, but only zlib is read
		"$body CONTAINS initech": 1,
		"NOT search(initech)":    197,
		"search(hooli)":          2, // both of Spring's batches
		"malformed($body)":       1, // the batch with a broken body
	} {
		code, got, said := runCLI(t, "", "query", dir, "--q", filter, "--count")
		if code != exitOK || got != fmt.Sprintln(want) {
			t.Errorf("%s matches %s with exit code %d, want %d", filter, got, code, want)
		}
		wantSaid(t, said, ": 2 other messages may match too")
	}
}

func indexedHistoryOpensWhole(t *testing.T, dir string) {
	before, messages := contentsOf(t, dir), exportOf(t, dir)
	if len(messages) != 200 {
		t.Fatalf("%d messages, want 200", len(messages))
	}
	for i, m := range messages {
		if word := fmt.Sprint("order ", i+1, " "); string(m.Body) != strings.Repeat(word, 400) {
			t.Errorf("message %d has the body %.40q, want 400 times %q", i+1, m.Body, word)
		}
	}
	for filter, want := range map[string]int{
		"anywhere('ORD0000000000077')":                  1,
		"anywhere('ORD0000000000777')":                  0,
		"search(ORD0000000000077)":                      1,
		"order IN (ORD0000000000001, ORD0000000000199)": 2,
		"tenant = acme":                                 100,
		"retries = 3":                                   20,
		"$body LIKE '%order 42 %'":                      1,
		"$size < 3600":                                  9,
		"$failure.cause = cd1r8kmh5q5":                  10,
		"$failure.reason = exception":                   10,
	} {
		if got := asked(t, "", "query", dir, "--q", filter, "--count"); got != fmt.Sprintln(want) {
			t.Errorf("%s matches %s, want %d", filter, got, want)
		}
	}
	wantSaid(t, asked(t, "", "query", dir, "--failures"), `{"count":10,`, "order # not found")
	if !maps.Equal(before, contentsOf(t, dir)) {
		t.Error("reading has changed the files")
	}
}

// The answers are also right if the index is discarded, so this checks that it is in use. An index of
// an older version must be discarded.
func TestRelease_IndexIsUsedUntilItsVersionChanges(t *testing.T) {
	t.Parallel()
	for _, release := range releasesSince(t, "faf471e") {
		h, err := history.View(filepath.Join(storedBy(t, release.name), "indexed", "orders"), slog.New(slog.DiscardHandler))
		noError(t, err)
		if unindexed := h.Stats().Unindexed; (unindexed == 0) != (query.IndexVersion == release.indexVersion) {
			t.Errorf("index version %d finds %d unindexed messages in a history with index version %d",
				query.IndexVersion, unindexed, release.indexVersion)
		}
		noError(t, h.Close())
	}
}

func TestRelease_AnOlderIndexIsBuiltAgain(t *testing.T) {
	forReleasesSince(t, "2abac08", olderIndexIsBuiltAgain)
}

func olderIndexIsBuiltAgain(t *testing.T, release string) {
	dir := filepath.Join(storedBy(t, release), "indexed")
	scanned := asked(t, "", "query", dir, "--failures")

	rebuildIndex(t, dir)

	indexedHistoryOpensWhole(t, dir)
	if indexed := asked(t, "", "query", dir, "--failures"); indexed != scanned {
		t.Errorf("the new index gives %s, want %s", indexed, scanned)
	}
}

func rebuildIndex(t *testing.T, dir string) {
	t.Helper()

	// The settings are those of the release. Others would also replace an index of the current version.
	h, err := history.Open(filepath.Join(dir, "orders"), history.Config{Index: true, IndexBodies: true})
	noError(t, err)
	_, err = h.Load(archive.New(archive.Config{MaxBytes: 16 << 20, Shelf: h}), 0)
	noError(t, err)
	eventually.Value(t, time.Minute, "all is indexed", h.Stats, func(s source.History) bool { return s.Unindexed == 0 })
	noError(t, h.Close())

	reopened, err := history.View(filepath.Join(dir, "orders"), slog.New(slog.DiscardHandler))
	noError(t, err)
	if n := reopened.Stats().Unindexed; n > 0 {
		t.Errorf("%d messages have no stored index", n)
	}
	noError(t, reopened.Close())
}

// Version 9 of the index has no words of a binary body with any header compression, and version 10 only lacks those
// that Celery has compressed.
func TestRelease_IndexGetsBodiesWithAnApplicationsCompressionHeader(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(storedBy(t, "84886e1-protobuf"), "indexed-protobuf")
	expectCounts := func(index string) {
		for filter, want := range map[string]int{
			"search(initech)":                           3,
			"$body CONTAINS initech":                    3,
			"NOT search(initech)":                       196,
			`$body."oslo.message" CONTAINS 'web-ä'`:     2,
			`NOT $body."oslo.message" CONTAINS 'web-ä'`: 0,
			`NOT $body."oslo.message" CONTAINS 'web-ö'`: 2,
		} {
			if code, got, said := runCLI(t, "", "query", dir, "--q", filter, "--count"); code != exitOK || got != fmt.Sprintln(want) {
				t.Errorf("%s index: %s matches %s with exit code %d, want %d: %s", index, filter, got, code, want, said)
			}
		}
		_, _, said := runCLI(t, "", "query", dir, "--q", "search(initech)", "--count")
		wantSaid(t, said, ": 1 other message may match too")
	}

	expectCounts("old")
	rebuildIndex(t, dir)
	expectCounts("new")
}

// Version 10 of the index took a compressed body for its content, unless the header compression had a media type.
func TestRelease_IndexLeavesBodiesInANamedCompressionUndecided(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(storedBy(t, "20fe613-compressed"), "indexed-compressed")
	expectCounts := func(index string) {
		for filter, want := range map[string]int{
			"$body CONTAINS initech":     2, // a text and Protocol Buffers, which have such a header too
			"search(initech)":            2,
			"NOT $body CONTAINS initech": 194,
		} {
			code, got, said := runCLI(t, "", "query", dir, "--q", filter, "--count")
			if code != exitOK || got != fmt.Sprintln(want) {
				t.Errorf("%s index: %s matches %s with exit code %d, want %d: %s", index, filter, got, code, want, said)
			}
			wantSaid(t, said, ": 4 other messages may match too")
		}
	}

	expectCounts("old")
	rebuildIndex(t, dir)
	expectCounts("new")
}
