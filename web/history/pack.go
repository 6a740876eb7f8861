package history

import (
	"runtime"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// packed is what of a sealed file takes the processor and no disk. It is made while the file
// before it is written.
type packed struct {
	first uint64 // number of the segment's first message

	// The rest belongs to those who make it until made is over.
	made    sync.WaitGroup
	writer  sealedWriter // has the header and the records in its buffer
	index   index        // has the record and its blocks
	columns []archive.ColumnRecord
}

// packAfter begins to pack the oldest sealed segment in memory that begins above a number; nil:
// there is none.
func (s *History) packAfter(number uint64) *packed {
	snap := s.sealer.archive.Snapshot()
	for g := range snap.SegmentsForward(number) {
		if !g.Sealed() || g.Away() || g.First() <= number {
			continue
		}
		p := &packed{first: g.First()}
		p.writer = sealedWriter{seed: s.seedOf(p.first), codec: s.codec, fetch: s.FetchColumn}
		p.made.Go(func() { p.columns = query.ShelvedColumns(snap, g, s.sealer.archive.Dialect()) })
		p.made.Go(func() { p.packRecords(header{first: p.first, key: s.key}, snap.Record(g)) })
		return p
	}
	return nil
}

func (p *packed) packRecords(h header, r archive.SegmentRecord) {
	w := &p.writer
	w.buf = append(make([]byte, 0, min(len(r.Records)/3, 2*flushBytes)), h.encode()...)
	p.index.record = r
	for from, i := 0, 0; i < r.Messages; {
		n, to := 0, from
		for ; i < r.Messages && to-from < blockBytes; i++ {
			to = r.Ends(i)
			n++
		}
		one := w.block(r.Records[from:to])
		one.messages = n
		p.index.records = append(p.index.records, one)
		from = to
		runtime.Gosched() // whoever comes back from a sync has acknowledgements waiting
	}
	p.index.slots = w.block(r.Slots)
}
