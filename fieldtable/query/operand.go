package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Operand is what a column or a facet shows of each message: a header's path, or
// a property with $, written as on the left side of a comparison.
type Operand struct {
	condition condition
	cell      *condition // shows the first value to keepCell
	keys      []string
	text      string
}

// CompileOperand reads an operand; its error is an *Error.
func CompileOperand(src string) (*Operand, error) {
	c, keys, err := parseOperand(src)
	if err != nil {
		return nil, err
	}
	return &Operand{condition: *c, cell: c.with(visitor{keepCell}), keys: keys, text: c.operand()}, nil
}

// String is the operand in canonical form.
func (o *Operand) String() string { return o.text }

// Cell is what a message has under an operand: one value, or nothing.
type Cell struct {
	// Set: there is a value, which may be void.
	Set bool
	// Damaged: there is none to be seen, because the table cannot be read as far.
	Damaged bool
	// NoFields is set with Damaged for a field of a body that is whole, but no JSON.
	NoFields bool
	// Removed: the archive holds the value without some of its payload.
	Removed bool
	// Value is a header's value, the zero Value for a property.
	Value fieldtable.Value
	// Number: it is displayed as a number, with or without a sign.
	Number bool
	// Text is what is displayed of it, valid until the Scratch is used again.
	Text []byte
}

// IsHeader reports whether the value is a header's, not a property's.
func (c *Cell) IsHeader() bool { return !c.Value.IsZero() }

// Cell returns the operand's value in message m; under [*] the first.
func (o *Operand) Cell(m archive.Message, d *fieldtable.Dialect, s *Scratch) Cell {
	s.startCell(m, orLenient(d), o.keys)
	s.cell = Cell{}
	t := o.cell.eval(s)

	c := s.cell
	c.Damaged = !c.Set && t&isYes != 0
	c.NoFields = c.Damaged && o.condition.body != nil && s.bodyContent().Whole
	return c
}

// Several reports whether the operand has a [*], so that a message can have several values.
func (o *Operand) Several() bool { return o.condition.hasEach() }

// Cells shows each of the operand's values in m to a function. whole is false if more may follow where m is damaged or cut.
func (o *Operand) Cells(m archive.Message, d *fieldtable.Dialect, s *Scratch, show func(Cell)) (whole bool) {
	s.startCell(m, orLenient(d), o.keys)
	t := o.condition.with(visitor{func(s *Scratch, d *datum) (more bool) {
		keepCell(s, d)
		show(s.cell)
		return true
	}}).eval(s)
	return t&isYes == 0
}

// Elements returns the array or table of the cell that s has just read as a row shows it, such as [vip, eu]. It returns
// the text of any other cell. The result is valid until s is used again.
func (s *Scratch) Elements(c *Cell) []byte {
	if !isContainer(&c.Value) || c.Removed {
		return c.Text
	}
	s.text = s.appendOnOneLine(s.text[:0], c.Value)
	return s.text
}

// keepCell leaves its result in the Scratch, because a closure would allocate for every cell.
func keepCell(s *Scratch, d *datum) (more bool) {
	s.cell = Cell{Set: true, Text: s.displayed(d), Removed: d.removed, Number: d.number()}
	if d.value != nil {
		s.cell.Value = *d.value
	}
	return false
}

// first shows the operand's first value in message m to a function. damaged: there is none, and the
// table is damaged before it, so there may be one.
func (o *Operand) first(
	m archive.Message,
	d *fieldtable.Dialect,
	s *Scratch,
	show func(*Scratch, *datum),
) (damaged bool) {
	s.startCell(m, orLenient(d), o.keys)
	shown := false
	t := o.condition.with(visitor{func(s *Scratch, d *datum) bool {
		shown = true
		show(s, d)
		return false
	}}).eval(s)
	return !shown && t&isYes != 0
}

// cellMessage tells apart the messages whose cells are read. The address alone would not, since buffers are reused.
type cellMessage struct {
	header   *byte
	seq      uint64
	received int64
	dialect  *fieldtable.Dialect
}

// startCell is start, but keeps the failure if the previous cell was of the same message. Reading a failure costs
// more than all other cells of a row.
func (s *Scratch) startCell(m archive.Message, d *fieldtable.Dialect, keys []string) {
	var current cellMessage
	if header := m.Header().Payload(); len(header) > 0 {
		current = cellMessage{&header[0], m.Seq(), m.Received().UnixNano(), d}
	}
	keepsFailure := current.header != nil && current == s.cellsOf && s.failed != nil && s.failed.begun

	s.message = m
	s.start(d, nil, keys)
	s.marked = false
	s.cellsOf = current
	if keepsFailure {
		s.failed.begun = true
	}
}

// visitor is a test that shows each value to a function until it returns false.
type visitor struct {
	visit func(s *Scratch, d *datum) (more bool)
}

func (v visitor) holds(s *Scratch, d *datum) truths  { return truthOf(!v.visit(s, d)) }
func (visitor) absent() truths                       { return isNo }
func (visitor) tag(byte, *fieldtable.Dialect) truths { return noOrYes }
func (visitor) append(dst []byte, _ string) []byte   { return dst }

// with is the condition with another predicate.
func (c condition) with(t predicate) *condition {
	c.test = t
	if c.also != nil {
		also := *c.also
		c.also = &also
	}
	return c.finish()
}
