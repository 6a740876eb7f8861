package history

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// logged is a message in the log that is in no sealed file yet.
type logged struct {
	number, print uint64
	log           *logFile
	at, bytes     int64 // of its frame
	body          int64 // octets of its body
}

// room is at most what the message takes in a sealed file: its octets where they cannot be
// compressed, what compression and checksums add to that, and its part of the index, which is there
// twice and has names of headers as they are.
func (m *logged) room() int64 { return room(m.bytes, m.bytes-m.body) }

func room(frame, head int64) int64 { return frame + frame>>10 + 2*head + 64 }

func roomOf(messages []logged) (bytes int64) {
	for _, m := range messages {
		bytes += m.room()
	}
	return bytes
}

// ahead is how many segments may wait to be sealed before Append waits for them. One message
// can end three more: for a gap before it, for its size, and for the size of the log.
const ahead = archive.MaxUnshelved - 3

// sealer turns the segments of an archive into files, on a goroutine of its own.
type sealer struct {
	archive *archive.Archive
	wake    chan struct{}
	// done has a token after each file and each round.
	done chan struct{}
}

// signal leaves a token unless there is one.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// keep begins to seal what the archive seals. It is called once, after what the history has was put
// into the archive.
func (s *History) keep() {
	ctx, stop := context.WithCancel(context.Background())
	s.stop, s.ownFrom = stop, s.next
	s.working.Go(func() { s.keepIndexed(ctx) })
	s.working.Go(func() { s.reclassify(ctx, s.sealer.archive) })
	s.working.Go(func() {
		tick := time.NewTicker(s.upkeepPeriod())
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-s.sealer.wake:
			case <-tick.C:
				s.checkPresence()
			}
			s.sealAll()
			signal(s.sealer.done)
		}
	})
}

// Pace has what was stored into the archive sealed, and waits where that is behind. It is called
// after each message that was stored there.
func (s *History) Pace() error { return s.pace(ahead) }

// pace waits until at most so many segments wait to be sealed.
func (s *History) pace(ahead int) error {
	a := s.sealer.archive
	if a == nil || s.stop == nil {
		return nil
	}
	if a.Overdrawn() {
		ahead = 0
	}
	for {
		behind := a.Unshelved()
		if behind > 0 {
			signal(s.sealer.wake)
		}
		if err := s.sealFailure(); err != nil {
			return err
		}
		if behind <= ahead {
			return nil
		}
		<-s.sealer.done
	}
}

func (s *History) sealFailure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// sealAll seals what is to be sealed and drops what is too old or too much. What went wrong is told
// by sealFailure until it goes right.
func (s *History) sealAll() {
	s.sealing.Lock()
	defer s.sealing.Unlock()
	err := s.sealEach()
	if err == nil {
		// Expire even if the tail cannot be flushed: on a full disk that makes room for it.
		err = errors.Join(s.upkeep(), s.expire())
	}
	s.mu.Lock()
	s.failure = err
	s.mu.Unlock()
	s.measure()
}

// sealLoaded seals what is to be sealed of a log that is being loaded. Nothing is dropped for that:
// until the log was read, the history may be above its bound by what is sealed of it already.
func (s *History) sealLoaded() {
	s.sealing.Lock()
	defer s.sealing.Unlock()
	err := s.sealEach()
	s.mu.Lock()
	s.failure = err
	s.mu.Unlock()
}

// errMissed keeps the log as it is, so that nothing of it is lost.
var errMissed = errors.New("messages were evicted before they could be moved from the log to a segment file of " +
	"their own; a restart does that")

// roundFiles is how many files are sealed at most before those that are too old get their turn.
const roundFiles = 64

func (s *History) sealEach() error {
	next := s.packAfter(s.sealedTo.Load())
	defer func() {
		if next != nil {
			next.made.Wait()
		}
	}()
	for n := 1; next != nil; n++ {
		s.mu.Lock()
		missed := len(s.logged) > 0 && s.logged[0].number < next.first
		s.mu.Unlock()
		if missed {
			return errMissed
		}
		p := next
		if next = nil; n < roundFiles {
			next = s.packAfter(p.first)
		} else {
			signal(s.sealer.wake)
		}
		if err := s.seal(p); err != nil {
			return err
		}
		s.sealer.archive.Shelved(p.first)
		s.sealedAt.Store(time.Now().UnixNano())
		signal(s.sealer.done)
		signal(s.indexWake)
	}
	return nil
}

// seal writes a segment into a file of its own.
func (s *History) seal(p *packed) error {
	p.made.Wait()
	r, w := &p.index.record, &p.writer
	last := r.First + uint64(r.Messages) - 1
	s.mu.Lock()
	from, _ := slices.BinarySearchFunc(s.logged, r.First, byNumber)
	to, _ := slices.BinarySearchFunc(s.logged, last+1, byNumber)
	messages := slices.Clone(s.logged[from:to])
	s.mu.Unlock()
	name := sealedName(r.First)
	f, err := createAnew(s.disk, name)
	if err != nil {
		return err
	}
	w.f, w.others, p.index.before = f, s.others(), s.sealedTo.Load()
	err = w.write(p.index, messages, p.columns)
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = s.disk.sync()
	}
	err = errors.Join(err, f.Close())
	if err != nil {
		return errors.Join(err, s.disk.remove(name))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sealedBytes, s.sealedMessages = s.sealedBytes+w.at, s.sealedMessages+uint64(r.Messages)
	s.sealed = append(slices.Clip(s.sealed), &sealedFile{
		name: name, first: r.First, messages: uint64(r.Messages), oldest: r.Oldest, newest: r.Newest,
		size: w.at, index: w.index, indexBytes: w.indexBytes, sum: w.sum, columns: w.columns,
		keys: w.keys,
	})
	s.sealedTo.Store(last)
	to, _ = slices.BinarySearchFunc(s.logged, last+1, byNumber) // a log may have been dropped meanwhile
	s.room -= roomOf(s.logged[:to])
	s.logged = slices.Delete(s.logged, 0, to)
	return nil
}

func byNumber(l logged, number uint64) int {
	switch {
	case l.number < number:
		return -1
	case l.number > number:
		return 1
	}
	return 0
}

// sealRoom is what sealed files may take for a moment beside the log that they take the place of.
// With it the files stay within the bound.
func (s *History) sealRoom() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sealer.archive == nil {
		return 0
	}
	return s.room
}

// sealedWriter writes a sealed file: a header, then what [index] lists, then the index twice, each
// time before a trailer.
type sealedWriter struct {
	f     file
	seed  uint32
	codec codec
	at    int64
	buf   []byte // what is at at and not written yet

	index, indexBytes int64
	sum               uint32
	columns, keys     block

	// others are files before, whose keys go into this one; fetch gets their columns.
	others []*sealedFile
	fetch  func(first uint64, name string, codes bool) []byte
}

// write writes what was packed, which x lists, and all that follows it.
func (w *sealedWriter) write(x index, messages []logged, columns []archive.ColumnRecord) error {
	r := x.record
	prints := make([]byte, 0, 8*r.Messages)
	for _, m := range messages {
		for len(prints)/8 < int(m.number-r.First) {
			prints = append(prints, make([]byte, 8)...)
		}
		prints = binary.LittleEndian.AppendUint64(prints, m.print)
	}
	x.prints = w.block(prints)
	for _, m := range messages {
		if m.body == 0 {
			continue
		}
		body := sealedBody{message: int(m.number - r.First)}
		body.from = int64(r.Bodies(body.message))
		if m.body <= body.from {
			continue
		}
		err := m.read(body.from, func(p []byte) error {
			body.blocks = append(body.blocks, w.block(p))
			return w.flush(false)
		})
		if errors.Is(err, errLogDamaged) && len(body.blocks) == 0 {
			continue // its beginning is among the records
		}
		if err != nil {
			return err
		}
		x.bodies = append(x.bodies, body)
	}
	left := roomOf(messages) - w.at - int64(len(w.buf)) - 2*int64(len(x.append(nil))+2*trailerBytes)
	before := w.at + int64(len(w.buf))
	x.columns = w.writeColumns(columns, left)
	x.keys = w.writeKeys(r, columns, left-(w.at+int64(len(w.buf))-before))
	w.columns, w.keys = x.columns, x.keys
	idx := x.append(nil)
	w.sum = checksum(w.seed, idx)
	for range 2 {
		w.index, w.indexBytes = w.at+int64(len(w.buf)), int64(len(idx))
		w.buf = append(w.buf, idx...)
		w.buf = appendTrailer(w.buf, w.seed, w.index, idx)
	}
	return w.flush(true)
}

// block compresses octets and takes them in.
func (w *sealedWriter) block(raw []byte) block {
	start := len(w.buf)
	w.buf = w.codec.enc.EncodeAll(raw, w.buf)
	return block{
		at:    w.at + int64(start),
		raw:   int64(len(raw)),
		bytes: int64(len(w.buf) - start),
		sum:   checksum(w.seed, w.buf[start:]),
	}
}

// flushBytes is much to be written.
const flushBytes = 1 << 20

func (w *sealedWriter) flush(all bool) error {
	if len(w.buf) == 0 || !all && len(w.buf) < flushBytes {
		return nil
	}
	n, err := w.f.WriteAt(w.buf, w.at)
	w.at += int64(n)
	w.buf = w.buf[:0]
	return err
}

// read calls each with the body of a message in the log from an octet on, piece by piece, once it
// was checked.
func (m *logged) read(from int64, each func([]byte) error) error {
	l := m.log
	w := &window{f: l.f, size: m.at + m.bytes, buf: make([]byte, 0, min(windowBytes, m.bytes))}
	f, ok := w.frame(m.at, l.seed)
	if !ok || !w.checks(m.at, f) {
		return errLogDamaged
	}
	h := readHead(w, m.at, f)
	if h == nil {
		return errLogDamaged
	}
	from += m.at + frameHeaderBytes + int64(len(h))
	end := m.at + frameHeaderBytes + int64(f.length)
	for from < end {
		p := w.from(from, int(min(bodyBlock, end-from)))
		if p = p[:min(int64(len(p)), bodyBlock, end-from)]; len(p) == 0 {
			return errLogDamaged
		}
		if err := each(p); err != nil {
			return err
		}
		from += int64(len(p))
	}
	return nil
}

var errLogDamaged = errors.New("the log has changed since it was written")
