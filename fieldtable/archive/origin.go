package archive

import (
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable"
)

// Origin is where the messages of an archive come from.
type Origin struct {
	// Source is the name of the place that is read, as addresses and exports have it; "": it has
	// none.
	Source string
	// Queue is the queue or stream that is read; "": it is not read from one that has a name of its
	// own.
	Queue string
	// Contract is what the headers of the messages were agreed to be; nil: nothing was.
	Contract Contract

	redaction *Redaction                             // the archive's Config.Redact
	left      *atomic.Pointer[func(seq uint64) bool] // see Archive.MarkLeft
	skipped   *atomic.Pointer[func(Message) string]  // see Archive.MarkSkipped
	noTime    *noTimeMarks                           // see Archive.MarkNoTime

	recorded *atomic.Pointer[[]recordedRun] // see Writer.SetRecordedSource
	empty    *atomic.Pointer[[]string]      // see Writer.AddEmptySources
}

// Redaction returns the Config.Redact of the archive that the messages are in. o may be nil.
func (o *Origin) Redaction() *Redaction {
	if o == nil {
		return nil
	}
	return o.redaction
}

// Contract holds messages against what their headers were agreed to be. It is safe for concurrent
// use.
type Contract interface {
	// Violates reports whether the headers of a message, read under a dialect, are not as agreed.
	// known is false where damage hides that.
	Violates(m Message, d *fieldtable.Dialect) (violates, known bool)
}

// Origin is where the messages come from. It is the same pointer for as long as the archive lives,
// so that messages of two archives can be told apart by it.
func (a *Archive) Origin() *Origin { return &a.cfg.Origin }

// Origin is that of the archive which the message was stored in; nil for the zero Message.
func (m Message) Origin() *Origin { return m.origin }

// Origin is that of all its messages.
func (g Segment) Origin() *Origin { return g.seg.origin }
