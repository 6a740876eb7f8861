package relay

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/history"
)

const (
	// recordedBody is how much of a body goes into a history. It waits in memory until it is whole.
	recordedBody = maxUnfinished / 4
	// A reader that is never idle writes a batch when it has so many octets, or is so old.
	batchBytes = 2 << 20
	batchAge   = 100 * time.Millisecond
	// diskRest is how long a disk that has failed is left alone.
	diskRest = time.Second
)

// recorder holds messages that go into the history with one sync.
type recorder struct {
	redactor *archive.Redactor
	batch    []*history.Record
	lines    []uint64 // in the ledger, one for each of batch
	bytes    int64    // of batch

	failure error // of the last attempt to write; nil: it went well
	tried   time.Time
}

// due reports whether the batch should wait for nothing that passed after that time.
func (rec *recorder) due(at time.Time) bool {
	return len(rec.batch) > 0 && (rec.bytes >= batchBytes || at.Sub(rec.batch[0].Received()) >= batchAge)
}

// record adds the message of a line to the batch.
func (r *Relay) record(line uint64, d wire.Delivery, received time.Time, body []byte) {
	rec := &r.recorder
	d.BodySize = uint64(len(body)) // what needs room; the content header keeps the declared size
	one := r.cfg.History.NewRecord(&d, received)
	one.Write(body)
	one.Seal(rec.redactor, 0)
	rec.batch, rec.lines, rec.bytes = append(rec.batch, one), append(rec.lines, line), rec.bytes+one.Size()
}

// flush writes the batch and shows it, or counts what cannot be written.
func (r *Relay) flush() {
	rec := &r.recorder
	if len(rec.batch) == 0 {
		return
	}
	done := 0
	if before := rec.failure; before == nil || time.Since(rec.tried) >= diskRest {
		done, rec.failure = r.write()
		rec.tried = time.Now()
		if before == nil && rec.failure != nil {
			r.log.Error("messages are forwarded but not shown", "error", rec.failure)
		}
	}
	if rec.failure != nil {
		r.unwritten(len(rec.batch)-done, rec.failure)
	}
	for _, one := range rec.batch {
		one.Discard()
	}
	clear(rec.batch)
	rec.batch, rec.lines, rec.bytes = rec.batch[:0], rec.lines[:0], 0
}

// write returns how many of the batch are dealt with, and why the others are not.
func (r *Relay) write() (done int, err error) {
	rec := &r.recorder
	if err := r.cfg.History.Check(); err != nil {
		return 0, err
	}
	return r.cfg.History.Commit(rec.batch, r.writer, func(i int, skipped error) {
		if skipped != nil {
			r.unwritten(1, skipped)
			return
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if n := r.ledger.line(rec.lines[i]); n != nil {
			n.seq = rec.batch[i].Number()
		}
	})
}

func (r *Relay) unwritten(messages int, why error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.about.Unwritten += uint64(messages)
	r.about.UnwrittenAs = why.Error()
}
