package capture

import (
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Report counts what a file gave.
type Report struct {
	Messages uint64 // put into the archive
	// Of these, in captures and tracing logs: by the method that the content came with.
	Published, Returned, Delivered, Fetched uint64
	// Incomplete of the messages of a capture have less of their body there than was sent.
	Incomplete uint64
	// Missing messages were evicted before they were written into an export that was cut off.
	Missing uint64
	// Partial is set for an export that is marked as lacking matches: a limit has cut it, or not all of
	// its source was searched.
	Partial bool
	// Edited messages of a JSON Lines export were changed in the file.
	Edited  uint64
	edits   *editLog // a pointer keeps Report comparable
	stopped bool     // the rest of the file was not needed, so all counts are of its beginning

	Packets uint64
	// Breaks is how often a stream of AMQP frames could not be followed: packets are missing, or
	// octets are no frames.
	Breaks uint64
	// Skipped bytes came before the first method frame of streams that had begun before the capture.
	Skipped uint64
	// Clipped packets are shorter in the capture than they were on the wire.
	Clipped uint64
	// Foreign packets have an unsupported link type.
	Foreign uint64
	// Encrypted and AMQP10 count the streams of TLS and of AMQP 1.0, one for each direction.
	Encrypted, AMQP10 uint64
}

// Add adds the counts of another file.
func (r *Report) Add(o Report) {
	r.Messages += o.Messages
	r.Published += o.Published
	r.Returned += o.Returned
	r.Delivered += o.Delivered
	r.Fetched += o.Fetched
	r.Incomplete += o.Incomplete
	r.Missing += o.Missing
	r.Edited += o.Edited
	r.edits = mergedLogs(r.edits, o.edits)
	r.Partial = r.Partial || o.Partial
	r.Packets += o.Packets
	r.Breaks += o.Breaks
	r.Skipped += o.Skipped
	r.Clipped += o.Clipped
	r.Foreign += o.Foreign
	r.Encrypted += o.Encrypted
	r.AMQP10 += o.AMQP10
}

// String is one plain line about what was found.
func (r Report) String() string {
	var b strings.Builder
	b.WriteString(plural.Of(r.Messages, "message"))
	var ways []string
	for _, w := range []struct {
		n    uint64
		what string
	}{
		{r.Delivered, "delivered"},
		{r.Published, "published"},
		{r.Fetched, "fetched with basic.get"},
		{r.Returned, "returned"},
	} {
		if w.n > 0 {
			ways = append(ways, fmt.Sprintf("%d %s", w.n, w.what))
		}
	}
	if len(ways) > 0 {
		b.WriteString(" (" + strings.Join(ways, ", ") + ")")
	}
	return b.String()
}

// Notes are plain sentences about what a reader of the messages should know, without a stop at the
// end.
func (r Report) Notes() []string {
	var notes []string
	note := func(n uint64, one, many string) {
		if n > 0 {
			notes = append(notes, fmt.Sprintf("%d %s", n, plural.Verb(n, one, many)))
		}
	}
	note(r.Incomplete, "message has less of its body in the capture than was sent",
		"messages have less of their body in the capture than was sent")
	note(r.Missing, "message is missing, because the export was cut off",
		"messages are missing, because the export was cut off")
	note(r.Edited, "message was edited in the file, and is read as edited", "messages were edited in the file, and are read as edited")
	if r.edits != nil {
		notes = append(notes, r.edits.warnings.lines("warning")...)
	}
	if r.Partial {
		notes = append(notes, "the export is marked as incomplete, so its source may have had more matches")
	}
	if r.Breaks > 0 {
		notes = append(notes, "AMQP streams broke off "+plural.Of(r.Breaks, "time")+
			", because packets are missing or damaged; messages there are lost")
	}
	note(r.Skipped, "byte was skipped, because the capture begins in the middle of a message or frame",
		"bytes were skipped, because the capture begins in the middle of a message or frame")
	note(r.Clipped, "packet was clipped when it was captured; tcpdump -s 0 keeps it whole",
		"packets were clipped when they were captured; tcpdump -s 0 keeps them whole")
	note(r.Foreign, "packet has an unsupported link type",
		"packets have an unsupported link type")
	note(r.Encrypted, "stream is encrypted with TLS and cannot be read",
		"streams are encrypted with TLS and cannot be read")
	note(r.AMQP10, "stream speaks AMQP 1.0, which has no field tables",
		"streams speak AMQP 1.0, which has no field tables")
	if r.stopped && len(notes) > 0 {
		notes = append(notes, "that covers only the first "+plural.Of(r.Messages, "message")+", since the rest was not needed")
	}
	return notes
}

// recorder puts messages into an archive and counts them.
type recorder struct {
	writer *archive.Writer
	stored func() // if set, it is called after each message
	// next is what the comments of a capture record for the message being read.
	next    recorded
	archive *archive.Archive
	scratch query.Scratch
	Report
}

// recorded is what a file says of a message beside its delivery.
type recorded struct {
	source recordedSource
	// noTime says that the time of receipt is only that of a reading.
	noTime bool
	// reconstructed is set by a capture's comment.
	reconstructed bool
}

func (r *recorder) record(about recorded, d *wire.Delivery, received time.Time, body []byte, removed []archive.Span) {
	r.writer.SetRecordedSource(string(about.source))
	r.writer.BeginRedacted(d, received, removed)
	r.writer.Body(body)
	if seq := r.writer.Commit(); about.noTime {
		r.scratch.MarkUnlessTimed(r.archive, seq, r.archive.Dialect())
	}
	r.Messages++
	if r.stored != nil {
		r.stored()
	}
}

// Method is described at Listener; a file's methods are not counted.
func (r *recorder) Method(uint16, uint16, uint16, []byte) {}

// Content takes a message of a capture.
func (r *recorder) Content(c Content) {
	if r.next.reconstructed {
		c.Delivery.ConsumerTag = []byte(wire.ReconstructedTag)
	}
	r.record(r.next, &c.Delivery, c.Received, c.Body, c.marks.Spans(c.Delivery.Header))
	r.next = recorded{}
	r.countMethod(c.Delivery.Method)
	if !c.Whole {
		r.Incomplete++
	}
}

func (r *Report) countMethod(method wire.Method) {
	switch method {
	case wire.Publish:
		r.Published++
	case wire.Return:
		r.Returned++
	case wire.Deliver:
		r.Delivered++
	case wire.GetOk:
		r.Fetched++
	}
}
