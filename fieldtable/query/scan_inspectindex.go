package query

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Synopsis is what the index of a history knows about a message, so that the message need not be read for it.
type Synopsis struct {
	Seq uint64
	// Source is that of the message's archive.
	Source *archive.Origin
	Failed bool
	// Groups has the indexes of the groups that the message is in.
	Groups []int
	// Queue is $failure.queue.
	Queue []byte
	// Second is $time, in Unix seconds.
	Second int64
	// NoTime is set if the request omits the message from counts over time. Second then says nothing about it.
	NoTime bool
}

// synopsisReader takes the synopses of one segment after the other from the columns of an index. It serves one worker.
type synopsisReader struct {
	request *PageRequest
	index   indexReader
	// groupOf has the groups by their cause and queue. It is nil for groups by a value, which the index lacks.
	groupOf map[[2]string]int

	segment                 archive.Segment
	causes, queues, seconds codedColumn
}

// codedColumn is a column with the code of each message.
type codedColumn struct {
	*archive.Column
	codes []uint16
}

// open turns to a segment, and reports whether its index has the columns.
func (r *synopsisReader) open(g archive.Segment) bool {
	if r.index.section(g, sectionCauses) == nil { // also if the cause of a message is unknown
		return false
	}

	load := func(into *codedColumn, name string) bool {
		into.Column = r.index.columns.Stored(g, archive.ColumnName{Name: name, Dialect: r.index.dialect})
		if into.Column == nil || into.Keyed() {
			return false
		}
		into.codes = into.Codes()
		return true
	}
	r.segment = g
	return load(&r.causes, "$failure.cause") && load(&r.queues, "$failure.queue") && load(&r.seconds, columnEventSeconds)
}

// isDamaged reports whether damage hides whether a message of the open segment has failed.
func (r *synopsisReader) isDamaged(at int32) bool { return r.causes.codes[at] == archive.Hidden }

// read sets s to the synopsis of a message of the open segment. It returns false if only the message can tell.
func (r *synopsisReader) read(at int32, s *Synopsis) bool {
	cause, causeKnown := r.causes.text(at)
	queue, queueKnown := r.queues.text(at)
	second := r.seconds.codes[at]
	if !causeKnown || !queueKnown || second < archive.FirstValue || (cause != nil && r.groupOf == nil) {
		return false
	}

	s.Seq = seqAt(r.segment, int(at))
	s.Source = r.segment.Origin()
	s.Failed = cause != nil
	s.Queue = queue
	s.Second = secondOf(r.seconds.Value(second)).Unix()
	s.NoTime = r.request.OmitNoTime && s.Source.NoTime(s.Seq)

	s.Groups = s.Groups[:0]
	if !s.Failed {
		return true
	}
	if group, listed := r.groupOf[[2]string{string(cause), string(queue)}]; listed {
		s.Groups = append(s.Groups, group)
	}
	return true
}

// text returns nil for a message without a value.
func (c *codedColumn) text(at int32) (_ []byte, known bool) {
	code := c.codes[at]
	if code < archive.FirstValue {
		return nil, code == archive.NoValue
	}
	return c.Value(code)[1:], true // after entryText
}
