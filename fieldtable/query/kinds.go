package query

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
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
	// sequence number of the newest.
	First, Last time.Time
	Newest      uint64
	// Bars are the messages over the time of receipt, as the request asked for them.
	Bars []uint32
}

// Kinds is the kinds of the messages that match, by falling count.
type Kinds struct {
	Kinds   []Kind
	Matched uint64
	// Other counts messages of kinds that were too many to be told apart.
	Other    uint64
	Complete bool
	Explain
}

// maxKinds bounds the kinds that one worker tells apart.
const maxKinds = 4096

// Kinds tells the messages that match apart by who published them, where to, as what, and by the
// layout of their headers. It reads what columns do not tell. Bars of this width, n of them, begin
// at start; a message before or after them is in none. Where ctx ends first its error comes with
// what was counted so far.
func (q *Filter) Kinds(
	ctx context.Context, s archive.Snapshot, r PageRequest, start time.Time, width time.Duration, n int,
) (Kinds, error) {
	var workers []*kindCounter
	explain, err := q.scan(ctx, s, r, func(columns archive.Columns) collector {
		c := newKindCounter(&r, s, columns)
		c.start, c.width, c.bars = start, max(width, time.Second), max(n, 0)
		workers = append(workers, c)
		return c
	})
	k := Kinds{Complete: err == nil, Explain: explain}
	all := map[kindKey]*Kind{}
	for _, c := range workers {
		k.Matched += c.matched
		k.Other += c.other
		for key, kind := range c.kinds {
			if have := all[key]; have != nil {
				have.Add(kind)
				continue
			}
			kind.Shape = s.Shape(key.shape)
			all[key] = kind
		}
	}
	for _, kind := range all {
		k.Kinds = append(k.Kinds, *kind)
	}
	slices.SortFunc(k.Kinds, func(a, b Kind) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), a.First.Compare(b.First), cmp.Compare(a.Newest, b.Newest))
	})
	return k, err
}

// Add adds other messages of the kind.
func (k *Kind) Add(other *Kind) {
	k.Count += other.Count
	k.Damaged += other.Damaged
	if other.First.Before(k.First) {
		k.First = other.First
	}
	k.seen(other.Last, other.Newest)
	for i, n := range other.Bars[:min(len(k.Bars), len(other.Bars))] {
		k.Bars[i] += n
	}
}

// seen takes a message for the newest if it is, in whatever order they are shown.
func (k *Kind) seen(received time.Time, seq uint64) {
	if received.After(k.Last) || received.Equal(k.Last) && seq > k.Newest {
		k.Last, k.Newest = received, seq
	}
}

type kindKey struct {
	shape  uint16
	values [kindProperties]KindValue
}

// kindCounter is one worker's share.
type kindCounter struct {
	operands [kindProperties]operandReader
	columns  [kindProperties]*columnReader
	seconds  *secondsReader
	layouts  archive.LayoutReader
	start    time.Time
	width    time.Duration
	bars     int

	kinds          map[kindKey]*Kind
	matched, other uint64

	read   KindValue                   // what an operand reader found
	values [kindProperties][]KindValue // scratch, by code
	index  indexReader
	// summarized finds a kind by its shape and its key in a summary, which key holds.
	summarized map[string]*Kind
	key        []byte
	coded      map[codedKind]*Kind // scratch, of one segment; nil for a kind too many
}

// codedKind is a kind as the columns of a segment tell it.
type codedKind struct {
	shape uint16
	codes [kindProperties]uint16
}

func newKindCounter(r *PageRequest, s archive.Snapshot, columns archive.Columns) *kindCounter {
	c := &kindCounter{
		kinds:   map[kindKey]*Kind{},
		coded:   map[codedKind]*Kind{},
		seconds: newSecondsReader(columns),
		index:   r.index(columns), summarized: map[string]*Kind{},
	}
	for i, name := range KindOperands() {
		o, err := CompileOperand(name)
		if err != nil {
			panic(err) // a property's own name
		}
		c.columns[i] = r.columnReader(s, columns, &o.condition)
		c.operands[i] = newOperandReader(o, r, func(s *Scratch, d *datum) bool {
			c.read = kindValue(s, d)
			return false
		})
	}
	return c
}

func kindValue(s *Scratch, d *datum) KindValue {
	text := s.displayed(d)
	return KindValue{Text: string(text[:min(len(text), maxFacetText)]), Cut: len(text) > maxFacetText, Set: true}
}

func (c *kindCounter) shape(uint16, uint64) bool { return false }

func (c *kindCounter) message(m archive.Message) {
	c.matched++
	c.add(c.kind(c.keyOf(m)), m.Seq(), m.Received().Truncate(time.Second), m.Marks().Damaged)
}

func (c *kindCounter) keyOf(m archive.Message) kindKey {
	id, ok := m.ShapeID()
	if !ok {
		id = archive.Unshaped
	}
	key := kindKey{shape: id}
	for i := range c.operands {
		c.read = KindValue{}
		c.operands[i].read(m)
		key.values[i] = c.read
	}
	return key
}

// kind is where a kind is counted; nil: there are too many.
func (c *kindCounter) kind(key kindKey) *Kind {
	k := c.kinds[key]
	if k == nil && len(c.kinds) < maxKinds {
		k = &Kind{Values: key.values, Bars: make([]uint32, c.bars)}
		c.kinds[key] = k
	}
	return k
}

func (c *kindCounter) add(k *Kind, seq uint64, received time.Time, damaged bool) {
	if k == nil {
		c.other++
		return
	}
	if k.Count++; damaged {
		k.Damaged++
	}
	if k.First.IsZero() || received.Before(k.First) {
		k.First = received
	}
	k.seen(received, seq)
	if since := received.Sub(c.start); since >= 0 && since < c.width*time.Duration(c.bars) {
		k.Bars[since/c.width]++
	}
}

// segment looks at a value once for all messages that have it.
func (c *kindCounter) segment(g archive.Segment, matches []int32) {
	if len(matches) == g.Len() && c.addSummary(g) {
		return
	}
	seconds := c.seconds.of(g)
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
		c.values[i] = append(c.values[i][:0], make([]KindValue, len(column.Counts()))...)
		for code := archive.FirstValue; int(code) < len(c.values[i]); code++ {
			c.values[i][code] = kindValue(&c.operands[i].scratch, reader.load(column.Value(code)))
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
		k, ok := c.coded[coded]
		if !ok {
			key := kindKey{shape: coded.shape}
			for j, code := range coded.codes {
				key.values[j] = c.values[j][code]
			}
			k = c.kind(key)
			c.coded[coded] = k
		}
		c.matched++
		seq := g.First() + uint64(i)
		c.add(k, seq, secondOf(seconds.Value(received[i])), layout.Damaged)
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
