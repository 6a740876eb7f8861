package history

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	// While segment files are written less than busyGap apart, one is indexed every busyPeriod, so that writing
	// keeps its rate.
	busyGap    = 250 * time.Millisecond
	busyPeriod = time.Second

	// Index files are merged into ones of smallGroup segments, and those into ones of largeGroup.
	smallGroup = 8
	largeGroup = 32
	// mostMerged bounds the memory of a merge, in bytes.
	mostMerged = 8 << 20
	// mostOutline is the size of an outline up to which its column is repeated in the index, in bytes.
	mostOutline = 512
)

// indexVariant names the settings that an index depends on.
func (s *History) indexVariant() string {
	variant := "lenient"
	if d := s.sealer.archive.Dialect(); d != nil {
		variant = d.Name()
	}
	if s.cfg.IndexBodies {
		variant += ", bodies"
	}
	return variant
}

// readIndexes finds the index of each segment file. Those that are of no use are marked as broken.
func (s *History) readIndexes(names []string) {
	for _, name := range names {
		if !isIndexName(name) {
			continue
		}
		x := &indexFile{name: name}
		if r, err := s.openIndex(x); err != nil {
			s.discardIndex(x, err)
		} else {
			x.variant, x.segments = r.variant, r.segments
			_ = r.f.Close()
		}
		s.mu.Lock()
		s.indexes, s.sealedBytes = append(s.indexes, x), s.sealedBytes+x.size
		s.mu.Unlock()
		s.useIndex(x)
	}
}

// useIndex makes x the index of the segment files that it was built from.
func (s *History) useIndex(x *indexFile) {
	for place, g := range x.segments {
		if l := s.sealedWith(g.first); l != nil && l.first == g.first && l.sum == g.sum {
			s.mu.Lock()
			l.words, l.place = x, place
			s.mu.Unlock()
		}
	}
}

// keepIndexed builds, merges and removes index files until ctx is done.
func (s *History) keepIndexed(ctx context.Context) {
	tick := time.NewTicker(s.upkeepPeriod())
	defer tick.Stop()
	for {
		if err := s.indexAll(ctx); err != nil && ctx.Err() == nil && err.Error() != s.unindexed {
			s.unindexed = err.Error()
			s.cfg.Logger.Warn("the history cannot be indexed, so some queries are slow", "folder", s.dir, "error", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-s.indexWake:
		case <-tick.C:
		}
	}
}

var errNoRoom = errors.New("its size limit leaves no room")

// indexAll indexes the newest segment files first, as most questions are about them.
func (s *History) indexAll(ctx context.Context) error {
	for {
		for waited := time.Duration(0); waited < busyPeriod && time.Since(time.Unix(0, s.sealedAt.Load())) < busyGap; waited += busyGap {
			select {
			case <-ctx.Done():
			case <-time.After(busyGap):
			}
		}
		if err := errors.Join(ctx.Err(), s.tidyIndexes()); err != nil {
			return err
		}
		l := s.nextToIndex()
		if l == nil {
			return nil
		}
		if err := s.buildIndex(l); err != nil {
			return err
		}
		s.measure()
	}
}

func (s *History) nextToIndex() *sealedFile {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range slices.Backward(s.sealed) {
		if s.cfg.Index && l.awaitsIndex() {
			return l
		}
	}
	return nil
}

// awaitsIndex is called with History.mu held.
func (f *sealedFile) awaitsIndex() bool {
	return (f.words == nil || f.words.broken) && !f.missing && !f.unreadable
}

func (s *History) buildIndex(l *sealedFile) error {
	if !s.roomForIndex(l, l.size/4) { // a guess, which spares most of the work
		return errNoRoom
	}
	a := s.sealer.archive
	snap := a.Snapshot()
	built := query.SegmentIndex{}
	ok := false
	for g := range snap.SegmentsForward(l.first - 1) {
		if g.First() == l.first {
			built, ok = query.BuildIndex(snap, g, a.Dialect(), s.cfg.IndexBodies)
		}
		break
	}
	if !ok {
		s.mu.Lock()
		defer s.mu.Unlock()
		l.unreadable = true
		return nil
	}
	w := s.newIndexWriter(s.indexVariant(), []indexed{{l.first, l.sum}})
	for _, section := range built.Sections {
		w.add(section.Name, section.Data)
	}
	columns := s.smallColumns(l)
	for _, c := range built.Columns {
		if _, inSegment := columns[c.Name]; !inSegment {
			columns[c.Name] = &c
		}
	}
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		if c := columns[name]; c != nil {
			w.add(outlineSection+name, c.Outline)
			w.add(codesSection+name, c.Codes)
		}
	}
	x, content := w.finish()
	if !s.roomForIndex(l, x.size) {
		return errNoRoom
	}
	return s.replaceIndexes(nil, x, content)
}

// smallColumns returns the columns of a segment file by name, nil for one with many values. With them in the index, a
// count opens no segment file.
func (s *History) smallColumns(l *sealedFile) map[string]*archive.ColumnRecord {
	columns := map[string]*archive.ColumnRecord{}
	f, err := s.disk.view(l.name)
	if err != nil {
		return columns
	}
	defer func() { _ = f.Close() }()

	r := sealedReader{f: f, seed: s.seedOf(l.first), codec: s.codec}
	list, _ := r.block(nil, l.columns) // FetchColumn reports damage
	for c := range eachColumn(list) {
		columns[string(c.name)] = nil
		if c.outline.raw > mostOutline {
			continue
		}
		outline, errOutline := r.block(nil, c.outline)
		codes, errCodes := r.block(nil, c.codes)
		if errOutline == nil && errCodes == nil {
			columns[string(c.name)] = &archive.ColumnRecord{Outline: outline, Codes: codes}
		}
	}
	return columns
}

// roomForIndex reports whether the index of l fits within the size limit. That of new messages makes room as they
// did themselves. That of earlier runs makes none, so that an upgrade deletes nothing.
func (s *History) roomForIndex(l *sealedFile, bytes int64) bool {
	for {
		var toDrop *History
		switch {
		case s.used()+bytes > s.largestLog()-s.sealRoom():
			toDrop = s
		case s.cfg.Budget != nil && s.cfg.Budget.free() < bytes:
			members, _ := s.cfg.Budget.list()
			toDrop = largestToDrop(members, nil)
		default:
			return true
		}
		if toDrop == nil || l.first < s.ownFrom || toDrop.oldestSealed() == l {
			return false
		}
		if ok, _ := toDrop.dropForBudget(); !ok { // writing meets the same error, and reports it
			return false
		}
	}
}

// replaceIndexes removes index files, and then writes x, unless it is nil. In that order a merge needs no room.
func (s *History) replaceIndexes(old []*indexFile, x *indexFile, content []byte) error {
	s.replacing.Lock()
	defer s.replacing.Unlock()
	for _, gone := range old {
		if err := s.disk.remove(gone.name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		s.mu.Lock()
		if i := slices.Index(s.indexes, gone); i >= 0 {
			s.indexes = slices.Delete(s.indexes, i, i+1)
			s.sealedBytes = s.sealedBytes - gone.size
			gone.broken = true
		}
		s.mu.Unlock()
	}
	if x == nil {
		return nil
	}
	f, err := createAnew(s.disk, x.name)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(content, 0)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, s.disk.remove(x.name))
	}
	s.mu.Lock()
	i, _ := slices.BinarySearchFunc(s.indexes, x.name, func(f *indexFile, name string) int { return strings.Compare(f.name, name) })
	s.indexes, s.sealedBytes = slices.Insert(s.indexes, i, x), s.sealedBytes+x.size
	s.mu.Unlock()
	s.useIndex(x)
	return nil
}
