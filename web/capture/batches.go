package capture

import (
	"bytes"
	"context"
	"errors"
	"io"
	"runtime"
	"slices"
)

const (
	// batchBytes is about how much text one goroutine parses at a time. It is less than longString, since bodyFilter
	// takes the lines of one read for short.
	batchBytes = 256 << 10
	// mostAhead bounds the batches that are read but not recorded, and so their memory, on machines with many cores.
	mostAhead = 16
)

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
	parsed chan struct{}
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
	var ahead, spare []*batch
	lines := 0

	for {
		if len(spare) == 0 {
			spare = append(spare, &batch{parser: newLineParser()})
		}
		b := spare[0]
		spare = slices.Delete(spare, 0, 1)
		in.fill(b)

		b.parsed = make(chan struct{})
		go func() {
			defer close(b.parsed)
			b.parse()
		}()
		ahead = append(ahead, b)

		stay := min(2*runtime.GOMAXPROCS(0), mostAhead)
		if in.mayPause || b.end != nil || b.isLarge() {
			stay = 0
		}
		for ; len(ahead) > stay; ahead = slices.Delete(ahead, 0, 1) {
			first := ahead[0]
			if err := s.recordBatch(ctx, first, lines); err != nil || first.end != nil {
				return err
			}
			lines += first.count
			if !first.isLarge() {
				spare = append(spare, first)
			}
		}
	}
}

// recordBatch waits until b is parsed. before is how many lines of the file come before it.
func (s *streams) recordBatch(ctx context.Context, b *batch, before int) error {
	<-b.parsed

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
