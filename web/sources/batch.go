package sources

import (
	"cmp"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/budget"
)

// Batch turns deliveries into messages that filters can read, for a reader that does not keep them. It holds
// a few megabytes, and forgets them when a delivery begins after it is Full. Messages that were handed out
// stay valid, and sequence numbers go on.
//
// The zero value keeps whole bodies. Set the fields before the first delivery. One goroutine uses it at a time.
type Batch struct {
	Origin archive.Origin
	// BodyLimit and Redact are those of archive.Config, except that a BodyLimit of 0 is no limit.
	BodyLimit int
	Redact    *archive.Redaction

	archive     *archive.Archive // nil while it is empty
	writer      *archive.Writer
	bytes       int
	first, last uint64
}

// BatchMessages is the most messages in a Batch.
const BatchMessages = 4096

const (
	batchBytes  = 2 << 20
	largestBody = 1 << 30
)

// Begin starts a delivery, which Body continues and Commit or Abort ends.
func (b *Batch) Begin(d *wire.Delivery, received time.Time) {
	b.makeRoom(d)
	b.writer.Begin(d, received)
}

func (b *Batch) makeRoom(d *wire.Delivery) {
	if b.archive == nil || b.Full() {
		b.archive = archive.New(archive.Config{
			MaxBytes: 64 << 30, SegmentBytes: 256 << 10, // nothing is evicted
			BodyLimit: cmp.Or(b.BodyLimit, largestBody), Redact: b.Redact, Origin: b.Origin,
		})
		b.writer = b.archive.Writer()
		b.bytes = 0
		b.first = b.last + 1
		b.writer.StartAt(b.first)
	}
	b.bytes += len(d.Header)
}

// Body adds to the body of the current delivery.
func (b *Batch) Body(chunk []byte) {
	b.bytes += len(chunk)
	b.writer.Body(chunk)
}

// Abort drops the current delivery.
func (b *Batch) Abort() { b.writer.Abort() }

// Commit ends the current delivery, and returns its sequence number.
func (b *Batch) Commit() uint64 {
	b.last = b.writer.Commit()
	return b.last
}

// Message returns a message that was committed since the batch was last emptied.
func (b *Batch) Message(seq uint64) (archive.Message, error) { return b.archive.Snapshot().Get(seq) }

// Put adds a whole delivery. removed is what was redacted before, or nil.
func (b *Batch) Put(d wire.Delivery, received time.Time, body []byte, removed []archive.Span) (archive.Message, error) {
	b.makeRoom(&d)
	b.writer.BeginRedacted(&d, received, removed)
	b.Body(body)
	return b.Message(b.Commit())
}

// MarkNoTime is [archive.Archive.MarkNoTime] for the message that was added last.
func (b *Batch) MarkNoTime() { b.archive.MarkNoTime(b.last) }

// Copy adds a stored message, with the marks of what was redacted before.
func (b *Batch) Copy(m archive.Message) (archive.Message, error) {
	return b.Put(m.Delivery(), m.Received(), m.Body(), m.Redactions())
}

// Full reports whether the next delivery empties the batch.
func (b *Batch) Full() bool { return b.bytes >= batchBytes || b.last+1-b.first >= BatchMessages }

// Take empties the batch, and returns its messages as a view that reads them in a dialect. ok is false if it
// was empty.
func (b *Batch) Take(d *fieldtable.Dialect) (v View, ok bool, err error) {
	taken := b.archive
	if taken == nil {
		return v, false, nil
	}
	b.archive, b.writer = nil, nil
	set, err := NewPrivate([]Source{{Name: b.Origin.Source, Archive: taken, Dialect: func() *fieldtable.Dialect { return d }}}, 0)
	if err != nil {
		return v, false, err
	}
	return set.View(), true, nil
}

// NewPrivate returns a set for one user, whose scans have no time limit. wholeBodies is Config.WholeBodies.
func NewPrivate(list []Source, wholeBodies uint64) (*Set, error) {
	return New(Config{
		Sources: list, Queries: budget.NewLimiter(1, time.Minute), Budget: math.MaxInt64, Now: time.Now, WholeBodies: wholeBodies,
	})
}
