package archive

import (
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

// LoggedMark is the field among a wrapper's nested properties that says that the wrapper was rebuilt from a line of
// the tracing plugin's log. Exports store it.
const LoggedMark = "headerglass_logged"

// TraceFields are the headers of a wrapper of a publication, those first that say more than the message itself.
func TraceFields() []string {
	return []string{"routed_queues", "user", "connection", "channel", "node", "vhost", "exchange_name", "routing_keys", "properties"}
}

// TraceFieldTag returns the type that RabbitMQ gives one of the TraceFields.
func TraceFieldTag(name string) byte {
	switch name {
	case "channel":
		return 'I'
	case "routed_queues", "routing_keys":
		return 'A'
	case "properties":
		return 'F'
	}
	return 'S'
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

// Unwrapped returns the message that a wrapper of the firehose contains, and any other message as it is.
func (m Message) Unwrapped() Message {
	if !m.Traced() {
		return m
	}
	var u Unwrapper
	return u.unwrap(&m, false)
}

// TimestampCut reports whether m's timestamp property tells no time, because it came through the firehose. That keeps
// only the low 32 bits, so seconds survive, but milliseconds become any second from 1970 to 2106. Nothing records
// which it was. The value therefore counts as seconds only if that is shortly before the trace was received.
func (m *Message) TimestampCut() bool {
	if m.rec == nil || (!m.unwrapped && !IsTraceTag(m.ConsumerTag())) {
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

// Searchable is m.Unwrapped with the wrapper's headers after the original's, so that filters find both.
// m must be Traced. The result is valid until the next call.
func (u *Unwrapper) Searchable(m *Message) Message { return u.unwrap(m, true) }

func (u *Unwrapper) unwrap(m *Message, withWrapper bool) Message {
	outer, ok := u.rebuild(m.part(partHeader), m.Removed(), withWrapper)
	if !ok {
		return *m
	}
	exchange, key := tracedAddress(outer)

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
	for _, part := range [...][]byte{m.ConsumerTag(), exchange, key, u.payload, m.Body()} {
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
	outer, ok := u.rebuild(d.Header, nil, false)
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

// rebuild sets u.payload to the original's content header, and returns the wrapper's headers. ok is false
// if wrapper is not one.
func (u *Unwrapper) rebuild(wrapper []byte, removed []Span, withWrapper bool) (outer fieldtable.Table, ok bool) {
	h := wire.ViewContentHeader(wrapper)
	encoded, _ := h.HeaderTable()
	outer = fieldtable.View(encoded, fieldtable.Lenient())
	properties, ok := lookup(outer, "properties").Table()
	if !ok || lookup(outer, "exchange_name").IsZero() || outer.Valid() != nil {
		return outer, false
	}
	u.wrapper = wrapper
	u.table = h.HeaderTableOffset()
	u.removed = removed
	u.payload = append(u.payload[:0], wrapper[:wire.ContentHeaderFixed]...)
	u.mapped = u.mapped[:0]
	u.fields = 0
	var flags uint16
	for _, name := range wire.PropertyNames() {
		v := lookup(properties, name)
		if name == "headers" && (withWrapper || !v.IsZero()) {
			u.appendHeaders(v, outer, withWrapper)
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

func (u *Unwrapper) appendHeaders(headers fieldtable.Value, outer fieldtable.Table, withWrapper bool) {
	start := len(u.payload)
	u.payload = append(u.payload, 0, 0, 0, 0)
	own, ok := headers.Table()
	for scan := own.Scan(); ok && scan.Next(); u.fields++ {
		f := scan.Field()
		u.copy(f.Offset, f.End)
	}
	for scan := outer.Scan(); withWrapper && scan.Next(); {
		if f := scan.Field(); !ok || lookup(own, string(f.Name)).IsZero() {
			u.copy(f.Offset, f.End)
		}
	}
	binary.BigEndian.PutUint32(u.payload[start:], uint32(len(u.payload)-start-4)) // #nosec G115 -- within maxRecord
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
	if _, ok := w.unwrapper.rebuild(w.rec[w.header:w.body], nil, true); ok {
		w.rec[recFlags] |= recordTraced
		w.wrapperFields = w.shape.fields
		w.read(w.unwrapper.payload)
	}
}
