package lake

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/gofrs/flock"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const (
	// DefaultMaxBytes and DefaultMaxAge are how large and how old a file gets before the next one
	// begins.
	DefaultMaxBytes = 128 << 20
	DefaultMaxAge   = 5 * time.Minute
	// retryAfter is how long a folder that cannot be written is left alone.
	retryAfter = 5 * time.Second
	// someMessages are written from one snapshot, which keeps what is evicted meanwhile.
	someMessages = 512
)

// A file that is being written has this name, which nobody who looks for Parquet files finds.
const (
	unfinishedBefore = ".headerglass-"
	unfinishedAfter  = ".tmp"
)

// Config says where the messages of an archive are kept.
type Config struct {
	// Dir is the folder of all sources. The files of this one are in
	// source=NAME/date=YYYY-MM-DD/hour=HH below it, by the time of receipt in UTC.
	Dir      string
	Archive  *archive.Archive
	MaxBytes int64         // 0: DefaultMaxBytes
	MaxAge   time.Duration // 0: DefaultMaxAge
	Logger   *slog.Logger  // nil: none
	// Create creates a file that is to be written. Nil: os.OpenFile.
	Create func(name string) (File, error)
	// SourceDialect returns the dialect of the source; nil: lenient. It is called
	// for every message, because it may change once the broker has said which product it is.
	SourceDialect func() *fieldtable.Dialect
	// HistoryID identifies the history behind Archive, in every run; empty: there is none. With it,
	// the Keeper resumes after the last message of that history that is in a finished file.
	HistoryID string
	// Status returns the status of the source. Its mode and product tell whether a message can be
	// one that an earlier run wrote, which is then skipped. Nil: every message is written.
	Status func() source.Status
	// Mode is that of the Parquet files, whatever the umask is; 0: 0600. Whoever may read them may enter their
	// directories.
	Mode fs.FileMode
}

// File is what is written.
type File interface {
	Write(b []byte) (int, error)
	Sync() error
	Close() error
}

// Keeper writes the messages of an archive to a folder, file after file. What it cannot write stays
// in the archive and is tried again, for as long as it is there.
type Keeper struct {
	cfg       Config
	dir       string // of the source
	lock      *flock.Flock
	histories map[string]uint64 // of the checkpoint that New found
	resumed   bool              // that checkpoint knows Config.HistoryID
	former    formerFingerprints

	// For the goroutine of Run.
	done  uint64 // the last message that is in a finished file, or was skipped or missed
	read  uint64 // the last message that was looked at
	dedup dedup
	open  *unfinished
	// directed says that the source has publications too, so that its files need the column method.
	directed bool
	// leftovers are unfinished files that could not be removed yet.
	leftovers []string

	mu    sync.Mutex
	stats source.Lake // guarded by mu
}

// unfinished is a file that is being written.
type unfinished struct {
	f     File
	name  string // of the file, while it is written
	hour  string // the folder that it will be in, below that of the source
	from  time.Time
	out   *bufio.Writer
	bytes int64
	w     *Writer
	rows  int
	until time.Time
}

// New locks the source's directory and returns a keeper of the messages that the archive gets from
// now on, and of those in its history that an earlier keeper did not finish writing. Unfinished
// files are removed. It fails if another keeper has the directory.
func New(cfg Config) (*Keeper, error) {
	cfg.MaxBytes = cmp.Or(cfg.MaxBytes, DefaultMaxBytes)
	cfg.MaxAge = cmp.Or(cfg.MaxAge, DefaultMaxAge)
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Mode = cmp.Or(cfg.Mode, privateMode); cfg.Create == nil {
		cfg.Create = func(name string) (File, error) {
			return createWithMode(name, cfg.Mode)
		}
	}
	k := &Keeper{cfg: cfg, done: cfg.Archive.Snapshot().Last()}
	k.dir = filepath.Join(cfg.Dir, "source="+cfg.Archive.Origin().Source)
	if err := makeDirs(cfg.Dir, k.dir, cfg.Mode); err != nil {
		return nil, err
	}
	var err error
	if k.lock, err = lockDir(k.dir); err != nil {
		return nil, err
	}
	if err := k.resume(); err != nil {
		return nil, errors.Join(err, k.Close())
	}
	return k, nil
}

// resume continues from the checkpoint.
func (k *Keeper) resume() error {
	c, err := k.loadCheckpoint()
	if err != nil {
		return err
	}
	k.histories, k.dedup = c.Histories, newDedup(c.Fingerprints)
	if len(k.dedup.earlier) > 0 && k.cfg.Archive.Redaction() != nil {
		k.former.earlier = maps.Clone(k.dedup.unmatched)
		k.former.bySeq = map[uint64]uint64{}
		k.cfg.Archive.WatchFormer(k.former.note)
	}
	if last, ok := c.Histories[k.cfg.HistoryID]; ok {
		if last < k.done {
			k.cfg.Logger.Info("lake: catching up from the history",
				"source", k.cfg.Archive.Origin().Source, "messages", k.done-last)
		}
		k.done, k.resumed = min(last, k.done), true
	}
	k.read = k.done
	if err := k.clean(); err != nil {
		return err
	}
	return k.commit(k.done, "", "") // for a crash before the first file is finished
}

// clean removes what an earlier process has left unfinished.
func (k *Keeper) clean() error {
	return filepath.WalkDir(k.dir, func(path string, d fs.DirEntry, err error) error {
		name := filepath.Base(path)
		if err != nil || d.IsDir() ||
			!strings.HasPrefix(name, unfinishedBefore) || !strings.HasSuffix(name, unfinishedAfter) {
			return err
		}
		if err := os.Remove(path); err != nil {
			k.cfg.Logger.Info("lake: an unfinished file stays until it can be removed", "error", err)
			k.leftovers = append(k.leftovers, path)
			return nil
		}
		k.cfg.Logger.Info("lake: removed an unfinished file", "file", path)
		return nil
	})
}

// Stats are what was written.
func (k *Keeper) Stats() source.Lake {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.stats
}

func (k *Keeper) count(change func(*source.Lake)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	change(&k.stats)
}

// Run writes until ctx is done, and then what there is up to now. No error ends it.
func (k *Keeper) Run(ctx context.Context) {
	defer func() { _ = k.Close() }()
	for ctx.Err() == nil {
		err := k.write(ctx)
		if err == nil && k.Stats().Trouble != "" {
			err = k.probe()
		}
		if err != nil {
			k.fail(err)
			select {
			case <-ctx.Done():
			case <-time.After(retryAfter):
			}
			continue
		}
		k.await(ctx)
	}
	err := k.write(context.WithoutCancel(ctx))
	if err == nil {
		err = k.finish()
	}
	if err != nil {
		k.fail(err)
		k.cfg.Logger.Error("lake: the last messages were not written",
			"source", k.cfg.Archive.Origin().Source, "messages", k.cfg.Archive.Snapshot().Last()-k.done)
	}
}

// probe finds out whether the folder can be written again.
func (k *Keeper) probe() error {
	if k.open == nil {
		return nil
	}
	err := k.open.w.Flush()
	if err == nil {
		err = k.open.out.Flush()
	}
	if err == nil {
		err = k.open.f.Sync()
	}
	if err == nil {
		k.count(func(s *source.Lake) { s.Trouble = "" })
	}
	return err
}

// await returns when there is something to do.
func (k *Keeper) await(ctx context.Context) {
	if k.open != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, k.open.until)
		defer cancel()
	}
	_ = k.cfg.Archive.Wait(ctx, k.read)
}

// write writes what has come, and finishes a file that is old enough.
func (k *Keeper) write(ctx context.Context) error {
	for {
		if k.open != nil && !time.Now().Before(k.open.until) {
			if err := k.finish(); err != nil {
				return err
			}
		}
		more, err := k.some()
		if err != nil || !more || ctx.Err() != nil {
			return err
		}
	}
}

// some writes some messages. more: there are others.
func (k *Keeper) some() (more bool, err error) {
	snap := k.cfg.Archive.Snapshot()
	if first := snap.First(); first > k.read+1 {
		missed := first - k.read - 1
		k.count(func(s *source.Lake) { s.Missed += missed })
		k.cfg.Logger.Warn("lake: messages were evicted before they were written",
			"source", k.cfg.Archive.Origin().Source, "messages", missed)
		if k.read = first - 1; k.open == nil {
			k.done = k.read
		}
	}
	var status source.Status
	if k.cfg.Status != nil {
		status = k.cfg.Status()
	}
	n := 0
	for m := range snap.Forward(k.read) {
		if n++; n > someMessages {
			return true, nil
		}
		if err := k.one(m, status); err != nil {
			return false, err
		}
		k.read = m.Seq()
	}
	k.read = max(k.read, snap.Last()) // a history may pass over numbers
	if k.open == nil && len(k.dedup.pending) > 0 && k.cfg.HistoryID != "" {
		// After a crash these duplicates would come from the history and count as new.
		return false, k.finish()
	}
	return false, nil
}

// one writes a message, unless the lake has it.
func (k *Keeper) one(m archive.Message, status source.Status) error {
	at := m.Received().UTC()
	hour := filepath.Join(at.Format("date=2006-01-02"), at.Format("hour=15"))
	if err := k.noteDirection(m, status); err != nil {
		return err
	}
	if k.open != nil && (k.open.hour != hour || k.open.bytes >= k.cfg.MaxBytes-2*groupBytes ||
		len(k.dedup.pending) >= maxFingerprints) {
		if err := k.finish(); err != nil {
			return err
		}
	}
	if k.isDuplicate(m, status) {
		return nil
	}
	if k.open == nil {
		if err := k.begin(m, hour); err != nil {
			return err
		}
	}
	if k.cfg.SourceDialect != nil {
		k.open.w.SetDialect(k.cfg.SourceDialect())
	}
	k.open.rows++
	return k.open.w.Write(m)
}

func (k *Keeper) begin(m archive.Message, hour string) error {
	if err := makeDirs(k.cfg.Dir, filepath.Join(k.dir, hour), k.cfg.Mode); err != nil {
		return err
	}
	u := &unfinished{hour: hour, from: m.Received().UTC(), until: time.Now().Add(k.cfg.MaxAge)}
	u.name = filepath.Join(k.dir, hour, unfinishedBefore+time.Now().UTC().Format("20060102T150405.000000000")+unfinishedAfter)
	var err error
	if u.f, err = k.cfg.Create(u.name); err != nil {
		return err
	}
	u.out = bufio.NewWriterSize(fileCounter{u}, 256<<10)
	if u.w, err = NewWriter(u.out, nil, "headerglass: "+k.cfg.Archive.Origin().Source); err != nil {
		_ = u.f.Close()
		_ = os.Remove(u.name)
		return err
	}
	if k.directed {
		u.w.KeepMarks()
	}
	k.open = u
	return nil
}

// noteDirection ends a file that may lack the column method before the first message that is not a delivery. Without that
// column, a publication and its delivery would be read back as two messages.
func (k *Keeper) noteDirection(m archive.Message, status source.Status) error {
	delivered := m.Method() != wire.Publish && m.Method() != wire.Return && !m.Traced() && !m.WasWrapped()
	if k.directed || (delivered && status.Mode != source.Relayed) {
		return nil
	}

	k.directed = true
	if k.open == nil {
		return nil
	}
	return k.finish()
}

// fileCounter counts what goes to the file.
type fileCounter struct{ *unfinished }

func (c fileCounter) Write(b []byte) (int, error) {
	n, err := c.f.Write(b)
	c.unfinished.bytes += int64(n)
	return n, err
}

// finish ends the file, if one is open, and commits what has been read.
func (k *Keeper) finish() error {
	u := k.open
	if u == nil {
		if k.read == k.done {
			return nil
		}
		return k.commit(k.read, "", "")
	}
	u.w.declareArrowSchema()
	err := u.w.Close()
	if err == nil {
		err = u.out.Flush()
	}
	if err == nil {
		err = u.f.Sync()
	}
	if err != nil {
		return err
	}
	if err := u.f.Close(); err != nil {
		return err
	}
	name, err := k.vacant(u)
	if err == nil {
		err = k.commit(k.read, u.name, name)
	}
	if err != nil {
		return err
	}
	k.open = nil
	k.count(func(s *source.Lake) {
		s.Messages += uint64(u.rows)
		s.Bytes += uint64(u.bytes)
		s.Files++
		s.Trouble = ""
	})
	k.cfg.Logger.Debug("lake: wrote a file", "file", name, "messages", u.rows, "bytes", u.bytes)
	return nil
}

// vacant is a name that no file has: the time of the first message.
func (k *Keeper) vacant(u *unfinished) (string, error) {
	base := filepath.Join(k.dir, u.hour, u.from.Format("20060102T150405.000000Z"))
	for n := 1; ; n++ {
		name := base + ".parquet"
		if n > 1 {
			name = fmt.Sprintf("%s-%d.parquet", base, n)
		}
		if _, err := os.Lstat(name); errors.Is(err, fs.ErrNotExist) {
			return name, nil
		} else if err != nil {
			return "", err
		}
	}
}

// fail gives the file up. Its messages are written again, as far as they are kept until then.
func (k *Keeper) fail(err error) {
	if u := k.open; u != nil {
		k.open = nil
		_ = u.f.Close()
		k.abandon(u.name)
	}
	k.read = k.done
	k.dedup.rollback()
	trouble := "The lake cannot be written: " + err.Error() + ". Retrying."
	was := k.Stats().Trouble
	k.count(func(s *source.Lake) { s.Trouble = trouble })
	if was != trouble {
		k.cfg.Logger.Error("lake: write failed and will be retried; reading continues",
			"source", k.cfg.Archive.Origin().Source, "error", err)
	}
}

// Notes are sentences about what is not in the lake, for a page.
func Notes(s source.Lake) (notes []string) {
	if s.Trouble != "" {
		notes = append(notes, s.Trouble)
	}
	if s.Missed > 0 {
		notes = append(notes, fmt.Sprintf("%s %s evicted before the lake could write %s.", plural.Of(s.Missed, "message"),
			plural.Verb(s.Missed, "was", "were"), plural.Verb(s.Missed, "it", "them")))
	}
	return notes
}
