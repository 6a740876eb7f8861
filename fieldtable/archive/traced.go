package archive

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// TraceExchange is where RabbitMQ's firehose publishes a copy of each message. The copy has the body of the
// original, and its properties and headers as a nested table. The archive stores that wrapper byte for
// byte, and rebuilds the original when it is read.
const TraceExchange = "amq.rabbitmq.trace"

// TraceConsumerTag is the consumer tag of a message that was unwrapped from RabbitMQ's firehose. Its timestamp
// property has only the low 32 bits. As a consumer tag, the mark survives an export.
const TraceConsumerTag = "headerglass trace"

// IsTraceTag reports whether a message with this consumer tag was unwrapped from the firehose.
func IsTraceTag(consumerTag []byte) bool { return string(consumerTag) == TraceConsumerTag }

// A Parquet file has the message without its wrapper. These consumer tags say what it was in when it is read back, since
// that may have cut its timestamp, and a trace of its delivery repeats that of its publication.
const (
	FirehoseTag   = "headerglass firehose"
	TracingLogTag = wire.ReconstructedTag + " from a tracing log"
)

// LoggedMark is the field among a wrapper's nested properties that says that the wrapper was rebuilt from a line of
// the tracing plugin's log. Exports store it.
const LoggedMark = "headerglass_logged"

// CopyQueuePrefix begins the name of a copy's temporary queue where that is durable.
const CopyQueuePrefix = "headerglass.copy."

// TraceFields are the headers of a wrapper that describe the message in it, those first that say more than the message
// itself. Only a delivery has the last two, and only one from a tracing log has a queue.
func TraceFields() []string {
	return []string{"routed_queues", "user", "connection", "channel", "node", "vhost", "exchange_name", "routing_keys", "redelivered", "queue"}
}

// Traced reports whether m is a wrapper of RabbitMQ's firehose.
func (m *Message) Traced() bool { return m.rec != nil && m.rec[recFlags]&recordTraced != 0 }

// Logged reports whether m is a wrapper that stands for a line of a tracing log, and was never a message itself.
func (m *Message) Logged() bool {
	if !m.Traced() {
		return false
	}
	encoded, _ := m.HeaderTable()
	properties, _ := lookup(fieldtable.View(encoded, fieldtable.Lenient()), "properties").Table()
	return !lookup(properties, LoggedMark).IsZero()
}

// WasWrapped reports whether m was taken out of a wrapper, by Unwrapped or for a file.
func (m *Message) WasWrapped() bool {
	tag := m.ConsumerTag()
	return m.unwrapped || string(tag) == FirehoseTag || string(tag) == TracingLogTag
}

// TracedMethod returns whether the wrapper m records a publication or a delivery.
func (m *Message) TracedMethod() wire.Method {
	if bytes.HasPrefix(m.RoutingKey(), []byte("publish.")) {
		return wire.Publish
	}
	return wire.Deliver
}

// Unwrapped returns the message that a wrapper of the firehose contains, and any other message as it is.
func (m Message) Unwrapped() Message {
	if !m.Traced() {
		return m
	}
	var u Unwrapper
	return u.Unwrap(&m)
}

// TimestampCut reports whether m's timestamp property tells no time, because it came through the firehose. That keeps
// only the low 32 bits, so seconds survive, but milliseconds become any second from 1970 to 2106. Nothing records
// which it was. The value therefore counts as seconds only if that is shortly before the trace was received.
func (m *Message) TimestampCut() bool {
	if m.rec == nil || (!m.WasWrapped() && !IsTraceTag(m.ConsumerTag())) {
		return false
	}
	encoded, _, removed := m.Property(wire.FlagOf("timestamp"))
	if len(encoded) != 8 || removed {
		return false
	}

	// The tracing plugin logs the same 32 bits, with a sign. A value that has more was not cut.
	if whole := int64(binary.BigEndian.Uint64(encoded)); whole < math.MinInt32 || whole > math.MaxUint32 { // #nosec G115 -- the same 64 bits
		return false
	}

	const oldest, clockSkew = 31 * 24 * time.Hour, 24 * time.Hour
	low := binary.BigEndian.Uint32(encoded[4:])
	age := m.Received().Sub(time.Unix(int64(low), 0))
	// For 46 minutes in every 50 days, the current milliseconds are themselves within that range.
	ageIfCut := time.Duration(int32(uint32(m.Received().UnixMilli())-low)) * time.Millisecond // #nosec G115 -- modulo 2^32
	return age > oldest || age < -clockSkew || ageIfCut.Abs() < age.Abs()/100
}

// Unwrapper unwraps one message after another in the same memory. The zero value is ready.
type Unwrapper struct {
	wrapper []byte // the content header payload
	table   int    // where its header table begins
	removed []Span // of the wrapper

	payload []byte // of the original
	mapped  []Span // removed, in payload
	fields  int    // headers of the original
	rec     []byte
}

// Unwrap is m.Unwrapped for a message that is Traced. The result is valid until the next call.
func (u *Unwrapper) Unwrap(m *Message) Message {
	outer, ok := u.rebuild(m.part(partHeader), m.Removed())
	if !ok {
		return *m
	}
	exchange, key := tracedAddress(outer)
	return u.message(m, exchange, key, m.Body())
}

// Trace returns a message whose headers are what the wrapper m says about the message in it. The temporary queues of
// copies are not among its routed_queues. m must be Traced. The result is valid until the next call.
func (u *Unwrapper) Trace(m *Message) Message {
	outer := u.begin(m.part(partHeader), m.Removed())
	binary.BigEndian.PutUint16(u.payload[wire.ContentHeaderFixed-2:], wire.FlagHeaders)

	table := u.beginLength()
	for scan := outer.Scan(); scan.Next(); {
		f := scan.Field()
		if string(f.Name) == "properties" {
			continue
		}

		u.fields++
		if queues, ok := f.Value.Array(); ok && string(f.Name) == "routed_queues" {
			u.copy(f.Offset, f.Value.Offset()+1) // up to the tag
			u.appendWithoutCopies(queues)
		} else {
			u.copy(f.Offset, f.End)
		}
	}
	u.endLength(table)
	return u.message(m, m.Exchange(), m.RoutingKey(), nil)
}

func (u *Unwrapper) appendWithoutCopies(queues fieldtable.Array) {
	array := u.beginLength()
	for scan := queues.Scan(); scan.Next(); {
		queue := scan.Value()
		if name, _ := queue.Text(); !bytes.HasPrefix(name, []byte(CopyQueuePrefix)) {
			u.copy(queue.Offset(), queue.End())
		}
	}
	u.endLength(array)
}

// message returns the wrapper m with u.payload as its content header.
func (u *Unwrapper) message(m *Message, exchange, key, body []byte) Message {
	le := binary.LittleEndian
	rec := append(u.rec[:0], m.rec[:recFixed]...)
	rec[recFlags] &^= recordTraced | recordPlaced | recordRedacted
	rec[recNames+1], rec[recNames+2] = byte(len(exchange)), byte(len(key)) // #nosec G115 -- short strings
	le.PutUint32(rec[recHeaderKept:], uint32(len(u.payload)))              // #nosec G115 -- within maxRecord
	var spans []byte
	if m.BodyValuesRedacted() {
		spans = []byte(bodyValuesMark)
	}
	if spans = appendSpans(spans, u.mapped); len(spans) > 0 {
		rec[recFlags] |= recordRedacted
		rec = append(le.AppendUint32(rec, uint32(len(spans))), spans...) // #nosec G115 -- likewise
	}
	for _, part := range [...][]byte{m.ConsumerTag(), exchange, key, u.payload, body} {
		rec = append(rec, part...)
	}
	u.rec = rec
	marks := m.Marks()
	return Message{
		rec: rec, seq: m.seq, origin: m.origin, shape: m.shape, cloned: true, unwrapped: true,
		marks: packMarks(u.fields, marks.Damaged, marks.Duplicates),
	}
}

// Delivery returns the delivery that a wrapper of the firehose describes, and false for any other message. The
// result is valid as long as d is, and until the next call.
func (u *Unwrapper) Delivery(d *wire.Delivery) (wire.Delivery, bool) {
	outer, ok := u.rebuild(d.Header, nil)
	if !ok {
		return *d, false
	}

	original := *d
	original.Header = u.payload
	original.Exchange, original.RoutingKey = tracedAddress(outer)
	redelivered, _ := lookup(outer, "redelivered").Int64()
	original.Redelivered = redelivered != 0
	return original, true
}

func tracedAddress(outer fieldtable.Table) (exchange, key []byte) {
	exchange, _ = lookup(outer, "exchange_name").Text()
	keys, _ := lookup(outer, "routing_keys").Array()
	first, _ := keys.Index(0)
	key, _ = first.Text()
	return short(exchange), short(key)
}

func lookup(t fieldtable.Table, name string) fieldtable.Value {
	v, _ := t.Get(name)
	return v
}

// begin starts u.payload with the fixed part of a wrapper's content header, and returns the wrapper's headers.
func (u *Unwrapper) begin(wrapper []byte, removed []Span) fieldtable.Table {
	h := wire.ViewContentHeader(wrapper)
	u.wrapper = wrapper
	u.table = h.HeaderTableOffset()
	u.removed = removed
	u.payload = append(u.payload[:0], wrapper[:min(len(wrapper), wire.ContentHeaderFixed)]...)
	u.mapped = u.mapped[:0]
	u.fields = 0

	encoded, _ := h.HeaderTable()
	return fieldtable.View(encoded, fieldtable.Lenient())
}

// rebuild sets u.payload to the original's content header, and returns the wrapper's headers. ok is false
// if wrapper is not one.
func (u *Unwrapper) rebuild(wrapper []byte, removed []Span) (outer fieldtable.Table, ok bool) {
	outer = u.begin(wrapper, removed)
	properties, ok := lookup(outer, "properties").Table()
	if !ok || lookup(outer, "exchange_name").IsZero() || outer.Valid() != nil {
		return outer, false
	}

	var flags uint16
	for _, name := range wire.PropertyNames() {
		v := lookup(properties, name)
		if name == "headers" && !v.IsZero() {
			u.appendHeaders(v)
		} else if !u.appendProperty(wire.FormOf(name), v) {
			continue
		}
		flags |= wire.FlagOf(name)
	}
	binary.BigEndian.PutUint16(u.payload[wire.ContentHeaderFixed-2:], flags)
	return outer, true
}

// appendProperty reports whether v is a value for a property of this form.
func (u *Unwrapper) appendProperty(form wire.Form, v fieldtable.Value) bool {
	text, isText := v.Text()
	n, isNumber := v.Uint64()
	if signed, ok := v.Int64(); ok && signed < 0 { // the firehose cuts a timestamp to a signed 32-bit integer
		n, isNumber = uint64(uint32(signed)), true // #nosec G115 -- the same 32 bits
	}
	if stamp, ok := v.Timestamp(); ok {
		n, isNumber = uint64(stamp.Value), true // #nosec G115 -- the same 64 bits
	}
	start := len(u.payload)
	switch {
	case form == wire.FormShortStr && isText && len(text) <= 255:
		u.payload = append(u.payload, byte(len(text))) // #nosec G115 -- checked above
		u.copy(v.End()-len(text), v.End())
		return true
	case form == wire.FormOctet && isNumber:
		u.payload = append(u.payload, byte(n)) // #nosec G115 -- it was a byte
	case form == wire.FormTimestamp && isNumber:
		u.payload = binary.BigEndian.AppendUint64(u.payload, n)
	default:
		return false
	}
	if at := u.table + v.End() - 1; slices.ContainsFunc(u.removed, func(s Span) bool { return s.From <= at && at < s.To }) {
		u.mapped = append(u.mapped, Span{start, len(u.payload)})
	}
	return true
}

func (u *Unwrapper) appendHeaders(headers fieldtable.Value) {
	table := u.beginLength()
	own, ok := headers.Table()
	for scan := own.Scan(); ok && scan.Next(); u.fields++ {
		f := scan.Field()
		u.copy(f.Offset, f.End)
	}
	u.endLength(table)
}

// beginLength appends the length of a table or an array, which endLength fills in.
func (u *Unwrapper) beginLength() (at int) {
	u.payload = append(u.payload, 0, 0, 0, 0)
	return len(u.payload) - 4
}

func (u *Unwrapper) endLength(at int) {
	binary.BigEndian.PutUint32(u.payload[at:], uint32(len(u.payload)-at-4)) // #nosec G115 -- within maxRecord
}

// copy appends a part of the wrapper's header table, and carries over what redaction removed of it.
func (u *Unwrapper) copy(from, to int) {
	from, to = u.table+from, u.table+to
	shift := len(u.payload) - from
	for _, s := range u.removed {
		if s.From < to && from < s.To {
			u.mapped = append(u.mapped, Span{max(s.From, from) + shift, min(s.To, to) + shift})
		}
	}
	u.payload = append(u.payload, u.wrapper[from:to]...)
}

// readTraced gives a wrapper in progress the header schema that filters will see.
func (w *Writer) readTraced() {
	if _, ok := w.unwrapper.rebuild(w.rec[w.header:w.body], nil); ok {
		w.rec[recFlags] |= recordTraced
		w.wrapperFields = w.shape.fields
		w.read(w.unwrapper.payload)
	}
}

// mayMixTrace reports whether a stored header schema may be that of a wrapper from an older release, which listed the
// trace's fields after the application's headers. Nothing tells the two apart, so such messages have to be read.
func mayMixTrace(key string) bool {
	var hasExchange, hasProperties bool
	for name, _, rest, ok := cutShapeKey(key); ok; name, _, rest, ok = cutShapeKey(rest) {
		hasExchange = hasExchange || name == "exchange_name"
		hasProperties = hasProperties || name == "properties"
	}
	return hasExchange && hasProperties
}

// mayHaveTraceValues reports whether the shelf's column may be from such a release too, and so have the trace's user
// for a message without a header of that name.
func (s *segment) mayHaveTraceValues(column ColumnName) bool {
	hasUnshaped := len(s.counts) > 0 && s.counts[0].ID == Unshaped
	return s.away != nil && hasUnshaped && slices.Contains(TraceFields(), column.Name)
}
