package reading

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// InFlight is what a count during a hold says about messages between the queue and this client.
type InFlight uint8

// The findings.
const (
	// SomeInFlight means that the ready and the held messages need not add up to the queue's depth.
	SomeInFlight InFlight = iota
	// NoneInFlight means that they do.
	NoneInFlight
	// NoneUnlessStalled means that they do if the delivering channel answers a request, and nothing arrives first.
	NoneUnlessStalled
)

// HeldQueue finds the end of a queue by the rule of a Pass, for a reader that keeps its messages.
//
// The two differ after a silence. A pass cancels, which flushes a classic queue's deliveries, and otherwise ends as
// incomplete, so that the next pass begins with a new count. A hold stays subscribed. It flushes the channel with a
// request, and takes the new count of any other queue only after Plan.Timeout: the missing messages may have expired,
// and nothing else would end the wait for them.
type HeldQueue struct{ pass *Pass }

// NewHeldQueue uses the plan's Flushes and Timeout.
func NewHeldQueue(now time.Time, plan Plan) *HeldQueue {
	pass := NewPass(now, plan)
	pass.progress.Messages = -1 // the first count may have raced with deliveries
	return &HeldQueue{pass}
}

// Counted is given the queue's depth as it was last known, and progress with a Count.
func (h *HeldQueue) Counted(now time.Time, depth int, progress Progress) InFlight {
	p, c := h.pass, *progress.Count
	if p.advance(now, progress) || c.Unanswered {
		p.progressAt = now
		return SomeInFlight
	}

	p.target = depth - c.Ready
	quiet := now.Sub(p.progressAt)
	switch end := p.queueEnd(c, quiet); {
	case end == source.PassWhole, end == source.PassWindow, c.Others > 0:
		return NoneInFlight
	case end == source.PassSilence && p.plan.Flushes, quiet >= p.plan.Timeout:
		return NoneUnlessStalled
	}
	return SomeInFlight
}
