package query

import "github.com/headerglass/headerglass/fieldtable/archive"

// planNoTime answers a condition on $no_time from the archive's marks, without reading a message.
type planNoTime struct {
	timed, untimed truths
	segment        archive.Segment
}

// newPlanNoTime returns nil for any other condition.
func newPlanNoTime(c *condition) *planNoTime {
	if c.prop == nil || c.prop.name != "no_time" {
		return nil
	}

	var s Scratch
	truthFor := func(noTime bool) truths {
		t := c.test.holds(&s, &datum{class: classBool, bool: noTime})
		if c.negate {
			t = t.not()
		}
		return t
	}
	return &planNoTime{timed: truthFor(false), untimed: truthFor(true)}
}

func (p *planNoTime) look(t *stretch) truths {
	p.segment = t.segment
	if hasUntimed(t.segment) {
		return p.timed | p.untimed
	}
	return p.timed
}

func (p *planNoTime) fill(out []truths) {
	for i := range out {
		out[i] = p.timed
		if p.segment.Origin().NoTime(seqAt(p.segment, i)) {
			out[i] = p.untimed
		}
	}
}
