package archive

import (
	"encoding/binary"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/repeats"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Writer appends messages: Begin, any number of Body, then Commit or Abort. Until Commit no reader
// sees anything of a message.
type Writer struct {
	a     *Archive
	table *shapeTable // the same as in a.state
	seg   *segment    // the last one there
	at    uint32      // where in seg the next record begins

	// What the archive's share of its pool allows, in octets, as it was when the segment was begun:
	// the next segment, and one message with its slot.
	segmentBytes int
	messageBytes int64

	shapes  interner
	counter shapeCounter
	blanker *blanker // nil: nothing is redacted
	spans   []byte   // scratch, what it removed from the message in progress

	held        heldMessage
	losesHeader bool // the message in progress has a wrapper in a header that is redacted whole

	// The message in progress. rec is the record so far: in seg from at on, or, when it will not
	// fit any ordinary segment, in memory of its own that grows with what arrives, and becomes a
	// segment if it need not grow.
	open     bool
	apart    bool
	rec      []byte
	header   int // where in rec the content header payload begins
	body     int // where in rec the body begins
	bodyRoom int // octets of the body that may still be kept
	received int64
	shape    shapeKey
	rest     *rest // nil unless more of the body is kept than rec takes

	// If it is a wrapper of the firehose, shape is that of unwrapper.payload.
	unwrapper     Unwrapper
	wrapperFields int
}

// maxRecord keeps lengths and offsets well within 32 bits.
const maxRecord = 1 << 30

// bodyAhead bounds the memory taken for a body apart before it has arrived, in octets.
const bodyAhead = 64 << 10

// hugeHeader is the size from which a content header is worth a garbage collection, in octets.
const hugeHeader = 4 << 20

// begin makes the writer of a new archive, and a first segment that has no memory until a message
// comes.
func (a *Archive) begin() {
	b := newBlanker(a.cfg.Redact, a.cfg.Dialect, fieldtable.Dialects())
	a.writer = Writer{a: a, shapes: newInterner(a.cfg), blanker: b}
	w := &a.writer
	w.table = &shapeTable{slots: make([]atomic.Pointer[Shape], 1)}
	w.seg = newSegment(1, nil, &a.cfg.Origin)
	a.publish([]*segment{w.seg}, w.table, 0)
	a.pool.add(a)
	w.measure()
}

// measure reads what the archive's share allows.
func (w *Writer) measure() {
	w.a.pool.mu.Lock()
	defer w.a.pool.mu.Unlock()
	w.allow(w.a.pool.part())
}

// allow sets what a share of so many octets allows.
func (w *Writer) allow(part int64) {
	w.segmentBytes = w.a.cfg.SegmentBytes
	if w.segmentBytes <= 0 {
		w.segmentBytes = int(min(max(part/64, minSegment), maxSegment))
	}
	w.segmentBytes = int(min(int64(w.segmentBytes), part/8))
	w.shapes.maxBytes = part / shapeShare
	w.messageBytes = part - w.shapes.maxBytes - part/columnShare
	if w.a.cfg.Shelf != nil {
		w.messageBytes -= part / fetchShare
	}
}

// publish replaces the state. What it brings must be published before a message that needs it is
// committed.
func (a *Archive) publish(segments []*segment, shapes *shapeTable, shapeBytes int64) {
	st := &state{segments: segments, shapes: shapes, bytes: shapeBytes, shapeBytes: shapeBytes}
	for _, s := range segments {
		st.bytes += s.bytes()
	}
	a.state.Store(st)
}

func (w *Writer) publishShapes(table *shapeTable) {
	w.a.mu.Lock()
	defer w.a.mu.Unlock()
	w.table = table
	w.a.publish(w.a.state.Load().segments, table, w.shapes.bytes)
}

// Begin starts a message. One that was begun before and not committed is forgotten. d and its
// slices are not kept.
func (w *Writer) Begin(d *wire.Delivery, received time.Time) { w.BeginRedacted(d, received, nil) }

// BeginRedacted is Begin for a message that was redacted before: removed are the octets of its
// content header that are not those which arrived. What Config.Redact removes now is added to them.
// If [BodySpan] is among them, the body was removed, and if [BodyValuesSpan] is, values in it.
func (w *Writer) BeginRedacted(d *wire.Delivery, received time.Time, removed []Span) {
	w.Abort()
	if w.holdsBack(d, removed) {
		w.held.begin(d, received, removed)
		return
	}
	w.begin(d, received, removed, nil)
}

func (w *Writer) begin(d *wire.Delivery, received time.Time, removed []Span, ofBody []repeats.Secret) {
	if len(w.seg.buf) == 0 { // the first message; archives may have come to the pool meanwhile
		w.measure()
	}
	consumerTag, exchange, key, header := short(d.ConsumerTag), short(d.Exchange), short(d.RoutingKey), d.Header

	limit := int(min(w.messageBytes-slotBytes, maxRecord))
	fixed := recFixed + len(consumerTag) + len(exchange) + len(key)
	room := limit - fixed
	if w.blanker != nil || len(removed) > 0 {
		room = (room - 4 - len(bodyValuesMark)) / 2 // spans take no more than the header
	}
	cut := len(header) > room
	if cut {
		fixed += 4
		header = header[:room-4]
	}
	redacted := w.redact(header, removed, ofBody)
	if redacted {
		fixed += 4 + len(w.spans)
	}
	fixed += len(header)
	placed, table, tableSize := false, 0, 0
	traced := !cut && string(exchange) == TraceExchange
	if !redacted {
		table, tableSize = w.read(header)
		places := placesSize(w.shape.fields)
		if placed = !traced && w.shape.fields > 0 && !w.shape.large && fixed+places <= min(maxPlace, limit); placed {
			fixed += places
			table += fixed - len(header)
		}
	}
	w.bodyRoom = int(min(d.BodySize, uint64(w.a.cfg.BodyLimit), uint64(limit-fixed)))
	withoutBody := d.BodySize > 0 && (w.a.RedactsBodies() || slices.Contains(removed, BodySpan()))
	if withoutBody {
		w.bodyRoom = 0
	}

	size := fixed + w.bodyRoom
	w.open, w.apart = true, size+slotBytes > w.segmentBytes
	if w.apart {
		if len(header) > hugeHeader {
			w.freeAhead(fixed)
		}
		w.rec = make([]byte, recFixed, fixed+min(w.bodyRoom, bodyAhead)+slotBytes)
	} else {
		if size+slotBytes > w.room() {
			w.nextSegment(make([]byte, w.segmentBytes))
		}
		at := int(w.at)
		w.rec = w.seg.buf[at : at+recFixed : at+size]
	}
	if d.BodySize > uint64(w.bodyRoom) && !withoutBody {
		w.beginRest(d.BodySize)
	}

	w.received = received.UnixNano()
	le := binary.LittleEndian
	le.PutUint64(w.rec[recReceived:], uint64(w.received))
	le.PutUint64(w.rec[recDeliveryTag:], d.DeliveryTag)
	le.PutUint64(w.rec[recBodySize:], d.BodySize)
	le.PutUint32(w.rec[recHeaderKept:], uint32(len(header)))
	w.rec[recFlags] = byte(d.Method) << recordMethodAt & recordMethod
	if d.Redelivered {
		w.rec[recFlags] |= recordRedelivered
	}
	if withoutBody {
		w.rec[recFlags] |= recordBodyRedacted
	}
	w.rec[recNames], w.rec[recNames+1], w.rec[recNames+2] = byte(len(consumerTag)), byte(len(exchange)), byte(len(key))
	if placed {
		w.rec[recFlags] |= recordPlaced
		w.rec = appendPlaces(w.rec, table, tableSize, w.shape.tags)
	}
	if cut {
		w.rec[recFlags] |= recordHeaderCut
		w.rec = le.AppendUint32(w.rec, uint32(len(d.Header)))
	}
	if redacted {
		w.rec[recFlags] |= recordRedacted
		w.rec = le.AppendUint32(w.rec, uint32(len(w.spans)))
		w.rec = append(w.rec, w.spans...)
	}
	w.rec = append(w.rec, consumerTag...)
	w.rec = append(w.rec, exchange...)
	w.rec = append(w.rec, key...)
	w.header = len(w.rec)
	w.rec = append(w.rec, header...)
	w.body = len(w.rec)
	if redacted {
		if w.blanker != nil {
			w.blanker.apply(w.rec[w.header:w.body])
		}
		w.read(w.rec[w.header:w.body])
	}
	if traced {
		w.readTraced()
	}
}

// redact finds what must be removed from a content header payload, adds what was removed before,
// and reports whether there is anything.
func (w *Writer) redact(header []byte, before []Span, ofBody []repeats.Secret) bool {
	if w.blanker == nil && len(before) == 0 {
		return false
	}
	var removed []Span
	if w.blanker != nil {
		w.blanker.find(header, ofBody)
		removed = w.blanker.removed
		w.losesHeader = w.blanker.uneditable
	}
	if len(before) > 0 {
		removed = unite(removed, before, len(header))
	}
	if cap(w.spans) > keepScratch {
		w.spans = nil
	}
	w.spans = appendSpans(w.spans[:0], removed)
	if len(w.spans) > len(header) { // nothing that redacting removes looks like this
		w.spans = appendSpans(w.spans[:0], []Span{{removed[0].From, removed[len(removed)-1].To}})
	}
	if slices.Contains(before, BodyValuesSpan()) {
		w.spans = slices.Insert(w.spans, 0, []byte(bodyValuesMark)...)
	}
	return len(w.spans) > 0
}

// Body adds the next octets of the body. What goes past the size that the content header declared is
// left out. So is what goes past Config.BodyLimit, unless Config.WholeBodyLimit keeps it.
func (w *Writer) Body(chunk []byte) {
	if w.held.active {
		w.hold(chunk)
		return
	}
	if w.rest != nil && len(chunk) > w.bodyRoom {
		w.addToRest(chunk[w.bodyRoom:])
	}
	if !w.open || w.bodyRoom == 0 {
		return
	}
	chunk = chunk[:min(len(chunk), w.bodyRoom)]
	w.bodyRoom -= len(chunk)
	if size := len(w.rec) + len(chunk) + slotBytes; w.apart && w.bodyRoom == 0 && cap(w.rec) < size {
		w.rec = append(make([]byte, 0, size), w.rec...) // exactly a segment, so Commit need not copy a large body again
	}
	w.rec = append(w.rec, chunk...)
}

// Commit makes the message visible and returns its number; 0 when none was begun.
func (w *Writer) Commit() (seq uint64) {
	if w.held.active {
		w.release()
	}
	if !w.open {
		return 0
	}
	if w.apart {
		buf, size := w.rec, len(w.rec)+slotBytes
		if cap(buf) != size { // else what is behind the record has never been written
			buf = make([]byte, size)
			copy(buf, w.rec)
		}
		w.nextSegment(buf[:size])
		w.rec = w.rec[:len(w.rec):len(w.rec)]
	}
	payload, fields := w.rec[w.header:w.body], w.shape.fields
	if w.rec[recFlags]&recordTraced != 0 {
		payload, fields = w.unwrapper.payload, w.wrapperFields
	}
	shape, duplicates := w.intern(&w.shape, payload)
	w.shapes.use(shape)

	seg, n := w.seg, w.seg.n.Load()
	w.at += uint32(len(w.rec))
	slot := seg.slot(n)
	binary.LittleEndian.PutUint32(slot[slotEnd:], w.at)
	binary.LittleEndian.PutUint32(slot[slotMarks:], uint32(packMarks(fields, w.shape.damaged, duplicates)))
	binary.LittleEndian.PutUint16(slot[slotShape:], shape)
	if w.received < seg.oldest.Load() {
		seg.oldest.Store(w.received)
	}
	if w.received > seg.newest.Load() {
		seg.newest.Store(w.received)
	}
	if w.rest != nil {
		w.endRest(seg.base + uint64(n))
	}
	seg.n.Store(n + 1)

	w.Abort()
	w.a.arrivals.add(w.received)
	w.a.bell.ring()
	return seg.base + uint64(n)
}

// read works out what the header table in a content header payload says about itself. It returns
// where the table begins and how many octets it has.
func (w *Writer) read(payload []byte) (at, size int) {
	header := wire.ViewContentHeader(payload)
	k := &w.shape
	table, at, sound := header.Survey()
	if at >= 0 {
		k.read(table, w.a.cfg.Dialect, w.shapes.maxBytes)
		size = len(table)
	} else {
		at = 0
		k.reset()
		k.key = append(k.key, 0)
		if header.Flags()&wire.FlagHeaders != 0 {
			k.key[0] = keyDamaged
		}
	}
	if !sound {
		k.damaged = true
		k.key[len(k.key)-1] |= keyHeaderDamaged
	}
	return at, size
}

// Abort forgets the message begun.
func (w *Writer) Abort() {
	if w.rest != nil {
		w.endRest(0)
	}
	if w.held.active {
		w.held.end()
	}
	w.open, w.rec = false, nil
	w.losesHeader = false
}

// room is how many octets are free between the records and the slots.
func (w *Writer) room() int {
	return len(w.seg.buf) - int(w.seg.n.Load())*slotBytes - int(w.at)
}

// Seal seals the last segment now, for what wants it sooner than memory asks for.
func (w *Writer) Seal() {
	if w.seg.n.Load() > 0 {
		w.nextSegment(make([]byte, w.segmentBytes))
	}
}

// freeAhead evicts what a record of this size will displace, and collects it before the record is
// allocated. Otherwise the process would hold the size three times: in the caller's buffer, in the
// record, and in the old segments.
func (w *Writer) freeAhead(size int) {
	before := w.a.EvictedBytes()
	w.nextSegmentOf(nil, size)
	if w.a.EvictedBytes() > before {
		runtime.GC()
	}
}

func (w *Writer) nextSegment(buf []byte) { w.nextSegmentOf(buf, len(buf)) }

// nextSegmentOf seals the last segment and begins a new one in buf. Where the pool is short of
// memory, archives that hold more let go of as much as size needs, else this one. A last segment
// without messages is replaced.
func (w *Writer) nextSegmentOf(buf []byte, size int) {
	p := w.a.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	w.a.mu.Lock()
	defer w.a.mu.Unlock()
	w.a.crowded = w.shapes.crowded()
	segments, n := w.a.state.Load().segments, w.seg.n.Load()
	if n > 0 {
		w.seg.counts = w.counter.count(w.seg, n)
		for i := range n {
			if w.seg.marks(i)&markDamaged != 0 {
				w.seg.damaged++
			}
		}
	} else {
		segments = segments[:len(segments)-1]
	}
	own := int64(size) + max(w.shapes.bytes, p.part()/shapeShare)
	for _, s := range segments {
		own += s.bytes()
	}
	over := own + p.others(w.a) - p.segmentBytes()
	p.fitRests(-over)
	next := newSegment(w.seg.base+uint64(n), buf, &w.a.cfg.Origin)
	list := make([]*segment, 0, len(segments)+1)
	overdrawn := false
	for i, s := range segments {
		if over > 0 && s.away == nil {
			over -= p.take(w.a, own, over)
		}
		switch {
		case over <= 0 || s.away != nil:
		case w.a.cfg.Shelf != nil && !s.shelved.Load() && len(segments)-i <= MaxUnshelved:
			overdrawn = true
		default:
			had := s.bytes()
			if s = w.a.evict(s); s != nil {
				had -= s.bytes()
			}
			over, own = over-had, own-had
		}
		if s != nil {
			list = append(list, s)
		}
	}
	w.a.overdrawn.Store(overdrawn)
	if over > 0 && !overdrawn { // nothing of its own is left
		p.take(w.a, 0, over)
	}
	list = append(list, next)
	w.seg, w.at = next, 0
	w.shapes.release(w.a.released)
	w.a.released = nil
	w.allow(p.part())
	w.a.publish(list, w.table, w.shapes.bytes)
}

// evict accounts for a segment that leaves memory, and returns what is left of it: nothing unless
// the shelf has it. Its memory is free when no reader refers to it any more. The caller holds mu.
func (a *Archive) evict(s *segment) (left *segment) {
	a.evicted.Add(int64(len(s.buf)))
	pinned := a.pinned
	pinned.Add(int64(len(s.buf)))
	runtime.AddCleanup(&s.buf[0], func(n int64) { pinned.Add(-n) }, int64(len(s.buf)))
	if !s.shelved.Load() {
		a.released = append(a.released, s.counts...)
		a.columns.drop(s, s.n.Load())
		return nil
	}
	left = s.withoutMemory(a)
	if a.crowded {
		a.released = append(a.released, s.counts...)
		left.counts, left.away.unshaped = []ShapeCount{{Unshaped, s.n.Load()}}, true
	}
	return left
}

// short cuts b at what a short string can hold.
func short(b []byte) []byte { return b[:min(len(b), 255)] }
