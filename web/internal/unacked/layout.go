package unacked

import "math"

// How many messages that stay a channel may have before the next channel is begun. A classic queue walks
// them a second time, so its blocks are smaller. A quorum queue that loses the connection requeues the
// channels in any order, so its blocks are as large as linear time allows.
const (
	classicBlock = 250
	QuorumBlock  = 750
)

// OrderedSubscriptions is how many subscriptions of one channel a quorum queue requeues in their order.
const OrderedSubscriptions = 32

// Layout decides how the deliveries of a queue are spread over channels and subscriptions.
type Layout struct {
	kind  Kind
	block int
	spare int // channels that may still be opened
	// How many deliveries there were, and how many of them stay, when the latest channel was begun.
	held, staying int
	subscriptions int // of the latest channel
}

// NewLayout returns the layout for a queue of this depth, with at most so many further channels.
func NewLayout(kind Kind, depth, spareChannels int) *Layout {
	block := classicBlock
	if kind != Classic {
		block = QuorumBlock
	}
	return &Layout{kind: kind, block: max(block, depth/max(spareChannels, 1)), spare: spareChannels, subscriptions: 1}
}

// StepsLeft returns how often Next may still be called without harm to the order. It is math.MaxInt if there is
// no limit.
func (l *Layout) StepsLeft() int {
	if l.spare > 0 {
		return math.MaxInt
	}
	return l.StepsLeftOnChannel()
}

// StepsLeftOnChannel is StepsLeft without further channels.
func (l *Layout) StepsLeftOnChannel() int {
	if l.kind == Classic {
		return math.MaxInt
	}
	return OrderedSubscriptions - l.subscriptions
}

// Subscribed records a subscription on the latest channel that Next was not asked about.
func (l *Layout) Subscribed() { l.subscriptions++ }

// Next returns how many messages to ask for next, and whether on a new channel. Of the held deliveries so far,
// staying are not acknowledged in queue order: they are not chosen, or go to a later target.
func (l *Layout) Next(held, staying int) (prefetch int, newChannel bool) {
	const reserve = 10 // for reading arrivals later
	crowded := l.kind != Classic && l.subscriptions >= OrderedSubscriptions-reserve
	l.subscriptions++
	if (crowded || staying-l.staying >= l.block) && l.spare > 0 {
		l.subscriptions = 1
		l.held = held
		l.staying = staying
		l.spare = l.spare - 1
		newChannel = true
	}
	if l.kind == Classic {
		return 2 * classicBlock, newChannel
	}
	// A quorum queue keeps the order of only 32 subscriptions of a channel, so each doubles the channel's size.
	const least, most = 500, 20_000
	return min(max(held-l.held, least), most), newChannel
}
