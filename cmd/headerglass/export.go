package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/sources"
	"github.com/headerglass/headerglass/web/supervisor"
)

type exportCmd struct {
	Sources []string `arg:"" name:"source" help:"Exports, packet captures, Parquet files and history directories, as for replay."`

	Out       string   `required:"" placeholder:"FILE"   help:"File to write. It appears only when it is complete."`
	Format    string   `            placeholder:"FORMAT" help:"Output format: jsonl, zip, csv, pcapng or parquet (by default, the extension of --out)." enum:",jsonl,zip,csv,pcapng,parquet" default:""`
	Q         string   `            placeholder:"FILTER" help:"Export only the messages that match this filter."`
	Cols      []string `            placeholder:"PATHS"  help:"CSV columns: header paths and $$properties, comma-separated."`
	Dialect   string   `default:"lenient"               help:"Dialect of the type tags (${enum})." enum:"${dialects}"`
	Memory    byteSize `default:"1GiB"  placeholder:"SIZE" help:"Memory limit for the messages of each input file (${default})."`
	BodyLimit byteSize `default:"16MiB" placeholder:"SIZE" help:"Bytes to read of each body (${default})."`
	Overwrite bool     `                                help:"Replace the output file if it exists."`
}

// format is the one that is meant.
func (c *exportCmd) format() (export.Format, error) {
	name := c.Format
	if name == "" {
		name = strings.TrimPrefix(filepath.Ext(c.Out), ".")
	}
	for _, f := range export.Formats() {
		if f.Extension == name {
			return f, nil
		}
	}
	return export.Format{}, usageError{fmt.Sprintf("cannot tell the format from the name %s: add --format", c.Out)}
}

// query compiles the flags that select messages and columns.
func (c *exportCmd) query() (sources.Query, error) {
	q, err := sources.QueryText{Filter: c.Q, Dialect: c.Dialect, Columns: c.Cols}.Compile()
	invalid, ok := errors.AsType[*sources.QueryError](err)
	switch {
	case !ok:
		return q, err
	case invalid.Field == "filter":
		return q, usageError{"--q: " + invalid.Err.Error()}
	case invalid.Field == "columns":
		return q, usageError{fmt.Sprintf("--cols %s: %v", invalid.Text, invalid.Err)}
	}
	return q, usageError{invalid.Err.Error()}
}

// Run writes the messages that match to the file.
func (c *exportCmd) Run(ctx context.Context, std stdio) error {
	f, err := c.format()
	if err != nil {
		return err
	}
	q, err := c.query()
	if err != nil {
		return err
	}
	if err := c.vacant(); err != nil {
		return err
	}
	opened, end, err := c.open(ctx, std, slog.New(slog.NewTextHandler(std.err, nil)))
	if err != nil {
		return err
	}
	defer end()
	set, err := sources.New(sources.Config{
		Sources: opened, Queries: budget.NewLimiter(1, time.Minute), Budget: math.MaxInt64, Now: time.Now,
		WholeBodies: uint64(c.BodyLimit),
	})
	if err != nil {
		return usageError{err.Error()}
	}
	most := math.MaxInt - 1
	if f.Most > 0 {
		most = f.Most
	}
	view := set.View()
	over, err := view.Newest(ctx, q.Filter, q.Request(), most)
	if err != nil {
		return err
	}
	selected := export.Selection{
		Filter: q.Filter, Dialect: q.Dialect, Columns: q.Columns, Paths: q.Paths,
		Sourced: set.Several(), Last: over.Last, Count: over.Count, More: over.More,
	}
	if err := c.write(std, func(w io.Writer, bar *progress) error {
		file, err := f.Begin(w, selected)
		if err != nil {
			return err
		}
		n := 0
		if err := view.Each(ctx, q.Filter, q.Request(), over, nil, func(m archive.Message) error {
			n++
			bar.add()
			return file.Write(m)
		}); err != nil {
			return err
		}
		if n < selected.Count {
			return fmt.Errorf("%s could not be read", plural.Of(selected.Count-n, "message"))
		}
		return file.Close()
	}, selected.Count); err != nil {
		return err
	}
	what := plural.Of(selected.Count, "message")
	if selected.More {
		what = "the newest " + what + " (the limit of this format)"
	}
	fmt.Fprintf(std.out, "%s in %s\n", what, c.Out)
	return nil
}

// vacant refuses to write over a file.
func (c *exportCmd) vacant() error {
	_, err := os.Lstat(c.Out)
	switch {
	case c.Overwrite || errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return usageError{err.Error()}
	}
	return usageError{c.Out + " already exists; add --overwrite to replace it"}
}

// write writes beside the file and renames, so that what has the name is whole.
func (c *exportCmd) write(std stdio, fill func(io.Writer, *progress) error, count int) (err error) {
	f, err := os.CreateTemp(filepath.Dir(c.Out), "."+filepath.Base(c.Out)+".*.tmp")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = f.Close()
			_ = os.Remove(f.Name())
		}
	}()
	out := bufio.NewWriterSize(f, 1<<20)
	bar := newProgress(unscrubbed(std.err), count, "writing")
	err = fill(out, bar)
	bar.end()
	if err == nil {
		err = out.Flush()
	}
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = f.Close()
	}
	if err == nil {
		err = c.vacant() // somebody may have come first
	}
	if err != nil {
		return err
	}
	return os.Rename(f.Name(), c.Out)
}

// open reads the sources. end closes what stays open meanwhile. A file that is damaged is not
// exported in part.
func (c *exportCmd) open(
	ctx context.Context, std stdio, log *slog.Logger,
) (list []sources.Source, end func(), err error) {
	specs, err := supervisor.Inputs(c.Sources)
	if err != nil {
		return nil, nil, err
	}
	cfg := supervisorConfig(c.Memory, std, log)
	cfg.Unshared, cfg.BodyLimit = true, int(c.BodyLimit)
	sup := supervisor.New(cfg)
	for _, spec := range specs {
		var loaded []supervisor.Loaded
		name, err := sup.Start(spec)
		if err == nil {
			loaded, err = sup.Load(ctx, name)
		}
		if err != nil {
			sup.Close()
			return nil, nil, err
		}
		for _, file := range loaded {
			for _, note := range file.Report.Notes() {
				log.Warn(file.Name + ": " + note)
			}
		}
	}
	return sup.Sources(), sup.Close, nil
}
