package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/sources"
)

type exportCmd struct {
	Sources []string `arg:"" optional:"" name:"source" help:"Exports, packet captures, Parquet files and history directories. A hyphen (-) means standard input."`

	Out       string   `required:"" placeholder:"FILE"   help:"File to write, or - for standard output. The file appears under this name only when the export is complete." short:"o"`
	Format    string   `            placeholder:"FORMAT" help:"Output format: jsonl, zip, csv, excel.csv, pcapng or parquet. By default, the file extension of --out decides. For standard output, the default is jsonl." enum:",jsonl,zip,csv,excel.csv,pcapng,parquet" default:""`
	Cols      []string `            placeholder:"PATHS"  help:"Headers and properties to write as CSV columns, such as tenant,$$message_id."`
	Overwrite bool     `                                help:"Replace the output file if it exists."`
	selectionFlags
	rangeFlags
	inputFlags
	brokerSource
}

// format is the one that is meant.
func (c *exportCmd) format() (export.Format, error) {
	name := c.Format
	if name == "" && c.Out == "-" {
		name = "jsonl"
	} else if name == "" && strings.HasSuffix(c.Out, ".excel.csv") {
		name = "excel.csv"
	} else if name == "" {
		name = strings.TrimPrefix(filepath.Ext(c.Out), ".")
	}
	for _, f := range export.Formats() {
		if f.Extension == name {
			return f, nil
		}
	}
	return export.Format{}, usageError{fmt.Sprintf("cannot tell the format from the name %s: add --format", c.Out)}
}

// Run writes the messages that match to the file.
func (c *exportCmd) Run(ctx context.Context, kctx *kong.Context, std stdio) error {
	if c.urlForm && c.named() == 0 {
		return c.askForQueue(ctx, std.err, true)
	}
	if c.yield(kctx, len(c.Sources) > 0); c.named()+min(len(c.Sources), 1) != 1 {
		return usageError{"name one source: URL QUEUE, files, or --queue, --dead-letters, --stream, --exchange or --traffic with --amqp"}
	}
	f, err := c.format()
	if err != nil {
		return err
	}
	text := c.text(c.rangeFlags)
	text.Columns = c.Cols
	q, err := compileFlags(std, text)
	if err != nil {
		return err
	}
	if err := cmp.Or(c.checkRedaction(std), c.useContract(std, q.Filter), c.vacant()); err != nil {
		return err
	}
	outliveClosedPipe()
	if c.named() > 0 {
		return unlessClosedPipe(c.fromBroker(ctx, std, f, q))
	}
	return unlessClosedPipe(c.fromFiles(ctx, std, f, q))
}

// fromBroker writes the messages as they are read. What was read is written after an interrupt too.
func (c *exportCmd) fromBroker(ctx context.Context, std stdio, f export.Format, q sources.Query) error {
	const largestSeq = 999_999_999 // it is unknown, and decides how wide the numbers in a zip's names are
	var covered sources.Coverage
	var unsearched string
	var cut answer.CutBodies
	written := 0
	a := answer.Answer{Question: answer.Question{Query: q}}
	if err := c.write(std, func(w io.Writer) error {
		file, err := f.Begin(w, export.Selection{
			Filter: q.Filter, Dialect: q.Dialect, DialectOf: a.DialectOf, Columns: q.Columns, Paths: q.Paths, Last: largestSeq,
			Late: &unsearched, Sourced: c.several(), Sources: func() []string { return c.sourceNames },
		})
		if err != nil {
			return err
		}
		a.Write = func(m archive.Message) error {
			if written++; f.Most > 0 && written > f.Most {
				return tooManyFor(f)
			}
			cut.Add(f, m)
			return file.Write(m)
		}
		if covered, err = c.read(ctx, std, c.contract, c.endless(), a.Add); err != nil {
			return err
		}
		covered = a.Narrowed(covered)
		unsearched = covered.Remark()
		return file.Close()
	}); err != nil {
		return err
	}
	c.wrote(std, plural.Of(written, "message"))
	cut.Warn(std.err, brokerBodyHint)
	printHints(std.err, a.Hints(covered), written == 0)
	if c.endless() {
		return incompleteCopy(ctx, std.err, covered)
	}
	return incomplete(ctx, std.err, covered, brokerAdvice(covered))
}

func (c *exportCmd) fromFiles(ctx context.Context, std stdio, f export.Format, q sources.Query) error {
	set, end, err := c.open(ctx, std, c.Sources, &answer.Question{Query: q}, f.Extension)
	if err != nil {
		return err
	}
	end = sync.OnceFunc(end)
	defer end()
	var cut answer.CutBodies
	view := set.View()
	over, limited, err := exportRange(ctx, view, q, f.Most)
	if err != nil {
		return err
	}
	if over.More {
		return tooManyFor(f)
	}
	selected := export.Selection{
		Filter: q.Filter, Dialect: cmp.Or(q.Dialect, view.Dialect()), Columns: q.Columns, Paths: q.Paths,
		DialectOf: func(m archive.Message) *fieldtable.Dialect { return cmp.Or(q.Dialect, view.DialectOf(m)) },
		Sourced:   set.Several(), Last: over.Last, Count: over.Count, Bulk: true,
		Sources: view.RecordedNames,
	}
	hints := view.Hints(ctx, q, sources.Outcome{Matched: over.Count > 0})
	untimed := view.Untimed(ctx, q)
	covered := view.CoverageOf(q).WithTruncated(limited).WithUntimed(untimed)
	unsearched := covered.Remark()
	selected.Late = &unsearched // a history finds its damage only as it is read
	if err := c.write(std, func(w io.Writer) error {
		defer end() // the output may be one of the inputs, and Windows does not replace an open file
		bar := newProgress(unscrubbed(std.err), selected.Count, "writing")
		defer bar.end()
		file, err := f.Begin(w, selected)
		if err != nil {
			return err
		}
		n := 0
		write := answer.Redacting(planRedaction(std), func(m archive.Message) error {
			n++
			cut.Add(f, m)
			bar.add()
			return file.Write(m)
		})
		if f.Most > 0 {
			err = view.EachIn(ctx, q, over, nil, write)
		} else { // nothing is evicted here, so each message need be copied only once
			err = view.EachStored(ctx, q, func(m archive.Message) error { return write(view.Copy(m)) })
		}
		if err != nil {
			return err
		}
		if n < selected.Count {
			return fmt.Errorf("%s could not be read", plural.Of(selected.Count-n, "message"))
		}
		covered = view.CoverageOf(q).WithTruncated(limited).WithUntimed(untimed)
		unsearched = covered.Remark()
		return file.Close()
	}); err != nil {
		return err
	}
	c.wrote(std, plural.Of(selected.Count, "message"))
	cut.Warn(std.err, c.fileBodyHint(cut.Largest))
	printHints(std.err, hints.Lines(), selected.Count == 0)
	return incomplete(ctx, std.err, covered, nil)
}

func tooManyFor(f export.Format) error {
	return fmt.Errorf("a %s file holds at most %d messages: export to jsonl or parquet", f.Extension, f.Most)
}

// exportRange returns the newest most matches, or all for 0. Those are only counted, which an index does
// without reading them. limited is that of [query.Explain].
func exportRange(ctx context.Context, view sources.View, q sources.Query, most int) (over sources.Range, limited uint64, err error) {
	if most > 0 {
		if over, err = view.LastMatches(ctx, q, most); err != nil {
			return over, 0, err
		}
		undecided, err := view.CountUndecided(ctx, q, over)
		return over, undecided.Limited, err
	}

	n, _, err := view.Count(ctx, q.CountingLimited(), math.MaxInt64)
	end := view.End()
	over = sources.Range{From: make(sources.Position, len(end)), To: end, Count: int(n.Matched & math.MaxInt)}
	return over, n.Limited, cmp.Or(err, ctx.Err())
}

func (c *exportCmd) wrote(std stdio, what string) {
	if c.Out == "-" {
		_, _ = fmt.Fprintln(std.err, what)
	} else {
		_, _ = fmt.Fprintf(std.out, "%s in %s\n", what, c.Out)
	}
}

// vacant refuses to write over a file.
func (c *exportCmd) vacant() error {
	_, err := os.Lstat(c.Out)
	switch {
	case c.Out == "-" || c.Overwrite || errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return usageError{err.Error()}
	}
	return usageError{c.Out + " already exists; add --overwrite to replace it"}
}

// write fills the file of --out, or standard output.
func (c *exportCmd) write(std stdio, fill func(io.Writer) error) error {
	if c.Out == "-" {
		var spool answer.Spool
		out := bufio.NewWriterSize(std.out, 64<<10)
		if c.named() > 0 && !c.endless() {
			out.Reset(&spool)
		}
		return cmp.Or(fill(out), out.Flush(), spool.Drain(std.out))
	}
	return export.WriteFile(c.Out, fill, c.vacant)
}
