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
func (s *History) Load(a *archive.Archive, prints int) (l Loaded, err error) {
	l, err = s.load(a, prints)
	if err == nil && !s.readOnly {
		s.keep()
	}
	return l, err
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
	files := s.list()
	for i, f := range files {
		end := until(files, i)
		if end > 0 {
			end -= uint64(files[i+1].passed)
		}
		n, of, err := s.loadLog(f, end, a)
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
	s.measure()
	return l, nil
}

// loadLog puts what a log file has, and no sealed file, into an archive.
func (s *History) loadLog(f *logFile, until uint64, a *archive.Archive) (n uint64, prints []uint64, err error) {
	sealedTo := s.sealedTo.Load() // what is sealed meanwhile is in the archive
	var some []logged
	result, err := f.scan(until, func(at int64, fr frame, w *window) {
		if fr.number > sealedTo {
			some = append(some, logged{
				number: fr.number, print: printOf(w, at), log: f, at: at,
				bytes: frameBytes + int64(fr.length), body: bodySize(w, at, fr), // #nosec G115 -- checked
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
	for _, m := range some {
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
			if err := s.trim(); err != nil {
				return n, prints, err
			}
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
	end := min(m.at+frameHeaderBytes+int64(f.length), from+bodyLimit) // #nosec G115 -- checked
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
