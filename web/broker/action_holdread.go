package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

const (
	// holdPoll is how often the queue is counted while deliveries that were asked for do not arrive.
	holdPoll = 25 * time.Millisecond
	// holdQuiet is how long deliveries that the queue has counted are waited for. They may have expired, or
	// gone to another consumer.
	holdQuiet = 2 * time.Second
	// lastAckTimeout is how long a quorum queue may take to apply an acknowledgement that has no barrier.
	lastAckTimeout = time.Second
	// sharedEmptyCounts is how often a queue with other consumers is found empty before a step ends. They have
	// taken the rest of the backlog then, and the step would fill up with their arrivals.
	sharedEmptyCounts = 4
	// pipelinedGets is how many basic.get are in flight.
	pipelinedGets = 64
	// uncountedMessages is how many messages are read without counting the queue again, which costs a round trip.
	uncountedMessages = 500
)

// backlog is what reading has seen of the queue.
type backlog struct {
	// depth is the most messages that the queue is known to have had, without later arrivals.
	depth int
	// ready and others are from the latest count: the messages not held, and the consumers not of this holding.
	ready, others int
	counted       bool
	// countedAt is how many messages were held at that count. Those read since are subtracted from ready.
	countedAt int
	// window is how many messages may be held.
	window int

	// target is how many messages are read before extension is asked again. It may include arrivals.
	target    int
	extension reading.Extension
}

// readsOn is asked after each full step. redelivered is the flag of the latest message.
func (b *backlog) readsOn(held int, redelivered bool) bool {
	switch {
	case held < max(b.depth, b.target):
		return true
	case !b.counted:
		return b.others == 0
	case !b.extension.Granted(b.ready, b.others, redelivered):
		return false
	}

	b.target = held + b.ready
	if redelivered { // they may be a reader's, so a plan that stops short of them is partial
		b.depth = b.target
	}
	return true
}

// read receives the queue's messages in steps. Each asks for no more than the queue is known to have, so that
// it ends with its prefetch count used up: a quorum queue moves a message that is in flight at a cancel out of
// its place.
func (h *holder) read(ctx context.Context) error {
	s := h.s
	b := backlog{depth: max(s.attempt.waiting, 0), others: max(s.facts.Consumers, 0), window: s.c.cfg.Window}
	b.ready = b.depth
	b.counted = b.depth > 0

	s.sink.ready.restart(b.depth)
	h.stepper = newStepper(s, b.depth)
	small := h.sizeFor(ctx, b.depth)
	// The first message comes alone, since its delivery count may show that reading on would drop messages, and
	// its content that a worker is only stopped.
	n := 1
	if small && s.sink.guard.Load() == nil && s.sink.checksFirst.Load() == nil && b.others == 0 {
		n = max(h.limitStep(ctx, &b, 0, b.depth), 1)
	}
	if s.attempt.waiting == 0 && b.others > 0 { // whatever came now would be an arrival, taken from a consumer
		if err := h.recount(&b, 0); err != nil {
			return err
		}
		if b.others > 0 {
			n = 0
		}
	}
	if s.leavesAlone {
		n = 0
		b.counted = true
	}
	for n > 0 {
		filled, last, err := h.step(ctx, &b, n)
		if err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
		held := h.into.held()
		if b.others > 0 && held > s.c.cfg.Window {
			return fmt.Errorf("%s could not be read to its end, because another consumer appeared", s.c.target())
		}
		// The first count may have overtaken a requeue, such as that of the page's own peek.
		if h.steps == 1 && b.others == 0 && held+b.ready > b.depth {
			b.depth = held + b.ready
			small = h.sizeFor(ctx, b.depth)
		}
		if !filled || last || h.wanted() == 0 || !b.readsOn(held, s.sink.lastRedelivered.Load()) {
			break
		}
		if b.depth > h.stepper.depth {
			h.stepper.depth = b.depth
			small = false
		}
		affordable, halt := h.stepper.next(ctx, held, b.ready, h.layout.StepsLeft())
		if affordable == 0 {
			s.c.cfg.Logger.Warn(halt, "queue", s.queue)
			b.window = held
			break
		}
		if small {
			affordable = max(affordable, b.depth-held)
		}
		var newChannel bool
		n, newChannel = h.layout.Next(held, h.into.to.Staying())
		if n = h.limitStep(ctx, &b, held, min(n, affordable)); n > 0 && newChannel {
			if err := h.extend(); err != nil {
				return err
			}
		}
	}
	h.into.close()
	if err := h.endSteps(&b); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	if b.counted {
		var unackedElsewhere unackedCount
		unackedElsewhere.await(ctx, s, b.others, func() uint64 { return uint64(h.into.held()) }) // #nosec G115 -- a count
		b.ready = max(b.ready, unackedElsewhere.listedReady)
	}
	switch held := h.into.held(); {
	case !h.nackKeepsOrder() || b.others > 0:
	case s.facts.ByGet():
		h.set.RefetchWith(h, asCount(s.sink.received.Load())/max(held, 1))
	default:
		h.set.RequeueInBlocks(unacked.BlockSize(held))
	}
	h.describe(&b)
	return context.Cause(ctx)
}

// sizeFor fits channels and steps to the queue's depth, before the second step. A small queue can be read at once.
func (h *holder) sizeFor(ctx context.Context, depth int) (small bool) {
	var spare int
	spare, h.channelLimit = h.spareChannels(ctx, depth)
	h.layout = unacked.NewLayout(h.kind, depth, spare)
	h.stepper.depth = depth
	return depth <= uncountedMessages && h.stepper.harmlessAtOnce()
}

// ReadArrivals holds the messages that are ready now too, and shows them to w. all is false if more are left,
// as they are for a queue's other consumers.
func (h *holder) ReadArrivals(ctx context.Context, w action.Writer) (all bool, err error) {
	b, err := h.countAfterAcks()
	if err != nil || b.ready == 0 {
		return b.counted, err
	}
	if b.others > 0 {
		return false, nil
	}
	h.into.reopen(w)
	defer func() {
		h.into.close()
		err = cmp.Or(err, h.endSteps(&b))
	}()

	all = b.ready <= scanStepSize
	for left := min(b.ready, scanStepSize); left > 0; {
		n, _ := h.stepper.next(ctx, h.into.held(), left, h.layout.StepsLeftOnChannel())
		if n == 0 {
			return false, nil
		}
		h.layout.Subscribed()

		n = min(n, left)
		if filled, _, err := h.step(ctx, &b, n); err != nil || !filled {
			return all, err
		}
		left -= n
	}
	return all, nil
}

// countAfterAcks counts the queue again while its other consumers may be this holding's own. A quorum queue counts a
// cancelled consumer until it has applied the last acknowledgement, and no barrier can follow that one.
func (h *holder) countAfterAcks() (b backlog, err error) {
	for start := time.Now(); ; time.Sleep(holdPoll) {
		err = h.recount(&b, 0)
		mayBeOwn := b.others > 0 && h.status.Consumers == 0 && h.kind != unacked.Classic
		if err != nil || b.ready == 0 || !mayBeOwn || time.Since(start) > lastAckTimeout {
			return b, err
		}
	}
}

// endSteps brings the count up to date, and leaves the subscriptions as they stay while the messages are held.
func (h *holder) endSteps(b *backlog) error {
	if b.countedAt != h.into.held() {
		if err := h.recount(b, 0); err != nil {
			return err
		}
	}

	switch {
	case !h.s.keepsFullSteps():
		return nil
	case h.s.consumersCompete():
		return h.set.KeepSubscribed()
	case h.steps > 1: // it seems to have a single active consumer
		return h.set.CancelActive()
	}
	return nil
}

// wanted returns the largest step that an action with a limit has use for. Where few messages match, asking only for
// the missing ones would take thousands of steps. The steps therefore grow with what was passed over, ever faster.
func (h *holder) wanted() int {
	const doublingSteps = 2
	more, passed := h.into.to.Wanted()
	if more == 0 {
		return 0
	}
	return max(more, passed*max(h.steps-doublingSteps, 1))
}

// limitStep returns how many of n further messages may be asked for, and raises the window as a scan does.
func (h *holder) limitStep(ctx context.Context, b *backlog, held, n int) int {
	s, ready := h.s, b.ready
	n = min(n, h.wanted())
	if b.others > 0 { // later arrivals are theirs
		ready = min(ready, b.depth-held)
	}
	switch {
	case !b.counted:
		ready = n
	case ready > 1 && ready <= n && (h.kind != unacked.Classic || !h.into.to.OnlyPlans()):
		n = ready - 1 // the last message gets a subscription of its own: see step
	default:
		n = min(n, ready)
	}
	for b.window < held+n && b.others == 0 && s.scannable() {
		more, halt := s.scanStep(ctx, b.window, ready, true)
		if more == 0 {
			if b.window == held && halt != "" {
				s.c.cfg.Logger.Warn(halt, "queue", s.queue)
			}
			break
		}
		b.window += more
	}
	return min(n, b.window-held)
}

// step asks for n messages, and updates b. filled reports that all have arrived, and last that no more
// are ready.
func (h *holder) step(ctx context.Context, b *backlog, n int) (filled, last bool, err error) {
	h.steps++
	h.s.earlyUnacked = nil
	before := h.into.expect(n)
	if h.s.facts.ByGet() {
		err = h.get(ctx, before+n)
		h.set.Add("", h.into.held()-before, false)
		err = cmp.Or(err, h.halted(), h.recount(b, 0))
		return h.into.held() == before+n, b.counted && b.ready == 0, err
	}
	// The tags sort in the order of reading, which is how a quorum queue requeues a channel's consumers.
	tag := fmt.Sprintf("%s action %06d", consumerTag, h.steps)
	if err := h.subscribe(tag, n); err != nil {
		return false, false, err
	}
	// The last step is always counted.
	predictable := b.counted && b.others == 0 && b.ready > n && before+n-b.countedAt <= uncountedMessages
	left := b.ready - n
	err = h.await(ctx, b, before+n)
	filled = err == nil && h.into.held() == before+n
	if filled && predictable {
		b.ready = left
	} else if filled {
		if before+n == b.depth && b.others == 0 {
			h.s.askUnackedEarly(ctx)
		}
		err = h.recount(b, 1)
	}

	// A classic queue counts only active consumers. The last one stays, so that others can see that the queue
	// is held and not empty. As the single active consumer it would keep arrivals from them.
	active := filled && ((h.kind == unacked.Classic && !h.s.facts.Queue.SingleActive) || h.s.keepsFullSteps())
	if !filled {
		err = cmp.Or(err, h.ch.Cancel(tag))
		h.into.close()
	} else if !active {
		err = cmp.Or(err, h.ch.CancelNoWait(tag))
	}
	h.set.Add(tag, h.into.held()-before, active)
	return filled, b.counted && b.ready == 0, cmp.Or(err, h.halted())
}

// subscribe begins a step. It cancels the earlier ones where a single active consumer may be in its way.
func (h *holder) subscribe(tag string, prefetch int) error {
	if !h.s.keepsFullSteps() {
		return cmp.Or(h.set.CancelActive(), h.ch.request(tag, prefetch))
	}

	received := h.s.sink.received.Load()
	if err := h.ch.request(tag, prefetch); err != nil {
		return err
	}
	if h.steps > 1 && !h.s.awaitCompeting(received) {
		return h.set.CancelActive()
	}
	return nil
}

// await returns when so many messages are held, or no more are to be expected.
func (h *holder) await(ctx context.Context, b *backlog, held int) error {
	tick := time.NewTicker(holdPoll)
	defer tick.Stop()
	expected := b.ready > 0 || b.depth > 0
	received := &h.s.sink.received
	seen := received.Load()
	since := time.Now()
	empty := 0
	subscribed := false
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-h.into.filled:
		case <-tick.C:
		}
		filled := h.into.held() == held
		if err := h.halted(); err != nil {
			return err
		}
		if filled {
			return nil
		}
		if now := received.Load(); now != seen {
			seen = now
			since = time.Now()
			if b.others == 0 {
				empty = 0
				continue
			}
		}
		// The count goes over the same channel, so it is answered after the deliveries that the channel has.
		if err := h.recount(b, 1); err != nil {
			return err
		}
		if !subscribed { // this answer has waited for basic.consume, which takes seconds during an election
			subscribed = true
			since = time.Now()
		}
		if b.counted && b.ready == 0 {
			empty++
		}
		quiet := time.Since(since)
		switch {
		case b.others > 0 && empty >= sharedEmptyCounts:
			return nil
		case received.Load() != seen:
		case !expected && empty > 2:
			return nil
		case quiet >= holdQuiet && (!b.counted || empty > 2 || b.others > 0), quiet >= h.timeout():
			return nil
		}
	}
}

// halted returns why reading must not go on, such as a message that is close to its delivery limit.
func (h *holder) halted() error {
	select {
	case e := <-h.s.sink.halt:
		return e
	default:
		return h.into.failure()
	}
}

// recount updates b. subscribed is 1 while a step has a consumer that the set does not know yet.
func (h *holder) recount(b *backlog, subscribed int) error {
	own := h.set.Consumers() + subscribed
	q, err := h.ch.count(own > 0)
	if errors.Is(err, errNotCounted) {
		return nil
	}
	if err == nil && h.s.facts.ByGet() {
		h.s.sink.ready.counted(q.Messages)
	}
	if err == nil {
		b.ready = q.Messages
		b.others = max(q.Consumers-own, 0)
		b.counted = true
		b.countedAt = h.into.held()
	}
	return err
}

// describe sets the status of the moment when reading has ended.
func (h *holder) describe(b *backlog) {
	count := func(n int) uint64 { return uint64(max(n, 0)) } // #nosec G115 -- not negative
	held, st := h.into.held(), h.s.c.Status()
	st.Stored = count(held)
	st.Held = count(held)
	st.Ready = count(b.ready)
	st.Consumers = count(b.others)
	st.Depth, st.Unread = st.Held+st.Ready, 0
	st.TakenMeanwhile = h.s.takenMeanwhile(st.HeldElsewhereKnown)
	switch {
	case b.counted:
		st.ObservedAt = h.s.c.now()
		if held < b.depth { // otherwise those that are ready have arrived since
			st.Unread = st.Ready
		}
	case held == b.window:
		st.Unread = 1 // at least, for all that is known
	}
	h.status = st
}
