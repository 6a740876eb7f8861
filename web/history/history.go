package history

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// DefaultMaxAge is a sensible Config.MaxAge.
const DefaultMaxAge = 30 * 24 * time.Hour

// Bounds of Config.MaxBytes.
const (
	DefaultMaxBytes = 64 << 30
	MinMaxBytes     = 64 << 20
)

// BatchBytes is how much Append is best given at once; a single record may be larger.
const BatchBytes = 8 << 20

const (
	fileParts    = 64 // that the bound is divided into
	minFileBytes = 4 << 20
	maxFileBytes = 16 << 20
	// reserve is for what is beside messages in a log: headers, and the marks of opening and
	// closing.
	reserve = 16 << 10
)

var (
	// ErrFull says that the bound is reached.
	ErrFull = errors.New("the history has reached its size limit")
	// ErrTooLarge says that a message is larger than all of the history.
	ErrTooLarge = errors.New("the message is larger than a quarter of the history")

	// ErrReadOnly says that the folder was read-only when the history was opened.
	ErrReadOnly = errors.New("the directory is read-only")

	errInUse = errors.New("is in use by another process")
)

// Config configures a History. The zero value is usable.
type Config struct {
	MaxBytes   int64 // bound on the files together; 0: DefaultMaxBytes, at least MinMaxBytes
	DropOldest bool  // at the bound, drop the oldest messages instead of taking no more
	// MaxAge is after how long messages are dropped, some at a time; 0: never.
	MaxAge time.Duration
	Now    func() time.Time // nil: time.Now
	// Logger is told of damage and of every deletion; nil: nobody.
	Logger *slog.Logger

	// Source is recorded in the history; nil: nothing is. With a Source, every mode but drain drops
	// the oldest messages at the bound, except that messages which a drain may have acknowledged
	// are dropped only with DropOldest. Open refuses a history that records another origin.
	Source *Source
	// Budget shares MaxBytes with other histories, from Load to Close; nil: it is not shared.
	Budget *Budget

	// Index has the words and summaries of each segment file indexed in the background, and IndexBodies the words
	// of bodies with them. Indexes that exist are used either way.
	Index, IndexBodies bool

	fileBytes int64  // how large a file of the log grows; 0: as the bound says
	keyFiles  int    // how many sealed files have their keys together; 0: 64
	spool     string // the file that Load copies, for a view of a spool
}

// History keeps messages on disk. One goroutine at a time may use it; Stats, Holds, NewRecord,
// Fetch, Lacks and Rest are safe for all.
type History struct {
	cfg  Config
	dir  string
	disk *leftoverDisk
	key  [keyBytes]byte
	// temporary is the directory that Close removes; only the view of a spool has one.
	temporary string

	// writing is held while the log is changed: by Append, Check and Close, and by whileIdle. It
	// guards the fields from here to added. unstored counts the records of the last Append that
	// are not in the archive yet; while it is 0, whoever holds writing may use its Writer.
	writing    sync.Mutex
	unstored   atomic.Int64
	begun      bool   // the manifest has the run of this start
	unsaved    bool   // the manifest has changed
	unrestored string // the last error that checkPresence has logged

	// Messages below durable are synced, those from there to next are not: all of these are in the
	// newest file, which reaches to written and, with what is still in buf, to end.
	durable, next uint64
	written, end  int64
	buf           []byte
	kept          int   // messages synced by this Append
	roll          bool  // the newest file is not to be added to
	refused       int64 // octets that the last append could not write; 0: it could
	// broken says that a write or sync failed: what is beyond the synced size of the newest file is
	// unknown.
	broken  bool
	filling int64 // octets of the log since a segment was ended because of them
	marked  bool  // the log says that it was opened
	keyless bool  // the key's own file is still to be written
	closed  bool

	foundClosed bool // the process before has closed it
	// firstUndrained is the first message that no drain before this process can have removed from its queue.
	firstUndrained uint64

	added []logged // of what is not synced yet
	// readOnly says that it belongs to somebody else, is a copy, or cannot be written.
	readOnly bool

	saving sync.Mutex
	saved  map[string][]byte // the small files by name; guarded by saving

	keysRead     keysRead
	sectionsRead sectionsRead
	replacing    sync.RWMutex // held while index files are removed and written, and for reading while one is open
	indexWake    chan struct{}
	sealedAt     atomic.Int64 // when the last segment file was written, Unix nanoseconds
	ownFrom      uint64       // the number of the first message of this run
	unindexed    string       // the last error that keepIndexed has logged
	// bodiesRead is of the file asked last: an export asks for one body after the other.
	bodiesRead atomic.Pointer[bodiesRead]

	arrivals atomic.Uint64
	stop     context.CancelFunc
	working  sync.WaitGroup
	codec    codec
	sealer   sealer
	sealing  sync.Mutex // held while files are sealed and dropped
	leaving  bool       // Close was called; guarded by sealing
	dropping sync.Mutex // held while a sealed file is deleted, and while deleted ones are looked for
	// sealedTo is the number of the last message in a sealed file.
	sealedTo atomic.Uint64

	mu    sync.Mutex
	files []*logFile // oldest first; replaced as a whole, and so are their sizes, under mu
	// sealed files, oldest first, and what of the log is in none of them. The first is replaced
	// as a whole; the second is changed in place, so it is read under mu only.
	sealed  []*sealedFile
	logged  []logged
	indexes []*indexFile // by name; changed in place
	// room is what logged and added may take in sealed files, pending what added has in the log.
	room, pending int64
	// sealedBytes and sealedMessages are those of all sealed files; the former include their index files.
	sealedBytes    int64
	sealedMessages uint64
	failure        error // of sealing
	// retired are closed log files that are still to be removed; changed under writing and mu.
	retired []*logFile
	// granted is how large the Budget lets the files grow, claimed what the next record may add.
	granted, claimed int64
	manifest         manifest // its Runs are replaced as a whole
	stats            source.History
}

// Open opens the history in a folder, or creates both. Only one process at a time may have it open.
// The folder and its files must be this user's own: mode 0700 and 0600, and no links. Of a folder
// that is read-only, what it has can be loaded and fetched; Check and Append say [ErrReadOnly].
func Open(dir string, cfg Config) (*History, error) {
	return openOn(&folder{path: dir}, dir, cfg)
}

func openOn(d disk, dir string, cfg Config) (*History, error) {
	if cfg.MaxBytes == 0 {
		cfg.MaxBytes = DefaultMaxBytes
	}
	if cfg.MaxBytes < MinMaxBytes {
		return nil, fmt.Errorf("a history needs at least %d MiB", MinMaxBytes>>20)
	}
	s := newHistory(d, dir, cfg)
	if err := checkFormats(s.disk); err != nil {
		return nil, s.explain(err)
	}
	locked := d.lock()
	s.readOnly = errors.Is(locked, syscall.EROFS) || errors.Is(locked, fs.ErrPermission)
	if locked != nil && !s.readOnly {
		return nil, s.explain(locked)
	}
	if err := s.open(); err != nil {
		s.closeFiles()
		if s.readOnly {
			return nil, s.explain(locked)
		}
		_ = d.unlock()
		return nil, s.explain(err)
	}
	return s, nil
}

func newHistory(d disk, dir string, cfg Config) *History {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.keyFiles = cmp.Or(cfg.keyFiles, 64)
	s := &History{cfg: cfg, dir: dir, codec: newCodec(), stats: source.History{MaxBytes: cfg.MaxBytes}}
	s.disk = &leftoverDisk{disk: d, limit: cfg.MaxBytes, deferred: s.logLeftover}
	s.sealer.wake, s.sealer.done = make(chan struct{}, 1), make(chan struct{}, 1)
	s.stop, s.indexWake = func() {}, make(chan struct{}, 1)
	if cfg.Budget != nil {
		s.stats.SharedIn = filepath.Dir(s.Dir())
	}
	return s
}

// View opens the history in a folder to read it: one that an explorer is at work on, or a copy of
// one. Nothing in the folder is changed. dir may also be a file that [Spool] has returned.
func View(dir string, log *slog.Logger) (*History, error) {
	if isSpool(dir) {
		return viewSpool(dir, log)
	}
	return viewOn(&folder{path: dir}, dir, log)
}

// viewOn begins again if the writer removes a file between the listing and its opening.
func viewOn(d disk, dir string, log *slog.Logger) (s *History, err error) {
	const attempts = 5

	for range attempts {
		if s, err = viewOnce(d, dir, log); !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return s, err
}

func viewOnce(d disk, dir string, log *slog.Logger) (*History, error) {
	s := newHistory(d, dir, Config{Logger: log})
	s.readOnly = true
	if err := checkFormats(s.disk); err != nil {
		return nil, s.explain(err)
	}
	if err := s.open(); err != nil {
		s.closeFiles()
		return nil, s.explain(err)
	}
	return s, nil
}

// Is reports whether a folder has a history in it.
func Is(dir string) bool {
	info, err := os.Stat(filepath.Join(dir, keyFile))
	return err == nil && info.Mode().IsRegular()
}

// open reads what describes the history, and the newest file.
func (s *History) open() error {
	names, err := s.disk.names()
	if err != nil {
		return err
	}
	if err := s.loadManifest(names); err != nil {
		return err
	}
	var files []*logFile
	var sealed []string
	var headers []header // those that are sound
	slices.Sort(names)
	for _, name := range names {
		if _, ok := parseSealedName(name); ok {
			sealed = append(sealed, name)
			continue
		}
		if name == witnessFile && s.cfg.Source != nil {
			continue
		}
		if strings.HasPrefix(name, apartPrefix) && !s.readOnly {
			if err := s.disk.remove(name); err != nil {
				return err
			}
			continue
		}
		first, ok := parseLogName(name)
		if !ok {
			continue
		}
		l := &logFile{name: name, first: first}
		if l.f, err = s.openLog(name); err != nil {
			return err
		}
		s.files = append(s.files, l) // so that it is closed
		if l.size, err = l.f.Size(); err != nil {
			return err
		}
		h, ok := parseHeader(newWindow(l.f, l.size).from(0, headerBytes)[:min(headerBytes, l.size)])
		if ok && h.first > 0 {
			l.first, l.passed = h.first, h.passed
			headers = append(headers, h)
		} else if l.size > headerBytes {
			s.note(Damage{File: name, Bytes: headerBytes})
		}
		files = append(files, l)
	}
	// A crash can tear the header of the very first file, before anything was stored.
	torn := len(files) == 1 && len(sealed) == 0 && files[0].size <= headerBytes && !slices.Contains(names, keyFile)
	if err := s.readKey(headers, len(files) > 0 && !torn); err != nil {
		return err
	}
	slices.SortFunc(files, func(a, b *logFile) int { return cmp.Compare(a.first, b.first) })
	s.setFiles(files)
	if err := s.readSealed(sealed); err != nil {
		return err
	}
	s.readIndexes(names)
	return s.readNewest()
}

func (s *History) openLog(name string) (file, error) {
	if s.readOnly {
		return s.disk.view(name)
	}
	return s.disk.open(name)
}

// readKey reads the history's key from its own file or any other.
func (s *History) readKey(headers []header, some bool) error {
	b, err := s.readKeyFile()
	if err != nil {
		return err
	}
	h, ok := parseHeader(b)
	switch {
	case ok:
		s.key = h.key
		if !some {
			s.note(Damage{File: keyFile, Whole: true})
		}
		return nil
	case len(headers) > 0:
		s.key = headers[0].key
		if len(b) > 0 { // not a crash before it was written
			s.note(Damage{File: keyFile, Bytes: int64(len(b))})
		}
	case some || s.readOnly:
		return errors.New("it is damaged or is not a history: none of its files has a valid header")
	default:
		_, _ = rand.Read(s.key[:])
		s.adoptSpoolKey()
	}
	s.keyless = true
	return nil
}

// readKeyFile returns what the file has; nothing where there is none.
func (s *History) readKeyFile() ([]byte, error) {
	f, err := s.openLog(keyFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b := make([]byte, headerBytes)
	n, _ := f.ReadAt(b, 0)
	return b[:n], nil
}

func (s *History) writeKey() error {
	f, err := s.disk.create(keyFile)
	if errors.Is(err, fs.ErrExist) {
		f, err = s.disk.open(keyFile)
	}
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err = f.WriteAt(header{key: s.key}.encode(), 0); err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = s.disk.sync()
	}
	return err
}

// readNewest finds the log's end and how it ended, and counts the messages.
func (s *History) readNewest() error {
	s.next = s.sealedTo.Load() + 1
	if err := s.removeEmpty(); err != nil {
		return err
	}
	files := s.files
	for i, l := range files {
		l.seed = header{first: l.first, key: s.key}.seed()
		l.messages = until(files, i) - min(until(files, i), l.first)
	}
	for i := 1; i < len(files); i++ {
		if _, ok := parseLogName(files[i].name); ok && files[i].first <= files[i-1].first {
			return fmt.Errorf("%s and %s begin with the same message: one of them is a duplicate", files[i-1].name, files[i].name)
		}
	}
	if sealed := s.sealedTo.Load(); sealed > 0 && len(files) > 0 && files[0].first > sealed+1 {
		s.note(Damage{File: logName(sealed + 1), Missing: true, First: sealed + 1, Lost: files[0].first - sealed - 1})
	}
	if len(files) > 0 {
		l := files[len(files)-1]
		found, err := l.scan(0, func(int64, frame, *window) {})
		if err != nil {
			return err
		}
		s.took(l, found)
		s.foundClosed = found.closed
		s.next = max(s.next, found.next)
		// what cannot be read stays as it is
		s.end, s.written, s.roll = l.size, l.size, found.end != l.size
		l.barren = s.roll && found.next == l.first
	}
	s.durable = s.next
	if s.readOnly {
		s.measure()
		return nil
	}
	if err := s.opened(); err != nil {
		s.broken = true // viewing what is there needs no writing
	}
	s.measure()
	return nil
}

// readSealed reads the indexes of the sealed files, and nothing else of them.
func (s *History) readSealed(names []string) error {
	var before uint64 // the last number that was sealed before
	for i, name := range names {
		l := &sealedFile{name: name}
		l.first, _ = parseSealedName(name)
		f, err := s.disk.view(name)
		if err != nil {
			return err
		}
		if l.size, err = f.Size(); err != nil {
			_ = f.Close()
			return err
		}
		x, t, whole, err := readIndex(f, l.size, s.seedOf(l.first))
		_ = f.Close()
		if err == nil && x.record.First != l.first {
			err = errNoIndex
		}
		if errors.Is(err, errNoIndex) {
			if err := s.unfinished(l, i == len(names)-1); err != nil {
				return err
			}
			continue
		}
		if err != nil {
			return err
		}
		if !whole {
			s.note(Damage{File: name, Offset: max(l.size-trailerBytes, 0), Bytes: trailerBytes})
		}
		if n := len(s.sealed); n > 0 && l.first <= s.sealed[n-1].last() {
			return fmt.Errorf("%s and %s have the same messages: one of them is a duplicate", s.sealed[n-1].name, name)
		}
		if before > 0 && x.before > before {
			s.note(Damage{File: sealedName(before + 1), Missing: true, First: before + 1, Lost: x.before - before})
		}
		l.messages, l.oldest, l.newest = uint64(x.record.Messages), x.record.Oldest, x.record.Newest
		l.index, l.indexBytes, l.sum, l.record = t.at, t.bytes, t.sum, &x.record
		l.columns, l.keys = x.columns, x.keys
		s.sealed = append(s.sealed, l)
		s.sealedBytes, s.sealedMessages = s.sealedBytes+l.size, s.sealedMessages+l.messages
		before = l.last()
		s.sealedTo.Store(before)
	}
	return nil
}

// unfinished deals with a sealed file without an index. The newest one was being written when the
// process ended; then the log still has its messages.
func (s *History) unfinished(l *sealedFile, newest bool) error {
	files := s.list()
	if newest && len(files) > 0 && files[0].first <= l.first {
		if s.readOnly {
			return nil
		}
		return s.disk.remove(l.name)
	}
	s.note(Damage{File: l.name, Bytes: l.size, First: l.first, Index: true})
	return nil
}

// removeEmpty removes files that were being created when that failed.
func (s *History) removeEmpty() error {
	var files []*logFile
	for i, l := range s.files {
		if l.size > headerBytes {
			files = append(files, l)
			continue
		}
		if i == len(s.files)-1 {
			s.next = max(s.next, l.first)
		}
		if s.readOnly {
			_ = l.f.Close()
			continue
		}
		_ = l.f.Close()
		if err := s.disk.remove(l.name); err != nil {
			return err
		}
	}
	s.setFiles(files)
	return nil
}

// opened says in the log that the history was opened, and then, where that is missing, what the key
// is.
func (s *History) opened() error {
	if !s.marked {
		if err := s.mark(kindOpened); err != nil {
			return err
		}
		s.marked = true
	}
	if s.keyless {
		if err := s.writeKey(); err != nil {
			return err
		}
		s.keyless = false
	}
	return nil
}

// took notes what reading a file has found.
func (s *History) took(l *logFile, found scan) {
	s.mu.Lock()
	l.messages, l.read = found.messages, true
	s.mu.Unlock()
	for _, d := range found.damage {
		d.File = l.name
		s.note(d)
	}
}

// note remembers damage and says so.
func (s *History) note(d Damage) {
	s.cfg.Logger.Warn("the history is damaged", "folder", s.dir, "what", d.String())
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Contains(s.stats.Damage, d.String()) {
		return // met again
	}
	s.stats.Lost += d.Lost
	if len(s.stats.Damage) < maxDamage {
		s.stats.Damage = append(slices.Clip(s.stats.Damage), d.String())
	}
}

func (s *History) setFiles(files []*logFile) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files = slices.Clip(files)
}

func (s *History) list() []*logFile {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.files
}

// explain puts a failure into words.
func (s *History) explain(err error) error {
	if errors.Is(err, errInUse) {
		return fmt.Errorf("the history in %s %w", s.dir, err)
	}
	return fmt.Errorf("the history in %s: %w", s.dir, err)
}

// Key is a secret of the history's own for fingerprints, the same whenever it is opened.
func (s *History) Key() [32]byte { return s.key }

// Dir is the history's folder.
func (s *History) Dir() string { return filepath.Clean(s.dir) }

// Close says in the log that it ends in good order, and closes it.
func (s *History) Close() error {
	s.stop()
	s.working.Wait()
	s.sealing.Lock()
	s.leaving = true
	s.sealing.Unlock()
	if s.cfg.Budget != nil {
		s.cfg.Budget.leave(s)
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	if s.readOnly {
		s.closeFiles()
		return nil
	}
	if s.Holds() == nil { // otherwise the log may be the only copy, or another process's
		s.trim()
		s.disk.sweep()
	}
	_ = s.removeRetired() // the next start removes what is left
	err := s.restore()    // what was deleted and is still open is lost after this
	if err == nil && !s.broken && s.marked {
		err = s.mark(kindClosed)
	}
	s.closeFiles()
	if err = errors.Join(err, s.disk.unlock()); s.temporary != "" {
		err = errors.Join(err, os.RemoveAll(s.temporary))
	}
	return err
}

func (s *History) closeFiles() {
	for _, l := range s.list() {
		_ = l.f.Close()
	}
	s.setFiles(nil)
}

// Stats returns figures about the history now.
func (s *History) Stats() source.History {
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := s.stats
	stats.LastGap = s.manifest.Gap.end()
	if s.cfg.Index || s.readOnly {
		stats.Unindexed = s.unindexedLocked()
	}
	return stats
}

// measure updates the figures.
func (s *History) measure() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stats.Messages, s.stats.Bytes, s.stats.Oldest = s.sealedMessages, s.sealedBytes, time.Time{}
	if len(s.sealed) > 0 {
		s.stats.Oldest = time.Unix(0, s.sealed[0].oldest)
	}
	sealed := s.sealedTo.Load()
	for i, l := range s.files {
		s.stats.Bytes += l.size
		switch next := until(s.files, i); {
		case l.first > sealed:
			s.stats.Messages += l.messages
		case next == 0 || next > sealed+1:
			s.stats.Messages += l.messages - min(l.messages, sealed+1-l.first)
		}
	}
}

// fileBytes is how large a file grows before the next one is begun.
func (s *History) fileBytes() int64 {
	if s.cfg.fileBytes > 0 {
		return s.cfg.fileBytes
	}
	return min(max(s.cfg.MaxBytes/fileParts, minFileBytes), maxFileBytes)
}

// largestLog is how much may be there with what sealed files take beside the log.
func (s *History) largestLog() int64 { return s.cfg.MaxBytes - reserve }

// largest is how large a frame may be: it, what waits beside it and what is sealed of both have
// room together.
func (s *History) largest() int64 { return s.largestLog() / 4 }

// limitSegment ends a segment of the archive that would be sealed with much more than it keeps in
// memory, so that the log makes way for a sealed file of that in time.
func (s *History) limitSegment(w *archive.Writer, bytes int64) {
	defer s.unstored.Add(-1) // this is the last use of w for a message
	if s.readOnly {
		return
	}
	if s.filling += bytes; s.filling > s.largestLog()/16 {
		w.Seal()
		s.filling = 0
	}
}
