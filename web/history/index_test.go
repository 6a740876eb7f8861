package history

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// demoHistory writes the demo's messages into segment files without an index, as older releases did. It returns
// the directory, and a message id from the middle.
func demoHistory(t *testing.T, cfg archive.Config) (dir, id string) {
	return demoHistoryOf(t, cfg, 12_000)
}

func demoHistoryOf(t testing.TB, cfg archive.Config, n int) (dir, id string) {
	dir = fresh(t)
	s, demo := open(t, dir, Config{}), traffic.New(1)
	cfg.Shelf = s
	redactor := archive.New(cfg).Redactor()
	var records []*Record
	for i := range n {
		m := demo.Next()
		if p, _ := wire.ViewContentHeader(m.Header).Property("message_id"); len(p.Raw) == 36 && i < n/2 {
			id = string(p.Raw)
		}
		r := s.NewRecord(deliveryOf(m), noon.Add(time.Duration(i)*time.Second))
		r.Write(m.Body)
		r.Seal(redactor, 0)
		records = append(records, r)
	}
	appendAll(t, s, records)
	load(t, s, cfg)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return dir, id
}

func indexable() archive.Config { return archive.Config{MaxBytes: 4 << 20, SegmentBytes: 256 << 10} }

func indexFiles(dir string) []string {
	files, _ := filepath.Glob(filepath.Join(dir, "*"+indexSuffix))
	return files
}

// reindex opens a history for writing until its indexes are up to date.
func reindex(t *testing.T, dir string, cfg Config, of archive.Config) {
	t.Helper()
	s := open(t, dir, cfg)
	load(t, s, of)
	if err := errors.Join(s.expire(), s.indexAll(t.Context())); err != nil {
		t.Fatal(err)
	}
	if stats := s.Stats(); stats.Unindexed > 0 || stats.Bytes < bytesOf(t, dir)-reserve {
		t.Errorf("%+v, with files of %d bytes", stats, bytesOf(t, dir))
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// answersOf asks a read-only history. It also returns how many bytes the search for the id has read.
func answersOf(t *testing.T, dir, id string) (answers string, read int64) {
	t.Helper()
	d := &countingDisk{disk: &folder{path: dir}}
	s := newHistory(d, dir, Config{})
	s.readOnly = true
	if err := s.open(); err != nil {
		t.Fatal(err)
	}
	defer s.closeFiles()
	a, _ := load(t, s, indexable())
	ctx := t.Context()
	snap := a.Snapshot()
	r := query.PageRequest{Limit: 10, Budget: time.Hour}
	size, _ := query.CompileOperand("$size")
	for i, filter := range []string{query.Anywhere(id), "", "tenant = acme", "$failure.message LIKE '%timeout%'", "$message_id = '" + id + "'"} {
		q, _ := query.Compile(filter)
		before := d.read.Load()
		n, errCount := q.Count(ctx, snap, r)
		if i == 0 {
			read = d.read.Load() - before
		}
		top, _, errTop := q.Sorted(ctx, snap, r, query.Order{{By: size, Descending: true}}, nil, 0)
		kinds, errKinds := query.Parts{{Filter: q, Snapshot: snap, Request: r}}.Kinds(ctx, nil, nil, query.Axis{Start: noon, Width: time.Hour, Bars: 4})
		causes, errCauses := query.Parts{{Filter: q, Snapshot: snap, Request: r}}.Causes(ctx, nil, query.Axis{}, 0)
		if err := errors.Join(errCount, errTop, errKinds, errCauses); err != nil || len(s.Stats().Damage) > 0 {
			t.Fatal(err, s.Stats().Damage)
		}
		answers += fmt.Sprintln(n.Matched, n.Damaged, len(kinds.Kinds), causes.Failed, len(causes.Groups))
		for _, m := range top.Messages {
			answers += fmt.Sprintf("%d %x\n", m.Seq(), m.Header().Payload())
		}
	}
	return answers, read
}

func TestIndexChangesNoAnswer(t *testing.T) {
	dir, id := demoHistory(t, indexable())
	want, scanned := answersOf(t, dir, id)
	if len(indexFiles(dir)) > 0 {
		t.Fatal("a read-only history was indexed")
	}
	reindex(t, dir, Config{Index: true}, indexable())
	files := indexFiles(dir)
	if got, read := answersOf(t, dir, id); got != want || read > scanned/10 || len(files) > 12 {
		t.Errorf("%d files; %d bytes were read, and %d without them; the same answers: %t", len(files), read, scanned, got == want)
	}
	for i, damage := range testtier.Sample(1, []func(b []byte) []byte{
		func(b []byte) []byte { return b[:len(b)/2] },
		func(b []byte) []byte { return nil },
		func(b []byte) []byte {
			for at := headerBytes; at < len(b)*8/10; at += 97 {
				b[at] ^= 0x10
			}
			return b
		},
	}) {
		for _, name := range indexFiles(dir) {
			content, err := os.ReadFile(filepath.Clean(name))
			if err = errors.Join(err, os.WriteFile(name, damage(content), 0o600)); err != nil { // #nosec G703 -- the test's own
				t.Fatal(err)
			}
		}
		if got, _ := answersOf(t, dir, id); got != want {
			t.Errorf("damage %d changes the answers", i)
		}
		// With other settings, so that files are built again whose damage no query has met.
		reindex(t, dir, Config{Index: true, IndexBodies: i%2 == 0}, indexable())
		if got, read := answersOf(t, dir, id); got != want || read > scanned/10 {
			t.Errorf("after damage %d, %d bytes were read; the same answers: %t", i, read, got == want)
		}
	}
}

func TestIndexIsMergedAroundADeletedFile(t *testing.T) {
	dir, _ := demoHistory(t, indexable())
	s := open(t, dir, Config{Index: true})
	load(t, s, indexable())
	for range smallGroup {
		if err := s.buildIndex(s.nextToIndex()); err != nil {
			t.Fatal(err)
		}
	}
	s.markMissing(s.sealed[len(s.sealed)-1])
	if err := s.tidyIndexes(); err != nil || len(s.indexes) != 1 || len(s.indexes[0].segments) != smallGroup-1 {
		t.Errorf("%v, %v", indexFiles(dir), err)
	}
}

// sectionsIn returns everything that the indexes of a history hold, decompressed, and the segments they tell of.
func sectionsIn(t *testing.T, dir string) (all []byte, firsts []uint64) {
	s, err := View(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.closeFiles()
	for _, x := range s.indexes {
		r, err := s.openIndex(x)
		if err != nil {
			t.Fatal(err)
		}
		r.each(func(_ []byte, at block) bool {
			each, _ := r.read(at)
			all = append(all, slices.Concat(each...)...)
			return true
		})
		for _, g := range x.segments {
			firsts = append(firsts, g.first)
		}
		_ = r.f.Close()
	}
	return all, firsts
}

// A history spends most of its life at its size limit.
func TestIndexAtTheSizeLimit(t *testing.T) {
	testtier.Exhaustive(t)
	for name, c := range map[string]struct{ drop, earlier, shared, indexed bool }{
		"new messages":               {drop: true, indexed: true},
		"beside another source":      {drop: true, shared: true, indexed: true},
		"those of an earlier run":    {drop: true, earlier: true},
		"where none may be replaced": {},
	} {
		t.Run(name, func(t *testing.T) {
			dir, _ := demoHistory(t, indexable())
			s := open(t, dir, Config{Index: true, DropOldest: c.drop})
			load(t, s, indexable())
			s.cfg.MaxBytes = s.used() + s.sealRoom() + reserve
			if c.earlier {
				s.ownFrom = s.next
			}
			if c.shared {
				other := open(t, fresh(t), Config{})
				s.cfg.MaxBytes += reserve
				other.cfg.MaxBytes = s.cfg.MaxBytes
				s.granted = s.cfg.MaxBytes
				s.cfg.Budget = &Budget{members: []*History{s, other}}
			}
			err := s.indexAll(t.Context())
			switch stats := s.Stats(); {
			case c.indexed && (stats.Unindexed > 500 || stats.Dropped == 0 || stats.Dropped > 3000): // the oldest file may be left
				t.Errorf("%v: %+v", err, stats)
			case !c.indexed && (!errors.Is(err, errNoRoom) || stats.Dropped > 0):
				t.Errorf("%v: %+v", err, stats)
			}
		})
	}
}

func TestIndexHasNothingRedactedOrExpired(t *testing.T) {
	testtier.Long(t)
	dir, _ := demoHistory(t, indexable())
	reindex(t, dir, Config{Index: true}, indexable())
	all, before := sectionsIn(t, dir)
	if !bytes.Contains(all, []byte("acme")) {
		t.Fatal("the index has no tenant")
	}
	reindex(t, dir, Config{MaxAge: time.Hour, Now: func() time.Time { return noon.Add(2 * time.Hour) }}, indexable())
	if _, after := sectionsIn(t, dir); len(after) == 0 || after[0] < 3000 || after[0] > 3601 || !slices.Equal(after, before[len(before)-len(after):]) {
		t.Errorf("the index tells of %v, and before of %v", after, before)
	}

	cfg := indexable()
	cfg.Redact, _ = archive.ParseRedaction("x-exception-message")
	dir, _ = demoHistory(t, cfg)
	reindex(t, dir, Config{Index: true}, cfg)
	secret := exceptionText(t)
	if redacted, _ := sectionsIn(t, dir); !bytes.Contains(all, secret) || bytes.Contains(redacted, secret) {
		t.Errorf("%q is in the index: %t; with redaction: %t", secret, bytes.Contains(all, secret), bytes.Contains(redacted, secret))
	}
}

// exceptionText is the demo's first x-exception-message.
func exceptionText(t *testing.T) []byte {
	demo := traffic.New(1)
	for range 1000 {
		table, _ := wire.ViewContentHeader(demo.Next().Header).HeaderTable()
		if v, err := fieldtable.View(table, fieldtable.Lenient()).Lookup("x-exception-message"); err == nil {
			return v.Raw()
		}
	}
	t.Fatal("the demo has none")
	return nil
}
