package query

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// everywhere is a condition such as
//
//	anywhere('acme')
//
// Does the text stand in a header's name or in what is displayed of its value, at any depth, in the
// exchange, the routing key or a property that is text? Letters may be of either case. Octets count
// as text and as the hexadecimal digits that are displayed of them.
type everywhere struct {
	text string
	find finder
	// textual: only text can be displayed so.
	textual bool
	// phrase is set within search(), which also finds what is laid out differently, or lies beside a redacted value.
	phrase *phrase
}

// has reports whether a name or a value has the text.
func (q *everywhere) has(s *Scratch, text []byte) bool {
	if q.phrase != nil {
		return q.phrase.in(s, text)
	}
	return q.find.in(text)
}

func newEverywhere(text string) *everywhere {
	return &everywhere{text: text, find: newFinder(text), textual: !inOtherValues(strings.ToLower(text))}
}

// inOtherValues reports whether a text in lower case can be part of what is displayed of bytes, a number or a boolean.
func inOtherValues(text string) bool {
	const digits = "0123456789"
	number := strings.TrimLeft(text, digits+"-")
	number = strings.TrimLeft(strings.TrimPrefix(number, "."), digits)
	number = strings.TrimLeft(strings.TrimPrefix(number, "e"), digits+"+-")
	isPart := func(word string) bool { return strings.Contains(word, text) }
	return number == "" && strings.Count(text, "-") <= len("--") || // as in -1.5e-7
		strings.Trim(text, digits+"abcdef") == "" || slices.ContainsFunc([]string{"true", "false", "nan", "+inf", "-inf"}, isPart)
}

// Anywhere writes the filter for the messages that have a text anywhere.
func Anywhere(text string) string { return string(newEverywhere(text).append(nil)) }

func (q *everywhere) append(dst []byte) []byte {
	return append(dst, "anywhere("+Literal(q.text)+")"...)
}

func (q *everywhere) cost() cost { return costWalk }

func (q *everywhere) shape(v *shapeView) truths {
	for _, f := range v.shape.Fields {
		if q.find.in([]byte(f.Name)) {
			return isYes
		}
	}
	return anyTruth
}

func (q *everywhere) eval(s *Scratch) truths {
	if q.phrase != nil {
		return q.evalPhrase(s)
	}
	h := s.message.Header()
	s.bytesRead += int64(len(h.Payload()))
	if s.marked && !s.message.Marks().Damaged && !s.message.Redacted() &&
		!q.find.in(h.Payload()) && !q.find.in(s.message.Exchange()) && !q.find.in(s.message.RoutingKey()) {
		// Text and names stand in the payload as they are.
		if q.textual {
			return isNo
		}
		return q.headers(s, false, nil)
	}
	return q.look(s, nil)
}

// look goes through the places; found, which may be nil, is told of each that has the text. Without
// it the first is enough.
func (q *everywhere) look(s *Scratch, found func(operand string)) truths {
	t := isNo
	facts := [...]struct {
		operand string
		text    []byte
	}{{"$exchange", s.message.Exchange()}, {"$routing_key", s.message.RoutingKey()}}
	for _, f := range facts {
		if q.has(s, f.text) {
			if t = isYes; found == nil {
				return t
			}
			found(f.operand)
		}
	}
	for p, err := range s.message.Header().All() {
		switch text, ok := p.Text(); {
		case err != nil:
			t = t.or(noOrYes)
		case !ok:
		case s.message.RemovedWithin(p.Offset, p.End):
			t = t.or(isUnknown)
		case q.has(s, text):
			if t = isYes; found == nil {
				return t
			}
			found("$" + p.Name)
		}
	}
	return t.or(q.headers(s, true, found))
}

// locate tells found of each operand that has the text.
func (q *everywhere) locate(s *Scratch, found func(operand string)) {
	if q.look(s, found) != isYes && q.phrase != nil {
		q.phrase.inUnpacked(s, found)
	}
}

// headers is look in the header table; where text is false, what is text need not be looked at.
func (q *everywhere) headers(s *Scratch, text bool, found func(operand string)) truths {
	switch s.tableState() {
	case absent:
		return isNo
	case unreadable:
		return noOrYes
	}
	t := isNo
	scan := s.table().Scan()
	for scan.Next() {
		name := scan.Name()
		of := truthOf(text && q.has(s, name))
		if of != isYes {
			of = q.value(s, scan.Value(), text)
		}
		if of == isYes && found != nil {
			found(string(appendName(nil, string(name))))
		} else if of == isYes {
			return isYes
		}
		t = t.or(of)
	}
	if scan.Err() != nil {
		t = t.or(noOrYes)
	}
	return t
}

// value looks into one value; into tables and arrays as deep as they are read.
func (q *everywhere) value(s *Scratch, v fieldtable.Value, text bool) truths {
	if !s.message.Redacted() || !s.message.ValueRemoved(&v) {
		return q.within(s, v, text)
	}
	if q.phrase != nil && isContainer(&v) && q.within(s, v, text) == isYes {
		return isYes
	}
	return isUnknown
}

// within is value, if v is not redacted or is a container with visible parts.
func (q *everywhere) within(s *Scratch, v fieldtable.Value, text bool) truths {
	var scan fieldtable.Scanner
	switch v.Kind() {
	case fieldtable.KindVoid:
		return truthOf(q.phrase != nil && q.has(s, []byte(voidText)))
	case fieldtable.KindLongStr, fieldtable.KindShortStr:
		return truthOf(text && q.has(s, v.Raw()))
	case fieldtable.KindTable:
		t, _ := v.Table()
		scan = t.Scan()
	case fieldtable.KindArray:
		a, _ := v.Array()
		scan = a.Scan()
	case fieldtable.KindBytes, fieldtable.KindChar8:
		if text && q.has(s, v.Raw()) {
			return isYes
		}
		fallthrough
	default:
		s.text = v.AppendText(s.text[:0])
		return truthOf(q.has(s, s.text))
	}
	t := isNo
	for t != isYes && scan.Next() {
		if t = t.or(truthOf(text && q.has(s, scan.Name()))); t != isYes {
			t = t.or(q.value(s, scan.Value(), text))
		}
	}
	if t != isYes && scan.Err() != nil {
		t = t.or(noOrYes)
	}
	return t
}

// Whereabouts is how many messages have a text under an operand.
type Whereabouts struct {
	// Operand is a header's name or a property, as a filter has it.
	Operand string
	Count   uint64
}

// Whereabouts is [Filter.Whereabouts] in all parts.
func (p Parts) Whereabouts(ctx context.Context, text string, limit int) (list []Whereabouts, err error) {
	if text == "" {
		return nil, nil
	}
	p = slices.Clone(p)
	sought := newEverywhere(text)
	for i, part := range p {
		if own, ok := part.Filter.root.(*search); ok && own.text == text {
			sought = own.headers
		}
		p[i].Filter = &Filter{root: join(false, []node{part.Filter.root, sought}), keys: part.Filter.keys}
	}
	found, err := tally[struct{}, *whereaboutsCounter]{
		table: heavy.New[struct{}](maxDistinct, nil),
		newCollector: func(part int, table *heavy.Table[struct{}], _ archive.Columns) *whereaboutsCounter {
			c := &whereaboutsCounter{of: sought, table: table}
			c.scratch.dialect = orLenient(cmp.Or(p[part].Request.Dialect, p[part].Request.ArchiveDialect))
			return c
		},
		done: func(*whereaboutsCounter) {},
	}.run(ctx, p)
	for _, e := range found.entries[:min(limit, len(found.entries))] {
		list = append(list, Whereabouts{e.Key, e.Count})
	}
	return list, err
}

// whereaboutsCounter is one worker's share.
type whereaboutsCounter struct {
	of      *everywhere
	scratch Scratch
	table   *heavy.Table[struct{}]
	key     []byte   // scratch
	seen    []string // in one message
}

func (c *whereaboutsCounter) shape(uint16, uint64) bool { return false }

func (c *whereaboutsCounter) segment(g archive.Segment, matches []int32) {
	showEach(c, g, matches)
}

func (c *whereaboutsCounter) message(m archive.Message) {
	c.scratch.message = m
	c.scratch.start(c.scratch.dialect, nil, nil)
	c.seen = c.seen[:0]
	c.of.locate(&c.scratch, func(operand string) {
		if slices.Contains(c.seen, operand) { // a duplicate header counts once
			return
		}
		c.seen = append(c.seen, operand)
		c.key = append(c.key[:0], operand...)
		c.table.Add(c.key, 1)
	})
}
