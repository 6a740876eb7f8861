package reading

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	// passCountEvery is how often a pass looks for other consumers.
	passCountEvery = 200 * time.Millisecond
	// silence is how long counted messages may take to arrive once the queue has none ready.
	silence = 2 * time.Second

	// sampleHold leaves the rest of the promised 250 ms to a busy machine.
	sampleHold = 150 * time.Millisecond
	// backlogHold is how long a brief pass may hold messages that live for longTTL or more.
	backlogHold = 3 * time.Second
	longTTL     = time.Minute
	// BriefBytes is where a brief pass ends. Its last message may take it beyond that.
	BriefBytes = 16 << 20
)

// Plan is what a pass sets out to do.
type Plan struct {
	// Messages is how many were counted, or for a Sample how many it may take.
	Messages int
	// Shared is set if the queue has other consumers. Brief limits the time and the bytes, for a worker's sake.
	Shared, Brief, Sample bool
	// Uncounted is set if the queue could not be counted, so that Messages is only a limit.
	Uncounted bool
	// Flushes is set if the broker answers a cancel only after the deliveries before it, as a classic queue does.
	Flushes bool
	// Timeout is how long a queue may deliver nothing although it has messages ready, or does not answer.
	Timeout time.Duration
}

// Progress is the state of a pass.
type Progress struct {
	Messages int    // that have arrived whole
	Bytes    uint64 // also of a message that is still arriving
	Full     bool   // the window has no more room
	TTL      time.Duration
	// Redelivered is the flag of the latest message.
	Redelivered bool
	// Count is set if the queue has just been counted.
	Count *PassCount
}

// PassCount is a count during a pass.
type PassCount struct {
	Ready, Others int
	// Before is how many messages had arrived when the queue was asked.
	Before int
	// Unanswered marks the zeros that RabbitMQ makes up for a quorum queue without a leader.
	Unanswered bool
	// Contested is set while the queue has more unacked messages than the pass, and they may be about to return.
	Contested bool
}

// Next is what a pass does next: end, count the queue, or else receive for up to Wait.
type Next struct {
	End   source.PassEnd
	Count bool
	Wait  time.Duration
}

// Pass decides when one reading of a queue ends.
//
// It counts N messages and waits for N. A count of 0 does not end it, because it overtakes the deliveries: they pass
// through a channel that may be slow, and a quorum queue first reads them from disk.
type Pass struct {
	plan      Plan
	target    int
	extension Extension
	contested bool // another client has held messages

	began, firstAt, progressAt, countedAt time.Time
	progress                              Progress
	count                                 PassCount // the latest that was answered
}

// NewPass begins a pass.
func NewPass(now time.Time, plan Plan) *Pass {
	return &Pass{plan: plan, target: plan.Messages, began: now, progressAt: now, countedAt: now, count: PassCount{Before: -1}}
}

// Target is how many messages to ask for in all. Credit beyond it would reorder a quorum queue.
func (p *Pass) Target() int { return p.target }

// Emptied reports whether no message was ready at the last count.
func (p *Pass) Emptied() bool { return p.count.Ready == 0 }

// advance reports whether anything has arrived since the last call.
func (p *Pass) advance(now time.Time, progress Progress) (moved bool) {
	moved = progress.Bytes != p.progress.Bytes || progress.Messages != p.progress.Messages
	p.progress = progress
	if moved {
		p.progressAt = now
	}
	if moved && p.firstAt.IsZero() {
		p.firstAt = now
	}
	return moved
}

// Step takes in the progress.
func (p *Pass) Step(now time.Time, progress Progress) Next {
	moved := p.advance(now, progress)
	if progress.Count != nil {
		if end := p.counted(now, *progress.Count); end != "" {
			return Next{End: end}
		}
	}

	done := progress.Messages >= p.target
	left := p.timeLeft(now)
	switch {
	case done && p.plan.Brief:
		return Next{End: source.PassWhole}
	case left <= 0, p.plan.Brief && (progress.Full || progress.Bytes >= BriefBytes):
		return Next{End: source.PassWindow}
	case left <= sampleHold: // the answer to a count could delay the requeue
		return Next{Wait: left}
	case p.plan.Brief && !p.firstAt.IsZero() && now.Sub(p.progressAt) < passCountEvery: // so could deliveries before it
		return Next{Wait: min(left, passCountEvery)}
	}

	wait := passCountEvery - now.Sub(p.countedAt)
	uncounted := (done || progress.Full) && p.count.Before != progress.Messages
	return Next{Count: wait <= 0 || (uncounted && (progress.Count == nil || moved)), Wait: min(wait, left)}
}

func (p *Pass) counted(now time.Time, c PassCount) source.PassEnd {
	p.countedAt = now
	if !c.Unanswered {
		p.count = c
	}

	arrived := p.progress.Messages
	current := c.Before == arrived
	quiet := now.Sub(p.progressAt)
	p.contested = p.contested || (c.Contested && arrived >= p.target)
	switch {
	case p.plan.Sample:
	case quiet >= p.plan.Timeout:
		return source.PassSilence
	case c.Unanswered:
	case c.Others > 0 && !p.plan.Shared:
		return source.PassConsumer
	case !current:
	case arrived >= p.target && !p.plan.Brief && p.extension.Granted(c.Ready, c.Others, p.progress.Redelivered):
		// The first count was stale, another reader has requeued, or these are arrivals.
		p.target = arrived + c.Ready
		p.count.Before = -1
	case !c.Contested:
		return p.queueEnd(c, quiet)
	}
	return ""
}

// queueEnd is given a count during which nothing has arrived. It returns "" while more may come.
func (p *Pass) queueEnd(c PassCount, quiet time.Duration) source.PassEnd {
	switch arrived := p.progress.Messages; {
	case arrived >= p.target:
		return source.PassWhole
	case p.progress.Full:
		return source.PassWindow
	case c.Ready == 0 && p.plan.Flushes && quiet >= passCountEvery:
		return source.PassSilence
	case (c.Ready == 0 || p.plan.Shared) && quiet >= silence:
		return source.PassSilence
	}
	return ""
}

// timeLeft is how much longer the pass may stay subscribed.
func (p *Pass) timeLeft(now time.Time) time.Duration {
	ttl := p.progress.TTL
	switch {
	case p.firstAt.IsZero() && p.plan.Sample && ttl != NoTTL:
		// If this process were suspended as a standing consumer, its messages would expire unacked.
		return sampleHold - now.Sub(p.began)
	case p.firstAt.IsZero(), !p.plan.Brief:
		return NoTTL
	case ttl < readableTTL:
		return 0
	case ttl >= longTTL && !p.plan.Sample:
		return backlogHold - now.Sub(p.firstAt)
	}
	return sampleHold - now.Sub(p.firstAt)
}

// Result is given why the pass has ended, and how many messages had arrived once it was cancelled.
func (p *Pass) Result(end source.PassEnd, read int) Ended {
	result := Ended{Read: read, Unread: max(p.target-read, 0), End: end}
	switch {
	case p.plan.Sample, p.plan.Uncounted:
		result.Unread = 0
	case end == source.PassWhole && p.contested: // what is ready may have returned, and not be new
		result.Unread = p.count.Ready
	case end != source.PassSilence:
	case read >= p.target && p.count.Before >= 0:
		result.End = source.PassWhole
	case p.plan.Flushes && p.count.Before >= 0 && p.count.Ready == 0:
		// The queue was empty, and has sent all that it had given us. The rest had expired, or others have them.
		result.End = source.PassWhole
		result.Unread = 0
	}
	return result
}
