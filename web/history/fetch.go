package history

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Fetch implements [archive.Shelf]. What cannot be read it tells by Stats.
func (s *History) Fetch(first uint64) []byte {
	l, f, x, err := s.openSealed(first)
	if err != nil {
		return nil
	}
	defer f.Close()
	var records int64
	for _, one := range x.records {
		records += one.raw
	}
	buf := make([]byte, records, records+x.slots.raw)
	var reading sync.WaitGroup
	var next atomic.Int64
	for range min(runtime.GOMAXPROCS(0), len(x.records)) {
		reading.Go(func() {
			r := sealedReader{f: f, seed: s.seedOf(first), codec: s.codec}
			at, from, i := int64(0), first, 0 // of the next block
			for n := int(next.Add(1)) - 1; n < len(x.records); n = int(next.Add(1)) - 1 {
				for ; i < n; i++ {
					at += x.records[i].raw
					from += uint64(x.records[i].messages)
				}
				one := x.records[n]
				whole := buf[at : at+one.raw : at+one.raw]
				if b, err := r.block(whole[:0], one); err == nil {
					copy(whole, b) // where it is not there already
				} else {
					clear(whole)
					s.note(Damage{File: l.name, Offset: one.at, Bytes: one.bytes, Block: n + 1, First: from,
						Lost: uint64(one.messages)})
				}
			}
		})
	}
	reading.Wait()
	r := sealedReader{f: f, seed: s.seedOf(first), codec: s.codec}
	if buf, err = r.block(buf, x.slots); err != nil {
		s.note(Damage{File: l.name, Offset: x.slots.at, Bytes: x.slots.bytes, Block: len(x.records) + 1,
			First: first, Lost: l.messages})
		return nil
	}
	return buf
}

// sealedWith is the sealed file with a message; nil: there is none.
func (s *History) sealedWith(seq uint64) *sealedFile {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, ok := slices.BinarySearchFunc(s.sealed, seq, func(f *sealedFile, seq uint64) int {
		switch {
		case f.last() < seq:
			return -1
		case f.first > seq:
			return 1
		}
		return 0
	})
	if !ok {
		return nil
	}
	return s.sealed[i]
}

// openSealed opens the file of a segment and reads its index.
func (s *History) openSealed(first uint64) (l *sealedFile, f file, x index, err error) {
	if l = s.sealedWith(first); l == nil {
		return nil, nil, x, archive.ErrEvicted
	}
	lost := Damage{File: l.name, Bytes: l.size, First: l.first, Lost: l.messages}
	if f, err = s.viewSealed(l); err != nil {
		if !s.dropped(l) {
			lost.Missing = errors.Is(err, fs.ErrNotExist)
			lost.unopened = !lost.Missing
			s.note(lost)
		}
		return nil, nil, x, err
	}
	x, ok := indexAt(f, l.size, s.seedOf(l.first), trailer{at: l.index, bytes: l.indexBytes, sum: l.sum})
	if !ok {
		var whole bool
		if x, _, whole, err = readIndex(f, l.size, s.seedOf(l.first)); err != nil || whole {
			_ = f.Close()
			s.note(lost)
			return nil, nil, x, errNoIndex
		}
	}
	return l, f, x, nil
}

// viewSealed opens a segment file. It returns [archive.ErrEvicted] if another process's retention has deleted it.
func (s *History) viewSealed(l *sealedFile) (file, error) {
	f, err := s.disk.view(l.name)
	if err != nil && s.readOnly {
		s.followRetention()
		if s.dropped(l) {
			return nil, archive.ErrEvicted
		}
	}
	return f, err
}

// dropped reports whether a file is none of the history any more.
func (s *History) dropped(l *sealedFile) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !slices.Contains(s.sealed, l)
}

func (s *History) seedOf(first uint64) uint32 { return header{first: first, key: s.key}.seed() }

// sealedReader reads blocks of a sealed file.
type sealedReader struct {
	f     file
	seed  uint32
	codec codec
	buf   []byte
}

// block appends what a block has when it is not compressed.
func (r *sealedReader) block(dst []byte, b block) ([]byte, error) {
	if b.raw == 0 {
		return dst, nil
	}
	if int64(cap(r.buf)) < b.bytes {
		r.buf = make([]byte, b.bytes)
	}
	r.buf = r.buf[:b.bytes]
	if err := readFull(r.f, r.buf, b.at); err != nil {
		return dst, err
	}
	if checksum(r.seed, r.buf) != b.sum {
		return dst, fmt.Errorf("the block at offset %d does not match its checksum", b.at)
	}
	start := len(dst)
	dst, err := r.codec.dec.DecodeAll(r.buf, dst)
	if err == nil && int64(len(dst)-start) != b.raw {
		err = io.ErrUnexpectedEOF
	}
	return dst, err
}

// prints are those of the newest sealed messages, at most so many, oldest first.
func (s *History) sealedPrints(most int) (prints []uint64) {
	s.mu.Lock()
	files := s.sealed
	s.mu.Unlock()
	for _, l := range slices.Backward(files) {
		if len(prints) >= most {
			break
		}
		_, f, x, err := s.openSealed(l.first)
		if err != nil {
			continue
		}
		r := sealedReader{f: f, seed: s.seedOf(l.first), codec: s.codec}
		raw, err := r.block(nil, x.prints)
		_ = f.Close()
		if err != nil {
			s.note(Damage{File: l.name, Offset: x.prints.at, Bytes: x.prints.bytes, Block: len(x.records) + 2})
			continue
		}
		some := make([]uint64, 0, len(raw)/8)
		for ; len(raw) >= 8; raw = raw[8:] {
			some = append(some, binary.LittleEndian.Uint64(raw))
		}
		prints = append(some, prints...)
	}
	return prints[max(0, len(prints)-most):]
}

// inLog is where a message is in the log, unless it is sealed or gone.
func (s *History) inLog(seq uint64) (logged, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i, ok := slices.BinarySearchFunc(s.logged, seq, byNumber); ok {
		return s.logged[i], true
	}
	return logged{}, false
}

// Lacks reports whether Rest is known to end before the size of a message's body, in octets: a
// relay may have seen only a part. What cannot be read is for Rest to report.
func (s *History) Lacks(seq, size uint64) bool {
	m, ok := s.inLog(seq)
	has := m.body
	if !ok {
		_, body, err := s.sealedBody(seq)
		if err != nil {
			return errors.Is(err, archive.ErrEvicted)
		}
		has = body.from
		for _, one := range body.blocks {
			has += one.raw
		}
	}
	return uint64(has) < size
}

// Rest writes what the body of a message has behind so many octets, which the archive keeps. It
// returns [archive.ErrEvicted] where the history does not have it.
func (s *History) Rest(seq uint64, from int64, w io.Writer) error {
	if m, ok := s.inLog(seq); ok {
		var unwritten error
		err := m.read(from, func(p []byte) error {
			_, unwritten = w.Write(p)
			from += int64(len(p))
			return unwritten
		})
		// A long download may outlast the log; then the sealed file has the rest.
		if err == nil || unwritten != nil || seq > s.sealedTo.Load() {
			return err
		}
	}
	l, body, err := s.sealedBody(seq)
	if err != nil {
		return err
	}
	skip := from - body.from
	if skip < 0 {
		return archive.ErrEvicted
	}
	f, err := s.viewSealed(l)
	if err != nil {
		return err
	}
	defer f.Close()
	r := sealedReader{f: f, seed: s.seedOf(l.first), codec: s.codec}
	var raw []byte
	for _, one := range body.blocks {
		if raw, err = r.block(raw[:0], one); err != nil {
			return fmt.Errorf("the body of message %d in %s: %w", seq, l.name, err)
		}
		n := min(skip, int64(len(raw)))
		skip -= n
		if _, err := w.Write(raw[n:]); err != nil {
			return err
		}
	}
	return nil
}

// bodiesRead are the bodies that the index of a file lists.
type bodiesRead struct {
	in     *sealedFile
	bodies []sealedBody
}

// sealedBody is where the rest of a message's body is.
func (s *History) sealedBody(seq uint64) (*sealedFile, sealedBody, error) {
	read := s.bodiesRead.Load()
	if read == nil || read.in != s.sealedWith(seq) {
		l, f, x, err := s.openSealed(seq)
		if err != nil {
			return nil, sealedBody{}, err
		}
		_ = f.Close()
		read = &bodiesRead{l, x.bodies}
		s.bodiesRead.Store(read)
	}
	message := int(seq - read.in.first)
	i, ok := slices.BinarySearchFunc(read.bodies, message, func(b sealedBody, m int) int { return b.message - m })
	if !ok {
		return nil, sealedBody{}, archive.ErrEvicted
	}
	return read.in, read.bodies[i], nil
}
