package history

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Loaded is what Load found.
type Loaded struct {
	Stored uint64 // messages put into the archive from the log
	Sealed uint64 // that were in sealed files, of which nothing was read
	// Prints are those of the newest messages, oldest first; 0 for one that has none.
	Prints []uint64
}

// Load tells an archive without messages, whose shelf the history must be, what there is, and
// returns the prints of the newest so many messages. What is in sealed files is fetched when it is
// looked at; what is in the log is put into the archive. From then on what the archive seals is
// sealed on disk, see [History.Pace]. It is called once, before Append.
//
// Load fails if stored messages still have values that the archive redacts and that would be shown.
// With a Config.Source at a broker, it first migrates a spool beside the history's directory.
func (s *History) Load(a *archive.Archive, prints int) (l Loaded, err error) {
	if err := s.checkRedaction(a); err != nil {
		return l, s.explain(err)
	}
	if l, err = s.load(a, prints); err != nil || s.readOnly {
		return l, err
	}
	if err := s.migrate(a, &l, prints); err != nil {
		return l, err
	}
	// Expire before the fingerprints are handed out. A drain would otherwise take a redelivery for
	// a duplicate of a message that is about to be deleted, and acknowledge it without storing it.
	before := s.Stats().Dropped
	s.sealAll()
	if dropped := s.Stats().Dropped - before; dropped > 0 {
		sealed := min(l.Sealed, dropped)
		l.Sealed, l.Stored = l.Sealed-sealed, l.Stored-min(l.Stored, dropped-sealed)
		l.Prints = l.Prints[uint64(len(l.Prints))-min(uint64(len(l.Prints)), l.Sealed+l.Stored):]
	}
	s.beginRun(new(a.Redaction().String()))
	_ = s.saveManifest() // Append tries again and reports it; showing messages needs no writing
	if runs := s.runsOf(s.next-1, s.next); len(runs) > 1 && s.maxAge(runs[0]) != s.maxAge(runs[1]) {
		a.Writer().Seal() // a file expires as a whole
	}
	if oldest := s.runsOf(1, 1)[0]; s.begun && oldest.Mode == modeUnknown && s.maxAge(oldest) == 0 {
		s.cfg.Logger.Warn("the history has messages of an older release, which may have drained them: unless "+
			"their contents rule that out, they are deleted only if an age limit is given, or dropping the oldest "+
			"is allowed", "folder", s.dir)
	}
	if s.cfg.Budget != nil {
		s.cfg.Budget.join(s)
	}
	s.keep()
	return l, nil
}

func (s *History) load(a *archive.Archive, prints int) (l Loaded, err error) {
	s.sealer.archive = a
	w := a.Writer()
	s.mu.Lock()
	s.logged, s.room = nil, 0
	var records []archive.SegmentRecord
	for _, f := range s.sealed {
		if f.record != nil {
			records = append(records, *f.record)
		}
		f.record = nil
		l.Sealed += f.messages
	}
	s.mu.Unlock()
	w.Restore(records)
	var found []uint64
	files, step := s.list(), ageSteps
	for i, f := range files {
		end := until(files, i)
		if end > 0 {
			end -= uint64(files[i+1].passed)
		}
		n, of, err := s.loadLog(f, end, a, &step)
		if err != nil {
			return l, s.explain(err)
		}
		l.Stored += n
		found = append(found, of...)
	}
	if missing := prints - len(found); missing > 0 {
		found = append(s.sealedPrints(missing), found...)
	}
	l.Prints = found[max(0, len(found)-prints):]
	w.StartAt(s.next)
	s.unstored.Store(0)
	s.measure()
	return l, nil
}

// loadLog puts what a log file has, and no sealed file, into an archive.
// step is the lowest ageStep of the messages loaded so far.
func (s *History) loadLog(
	f *logFile, until uint64, a *archive.Archive, step *int,
) (n uint64, prints []uint64, err error) {
	sealedTo := s.sealedTo.Load() // what is sealed meanwhile is in the archive
	var some []logged
	var steps []int // the ageStep of each
	result, err := f.scan(until, func(at int64, fr frame, w *window) {
		received := receivedOf(w, at)
		if f.oldest.IsZero() {
			f.oldest = received
		}
		if fr.number > sealedTo {
			steps = append(steps, s.ageStep(fr.number, received))
			some = append(some, logged{
				number: fr.number, print: printOf(w, at), log: f, at: at,
				bytes: frameBytes + int64(fr.length), body: bodySize(w, at, fr),
			})
		}
	})
	if err != nil {
		return 0, nil, err
	}
	if !f.read {
		s.took(f, result)
	}
	win := newWindow(f.f, f.size)
	w := a.Writer()
	for i, m := range some {
		if steps[i] < *step && !s.readOnly {
			w.Seal() // so that old messages need not wait for newer ones to expire
			*step = steps[i]
		}
		if !m.load(win, w, int64(a.BodyLimit())) {
			continue
		}
		s.mu.Lock()
		s.logged = append(s.logged, m)
		s.room += m.room()
		s.mu.Unlock()
		prints = append(prints, m.print)
		n++
		s.limitSegment(w, m.bytes)
		if a.Unshelved() > 1 && !s.readOnly {
			s.sealLoaded() // told by Append where it fails
			s.trim()
		}
	}
	return n, prints, nil
}

// until is the number of the first message behind a file; 0: it is the newest.
func until(files []*logFile, i int) uint64 {
	if i+1 == len(files) {
		return 0
	}
	return files[i+1].first
}

// load puts a message into an archive. It was sound a moment ago.
func (m *logged) load(win *window, w *archive.Writer, bodyLimit int64) bool {
	f, ok := win.frame(m.at, m.log.seed)
	if !ok || !win.checks(m.at, f) {
		return false
	}
	h := readHead(win, m.at, f)
	if h == nil {
		return false
	}
	d := h.delivery()
	w.StartAt(m.number)
	w.BeginRedacted(&d, h.received(), h.removed())
	from := m.at + frameHeaderBytes + int64(len(h))
	end := min(m.at+frameHeaderBytes+int64(f.length), from+bodyLimit)
	for from < end {
		b := win.from(from, 1)
		if b = b[:min(int64(len(b)), end-from)]; len(b) == 0 {
			break
		}
		w.Body(b)
		from += int64(len(b))
	}
	w.Commit()
	return true
}
