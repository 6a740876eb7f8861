package query

import "github.com/headerglass/headerglass/fieldtable/archive"

// planShape is what the names and types of a message say of a condition.
type planShape struct {
	planner *planner
	node    node
	shaped  bool // the shapes are of the dialect asked for
	settled bool // reading would tell no more
	view    shapeView

	segment archive.Segment
	byID    []truths // by the number of a shape; 0: it was not asked yet
	union   truths
}

func (p *planShape) look(t *stretch) truths {
	p.segment, p.union = t.segment, openTruth
	if !p.shaped {
		return p.union
	}
	p.union = 0
	for _, c := range t.shapeCounts() {
		p.union |= p.of(c.ID)
	}
	return p.union
}

// rare is look, and reports whether the shapes rule out all but a few messages of t.
func (p *planShape) rare(t *stretch) bool {
	const few = 16
	if p.look(t); !p.shaped {
		return false
	}
	n := uint64(0)
	for _, c := range t.shapeCounts() {
		if p.of(c.ID)&isYes != 0 {
			n += uint64(c.N)
		}
	}
	return n <= t.len()/few
}

// of is the condition for the messages of a shape.
func (p *planShape) of(id uint16) truths {
	if missing := int(id) + 1 - len(p.byID); missing > 0 {
		p.byID = append(p.byID, make([]truths, missing)...)
	}
	if p.byID[id] != 0 {
		return p.byID[id]
	}
	of := openTruth
	if p.view.shape = p.planner.snapshot.Shape(id); p.view.shape != nil {
		p.view.values = false
		of = p.node.shape(&p.view)
		if !p.settled || p.view.values {
			of = open(of)
		}
	}
	p.byID[id] = of
	return of
}

func (p *planShape) fill(out []truths) {
	if !p.shaped {
		fillWith(out, p.union)
		return
	}
	p.planner.fillByLayout(out, p.segment, func(l archive.Layout) truths { return p.of(l.Shape) })
}

// planDamage is malformed() under the dialect of the archive.
type planDamage struct {
	planner *planner
	segment archive.Segment
}

func (p *planDamage) look(t *stretch) truths {
	if p.segment = t.segment; p.segment.Damaged() == 0 {
		return isNo
	}
	return open(noOrYes)
}

func (p *planDamage) fill(out []truths) {
	p.planner.fillByLayout(out, p.segment, func(l archive.Layout) truths {
		if l.Shape == archive.Unshaped {
			return open(noOrYes)
		}
		return truthOf(l.Damaged)
	})
}

// fillByLayout writes the truths of each message of a segment, asking once for each layout.
func (p *planner) fillByLayout(out []truths, g archive.Segment, of func(archive.Layout) truths) {
	column, layouts := p.layouts.Read(p.columns, g)
	byCode := make([]truths, len(layouts))
	for code, l := range layouts {
		byCode[code] = of(l)
	}
	fillByCode(out, column.Codes(), byCode)
}
