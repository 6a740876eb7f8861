package query

import "time"

// planReceivedSince rules out the segments that are older than a lower limit on $received, without reading them.
type planReceivedSince struct {
	since   time.Time
	without plan
	current plan // for the last segment
}

// withReceivedSince returns without, unless c is such a limit.
func withReceivedSince(c *condition, without plan) plan {
	limit, ok := c.test.(*comparison)
	if !ok || c.negate || c.operand() != "$received" || !limit.to.isTime || (limit.op != ">" && limit.op != ">=") {
		return without
	}
	return &planReceivedSince{since: limit.to.time, without: without}
}

func (p *planReceivedSince) look(t *stretch) truths {
	p.current = p.without
	if _, newest := t.segment.Received(); t.segment.Sealed() && newest.Before(p.since) {
		p.current = planConstant(isNo)
	}
	return p.current.look(t)
}

func (p *planReceivedSince) fill(out []truths) { p.current.fill(out) }
