package history

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// A question for one value would open every sealed file, to learn from a column's keys that no
// message has it. So every 64th file also has the keys of those before it, in parts: a look at one
// part of one file tells of 64.

// others are the files whose keys go into the next one; nil: none do.
func (s *History) others() []*sealedFile {
	if s.cfg.Index { // its words tell the same
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	n := 0
	for n < len(s.sealed) && s.sealed[len(s.sealed)-1-n].keys.raw == 0 {
		n++
	}
	most := s.cfg.keyFiles - 1
	if n%s.cfg.keyFiles != most {
		return nil
	}
	return s.sealed[len(s.sealed)-most:]
}

// writeKeys writes the keys of the columns of r and of the files before it, as far as they take
// room octets at most, and returns the block that lists them: the files, each by the number of its
// first message, r last; then for each column its name with the length before it, and its parts as
// the index has blocks. The first of these begins where the list says, each other one behind the
// one before:
//
//	where the first part begins, the number of files, the files, the columns
//
// A part has that of each file, with the length before it; 0: none is kept of that file.
func (w *sealedWriter) writeKeys(r archive.SegmentRecord, columns []archive.ColumnRecord, room int64) block {
	if len(w.others) == 0 {
		return block{}
	}
	start := w.at + int64(len(w.buf))
	list := binary.AppendUvarint(nil, uint64(start))
	list = binary.AppendUvarint(list, uint64(len(w.others)+1))
	for _, l := range w.others {
		list = binary.AppendUvarint(list, l.first)
	}
	list = binary.AppendUvarint(list, r.First)
	empty := len(list)
	for _, c := range columns {
		own := archive.SplitKeys(c.Outline, r.Messages)
		if own == nil {
			continue
		}
		var parts [archive.KeyParts][]byte
		size := int64(0)
		add := func(of [][]byte) {
			for i := range parts {
				var one []byte
				if of != nil {
					one = of[i]
				}
				before := len(parts[i])
				parts[i] = append(binary.AppendUvarint(parts[i], uint64(len(one))), one...)
				size += int64(len(parts[i]) - before)
			}
		}
		for _, l := range w.others {
			add(archive.SplitKeys(w.fetch(l.first, c.Name, false), int(l.messages)))
		}
		add(own)
		if w.at+int64(len(w.buf)+2*len(list))-start+size+size>>8+maxKeysEntry > room {
			break
		}
		list = append(binary.AppendUvarint(list, uint64(len(c.Name))), c.Name...)
		for _, part := range parts {
			one := w.block(part)
			list = one.append(list)
		}
	}
	if len(list) == empty {
		return block{}
	}
	return w.block(list)
}

// maxKeysEntry is more than one column takes in the list, and compression adds to its parts.
const maxKeysEntry = 4 << 10

// findKeys looks for a part of the keys of a column in such a list. ok is false where that is no
// list.
func findKeys(list []byte, name string, part int) (files []uint64, one block, ok bool) {
	r := reader{b: list}
	r.at = int64(min(r.uint(), 1<<62))
	for range r.count() {
		files = append(files, r.uint())
	}
	for len(r.b) > 0 {
		found := string(r.octets()) == name
		for i := range archive.KeyParts {
			if b := r.block(); found && i == part {
				return files, b, !r.bad
			}
		}
	}
	return files, block{}, !r.bad
}

// keysRead are the parts that were read last: the files that they tell of are asked for one after
// the other.
type keysRead struct {
	mu    sync.Mutex
	parts map[keysPart]map[uint64][]byte // by the file
}

type keysPart struct {
	in   *sealedFile
	name string
	part int
}

// mostKeysRead bounds how many parts are kept, of some 10 kB.
const mostKeysRead = 16

// FetchKeys implements [archive.Shelf].
func (s *History) FetchKeys(first uint64, name string, part int) []byte {
	l := s.withKeysOf(first)
	if l == nil {
		return nil
	}
	s.keysRead.mu.Lock()
	defer s.keysRead.mu.Unlock()
	at := keysPart{l, name, part}
	keys, ok := s.keysRead.parts[at]
	if !ok {
		if len(s.keysRead.parts) >= mostKeysRead || s.keysRead.parts == nil {
			s.keysRead.parts = map[keysPart]map[uint64][]byte{}
		}
		keys = s.readKeys(at)
		s.keysRead.parts[at] = keys
	}
	return keys[first]
}

// withKeysOf is the sealed file that has the keys of the one with a message; nil: none has.
func (s *History) withKeysOf(first uint64) *sealedFile {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, _ := slices.BinarySearchFunc(s.sealed, first, func(f *sealedFile, seq uint64) int {
		if f.last() < seq {
			return -1
		}
		return 1
	})
	for _, l := range s.sealed[i:min(i+s.cfg.keyFiles, len(s.sealed))] {
		if l.keys.raw > 0 {
			return l
		}
	}
	return nil
}

// readKeys reads a part. What cannot be read it tells by Stats.
func (s *History) readKeys(at keysPart) map[uint64][]byte {
	f, err := s.disk.view(at.in.name)
	if err != nil {
		return nil // Fetch says why
	}
	defer f.Close()
	r := sealedReader{f: f, seed: s.seedOf(at.in.first), codec: s.codec}
	list, err := r.block(make([]byte, 0, at.in.keys.raw), at.in.keys)
	files, one, ok := findKeys(list, at.name, at.part)
	if err != nil || !ok {
		s.note(Damage{File: at.in.name, Offset: at.in.keys.at, Bytes: at.in.keys.bytes})
		return nil
	}
	b, err := r.block(make([]byte, 0, one.raw), one)
	if err != nil {
		s.note(Damage{File: at.in.name, Offset: one.at, Bytes: one.bytes})
		return nil
	}
	of := reader{b: b}
	keys := make(map[uint64][]byte, len(files))
	for _, first := range files {
		keys[first] = of.octets()
	}
	return keys
}
