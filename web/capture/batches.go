package capture

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
)

// batchBytes is about how much text one goroutine parses at a time. It is less than longString, since bodyFilter
// takes the lines of one read for short.
const batchBytes = 256 << 10

// batch is a run of whole lines. Batches are parsed side by side, and recorded in order.
type batch struct {
	text []byte
	// long has the long bodies of the line that begins at longAt. No other line of the batch has any.
	long   longBodies
	longAt int
	// end says why no line follows text: io.EOF, or what is wrong with the next one.
	end error

	parser *lineParser
	lines  []numberedLine
	count  int // of lines, blank ones too
}

type numberedLine struct {
	parsedLine
	number int // 1 for the first of its batch
}

// parse stops after the first line that has an error.
func (b *batch) parse() {
	at := 0
	for line := range bytes.Lines(b.text) {
		var long longBodies
		if at == b.longAt {
			long = b.long
		}
		at += len(line)
		b.count++

		text := bytes.TrimSpace(line)
		if len(text) == 0 {
			continue
		}
		parsed := b.parser.parse(text, long)
		b.lines = append(b.lines, numberedLine{parsed, b.count})
		if parsed.err != nil {
			return
		}
	}
}

// isLarge reports whether b must be the last one in memory.
func (b *batch) isLarge() bool { return b.long != nil || cap(b.text) > 4*batchBytes }

// lineSplitter cuts JSON Lines into batches.
type lineSplitter struct {
	in *bodyFilter
	// mayPause is set for a pipe, whose lines must not wait for those that follow.
	mayPause bool
}

// fill replaces the lines of b with the next ones.
func (l *lineSplitter) fill(b *batch) {
	clear(b.lines)
	b.lines = b.lines[:0]
	b.count = 0
	b.text = b.text[:0]

	for lineAt, enough := 0, false; !enough; {
		b.text = slices.Grow(b.text, batchBytes)
		n, err := l.in.Read(b.text[len(b.text):cap(b.text)])
		b.text = b.text[:len(b.text)+n]

		if len(b.text)-lineAt > maxLine {
			err = errLineLength
		}
		switch {
		case err != nil && !errors.Is(err, io.EOF):
			b.text = b.text[:lineAt]
			b.end = err
			enough = true
		case err != nil, bytes.HasSuffix(b.text, []byte("\n")):
			b.long = l.in.take()
			b.longAt = lineAt
			b.end = err
			lineAt = len(b.text)
			enough = err != nil || l.mayPause || b.long != nil || len(b.text) >= batchBytes/2
		}
	}
}

// readBatches records the lines of in, in order. It reads and records in the caller's goroutine, so nothing is left
// waiting for a pipe when it returns.
func readBatches(ctx context.Context, in *lineSplitter, s *streams) error {
	var work pipeline
	var spare []*batch
	lines := 0

	for {
		if len(spare) == 0 {
			spare = append(spare, &batch{parser: newLineParser()})
		}
		b := spare[0]
		spare = slices.Delete(spare, 0, 1)
		in.fill(b)

		err := work.add(b.parse, func() error {
			err := s.recordBatch(ctx, b, lines)
			lines += b.count
			if !b.isLarge() {
				spare = append(spare, b)
			}
			return err
		})
		last := b.end != nil
		if err == nil && (in.mayPause || last || b.isLarge()) {
			err = work.finish()
		}
		if err != nil || last {
			return err
		}
	}
}

// recordBatch takes a batch that is parsed. before is how many lines of the file come before it.
func (s *streams) recordBatch(ctx context.Context, b *batch, before int) error {
	for _, line := range b.lines {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.recordLine(line.parsedLine); err != nil {
			return &Error{Line: before + line.number, Err: err}
		}
	}

	if b.end != nil && !errors.Is(b.end, io.EOF) {
		return &Error{Line: before + b.count + 1, Err: b.end}
	}
	return nil
}
