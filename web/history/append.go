package history

import (
	"encoding/binary"
	"errors"
	"io/fs"
)

// Append writes sealed records and returns when they are synced. It returns how many are kept: all
// of them, or the first n and ErrFull, ErrTooLarge, or what went wrong.
func (s *History) Append(records []*Record) (n int, err error) {
	if s.readOnly {
		return 0, s.explain(ErrReadOnly)
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	if s.broken {
		return 0, errors.New("it has failed before and was not checked")
	}
	s.refused, s.kept = 0, 0
	if err = s.saveManifest(); err == nil {
		err = s.Pace()
	}
	if err != nil {
		return 0, s.fail(err, 0)
	}
	for _, r := range records {
		if err = s.take(r); err != nil {
			break
		}
	}
	if !s.broken {
		if failed := s.commit(); failed != nil {
			err = s.fail(failed, s.end-s.newest().size)
		}
	}
	s.measure()
	s.unstored.Store(int64(s.kept))
	return s.kept, err
}

// take writes a record, without a sync.
func (s *History) take(r *Record) error {
	size := r.Size()
	s.trim()
	switch {
	case r.err != nil:
		return s.fail(r.err, size)
	case r.TooLarge() || size > s.largest():
		return ErrTooLarge
	}
	if !s.fits(r) {
		// What is sealed takes less, and the log makes way for it.
		if err := s.pace(0); err != nil {
			return s.fail(err, size)
		}
		s.trim()
	}
	if err := s.makeRoom(r); errors.Is(err, ErrFull) {
		s.refused = size
		return err
	} else if err != nil {
		return s.fail(err, size)
	}
	if err := s.put(r); err != nil {
		return s.fail(err, size)
	}
	return nil
}

// fail notes that so many octets could not be written.
func (s *History) fail(err error, size int64) error {
	s.broken, s.refused = true, size
	s.unput()
	return s.explain(err)
}

// unput forgets what is not synced.
func (s *History) unput() {
	s.mu.Lock()
	s.room -= roomOf(s.added)
	s.pending = 0
	s.mu.Unlock()
	s.next, s.buf, s.added = s.durable, nil, nil
}

// fits reports whether there is room for a record, and for what is sealed of it and of the log.
func (s *History) fits(r *Record) bool {
	return s.used()+r.Size()+r.room() <= s.largestLog()-s.sealRoom()
}

// used is how many octets the files have with what is not synced yet, without those that trim is
// going to remove.
func (s *History) used() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.usedLocked()
}

func (s *History) usedLocked() (bytes int64) {
	for i, l := range s.files {
		if next := until(s.files, i); next == 0 || next > s.sealedTo.Load()+1 {
			bytes += l.size
		}
	}
	return bytes + s.sealedBytes + s.pending
}

// newest is the file that is added to; nil: there is none.
func (s *History) newest() *logFile {
	files := s.list()
	if len(files) == 0 {
		return nil
	}
	return files[len(files)-1]
}

// makeRoom drops the oldest files where the bound demands and allows it, or returns ErrFull. It
// begins the next file where the newest has enough.
func (s *History) makeRoom(r *Record) error {
	// Retired logs do not count, so that no message is deleted for them. Nor may they pile up.
	if err := s.removeRetired(); err != nil {
		return err
	}
	for !s.fits(r) {
		if !s.mayDropOldest() {
			return ErrFull
		}
		if err := s.dropOldest(); err != nil {
			return err
		}
	}
	size := r.Size()
	if b := s.cfg.Budget; b != nil && !b.claim(s, size+r.room()) {
		if err := b.makeRoom(s, size+r.room()); err != nil {
			return err
		}
	}
	// A file without a message yet is named after the same number as the next one would be.
	if s.newest() == nil || s.roll || s.end+size > s.fileBytes() && s.next > s.newest().first {
		if err := s.begin(); err != nil {
			return err
		}
	}
	s.trim() // what fits has left out
	return nil
}

// begin begins the next file.
func (s *History) begin() error {
	if err := s.commit(); err != nil {
		return err
	}
	f, err := s.create()
	if err != nil {
		return err
	}
	h := header{first: s.next, key: s.key}
	if l := s.newest(); l != nil && l.barren {
		h.passed = 1 // its name has used the number up, which must not look like a lost message
	}
	if _, err = f.WriteAt(h.encode(), 0); err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = s.disk.sync()
	}
	name := logName(s.next)
	if err != nil {
		_ = f.Close()
		_ = s.disk.remove(name)
		return err
	}
	l := &logFile{name: name, first: h.first, passed: h.passed, seed: h.seed(), f: f, size: headerBytes, read: true}
	s.setFiles(append(s.list(), l))
	s.end, s.written, s.roll = headerBytes, headerBytes, false
	return nil
}

// create creates the next file. Where one of that name is there, it was being created when that
// failed, or nothing in it can be read.
func (s *History) create() (file, error) {
	for {
		name := logName(s.next)
		f, err := s.disk.create(name)
		if !errors.Is(err, fs.ErrExist) {
			return f, err
		}
		if f, err = s.disk.open(name); err != nil {
			return nil, err
		}
		size, err := f.Size()
		_ = f.Close()
		switch {
		case err != nil:
			return nil, err
		case size > headerBytes:
			s.durable, s.next = s.durable+1, s.next+1
			continue
		}
		if err := s.disk.remove(name); err != nil {
			return nil, err
		}
	}
}

// put writes a record behind what is there.
func (s *History) put(r *Record) error {
	l := s.newest()
	s.added = append(s.added, logged{
		number: s.next, print: r.head.print(), log: l, at: s.end, bytes: r.Size(), body: r.size,
	})
	s.mu.Lock()
	s.room += r.room()
	s.pending += r.Size()
	s.claimed = 0
	s.mu.Unlock()
	if l.oldest.IsZero() {
		l.oldest = r.Received()
	}
	r.number = s.next
	length := uint64(r.Size() - frameBytes)
	var sum uint32
	s.buf, sum = appendFrame(s.buf, l.seed, frame{number: s.next, length: length, kind: kindMessage})
	s.end += r.Size()
	s.next++
	add := func(p []byte) error {
		sum = checksum(sum, p)
		if len(p) < spillBytes {
			s.buf = append(s.buf, p...)
			return s.spill()
		}
		if err := s.flush(); err != nil { // what is large is not copied
			return err
		}
		return s.write(p)
	}
	if err := add(r.head); err != nil {
		return err
	}
	var err error
	if r.apart == nil {
		err = add(r.body)
	} else {
		err = r.apart.read(r.size, add)
	}
	s.buf = binary.LittleEndian.AppendUint32(s.buf, sum)
	return err
}

// spillBytes is much to be written.
const spillBytes = BatchBytes / 8

// spill writes what is not written yet once that is much.
func (s *History) spill() error {
	if len(s.buf) < spillBytes {
		return nil
	}
	return s.flush()
}

func (s *History) flush() error {
	if len(s.buf) == 0 {
		return nil
	}
	err := s.write(s.buf)
	s.buf = s.buf[:0]
	return err
}

func (s *History) write(p []byte) error {
	n, err := s.newest().f.WriteAt(p, s.written)
	s.written += int64(n)
	return err
}

// commit writes and syncs what is not yet.
func (s *History) commit() error {
	l := s.newest()
	if l == nil || s.end == l.size {
		return nil
	}
	err := s.flush()
	if err == nil {
		err = l.f.Sync()
	}
	if err != nil {
		return err
	}
	n := s.next - s.durable
	s.mu.Lock()
	l.size, l.messages = s.end, l.messages+n
	s.logged = append(s.logged, s.added...)
	s.pending = 0
	s.mu.Unlock()
	s.added = s.added[:0]
	s.durable, s.kept = s.next, s.kept+int(n)
	return nil
}

// mark writes a frame without a message.
func (s *History) mark(k kind) error {
	if s.newest() == nil || s.roll {
		if err := s.begin(); err != nil {
			return err
		}
	}
	var sum uint32
	s.buf, sum = appendFrame(s.buf, s.newest().seed, frame{number: s.next, kind: k})
	s.buf = binary.LittleEndian.AppendUint32(s.buf, sum)
	s.end += frameBytes
	return s.commit()
}
