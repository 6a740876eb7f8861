package query

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// isOpen stands beside several truths of a message, of which only reading it tells the right one.
// Several without it are damage, as everywhere: reading would tell no more.
const isOpen truths = 1 << 3

const openTruth = anyTruth | isOpen

// open is t, which the names and types of a message leave open.
func open(t truths) truths {
	if t&(t-1) != 0 {
		t |= isOpen
	}
	return t
}

func notOpen(t truths) truths { return t.not() | t&isOpen }

func andOpen(a, b truths) truths {
	t := a.and(b)
	if t&(t-1) != 0 {
		t |= (a | b) & isOpen
	}
	return t
}

// A plan answers a filter, or a part of it, for the messages of one segment from columns and
// shapes, without looking at them.
type plan interface {
	// look finds the columns for the messages of t, and returns which truths there are among them.
	look(t *stretch) truths
	// fill writes the truths of each message of the segment that look was called with last.
	fill(out []truths)
}

// planner makes the plan of a filter.
type planner struct {
	matcher  *Matcher
	request  *PageRequest
	snapshot archive.Snapshot
	columns  archive.Columns
	readers  []*columnReader
	layouts  archive.LayoutReader // of all plans that it makes
	damage   bool                 // one of them asks for damage
	indexed  bool                 // one of them asks the index
	marks    bool                 // one of them asks the archive's marks
	negated  bool                 // the node being planned is under an odd number of NOTs
}

func (p *planner) plan(n node) plan { return p.withIndex(n, p.withoutIndex(n)) }

func (p *planner) withoutIndex(n node) plan {
	switch n := n.(type) {
	case everything:
		return planConstant(isYes)
	case truthValue:
		return planConstant(truthOf(bool(n)))
	case negation:
		p.negated = !p.negated
		defer func() { p.negated = !p.negated }()
		return &planNegation{of: p.plan(n.of)}
	case *search:
		return p.plan(n.node)
	case *junction:
		j := &planJunction{or: n.or, truths: make([]truths, len(n.ordered))}
		for _, of := range n.ordered {
			j.of = append(j.of, p.plan(of))
		}
		return j
	case damageCheck:
		if p.matcher.shaped {
			p.damage = true
			return &planDamage{planner: p}
		}
	case *condition:
		if marks := newPlanMark(n); marks != nil {
			p.marks = true
			return marks
		}
		shape := p.byShape(n)
		if !columnable(n) {
			return withReceived(n, shape)
		}
		column := newPlanColumn(n, p.reader(n), shape)
		if p.matcher.shaped && shape.settled {
			return &planRest{planShape: shape, column: column}
		}
		return column
	}
	return p.byShape(n)
}

// reader is the one of c's operand.
func (p *planner) reader(c *condition) *columnReader {
	for _, r := range p.readers {
		if r.name.Name == c.operand() {
			return r
		}
	}
	r := p.request.columnReader(p.snapshot, p.columns, c)
	p.readers = append(p.readers, r)
	return r
}

func (p *planner) byShape(n node) *planShape {
	return &planShape{
		node:    n,
		shaped:  p.matcher.shaped,
		settled: settledByShape(n),
		view:    shapeView{dialect: p.matcher.dialect},
		planner: p,
	}
}

// planConstant is the same for all messages.
type planConstant truths

func (c planConstant) look(*stretch) truths { return truths(c) }
func (c planConstant) fill(out []truths)    { fillWith(out, truths(c)) }

func fillWith(out []truths, t truths) {
	for i := range out {
		out[i] = t
	}
}

func fillByCode(out []truths, codes []uint16, byCode []truths) {
	out = out[:len(codes)]
	for i, code := range codes {
		out[i] = byCode[code]
	}
}

// planColumn is a condition on one value.
type planColumn struct {
	condition *condition
	reader    *columnReader
	shape     *planShape // where there is no column

	// What is asked of a column that is keyed: the keys that may be equal, and what the condition
	// is for all others.
	keys      [][]byte
	otherwise truths

	column *archive.Column
	// without is what look was called with last, where it needed no column; nil: it did.
	without *stretch
	// byCode is what the codes of the dictionary are. Of a keyed column, FirstValue stands for all
	// values whose codes are not among found.
	byCode []truths
	found  []uint16
}

func newPlanColumn(c *condition, reader *columnReader, shape *planShape) *planColumn {
	p := &planColumn{condition: c, reader: reader, shape: shape}
	p.byCode = []truths{archive.NoValue: p.of(absent), archive.Hidden: p.of(unreadable), archive.Unread: openTruth}
	var ok bool
	if p.keys, p.otherwise, ok = equalities(c.test); !ok {
		p.otherwise = openTruth
	} else if c.negate {
		p.otherwise = p.otherwise.not()
	}
	return p
}

// of is the condition where there is no value.
func (p *planColumn) of(there presence) truths {
	t := outcome(there, p.condition.test)
	if p.condition.negate {
		t = t.not()
	}
	return t
}

func (p *planColumn) look(t *stretch) truths {
	if others := p.otherwise | p.of(absent); len(p.keys) > 0 && others&isYes == 0 && p.reader.lack(t.segment, p.keys) {
		p.column, p.without = nil, t
		return others
	}
	return p.lookAt(t)
}

// lookAt is look with the column.
func (p *planColumn) lookAt(t *stretch) truths {
	p.without, p.column = nil, nil
	if t.segment.Away() && p.reader.stored(t.segment) == nil { // building it would fetch the segment
		if byShape := p.shape.look(t); byShape&isOpen == 0 {
			return byShape
		}
	}
	if p.column = p.reader.of(t.segment); p.column == nil {
		return p.shape.look(t)
	}
	p.byCode, p.found = p.byCode[:archive.FirstValue], p.found[:0]
	if p.column.Keyed() {
		return p.lookKeyed()
	}
	return p.lookDictionary()
}

func (p *planColumn) lookDictionary() (union truths) {
	counts := p.column.Counts()
	s := &p.reader.scratch
	for code := archive.FirstValue; int(code) < len(counts); code++ {
		t := p.condition.test.holds(s, p.reader.load(p.column.Value(code)))
		if p.condition.negate {
			t = t.not()
		}
		p.byCode = append(p.byCode, t)
	}
	for code, n := range counts {
		if n > 0 {
			union |= p.byCode[code]
		}
	}
	return union
}

func (p *planColumn) lookKeyed() truths {
	p.byCode = append(p.byCode, p.otherwise)
	var union truths
	values := p.column.Len()
	for code, n := range p.column.Counts() {
		if n > 0 {
			union |= p.byCode[code]
			values -= int(n)
		}
	}
	if values > 0 {
		union |= p.otherwise
	}
	for _, key := range p.keys {
		if code, ok := p.column.Find(key); ok {
			p.found = append(p.found, code)
			union |= openTruth
		}
	}
	return union
}

func (p *planColumn) fill(out []truths) {
	if p.without != nil { // other conditions leave open what the messages are that do not match
		p.lookAt(p.without)
	}
	if p.column == nil {
		p.shape.fill(out)
		return
	}
	codes, byCode := p.column.Codes(), p.byCode
	if !p.column.Keyed() {
		fillByCode(out, codes, byCode)
		return
	}
	var found [1 << 16 / 64]uint64
	for _, code := range p.found {
		found[code/64] |= 1 << (code % 64)
	}
	for i, code := range codes {
		// min(code, FirstValue), for which the compiler would branch, wrongly half of the time.
		below := int(code) - int(archive.FirstValue)
		out[i] = byCode[int(archive.FirstValue)+below&(below>>16)]
		if found[code/64]&(1<<(code%64)) != 0 {
			out[i] = openTruth
		}
	}
}

// mayMatch counts the messages that a dictionary does not rule out.
func (p *planColumn) mayMatch() (n uint64) {
	for code, of := range p.column.Counts() {
		n += uint64(of) * p.byCode[code].yes()
	}
	return n
}

// count adds up the messages for which the condition is yes, and those for which damage leaves
// that open. ok is false where some have to be looked at.
func (p *planColumn) count(not bool) (n, damaged uint64, ok bool) {
	if p.column == nil {
		return 0, 0, false
	}
	byCode, others := p.byCode, p.column.Len()
	ok = true
	add := func(t truths, of int) {
		if not {
			t = notOpen(t)
		}
		switch {
		case of == 0 || t&isYes == 0:
		case t&isOpen != 0:
			ok = false
		case t == isYes:
			n += uint64(of)
		default:
			damaged += uint64(of)
		}
	}
	for code, of := range p.column.Counts() {
		add(byCode[code], int(of))
		others -= int(of)
	}
	// The others are of a keyed column.
	add(p.otherwise, others)
	return n, damaged, ok && len(p.found) == 0
}

// planRest is a condition that shapes settle. A column answers for the messages that have none,
// which are those with the largest tables.
type planRest struct {
	*planShape
	column *planColumn
	room   []truths
}

func (p *planRest) look(t *stretch) truths {
	p.column.column = nil
	union := p.planShape.look(t)
	if union&isOpen == 0 {
		return union
	}
	rest := p.column.look(t)
	if p.column.column == nil {
		return union
	}
	for _, c := range t.shapeCounts() {
		if of := p.of(c.ID); of&isOpen == 0 {
			rest |= of
		}
	}
	return rest
}

func (p *planRest) fill(out []truths) {
	p.planShape.fill(out)
	if p.column.column == nil {
		return
	}
	p.room = slices.Grow(p.room[:0], len(out))[:len(out)]
	p.column.fill(p.room)
	for i, t := range p.room {
		if out[i]&isOpen != 0 {
			out[i] = t
		}
	}
}

type planNegation struct {
	of plan
}

func (p *planNegation) look(t *stretch) truths { return notOpen(p.of.look(t)) }

func (p *planNegation) fill(out []truths) {
	p.of.fill(out)
	for i, t := range out {
		out[i] = notOpen(t)
	}
}

// planJunction is AND, or OR as the AND of the opposites.
type planJunction struct {
	or     bool
	of     []plan
	truths []truths // what look found of each, turned round for OR
	looked int      // how many were looked at: the others do not matter
	room   []truths
	joined *[256]truths // nil until it is needed
}

func (p *planJunction) look(t *stretch) truths {
	all := isYes
	for p.looked = 0; p.looked < len(p.of) && all != isNo; p.looked++ {
		of := p.of[p.looked].look(t)
		if p.or {
			of = notOpen(of)
		}
		p.truths[p.looked] = of
		all = andOpen(all, of)
	}
	if p.or {
		all = notOpen(all)
	}
	return all
}

func (p *planJunction) fill(out []truths) {
	if p.joined == nil {
		p.joined = joinedTruths(p.or)
	}
	fillWith(out, truthOf(!p.or))
	p.room = slices.Grow(p.room[:0], len(out))[:len(out)]
	for i, of := range p.of[:p.looked] {
		if p.truths[i] == isYes {
			continue
		}
		of.fill(p.room)
		for j, t := range p.room {
			out[j] = p.joined[out[j]<<4|t]
		}
	}
}

// joinedTruths has a AND b, or a OR b, at a<<4 | b. To look that up takes no branch.
func joinedTruths(or bool) *[256]truths {
	var joined [256]truths
	for a := range truths(16) {
		for b := range truths(16) {
			if or {
				joined[a<<4|b] = notOpen(andOpen(notOpen(a), notOpen(b)))
			} else {
				joined[a<<4|b] = andOpen(a, b)
			}
		}
	}
	return &joined
}
