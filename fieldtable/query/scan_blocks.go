package query

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// blockScan is what a worker needs to read the segments of a history block by block.
type blockScan struct {
	buffers archive.BlockBuffers
	open    []int32
	has     []bool // by the index in a block
	// required finds the filter's required text. It is nil if there is none, or once it has proved too frequent to help.
	required *finder
	prepared bool
}

// readBlocks decides the candidates of t that are open, in all, as far as their blocks can be read.
func (w *scanWorker) readBlocks(t *stretch, all []truths, candidates []int32) {
	b := &w.blocks
	b.open = slices.DeleteFunc(append(b.open[:0], candidates...), func(i int32) bool { return all[i]&isOpen == 0 })
	if len(b.open) <= fewMessages {
		return
	}
	if !b.prepared && w.shaped { // otherwise the marks of damage are of another dialect
		b.prepared = true
		if text := requiredText(w.filter.root); text != "" {
			b.required = new(newFinder(text))
		}
	}
	defer w.Rest()
	open := b.open
	wanted := func(from, n int) bool { return len(open) > 0 && int(open[0]) < from+n }
	t.segment.EachBlock(&b.buffers, wanted, func(from int, block archive.Segment) bool {
		n, _ := slices.BinarySearch(open, int32(from+block.Len())) // #nosec G115 -- an index
		goesOn := w.readBlock(&stretch{segment: block, hi: block.Len()}, from, open[:n], all)
		open = open[n:]
		return goesOn
	})
}

// readBlock decides the open messages of a block, which begins at the index from of its segment. It returns false if
// the query is over.
func (w *scanWorker) readBlock(block *stretch, from int, open []int32, all []truths) bool {
	b := &w.blocks
	m := &w.scratch.message
	read := 0
	if b.required != nil {
		b.has = append(b.has[:0], make([]bool, block.hi)...)
		for i := range block.segment.Containing(b.required.index) {
			b.has[i] = true
		}
	}
	for _, index := range open {
		i := int(index) - from
		if b.required != nil && !b.has[i] {
			block.segment.Load(i, m)
			if !m.Marks().Damaged && !m.Redacted() && !m.Traced() {
				all[index] = isNo
				continue
			}
		}
		read++
		if w.stops() {
			return false
		}
		w.answers.answered--
		all[index], _ = w.decide(block, i)
	}
	if len(open) > fewMessages && read > len(open)*3/4 {
		b.required = nil
	}
	return w.ctx.Err() == nil
}

// eachInBlocks shows some messages of a segment, by their ascending indexes. Of a segment on a shelf it decompresses
// only their blocks, all into the same buffers, so a message is valid only during the call.
func eachInBlocks(g archive.Segment, indexes []int32, buffers *archive.BlockBuffers, visit func(at int32, m archive.Message)) {
	if len(indexes) == 0 {
		return
	}

	wanted := func(from, n int) bool { return len(indexes) > 0 && int(indexes[0]) < from+n }
	g.EachBlock(buffers, wanted, func(from int, block archive.Segment) bool {
		for ; wanted(from, block.Len()); indexes = indexes[1:] {
			visit(indexes[0], block.At(int(indexes[0])-from))
		}
		return true
	})

	// These are left if the segment is in memory, or a block is damaged.
	for _, at := range indexes {
		visit(at, g.At(int(at)))
	}
}
