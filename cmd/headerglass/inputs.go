package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// inputFlags say how query and export read files.
type inputFlags struct {
	Memory    byteSize `default:"1GiB"  placeholder:"SIZE" help:"Memory limit for the messages of each input file (${default})."`
	BodyLimit byteSize `default:"16MiB" placeholder:"SIZE" help:"Bytes to read of each body in a file or history (${default})."`
	Contract  []string `placeholder:"FILE" help:"Validate headers against an AsyncAPI document or JSON Schema. The filter violates() finds the messages that are not valid. Repeatable." type:"existingfile"`

	contract archive.Contract
}

// useContract loads the contract if the filter needs one.
func (f *inputFlags) useContract(std stdio, filter *query.Filter) (err error) {
	switch {
	case !filter.NeedsContract():
		return nil
	case len(f.Contract) == 0:
		return usageError{"-q: violates() needs --contract FILE"}
	}
	f.contract, err = loadContract(f.Contract, slog.New(slog.NewTextHandler(std.err, nil)))
	return err
}

// open reads as much of files as q needs for an answer in that format, and opens histories; "-" is standard input.
// Damage within that part is an error. end closes what stays open.
func (f *inputFlags) open(ctx context.Context, std stdio, paths []string, q *answer.Question, format string) (set *sources.Set, end func(), err error) {
	stdin, err := openStdin(ctx, paths, std.in)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = stdin.Close() }()

	buffered := bufio.NewReader(stdin)
	paths, remove, err := withStdinAsFile(paths, buffered)
	if err != nil {
		return nil, nil, err
	}
	pipe := struct {
		io.Reader
		io.Closer
	}{buffered, stdin}

	log := slog.New(slog.NewTextHandler(std.err, nil))
	cfg := supervisorConfig(f.Memory, std, log)
	cfg.Unshared = true
	cfg.BodyLimit = int(f.BodyLimit)
	cfg.Contract = f.contract
	cfg.Redact = planRedaction(std)
	sup := supervisor.New(cfg)
	end = func() {
		sup.Close()
		remove()
	}
	needed := func(alone bool) capture.Needed {
		if !alone {
			return q.NeededOfFile(ctx, format, nil)
		}
		return q.NeededOfFile(ctx, format, func() (*sources.Set, error) { return sources.NewPrivate(sup.Sources(), uint64(max(f.BodyLimit, 0))) })
	}
	err = load(ctx, sup, paths, pipe, log, needed)
	list := sup.Sources()

	// A history's files cannot be read through a redaction that they were not stored with.
	if errors.Is(err, history.ErrUnredacted) && !slices.Contains(paths, "-") {
		sup.Close()
		cfg.Redact = nil
		sup = supervisor.New(cfg)
		err = load(ctx, sup, paths, pipe, log, needed)
		if err == nil {
			list, err = f.redactedCopies(ctx, sup.Sources(), planRedaction(std))
		}
	}

	if err == nil {
		if set, err = sources.NewPrivate(list, uint64(max(f.BodyLimit, 0))); err != nil {
			err = usageError{err.Error()}
		}
	}
	if err != nil {
		end()
		return nil, nil, err
	}
	return set, end, nil
}

// redactedCopies returns the sources with their messages redacted, in memory.
func (f *inputFlags) redactedCopies(ctx context.Context, list []sources.Source, r *archive.Redaction) ([]sources.Source, error) {
	for i, from := range list {
		set, err := sources.NewPrivate(list[i:i+1], uint64(max(f.BodyLimit, 0)))
		if err != nil {
			return nil, err
		}

		to := archive.New(archive.Config{MaxBytes: int64(f.Memory), BodyLimit: int(f.BodyLimit), Redact: r, Origin: *from.Archive.Origin()})
		w := to.Writer()
		view := set.View()
		err = view.EachStored(ctx, sources.Query{}, func(m archive.Message) error {
			m = view.Copy(m)
			d := m.Delivery()
			w.StartAt(m.Seq())
			w.BeginRedacted(&d, m.Received(), m.Redactions())
			w.Body(m.Body())
			if seq := w.Commit(); from.Archive.Origin().NoTime(seq) {
				to.MarkNoTime(seq)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		if to.Snapshot().Len() < from.Archive.Snapshot().Len() {
			return nil, fmt.Errorf("%s was stored without the patterns of HEADERGLASS_REDACT, and its redacted copy does not fit "+
				"into --memory %s: raise that, or unset the variable", from.Name, f.Memory)
		}
		list[i].Archive, list[i].Bodies = to, nil
	}
	return list, nil
}

func load(
	ctx context.Context, sup *supervisor.Supervisor, paths []string, stdin io.ReadCloser, log *slog.Logger, needed func(alone bool) capture.Needed,
) error {
	specs, err := supervisor.Inputs(paths)
	if err != nil {
		return err
	}
	for _, spec := range specs {
		spec.MayBeEmpty = len(paths) > 1
		spec.Needed = needed(len(specs) == 1 && len(spec.Files) == 1)
		if slices.Contains(spec.Files, "-") {
			spec.Stdin = stdin
		}
		name, err := sup.Start(spec)
		if err != nil {
			return err
		}
		loaded, err := sup.Load(ctx, name)
		if err != nil {
			return err
		}
		for _, file := range loaded {
			for _, note := range file.Report.Notes() {
				log.Warn(file.Name + ": " + note)
			}
		}
	}
	return nil
}

var errStdinTwice = usageError{"standard input (-) is named twice"}

// openStdin returns a reader of standard input whose reads end with ctx or Close, which those of os.Stdin do not.
// Unless paths has "-", it is empty and leaves standard input alone.
func openStdin(ctx context.Context, paths []string, stdin io.Reader) (io.ReadCloser, error) {
	at := slices.Index(paths, "-")
	if at < 0 {
		return io.NopCloser(strings.NewReader("")), nil
	}
	if slices.Contains(paths[at+1:], "-") {
		return nil, errStdinTwice
	}

	r, w := io.Pipe()
	stop := context.AfterFunc(ctx, func() { _ = w.CloseWithError(ctx.Err()) })
	go func() {
		defer stop()
		_, err := io.Copy(w, stdin)
		_ = w.CloseWithError(err) // it never fails
	}()
	return r, nil
}

// withStdinAsFile replaces "-" with a temporary copy of standard input if that is a zip or Parquet file, which are
// read from their ends. Other formats are read as they arrive, so that an endless pipe cannot fill the disk.
func withStdinAsFile(paths []string, stdin *bufio.Reader) (replaced []string, remove func(), err error) {
	at := slices.Index(paths, "-")
	if at < 0 || !isReadFromEnd(stdin) {
		return paths, func() {}, nil
	}
	dir, err := os.MkdirTemp("", "headerglass-")
	if err != nil {
		return nil, nil, fmt.Errorf("copy standard input: %w", err)
	}
	remove = func() { _ = os.RemoveAll(dir) }
	replaced = slices.Clone(paths)
	replaced[at] = filepath.Join(dir, "stdin")
	file, err := os.Create(replaced[at])
	if err == nil {
		_, err = io.Copy(file, stdin)
		_ = file.Close()
	}
	if err != nil {
		remove()
		return nil, nil, fmt.Errorf("copy standard input: %w", err)
	}
	return replaced, remove, nil
}

func isReadFromEnd(in *bufio.Reader) bool {
	const magicBytes = 4
	head, _ := in.Peek(magicBytes) // reading meets an error again

	f, err := capture.New("", bytes.NewReader(head), int64(len(head)))
	return err == nil && (f.Format() == capture.Zip || f.Format() == capture.Parquet)
}
