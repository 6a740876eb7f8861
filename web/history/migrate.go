package history

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"github.com/gofrs/flock"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	migrationState = "spool"
	migrationLock  = spoolFile + ".lock"
	// migrationBatch is the most messages that are copied between two checkpoints.
	migrationBatch = 8192

	modeSpool source.Mode = "spool"
)

// migration is the checkpoint of copying a spool into a history. It is saved before each batch.
// After a crash any part of that batch may be in the history, so the next start looks at the
// messages from Batch on and copies only the others.
type migration struct {
	Spool string `json:"spool"` // identifies the spool
	Next  uint64 `json:"next"`  // all messages of the spool below this number are in the history
	// Batch is the history's number for the first message of the batch in progress; 0: none is.
	Batch uint64 `json:"batch,omitempty"`
}

// spooledID tells spooled messages apart. Equal ones are counted.
type spooledID struct {
	received int64
	tag      uint64
}

func (p *spool) id() string { return fmt.Sprintf("%x", sha256.Sum256(p.key[:])) }

// migrations returns the checkpoints of the histories in root, by directory name.
func migrations(root string) (map[string]migration, error) {
	entries, err := os.ReadDir(root)
	found := map[string]migration{}
	for _, e := range entries {
		dir := filepath.Join(root, e.Name())
		if !Is(dir) {
			continue
		}
		if m, err := readMigration(&folder{path: dir}); err != nil {
			return nil, fmt.Errorf("%s: %w", dir, err)
		} else if m.Spool != "" {
			found[e.Name()] = m
		}
	}
	return found, err
}

// readMigration returns the zero migration if none was started.
func readMigration(d disk) (m migration, err error) {
	data, err := readSmallFile(d, statePrefix+migrationState)
	if err == nil && data != nil {
		err = json.Unmarshal(data, &m)
	}
	if err != nil {
		return m, fmt.Errorf("read %s: %w", statePrefix+migrationState, err)
	}
	return m, nil
}

// Spool returns the spool file that path is, or the one in the directory path unless a history
// there has all its messages. It returns "" if there is none. A spool is the disk store of release
// e44430a; [View] reads it, and [History.Load] migrates it.
func Spool(path string) string {
	if isSpool(path) {
		return path
	}
	file := filepath.Join(path, spoolFile)
	if !isSpool(file) {
		return ""
	}
	started, _ := migrations(path) // reading messages twice is better than not at all
	if len(started) == 0 {
		return file
	}
	p, err := openSpool(file)
	if err != nil {
		return file // View reports it
	}
	defer p.close()
	for _, m := range started {
		if m.Spool == p.id() && m.Next > p.last {
			return ""
		}
	}
	return file
}

// viewSpool returns an empty history in a temporary directory, into which Load copies the spool.
// That way all of a spool can be searched and exported, also if it is larger than memory.
func viewSpool(path string, log *slog.Logger) (*History, error) {
	p, err := openSpool(path)
	if err != nil {
		return nil, err
	}
	p.close()
	temp, err := os.MkdirTemp("", "headerglass-spool-")
	if err != nil {
		return nil, err
	}
	dir, _ := filepath.Abs(filepath.Dir(path)) // it only names the source
	s, err := openOn(&folder{path: temp}, dir, Config{Logger: log, spool: path, MaxBytes: DefaultMaxBytes + 8*p.size})
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(temp))
	}
	s.temporary = temp
	return s, nil
}

// spoolPath returns the spool that this history may have to take in, or "".
func (s *History) spoolPath() string {
	src := s.cfg.Source
	if src == nil || !src.Mode.AtBroker() || s.readOnly {
		return s.cfg.spool
	}
	if path := filepath.Join(filepath.Dir(s.Dir()), spoolFile); isSpool(path) {
		return path
	}
	return ""
}

// adoptSpoolKey gives a new history the key of the spool that it will take in. The spool's
// fingerprints then stay valid, and a message that was spooled but not acknowledged is stored once.
func (s *History) adoptSpoolKey() {
	if path := s.spoolPath(); path == "" || (s.cfg.spool == "" && Spool(filepath.Dir(path)) == "") {
		return
	} else if p, err := openSpool(path); err == nil { // Load reports the error
		s.key = p.key
		p.close()
	}
}

// migrate copies the messages of a spool that no history has yet, and adds them to l. The spool
// records no source, so it goes to the first one that is loaded beside it.
func (s *History) migrate(a *archive.Archive, l *Loaded, prints int) error {
	path := s.spoolPath()
	if path == "" {
		return nil
	}
	var started map[string]migration
	if s.temporary == "" {
		lock := flock.New(filepath.Join(filepath.Dir(path), migrationLock), flock.SetPermissions(0o600))
		err := lock.Lock()
		if err == nil {
			defer func() { _ = lock.Close() }()
			started, err = migrations(filepath.Dir(path))
		}
		if err != nil {
			return fmt.Errorf("migrate spool %s: %w", path, err)
		}
	}
	p, err := openSpool(path)
	if err != nil {
		return err
	}
	defer p.close()
	m, err := readMigration(s.disk)
	if err != nil {
		return s.explain(err)
	}
	if m.Spool != p.id() {
		m = migration{Spool: p.id(), Next: 1}
		for name, other := range started {
			if other.Spool == m.Spool {
				s.cfg.Logger.Info("the spool belongs to the history of another source", "spool", path, "folder", name)
				return nil
			}
		}
	}
	if m.Next > p.last {
		return nil
	}
	s.cfg.Logger.Info("copying the messages of a spool; the spool is not changed", "spool", path)
	before := l.Stored
	if err := s.copySpool(p, m, a, l, prints); err != nil {
		return err
	}
	if s.temporary == "" {
		s.cfg.Logger.Info("the spool is migrated and can be deleted", "spool", path, "folder", s.dir,
			"messages", l.Stored-before)
	}
	return nil
}

// copySpool runs before the history's goroutine and its budget know of it, so it seals segments
// itself and may change cfg.
func (s *History) copySpool(p *spool, m migration, a *archive.Archive, l *Loaded, prints int) error {
	// The size limit must not cut a migration short. It applies again afterwards.
	limit, budget := s.cfg.MaxBytes, s.cfg.Budget
	s.cfg.MaxBytes, s.cfg.Budget = max(limit, s.used())+8*p.size, nil
	defer func() { s.cfg.MaxBytes, s.cfg.Budget = limit, budget }()
	s.beginSpoolRun(a.Redaction().String())
	s.sealLoaded()

	copied, err := copiedSince(a, m.Batch)
	if err != nil {
		return err
	}
	for m.Next <= p.last {
		if m.Batch == 0 {
			m.Batch = s.next
		}
		if err := s.saveMigration(m); err != nil {
			return err
		}
		records, next, err := s.readBatch(p, m.Next, a.Redactor(), copied)
		if err == nil {
			err = s.storeBatch(records, a)
		}
		for _, r := range records {
			l.Stored, l.Prints = l.Stored+1, append(l.Prints, r.head.print())
			r.Discard()
		}
		if err != nil {
			return err
		}
		l.Prints = l.Prints[max(0, len(l.Prints)-prints):]
		m.Next = next
		m.Batch = 0
		copied = nil
	}
	return s.saveMigration(m)
}

func (s *History) saveMigration(m migration) error {
	data, err := json.Marshal(m)
	if err != nil {
		return err
	}
	return s.saveFile(statePrefix+migrationState, data)
}

// copiedSince counts the messages from a number on; with 0 it counts none.
func copiedSince(a *archive.Archive, first uint64) (map[spooledID]int, error) {
	copied := map[spooledID]int{}
	if first == 0 {
		return copied, nil
	}
	for m := range a.Snapshot().Forward(first - 1) {
		if m.Lost() {
			return nil, fmt.Errorf("resume the migration: message %d cannot be read", m.Seq())
		}
		copied[spooledID{m.Received().UnixNano(), m.DeliveryTag()}]++
	}
	return copied, nil
}

// readBatch returns the records of the batch that begins at from, without those that were copied,
// and where the next batch begins. A batch ends at the same message in every start.
func (s *History) readBatch(
	p *spool, from uint64, redactor *archive.Redactor, copied map[spooledID]int,
) (records []*Record, next uint64, err error) {
	next, size := p.last+1, 0
	err = p.each(from, func(number uint64, record []byte) bool {
		if size >= BatchBytes || (size > 0 && number-from >= migrationBatch) {
			next = number
			return false
		}
		size += len(record) + 1
		h, body := splitSpooled(record)
		if h == nil {
			s.note(Damage{File: spoolFile, First: number, Lost: 1, spooled: true})
			return true
		}
		if id := (spooledID{h.received().UnixNano(), h.delivery().DeliveryTag}); copied[id] > 0 {
			copied[id]--
			return true
		}
		var print uint64
		if s.key == p.key {
			print = h.print()
		}
		records = append(records, s.recordOf(h, body, redactor, print))
		return true
	})
	return records, next, err
}

func (s *History) storeBatch(records []*Record, a *archive.Archive) error {
	if _, err := s.Append(records); err != nil {
		return err
	}
	for _, r := range records {
		if err := r.Store(a.Writer()); err != nil {
			return err
		}
		if a.Unshelved() > 0 {
			s.sealLoaded()
		}
		if err := s.sealFailure(); err != nil {
			return err
		}
	}
	return nil
}

// beginSpoolRun records that the next messages are drained and have no age limit, as in the spool.
// Earlier messages then count as drained too, because they may share a file with these.
func (s *History) beginSpoolRun(redaction string) {
	s.beginRun(&redaction)
	if !s.begun {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	runs := slices.DeleteFunc(slices.Clone(s.manifest.Runs), func(r run) bool { return r.First >= s.next })
	for i := range runs {
		if r := &runs[i]; !r.Drained {
			r.Drained, r.MaxAge = true, s.drainAge()
		}
	}
	runs = append(runs, run{First: s.next, Mode: modeSpool, Redaction: &redaction, Drained: true})
	runs[0].First = 1
	s.manifest.Runs = runs
}
