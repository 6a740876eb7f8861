package history

import (
	"maps"
	"slices"
)

// tidyIndexes removes the index files that are of no use, rewrites those that tell of deleted messages, and
// merges small ones.
func (s *History) tidyIndexes() error {
	for old := s.untidy(); len(old) > 0; old = s.untidy() {
		x, content := s.mergeIndexes(old)
		if err := s.replaceIndexes(old, x, content); err != nil {
			return err
		}
		s.measure()
	}
	return nil
}

// untidy returns the next files that are to be replaced by one, or by none.
func (s *History) untidy() []*indexFile {
	variant := s.indexVariant()
	s.mu.Lock()
	defer s.mu.Unlock()
	inUse := map[*indexFile]int{}
	var order []*indexFile // nil for a gap that is still to be indexed
	for _, l := range s.sealed {
		if l.awaitsIndex() {
			order = append(order, nil)
		} else {
			inUse[l.words]++
			if l.words != nil && !l.words.broken && inUse[l.words] == 1 {
				order = append(order, l.words)
			}
		}
	}
	for _, x := range s.indexes {
		if x.broken = x.broken || (s.cfg.Index && x.variant != variant); x.broken || inUse[x] < len(x.segments) {
			return []*indexFile{x}
		}
	}
	var run []*indexFile
	var segments int
	var size int64
	for _, x := range order {
		if x == nil || (len(run) > 0 && (groupOf(x) != groupOf(run[0]) || x.variant != run[0].variant || size+x.size > mostMerged)) {
			run = nil
			segments = 0
			size = 0
		}
		if x == nil || groupOf(x) == 0 {
			continue
		}
		run = append(run, x)
		segments = segments + len(x.segments)
		size = size + x.size
		if segments >= groupOf(x) {
			return run
		}
	}
	return nil
}

// groupOf returns how many segments the file has that x is merged into; 0 if it is large enough.
func groupOf(x *indexFile) int {
	switch n := len(x.segments); {
	case n < smallGroup:
		return smallGroup
	case n < largeGroup:
		return largeGroup
	}
	return 0
}

// mergeIndexes returns one file with what these have of the segments that still use them. It returns nil if that is
// nothing, or cannot be read.
func (s *History) mergeIndexes(files []*indexFile) (*indexFile, []byte) {
	type source struct {
		*indexReader
		places   []int // of the segments that are kept
		sections map[string]block
	}
	var sources []source
	var segments []indexed
	names := map[string]block{}
	for _, x := range files {
		from := source{sections: map[string]block{}}
		for place, g := range x.segments {
			if used, _ := s.indexOf(g.first); used == x {
				from.places, segments = append(from.places, place), append(segments, g)
			}
		}
		if len(from.places) == 0 {
			continue
		}
		var err error
		if from.indexReader, err = s.openIndex(x); err != nil {
			return nil, nil
		}
		defer func() { _ = from.f.Close() }()
		from.each(func(name []byte, at block) bool {
			from.sections[string(name)] = at
			return true
		})
		maps.Copy(names, from.sections)
		sources = append(sources, from)
	}
	if len(segments) == 0 {
		return nil, nil
	}
	w := s.newIndexWriter(files[0].variant, segments)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		var kept [][]byte
		for _, from := range sources {
			each, err := from.read(from.sections[name])
			if err != nil {
				return nil, nil
			}
			for _, place := range from.places {
				kept = append(kept, each[place])
			}
		}
		if slices.ContainsFunc(kept, func(data []byte) bool { return len(data) > 0 }) {
			w.add(name, kept...)
		}
	}
	return w.finish()
}

// dropIndexOf removes the index of a segment file that was deleted, if no other uses it. Room may be needed at once.
func (s *History) dropIndexOf(f *sealedFile) error {
	s.mu.Lock()
	x := f.words
	last := x != nil && !x.broken && x.segments[len(x.segments)-1].first == f.first
	s.mu.Unlock()
	if !last {
		return nil
	}
	return s.replaceIndexes([]*indexFile{x}, nil, nil)
}

// unindexedLocked counts the messages in segment files that wait for an index. The caller holds mu.
func (s *History) unindexedLocked() (n uint64) {
	for _, l := range s.sealed {
		if l.awaitsIndex() {
			n += l.messages
		}
	}
	return n
}
