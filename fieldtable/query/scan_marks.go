package query

import "github.com/headerglass/headerglass/fieldtable/archive"

// planMark answers a condition on $no_time or $left from the archive's marks, without reading a message.
type planMark struct {
	unmarked, marked truths
	// isMarked tells of a message, and mayHave is false if no message of a segment is marked.
	isMarked func(*archive.Origin, uint64) bool
	mayHave  func(archive.Segment) bool
	segment  archive.Segment
}

// newPlanMark returns nil for any other condition.
func newPlanMark(c *condition) *planMark {
	var p planMark
	switch {
	case c.prop == nil:
		return nil
	case c.prop.name == "no_time":
		p = planMark{isMarked: (*archive.Origin).NoTime, mayHave: hasUntimed}
	case c.prop.name == "left":
		p = planMark{isMarked: (*archive.Origin).Left, mayHave: func(g archive.Segment) bool { return g.Origin().MarksLeft() }}
	default:
		return nil
	}

	var s Scratch
	truthFor := func(marked bool) truths {
		t := c.test.holds(&s, &datum{class: classBool, bool: marked})
		if c.negate {
			t = t.not()
		}
		return t
	}
	p.unmarked = truthFor(false)
	p.marked = truthFor(true)
	return &p
}

func (p *planMark) look(t *stretch) truths {
	p.segment = t.segment
	if p.mayHave(t.segment) {
		return p.unmarked | p.marked
	}
	return p.unmarked
}

func (p *planMark) fill(out []truths) {
	for i := range out {
		out[i] = p.unmarked
		if p.isMarked(p.segment.Origin(), seqAt(p.segment, i)) {
			out[i] = p.marked
		}
	}
}
