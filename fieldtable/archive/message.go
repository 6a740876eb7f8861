package archive

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// A record is one run of octets, all numbers little-endian:
//
//	received       int64   Unix nanoseconds
//	delivery tag   uint64
//	body size      uint64  as declared
//	header kept    uint32  octets kept of the content header payload
//	flags          uint8
//	length of consumer tag, exchange, routing key: 3 × uint8
//	places         only with recordPlaced, see appendPlaces
//	header size    uint32  only with recordHeaderCut
//	size of spans  uint32  only with recordRedacted
//	spans          what was removed from the content header payload, see appendSpans and bodyValuesMark
//	consumer tag, exchange, routing key, content header payload
//	body           to the end of the record
const (
	recReceived    = 0
	recDeliveryTag = 8
	recBodySize    = 16
	recHeaderKept  = 24
	recFlags       = 28
	recNames       = 29
	recFixed       = 32

	recordRedelivered = 1
	recordHeaderCut   = 2
	recordRedacted    = 4
	recordPlaced      = 8
	recordMethod      = 3 << recordMethodAt // the wire.Method, in two bits
	recordMethodAt    = 4

	recordBodyRedacted = 64
	recordTraced       = 128
)

// Message is a view of one message kept. It is a value, valid for as long as it is held, also after
// eviction.
type Message struct {
	rec   []byte
	seq   uint64
	marks packedMarks
	shape uint16
	// cloned says that rec keeps no other message in memory.
	cloned bool
	// alone says that rec has a segment to itself, so Clone need not copy it.
	alone bool
	// unwrapped says that rec was rebuilt from a wrapper of the firehose.
	unwrapped bool
	// of the archive; nil for the zero Message
	origin *Origin
}

// Bytes is the memory that the message takes.
func (m Message) Bytes() int { return len(m.rec) }

// Clone returns the message in memory of its own. One of the archive keeps a whole segment of it,
// also when that has been evicted. A large message that is alone in its segment is not copied.
func (m Message) Clone() Message {
	if !m.cloned && !m.alone {
		m.rec = bytes.Clone(m.rec)
	}
	m.cloned = true
	return m
}

// As returns m under another number and origin, for a message that was read from another explorer.
func (m Message) As(seq uint64, origin *Origin) Message {
	m.seq, m.origin = seq, origin
	return m
}

// OwnBytes is the memory that the message takes beside its archive: Bytes of a clone, else 0.
func (m Message) OwnBytes() int {
	if !m.cloned {
		return 0
	}
	return len(m.rec)
}

// Marks say what a message's header table is like, worked out when it was appended, under the
// archive's dialect.
type Marks struct {
	HeaderCount int  // fields at the top level, up to the first damage there
	Damaged     bool // anywhere in the table, nested ones included, or in the rest of the content header
	Duplicates  bool // a name occurs twice at the top level
}

// IsZero reports whether m is the zero Message rather than one from an archive.
func (m Message) IsZero() bool { return m.rec == nil }

// Seq is the message's number: 1 for the first ever.
func (m Message) Seq() uint64 { return m.seq }

// Received is when the archive got the message, by its reader's clock.
func (m Message) Received() time.Time { return time.Unix(0, m.ReceivedUnixNano()) }

// ReceivedUnixNano is Received in nanoseconds since 1970.
func (m Message) ReceivedUnixNano() int64 { return int64(m.uint64(recReceived)) }

// DeliveryTag is the broker's, and means something only on the channel it came from.
func (m Message) DeliveryTag() uint64 { return m.uint64(recDeliveryTag) }

// Redelivered is the flag of basic.deliver.
func (m Message) Redelivered() bool {
	return m.rec != nil && m.rec[recFlags]&recordRedelivered != 0
}

// Method is the one of class basic that it came with.
func (m Message) Method() wire.Method {
	if m.rec == nil {
		return wire.Deliver
	}
	return wire.Method(m.rec[recFlags] & recordMethod >> recordMethodAt)
}

// ConsumerTag is the consumer's that it was delivered to.
func (m Message) ConsumerTag() []byte { return m.part(partConsumerTag) }

// Exchange is the one it was published to.
func (m Message) Exchange() []byte { return m.part(partExchange) }

// RoutingKey is the one it was published with.
func (m Message) RoutingKey() []byte { return m.part(partRoutingKey) }

// Header is the content header as delivered.
func (m Message) Header() wire.ContentHeader { return wire.ViewContentHeader(m.part(partHeader)) }

// Property returns the encoded property with a flag of [wire.FlagOf], a short string with its
// length octet. It is nil where the property is not set, and where it is set and cannot be read.
// removed says that Config.Redact removed some of it. For a loop over many messages it is faster
// than Header, which copies m.
func (m *Message) Property(flag uint16) (encoded []byte, set, removed bool) {
	h := wire.ViewContentHeader(m.part(partHeader))
	if h.Flags()&flag == 0 {
		return nil, false, false
	}
	from, to, ok := h.PropertyExtent(flag)
	if !ok {
		return nil, true, false
	}
	return h.Payload()[from:to:to], true, m.rec[recFlags]&recordRedacted != 0 && m.RemovedWithin(from, to)
}

// HeaderSize is how many octets the content header payload had; more than are kept only where it
// was larger than the whole archive may be.
func (m Message) HeaderSize() int {
	if m.rec != nil && m.rec[recFlags]&recordHeaderCut != 0 {
		return int(binary.LittleEndian.Uint32(m.rec[recFixed+m.placesBytes():]))
	}
	return len(m.part(partHeader))
}

// Redacted reports whether redaction removed anything from the message, values or the body, in this
// archive or before the message was exported.
func (m Message) Redacted() bool {
	return m.rec != nil && m.rec[recFlags]&(recordRedacted|recordBodyRedacted) != 0
}

// BodyRedacted reports whether redaction removed the body. Body is empty then, and BodySize is not.
func (m Message) BodyRedacted() bool { return m.rec != nil && m.rec[recFlags]&recordBodyRedacted != 0 }

// BodyValuesRedacted reports whether redaction has overwritten values in the body: named members, or repeats.
func (m Message) BodyValuesRedacted() bool {
	if !m.Redacted() {
		return false
	}
	start, size := m.spans()
	return bytes.HasPrefix(m.rec[start:start+size], []byte(bodyValuesMark))
}

// Removed returns the octets of the content header payload that Config.Redact removed, in order;
// nil where there are none. Of a nested table it covers everything in it, though types and lengths
// there are as they came.
func (m Message) Removed() []Span {
	if !m.Redacted() {
		return nil
	}
	start, size := m.spans()
	return slices.Collect(readSpans(m.rec[start : start+size]))
}

// Redactions returns all marks of redaction, as [Writer.BeginRedacted] takes them.
func (m Message) Redactions() []Span {
	spans := m.Removed()
	if m.BodyRedacted() {
		spans = append(spans, BodySpan())
	}
	if m.BodyValuesRedacted() {
		spans = append(spans, BodyValuesSpan())
	}
	return spans
}

// Delivery returns how the message arrived. Its slices are the message's.
func (m Message) Delivery() wire.Delivery {
	return wire.Delivery{
		Method: m.Method(), DeliveryTag: m.DeliveryTag(), Redelivered: m.Redelivered(), ConsumerTag: m.ConsumerTag(),
		Exchange: m.Exchange(), RoutingKey: m.RoutingKey(), Header: m.Header().Payload(), BodySize: m.BodySize(),
	}
}

// RemovedWithin reports whether any of the octets from … to-1 of the content header payload are
// among those Removed.
func (m Message) RemovedWithin(from, to int) bool {
	if !m.Redacted() {
		return false
	}
	start, size := m.spans()
	for s := range readSpans(m.rec[start : start+size]) {
		if s.From < to && from < s.To {
			return true
		}
	}
	return false
}

// ValueRemoved reports whether some of the payload of v, a value of the message's header table, was
// removed. Text that has only lost some parts can still be read, and does not count.
func (m Message) ValueRemoved(v *fieldtable.Value) bool {
	if !m.Redacted() {
		return false
	}
	end := m.Header().HeaderTableOffset() + v.End()
	start, size := m.spans()
	for s := range readSpans(m.rec[start : start+size]) {
		if s.Hides(v, end) {
			return true
		}
	}
	return false
}

// HeaderTable is the headers property: a field table with its length octets. See
// wire.ContentHeader.HeaderTable.
func (m Message) HeaderTable() ([]byte, bool) {
	if m.placed() {
		return m.placedTable(), true
	}
	return m.Header().HeaderTable()
}

// Body is what was kept of the body: all of it, or a prefix when it is shorter than BodySize.
func (m Message) Body() []byte {
	// The record of a lost message keeps its length, and is filled with zeros that nobody has sent.
	body := m.part(partBody)
	return body[:min(uint64(len(body)), m.uint64(recBodySize))]
}

// WithRest returns a clone with all of the body. rest writes what follows Body; its error is
// returned with m as it is. Memory is taken for BodySize, which the caller must have bounded.
// A redacted body stays empty.
func (m Message) WithRest(rest func(io.Writer) error) (Message, error) {
	if m.BodyRedacted() {
		return m.Clone(), nil
	}
	size := uint64(len(m.rec)-len(m.Body())) + m.BodySize()
	whole := bytes.NewBuffer(append(make([]byte, 0, size), m.rec...))
	if err := rest(whole); err != nil {
		return m, err
	}
	m.rec, m.cloned = whole.Bytes(), true
	return m, nil
}

// BodySize is the size of the body in octets, as delivered.
func (m Message) BodySize() uint64 { return m.uint64(recBodySize) }

// ShapeID is the message's shape in the snapshot it came from; ok is false when it has none because
// there were too many shapes.
func (m Message) ShapeID() (id uint16, ok bool) { return m.shape, m.shape != Unshaped }

// Marks are those of the message's header table.
func (m Message) Marks() Marks { return m.marks.unpack() }

func (m *Message) uint64(at int) uint64 {
	if m.rec == nil {
		return 0
	}
	return binary.LittleEndian.Uint64(m.rec[at:])
}

type recordPart uint8

const (
	partConsumerTag recordPart = iota
	partExchange
	partRoutingKey
	partHeader
	partBody
)

// spans returns where the spans begin, also if there are none, and how many octets they take.
func (m *Message) spans() (start, size int) {
	start = recFixed + m.placesBytes()
	if m.rec[recFlags]&recordHeaderCut != 0 {
		start += 4
	}
	if m.rec[recFlags]&recordRedacted != 0 {
		size = int(binary.LittleEndian.Uint32(m.rec[start:]))
		start += 4
	}
	return start, size
}

// part slices one of the variable parts out of the record.
func (m *Message) part(p recordPart) []byte {
	if m.rec == nil {
		return nil
	}
	start, size := m.spans()
	start += size
	for i := range min(p, partHeader) {
		start += int(m.rec[recNames+int(i)])
	}
	end := len(m.rec)
	switch p {
	case partHeader:
		end = start + int(binary.LittleEndian.Uint32(m.rec[recHeaderKept:]))
	case partBody:
		start += int(binary.LittleEndian.Uint32(m.rec[recHeaderKept:]))
	default:
		end = start + int(m.rec[recNames+int(p)])
	}
	return m.rec[start:end:end]
}
