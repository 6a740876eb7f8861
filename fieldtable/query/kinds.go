package query

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// The properties that tell kinds of messages apart, beside the layout of their headers.
const (
	KindAppID = iota
	KindUserID
	KindExchange
	KindType
	kindProperties
)

// KindOperands are these properties as a filter names them, by KindAppID and the others.
func KindOperands() [kindProperties]string {
	return [...]string{"$app_id", "$user_id", "$exchange", "$type"}
}

// KindValue is a property of all messages of a kind. A long one is cut, as in a [FacetValue].
type KindValue struct {
	Text string
	Cut  bool
	Set  bool // false: they do not have it
}

// Filter writes the condition that an operand has this value, or has none; "" where the value is
// too long to be written out.
func (v KindValue) Filter(operand string) string {
	if !v.Set {
		return operand + " IS NULL"
	}
	return FacetValue{Text: v.Text, Cut: v.Cut}.Filter(operand)
}

// Kind is the messages that have the same publisher, exchange, type and layout of headers.
type Kind struct {
	Values [kindProperties]KindValue // by KindAppID and the others
	// Shape is the names and types of the headers in their order; nil: of these messages it is not
	// kept, since it is large or there were too many.
	Shape          *archive.Shape
	Count, Damaged uint64
	// First and Last are when the oldest and the newest were received, to the second; Newest is the
	// sequence number of the newest. On another clock they are zero if no message has a time on it.
	First, Last time.Time
	Newest      uint64
	// Bars are the messages over the time of receipt, as the request asked for them.
	Bars []uint32
	// Part is the index of the part that has the newest message. Second counts those of Count that are of the
	// second side, see [Parts.Kinds].
	Part   int
	Second uint64
}

// Kinds is the kinds of the messages that match, by falling count.
type Kinds struct {
	Kinds   []Kind
	Matched uint64
	// Second counts those of Matched that are of the second side.
	Second uint64
	// Other counts messages of rare kinds that are not listed because there were too many kinds.
	Other    uint64
	Complete bool
	Explain
}

// maxKinds is how many kinds are listed.
const maxKinds = 4096

// Kinds groups the messages of two sides by kind. The second side may be empty; its parts are numbered after
// those of p. The times of a kind are those in the operand clock, or of receipt if clock is nil.
func (p Parts) Kinds(ctx context.Context, second Parts, clock *Operand, axis Axis) (Kinds, error) {
	var k Kinds
	both := slices.Concat(p, second)
	axis.Width, axis.Bars = max(axis.Width, time.Second), max(axis.Bars, 0)
	found, err := tally[Kind, *kindCounter]{
		table: heavy.New(maxKinds, (*Kind).Add),
		newCollector: func(part int, table *heavy.Table[Kind], columns archive.Columns) *kindCounter {
			c := newKindCounter(&both[part].Request, both[part].Snapshot, columns)
			c.table, c.axis, c.part, c.second = table, axis, part, part >= len(p)
			c.request = &both[part].Request
			c.summary = kindsSection(clock)
			if clock != nil {
				c.clock = newClockReader(clock, &both[part].Request)
				c.seconds = c.request.eventSecondsReader(columns)
			}
			return c
		},
		done: func(c *kindCounter) {
			k.Matched += c.matched
			if c.second {
				k.Second += c.matched
			}
		},
	}.run(ctx, both)
	k.Other, k.Complete, k.Explain = unlisted(k.Matched, found.entries), err == nil, found.explain
	k.Kinds = slices.Grow(k.Kinds, len(found.entries))
	for _, e := range found.entries {
		k.Kinds = append(k.Kinds, e.Payload)
	}
	slices.SortStableFunc(k.Kinds, func(a, b Kind) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), a.First.Compare(b.First), cmp.Compare(a.Newest, b.Newest))
	})
	return k, err
}

// Add adds other messages of the kind.
func (k *Kind) Add(other *Kind) {
	k.Count += other.Count
	k.Second += other.Second
	if k.hasDamagedShape() {
		k.Shape = other.Shape
	}
	k.Damaged += other.Damaged
	if k.First.IsZero() || !other.First.IsZero() && other.First.Before(k.First) {
		k.First = other.First
	}
	k.seen(other.Last, other.Newest, other.Part)
	for i, n := range other.Bars[:min(len(k.Bars), len(other.Bars))] {
		k.Bars[i] += n
	}
}

// hasDamagedShape reports whether Shape is that of a message with a damaged property. It has the same layout as
// that of the intact messages, which is preferred, so that the order of arrival does not matter.
func (k *Kind) hasDamagedShape() bool { return k.Shape != nil && k.Shape.HeaderDamaged }

// seen takes a message for the newest if it is, in whatever order they are shown.
func (k *Kind) seen(received time.Time, seq uint64, part int) {
	if received.After(k.Last) || received.Equal(k.Last) && seq > k.Newest {
		k.Last, k.Newest, k.Part = received, seq, part
	}
}

// kindCounter is one worker's share.
type kindCounter struct {
	snapshot archive.Snapshot
	operands [kindProperties]operandReader
	columns  [kindProperties]*columnReader
	seconds  *secondsReader
	clock    *clockReader // nil: the time of receipt
	summary  string       // the index's section for that clock, or ""
	request  *PageRequest
	layouts  archive.LayoutReader
	index    indexReader
	axis     Axis
	part     int
	second   bool

	// The key of a kind is its name, which is its encoded values, followed by the digest of its layout. The
	// number of a shape would not do, because it differs between archives.
	table   *heavy.Table[Kind]
	digests map[uint16][digestSize]byte // by shape
	matched uint64

	key    []byte                           // scratch
	values [kindProperties][][]byte         // scratch: the encoded values, by code
	coded  map[codedKind]*heavy.Entry[Kind] // scratch, of one segment
}

func kindsSection(clock *Operand) string {
	switch {
	case clock == nil:
		return sectionKinds
	case clock.text == "$time":
		return sectionTimedKinds
	}
	return ""
}

// digestSize is enough of a SHA-256 that no two layouts share it.
const digestSize = 16

// codedKind is a kind as the columns of a segment tell it.
type codedKind struct {
	shape uint16
	codes [kindProperties]uint16
}

func newKindCounter(r *PageRequest, s archive.Snapshot, columns archive.Columns) *kindCounter {
	c := &kindCounter{
		snapshot: s, seconds: newSecondsReader(columns), index: r.index(columns),
		digests: map[uint16][digestSize]byte{}, coded: map[codedKind]*heavy.Entry[Kind]{},
	}
	for i, name := range KindOperands() {
		o, err := CompileOperand(name)
		if err != nil {
			panic(err) // a property's own name
		}
		c.columns[i] = r.columnReader(s, columns, &o.condition)
		c.operands[i] = newOperandReader(o, r, func(s *Scratch, d *datum) bool {
			c.key = appendKindValue(c.key, s, d)
			return false
		})
	}
	return c
}

// The first field of a value in a kind's name, which its text follows.
const (
	valueAbsent = iota
	valueWhole
	valueCut
)

// appendKindValue appends a value to a kind's name; d is nil if there is none. Summaries store this name.
func appendKindValue(dst []byte, s *Scratch, d *datum) []byte {
	if d == nil {
		return appendBytes(appendCount(dst, valueAbsent), "")
	}
	text := s.displayed(d)
	if len(text) > maxFacetText {
		return appendBytes(appendCount(dst, valueCut), text[:maxFacetText])
	}
	return appendBytes(appendCount(dst, valueWhole), text)
}

func (c *kindCounter) shape(uint16, uint64) bool { return false }

func (c *kindCounter) readsFailures() bool { return c.summary == sectionTimedKinds }

func (c *kindCounter) message(m archive.Message) {
	c.matched++
	shape, ok := m.ShapeID()
	if !ok {
		shape = archive.Unshaped
	}
	c.readName(m)
	if e := c.count(shape, 1); e != nil {
		at := m.Received()
		if c.request.omits(&m) {
			at = time.Time{}
		} else if c.clock != nil {
			at = c.clock.read(m)
		}
		c.add(&e.Payload, m.Seq(), at.Truncate(time.Second), m.Marks().Damaged)
	}
}

// readName sets c.key to the name of m's kind.
func (c *kindCounter) readName(m archive.Message) {
	c.key = c.key[:0]
	for i := range c.operands {
		if values, _ := c.operands[i].read(m); values == 0 {
			c.key = appendKindValue(c.key, nil, nil)
		}
	}
}

// count counts n messages of a shape whose name is in c.key. It returns nil if their kind is not kept.
func (c *kindCounter) count(shape uint16, n uint64) *heavy.Entry[Kind] {
	digest, ok := c.digests[shape]
	if !ok {
		if k := (Kind{Shape: c.snapshot.Shape(shape)}); k.Shape != nil {
			sum := sha256.Sum256([]byte(k.Layout()))
			digest = [digestSize]byte(sum[:])
		}
		c.digests[shape] = digest
	}
	c.key = append(c.key, digest[:]...)
	e := c.table.Add(c.key, n)
	if e != nil && e.Payload.hasDamagedShape() {
		e.Payload.Shape = c.snapshot.Shape(shape)
	}
	if e != nil && e.Payload.Bars == nil {
		e.Payload = Kind{Shape: c.snapshot.Shape(shape), Bars: make([]uint32, c.axis.Bars)}
		fields := keyFields(e.Key)
		for i := range e.Payload.Values {
			state := fields.count()
			e.Payload.Values[i] = KindValue{Set: state != valueAbsent, Cut: state == valueCut, Text: fields.text()}
		}
	}
	return e
}

// add adds one message to its kind.
func (c *kindCounter) add(k *Kind, seq uint64, received time.Time, damaged bool) {
	if damaged {
		k.Damaged++
	}
	c.addInstants(k, seq, &storedInstants{count: 1, first: received, last: received})
}

// addInstants adds messages that were received at these times.
func (c *kindCounter) addInstants(k *Kind, newest uint64, received *storedInstants) {
	if k.First.IsZero() || !received.first.IsZero() && received.first.Before(k.First) {
		k.First = received.first
	}
	k.Count += received.count
	if c.second {
		k.Second += received.count
	}
	k.seen(received.last, newest, c.part)
	addBars(k.Bars, received, c.axis)
}

// segment looks at a value once for all messages that have it.
func (c *kindCounter) segment(g archive.Segment, matches []int32) {
	omits := c.request.omitsSome(g)
	if !omits && len(matches) == g.Len() && c.addSummary(g) {
		return
	}
	if c.summary == "" { // there are columns of the clocks that have a summary
		showEach(c, g, matches)
		return
	}
	seconds := c.seconds.ofSome(g, len(matches))
	if seconds == nil || seconds.Keyed() {
		showEach(c, g, matches)
		return
	}
	var codes [kindProperties][]uint16
	for i, reader := range c.columns {
		column := reader.of(g)
		if column == nil || column.Keyed() {
			showEach(c, g, matches)
			return
		}
		codes[i] = column.Codes()
		c.values[i] = slices.Grow(c.values[i][:0], len(column.Counts()))[:len(column.Counts())]
		for code := range c.values[i] {
			var d *datum
			if code >= int(archive.FirstValue) {
				d = reader.load(column.Value(uint16(code))) // #nosec G115 -- a code
			}
			c.values[i][code] = appendKindValue(c.values[i][code][:0], &c.operands[i].scratch, d)
		}
	}
	clear(c.coded)
	received := seconds.Codes()
	column, layouts := c.layouts.Read(c.seconds.columns, g)
	layoutCodes := column.Codes()
	var unread []int32
	for _, i := range matches {
		layout := layouts[layoutCodes[i]]
		coded := codedKind{shape: layout.Shape}
		read := received[i] == archive.Unread || layout.Shape == archive.Unshaped
		for j := range codes {
			coded.codes[j] = codes[j][i]
			read = read || codes[j][i] == archive.Unread
		}
		if read {
			unread = append(unread, i)
			continue
		}
		c.matched++
		e := c.coded[coded]
		if e != nil {
			e.Count++
		} else {
			c.key = c.key[:0]
			for j, code := range coded.codes {
				c.key = append(c.key, c.values[j][code]...)
			}
			if e = c.count(coded.shape, 1); e == nil {
				continue
			}
			c.coded[coded] = e
		}
		seq, at := seqAt(g, int(i)), secondOf(seconds.Value(received[i]))
		if omits && g.Origin().NoTime(seq) {
			at = time.Time{}
		}
		c.add(&e.Payload, seq, at, layout.Damaged)
	}
	showEach(c, g, unread)
}

// Layout is the names and types of a shape as one text: equal for layouts that are equal, whatever
// archive they are of.
func (k *Kind) Layout() string {
	if k.Shape == nil {
		return ""
	}
	var b strings.Builder
	for _, f := range k.Shape.Fields {
		b.WriteByte(byte(len(f.Name)))
		b.WriteString(f.Name)
		b.WriteByte(f.Tag)
	}
	if k.Shape.Damaged {
		b.WriteByte(0)
	}
	return b.String()
}
