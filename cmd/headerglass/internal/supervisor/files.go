package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/capture"
)

// fileReader reads exports and captures into one archive.
type fileReader struct {
	cfg     *Config
	files   []*capture.File
	archive *archive.Archive
	spec    Spec
	series  capture.Series
	status  atomic.Pointer[source.Status]
	partial atomic.Bool // see source.Status.PartialExport
}

// openFiles opens the files, so that one of an unknown kind is refused before anything is shown.
func (s *Supervisor) openFiles(m *member) error {
	r := &fileReader{cfg: &s.cfg, archive: m.Archive, spec: m.spec}
	for _, name := range m.spec.Files {
		f, err := r.open(name)
		if err != nil {
			return err
		}
		r.files = append(r.files, f)
		m.closers = append(m.closers, func() { _ = f.Close() }) // it was only read
	}
	r.enter(source.Replaying, nil)
	m.files = r
	m.read = r.replay
	m.Status = r.snapshot
	return nil
}

func (s Spec) isStdin(path string) bool { return path == "-" && s.Stdin != nil }

// fileName returns what one of Files is called in messages.
func (s Spec) fileName(path string) string {
	if s.isStdin(path) {
		return "stdin"
	}
	return path
}

func (r *fileReader) open(path string) (*capture.File, error) {
	if !r.spec.isStdin(path) {
		return capture.Open(path)
	}

	name := r.spec.fileName(path)
	f, err := capture.NewPipe(name, r.spec.Stdin, cmp.Or(r.cfg.Memory, archive.DefaultMaxBytes))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, nil
}

// skips reports whether a file is empty and may be so. A capture whose messages cannot be read, as with TLS, is not empty.
func (r *fileReader) skips(report capture.Report) bool {
	report.Partial = false // the queue's consumers may have held messages
	return r.spec.MayBeEmpty && report.Messages == 0 && len(report.Notes()) == 0
}

func (r *fileReader) enter(state source.State, trouble error) {
	const named = 3
	var names []string
	for _, path := range r.spec.Files[:min(len(r.spec.Files), named)] {
		names = append(names, filepath.Base(r.spec.fileName(path)))
	}
	if more := len(r.spec.Files) - named; more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	s := source.Status{State: state, Since: time.Now(), Mode: source.Replay, Name: strings.Join(names, ", ")}
	if trouble != nil {
		s.Error = strings.ReplaceAll(trouble.Error(), "\n", "; ")
	}
	r.status.Store(&s)
}

// snapshot returns the status with how far the files are read.
func (r *fileReader) snapshot() source.Status {
	s := *r.status.Load()
	if s.PartialExport = r.partial.Load(); s.PartialExport {
		s.Notes = []string{"This export is marked as incomplete, so its source may have had more messages."}
	}
	for _, f := range r.files {
		read, size := f.Progress()
		s.FileRead, s.FileSize = s.FileRead+read, s.FileSize+size
	}
	return s
}

func (r *fileReader) readFile(ctx context.Context, f *capture.File, mustFit bool) (capture.Report, error) {
	if r.spec.Stdin != nil {
		stop := context.AfterFunc(ctx, func() { _ = r.spec.Stdin.Close() }) // what fills a pipe may never end
		defer stop()
		defer func() { _ = f.Close() }() // frees the memory of a zip or Parquet file
	}
	if r.cfg.Progress != nil {
		defer r.cfg.Progress(f)()
	}
	next, stem := slices.Index(r.files, f)+1, rotationOf(f.Name())
	r.series.Continued = stem != "" && next < len(r.files) && rotationOf(r.files[next].Name()) == stem &&
		r.files[next].Name() != f.Name() && r.files[next].Format() == f.Format()
	bodyLimit := max(r.cfg.BodyLimit, r.archive.WholeBodyLimit())
	report, err := f.Read(ctx, capture.Config{
		Archive: r.archive, BodyLimit: bodyLimit, Series: &r.series, MustFit: mustFit, Needed: r.spec.Needed,
	})
	if report.Partial || report.Missing > 0 {
		r.partial.Store(true)
	}
	if err == nil && (r.skips(report) || f.Empty()) { // a failed download leaves an empty file too
		r.cfg.Logger.Warn(f.Name() + " contains no messages")
	}
	return report, err
}

func logNotes(log *slog.Logger, name string, report capture.Report) {
	for _, note := range report.Notes() {
		log.Warn(name + ": " + note)
	}
}

// replay reads the files as far as they can be read, and then waits until ctx is done. It returns
// what was damaged. The only source of a command returns at once if there is nothing to show.
func (r *fileReader) replay(ctx context.Context) (trouble error) {
	log, empty := r.cfg.Logger, true
	allSkipped := r.spec.MayBeEmpty
	for _, f := range r.files {
		report, err := r.readFile(ctx, f, false)
		if ctx.Err() != nil {
			return nil
		}
		log.Info("read "+f.Name(), "format", f.Format().String(), "found", report.String())
		logNotes(log, f.Name(), report)
		if err != nil {
			err = fmt.Errorf("%w; %s before that %s shown", err,
				plural.Of(report.Messages, "message"), plural.Verb(report.Messages, "is", "are"))
			log.Error(err.Error())
		}
		trouble, empty = errors.Join(trouble, err), empty && report.Messages == 0
		allSkipped = allSkipped && err == nil && r.skips(report)
	}
	if empty && !allSkipped {
		trouble = errors.Join(trouble, errors.New("no AMQP 0-9-1 messages were found"))
		if r.spec.Alone {
			return trouble
		}
	}
	if evicted := r.archive.Stats().Evicted; evicted > 0 {
		log.Warn("the first messages were evicted; a limit above "+r.cfg.Hints.Memory+" keeps them", "messages", evicted)
	}
	r.enter(source.Replayed, trouble)
	<-ctx.Done()
	return trouble
}

// Loaded is a file that Load has read.
type Loaded struct {
	Name    string
	Format  capture.Format
	Report  capture.Report
	Archive *archive.Archive
}

// Load reads all files of a source to their ends, for a command that does not call Run. Unlike a
// replay, it fails if a file is damaged or does not fit into memory, so that no command acts on a
// part. It returns nothing for a source without files, nor for an empty file that Spec.MayBeEmpty allows.
func (s *Supervisor) Load(ctx context.Context, name string) (loaded []Loaded, err error) {
	for _, m := range s.all() {
		if m.Name != name || m.files == nil {
			continue
		}
		for _, f := range m.files.files {
			report, err := m.files.readFile(ctx, f, true)
			if errors.Is(err, capture.ErrFull) {
				return nil, specErrorf("%s has more messages than fit into %s", f.Name(), s.cfg.Hints.Memory)
			}
			if err != nil {
				return nil, err
			}
			if m.files.skips(report) {
				logNotes(s.cfg.Logger, f.Name(), report)
				continue
			}
			loaded = append(loaded, Loaded{f.Name(), f.Format(), report, m.Archive})
		}
		m.files.enter(source.Replayed, nil)
	}
	return loaded, nil
}
