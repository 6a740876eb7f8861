package capture

import (
	"context"
	"sync/atomic"
)

// recordFolders records the messages in order. left is how many bytes may still be unpacked.
func (s *streams) recordFolders(ctx context.Context, all []*folder, left *atomic.Int64) error {
	var work pipeline
	for len(all) > 0 {
		n, size := nextFolders(all)
		some := all[:n]
		all = all[n:]

		var lines []parsedLine
		parse := func() { lines = folderParser{newLineParser(), s.bodyLimit, left}.parseAll(some) }
		err := work.add(parse, func() error { return s.recordAll(ctx, lines) })
		if err == nil && size > 4*batchBytes { // it must be the last one in memory
			err = work.finish()
		}
		if err != nil {
			return err
		}
	}
	return work.finish()
}

// nextFolders returns how many of the folders make the next batch, and the size of their files.
func nextFolders(all []*folder) (n int, size uint64) {
	const leastBytes = 1 << 10 // a parsed message takes memory too

	for ; n < len(all) && size < batchBytes; n++ {
		size += leastBytes
		for _, file := range [...]*entry{all[n].message, all[n].header, all[n].table, all[n].body} {
			if file != nil {
				size += min(file.size, maxLine)
			}
		}
	}
	return n, size
}

// parseAll stops after the first message that has an error.
func (p folderParser) parseAll(some []*folder) (lines []parsedLine) {
	for _, d := range some {
		line := p.parse(d)
		lines = append(lines, line)
		if line.err != nil {
			break
		}
	}
	return lines
}

func (s *streams) recordAll(ctx context.Context, lines []parsedLine) error {
	for _, line := range lines {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.recordLine(line); err != nil {
			return err
		}
	}
	return nil
}
