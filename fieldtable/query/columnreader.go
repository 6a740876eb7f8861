package query

import (
	"encoding/binary"
	"math"
	"runtime"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// columnReader builds the columns of one operand, and reads the values in them. It belongs to one
// goroutine.
type columnReader struct {
	*Matcher
	snapshot  archive.Snapshot
	columns   archive.Columns
	name      archive.ColumnName
	condition *condition
	builder   archive.ColumnBuilder
	asked     bool
	outlines  bool // see newOutlineReader

	entry []byte
	datum datum
	value fieldtable.Value
}

// A value in a column is what a condition compares, so that types stay exact: entryHeader and the
// value as on the wire, or the class of a fact and its octets.
const (
	entryHeader  byte = iota
	entryText         // octets
	entryInt          // 8 octets, big-endian, as in all that follow
	entryUint         // 8 octets
	entryTime         // the scale, 8 octets
	entryBool         // 1 octet
	entryNumber       // the digits of a JSON number
	entryOutline      // JSON; see outlineOf
)

// maxColumnValue bounds a value in a column, in octets. Messages with a longer one are read.
const maxColumnValue = 256

// columnable reports whether c names one value that columns are kept of. There is none of what is
// another number in each message or changes, nor of bodies, which are large.
func columnable(c *condition) bool {
	for _, s := range c.path.steps {
		if s.index == each {
			return false
		}
	}
	if c.body != nil {
		return c.body.columnable()
	}
	if c.prop != nil {
		switch c.prop.name {
		case "received", "seq", "delivery_tag", "left", "skipped", "no_time", "time", "failure.time", "failure.stack":
			return false
		}
		return c.prop.kind != propertyPresence
	}
	return c.also == nil || columnable(c.also)
}

// columnReader returns one for the operand of c, which must be columnable.
func (r *PageRequest) columnReader(s archive.Snapshot, of archive.Columns, c *condition) *columnReader {
	alone, keys := c.alone()
	q := &Filter{root: alone, keys: keys}
	cr := &columnReader{Matcher: r.matcher(q), snapshot: s, columns: of, condition: alone}
	cr.name = archive.ColumnName{Name: c.operand(), Dialect: cr.dialect}
	cr.builder.Key = func(dst, value []byte) ([]byte, bool) { return cr.load(value).appendKey(dst) }
	if cr.readsFailures() {
		cr.builder.Entries = math.MaxInt // a text with an id in it is still worth a dictionary
	}
	return cr
}

func (r *columnReader) readsFailures() bool {
	return r.condition.prop != nil && r.condition.prop.derived()
}

// alone is the condition that the operand has a value, with keys of its own.
func (c condition) alone() (*condition, []string) {
	a := c.with(visitor{func(*Scratch, *datum) bool { return false }})
	a.negate = false
	var keys []string
	for of := a; of != nil; of = of.also {
		if of.prop == nil {
			of.slot = len(keys)
			keys = append(keys, of.path.name)
		}
		of.negate = false
	}
	return a, keys
}

// of returns the column of a segment, nil where there is none.
func (r *columnReader) of(g archive.Segment) *archive.Column {
	r.asked = true
	return r.columns.Of(g, r.name, &r.builder, func(b *archive.ColumnBuilder) { r.build(g, b) })
}

// stored returns the column of a segment if it need not be built.
func (r *columnReader) stored(g archive.Segment) *archive.Column { return r.columns.Stored(g, r.name) }

// lack reports whether no message of a segment has one of some keys, without the column.
func (r *columnReader) lack(g archive.Segment, keys [][]byte) bool {
	if !r.columns.Lack(g, r.name, keys) {
		return false
	}
	r.asked = true
	return true
}

func (r *columnReader) build(g archive.Segment, b *archive.ColumnBuilder) {
	if r.buildOrigin(g, b) {
		return
	}
	defer r.Rest()
	g = g.Here()
	t := stretch{segment: g, hi: g.Len()}
	warms := r.warms(r.snapshot, &t)
	fact := r.condition.prop != nil
	s := &r.scratch
	read, d := 0, new(decision)
	for i := range g.Len() {
		if warms && i%archive.WarmMessages == 0 && fact {
			r.warmed += g.Warm(i, t.hi, func(uint16) (int, bool) { return archive.TableEnd, true })
		} else if warms && i%archive.WarmMessages == 0 {
			r.warm(r.snapshot, &t, i, t.hi)
		}
		if !fact { // of which shapes say nothing
			d = r.shape(r.snapshot, g.ShapeAt(i))
		}
		if d.decided {
			b.None()
			continue
		}
		g.Load(i, &s.message)
		r.add(d, b)
		if read++; read%betweenPauses == 0 {
			runtime.Gosched()
		}
	}
}

// betweenPauses is how many messages are added to a column before others get their turn; they take
// some 50 µs.
const betweenPauses = 512

// buildOrigin builds the column of $source or $queue, for which no message is needed. It reports
// whether the operand is one of them.
func (r *columnReader) buildOrigin(g archive.Segment, b *archive.ColumnBuilder) bool {
	if r.condition.prop == nil {
		return false
	}
	name := r.condition.prop.name
	if _, ok := originText(g.Origin(), 0, name); !ok {
		return false
	}
	for i := range g.Len() {
		text, _ := originText(g.Origin(), seqAt(g, i), name)
		if text == "" {
			b.None()
			continue
		}
		r.entry = append(append(r.entry[:0], entryText), text...)
		b.Value(r.entry)
	}
	return true
}

// add adds what the message in the scratch memory has, whose shape leaves that open.
func (r *columnReader) add(d *decision, b *archive.ColumnBuilder) {
	if r.addPlaced(d, b) {
		return
	}
	s := &r.scratch
	s.start(r.dialect, nil, r.filter.keys)
	s.shape, s.places = d.shape, d.places
	r.addValue(r.condition.lookup(s, &s.datum), &s.datum, b)
}

// addProperty adds the message that s has begun to the column of a property.
func (r *columnReader) addProperty(s *Scratch) {
	r.addValue(r.condition.prop.load(s, &s.datum), &s.datum, &r.builder)
}

func (r *columnReader) addValue(there presence, d *datum, b *archive.ColumnBuilder) {
	switch there {
	case absent:
		b.None()
	case unreadable:
		b.Hidden()
	default:
		if r.outlines {
			if outline := r.scratch.outlineOf(d); outline != "" {
				r.entry = append(append(r.entry[:0], entryOutline), outline...)
				b.Value(r.entry)
				return
			}
		}
		var ok bool
		if r.entry, ok = d.appendEntry(r.entry[:0]); ok {
			b.Value(r.entry)
		} else {
			b.Unread()
		}
	}
}

// addPlaced is add of a header at the top level whose place is known, which is the most frequent
// case by far: its octets are all that is needed. It reports whether this is one. Nothing was
// removed from a message that has places.
func (r *columnReader) addPlaced(d *decision, b *archive.ColumnBuilder) bool {
	if len(d.places) != 1 || len(r.condition.path.steps) > 0 {
		return false
	}
	table, at, ok := r.scratch.message.Place(d.places[0])
	v := &r.scratch.inner
	if !ok || !v.Seek(table, r.dialect, at) {
		return false
	}
	r.scratch.bytesRead += int64(v.End() - at)
	if r.entry, ok = appendHeaderEntry(r.entry[:0], v); ok {
		b.Value(r.entry)
	} else {
		b.Unread()
	}
	return true
}

// appendHeaderEntry is appendEntry of a header's value.
func appendHeaderEntry(dst []byte, v *fieldtable.Value) (_ []byte, ok bool) {
	switch v.Kind() {
	case fieldtable.KindTable, fieldtable.KindArray, fieldtable.KindInvalid:
		return dst, false
	}
	encoded := v.Encoded()
	if len(encoded) > maxColumnValue {
		return dst, false
	}
	return append(append(dst, entryHeader), encoded...), true
}

// appendEntry writes d as a column has it. ok is false for what no column holds: what was removed,
// tables and arrays, and what is long.
func (d *datum) appendEntry(dst []byte) (_ []byte, ok bool) {
	if d.removed {
		return dst, false
	}
	if d.value != nil {
		return appendHeaderEntry(dst, d.value)
	}
	be := binary.BigEndian
	switch d.class {
	case classText:
		return append(append(dst, entryText), d.bytes...), len(d.bytes) <= maxColumnValue
	case classNumber:
		return append(append(dst, entryNumber), d.bytes...), len(d.bytes) <= maxColumnValue
	case classInt:
		return be.AppendUint64(append(dst, entryInt), uint64(d.int)), true
	case classUint:
		return be.AppendUint64(append(dst, entryUint), d.uint), true
	case classTime:
		return be.AppendUint64(append(dst, entryTime, byte(d.scale)), uint64(d.int)), true
	case classBool:
		if d.bool {
			return append(dst, entryBool, 1), true
		}
		return append(dst, entryBool, 0), true
	}
	return dst, false
}

// load reads a value of the column. The result is valid until the next call.
func (r *columnReader) load(entry []byte) *datum {
	d, be, rest := &r.datum, binary.BigEndian, entry[1:]
	if entry[0] == entryHeader {
		r.value.Seek(rest, r.dialect, 0)
		d.setValue(&r.value)
		return d
	}
	*d = datum{}
	switch entry[0] {
	case entryText:
		d.class, d.bytes = classText, rest
	case entryNumber:
		d.class, d.bytes = classNumber, rest
	case entryInt:
		d.class, d.int = classInt, int64(be.Uint64(rest))
	case entryUint:
		d.class, d.uint = classUint, be.Uint64(rest)
	case entryTime:
		d.class, d.scale, d.int = classTime, int(rest[0]), int64(be.Uint64(rest[1:]))
	case entryBool:
		d.class, d.bool = classBool, rest[0] == 1
	case entryOutline:
		d.setOutline(rest)
	}
	return d
}
