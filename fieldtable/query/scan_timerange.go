package query

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// timeLimit is a condition that compares a time with <, <=, > or >=, as each end of a time range does.
type timeLimit struct {
	test  predicate
	datum datum // scratch
}

// timeLimitOn returns nil unless c is a limit on that property.
func timeLimitOn(property string, c *condition) *timeLimit {
	if c.negate || !isOrdering(c.test) || !comparesTimes(c.test) || c.operand() != property {
		return nil
	}
	return &timeLimit{test: c.test}
}

// between returns the truth of all times from first to last, or openTruth if the limit lies among them.
func (l *timeLimit) between(first, last time.Time) truths {
	l.datum.setInstant(first.UnixNano())
	truth := l.test.holds(nil, &l.datum)

	l.datum.setInstant(last.UnixNano())
	if l.test.holds(nil, &l.datum) != truth {
		return openTruth
	}
	return truth
}

// planReceived answers a limit on $received for the segments that lie on one side of it, without reading them.
type planReceived struct {
	limit   *timeLimit
	without plan
	current plan // for the last segment
}

// withReceived returns without, unless c is such a limit.
func withReceived(c *condition, without plan) plan {
	limit := timeLimitOn("$received", c)
	if limit == nil {
		return without
	}
	return &planReceived{limit: limit, without: without}
}

func (p *planReceived) look(t *stretch) truths {
	p.current = p.without
	if truth := p.limit.between(t.segment.Received()); t.segment.Sealed() && truth != openTruth {
		p.current = planConstant(truth)
	}
	return p.current.look(t)
}

func (p *planReceived) fill(out []truths) { p.current.fill(out) }

// planSeconds answers a limit on $time from the index's column of seconds. Dead letters arrive in no order of $time,
// so most segments have messages on both sides of a limit. Only those in the limit's own second have to be read.
type planSeconds struct {
	limit   *timeLimit
	seconds *secondsReader
	without plan

	column *archive.Column // of the last segment; nil: without has answered
	byCode []truths
}

// withSeconds returns without, unless c is such a limit.
func (p *planner) withSeconds(c *condition, without plan) plan {
	limit := timeLimitOn("$time", c)
	if limit == nil {
		return without
	}
	return &planSeconds{limit: limit, seconds: p.request.eventSecondsReader(p.columns), without: without}
}

func (p *planSeconds) look(t *stretch) (union truths) {
	p.column = p.seconds.columns.Stored(t.segment, p.seconds.name())
	if p.column == nil || p.column.Keyed() {
		p.column = nil
		return p.without.look(t)
	}

	p.byCode = p.byCode[:0]
	for code, messages := range p.column.Counts() {
		truth := openTruth
		if code >= int(archive.FirstValue) {
			second := secondOf(p.column.Value(uint16(code))) // #nosec G115 -- a code
			truth = p.limit.between(second, second.Add(time.Second-1))
		}

		p.byCode = append(p.byCode, truth)
		if messages > 0 {
			union |= truth
		}
	}
	return union
}

func (p *planSeconds) fill(out []truths) {
	if p.column == nil {
		p.without.fill(out)
		return
	}
	fillByCode(out, p.column.Codes(), p.byCode)
}
