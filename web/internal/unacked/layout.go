package unacked

import "math"

// leastStaying is how many messages that stay a channel has before the next channel is begun. A quorum queue that
// loses the connection requeues the channels in any order, so this is as large as linear time allows.
const leastStaying = 750

// The range of a subscription's prefetch count.
const (
	leastPrefetch = 500
	mostPrefetch  = 20_000
)

// OrderedSubscriptions is how many subscriptions of one channel a quorum queue requeues in their order.
const OrderedSubscriptions = 32

// crowdedChannel is the number of subscriptions that leaves some for reading arrivals later.
const crowdedChannel = OrderedSubscriptions - 10

// Layout decides how the deliveries of a queue are spread over channels and subscriptions.
type Layout struct {
	kind  Kind
	share int // of the queue's messages, for each channel
	spare int // channels that may still be opened

	channelStart, stepStart progress
	subscriptions           int // of the latest channel
	walked                  int64
}

// progress is how many deliveries there were at some moment, and how many of them stay.
type progress struct{ held, staying int }

// NewLayout returns the layout for a queue of this depth, with at most so many further channels. Only a
// quorum queue may have any.
func NewLayout(kind Kind, depth, spareChannels int) *Layout {
	return &Layout{kind: kind, share: depth/(spareChannels+1) + 1, spare: spareChannels, subscriptions: 1}
}

// StepsLeft returns how often Next may still be called without harm to the order. It is math.MaxInt if there is
// no limit.
func (l *Layout) StepsLeft() int {
	if l.kind == Classic {
		return math.MaxInt
	}
	return l.StepsLeftOnChannel() + l.spare*crowdedChannel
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
// staying are not chosen.
func (l *Layout) Next(held, staying int) (prefetch int, newChannel bool) {
	l.walked = l.Walked(held, staying)
	l.stepStart = progress{held, staying}

	crowded := l.subscriptions >= crowdedChannel
	full := held-l.channelStart.held >= l.share && staying-l.channelStart.staying >= leastStaying
	newChannel = (crowded || full) && l.spare > 0
	if newChannel {
		l.channelStart = l.stepStart
		l.subscriptions = 0
		l.spare--
	}
	l.subscriptions++

	switch onChannel := held - l.channelStart.held; {
	case l.spare == 0:
		prefetch = mostPrefetch
	case onChannel < l.share:
		prefetch = l.share - onChannel
	default: // a quorum queue keeps the order of few subscriptions, so each doubles the channel's size
		prefetch = onChannel
	}
	return min(max(prefetch, leastPrefetch), mostPrefetch), newChannel
}

// Walked estimates how many unsettled deliveries the broker passes over to find those that do not stay.
func (l *Layout) Walked(held, staying int) int64 {
	stayingInStep := staying - l.stepStart.staying
	chosenInStep := held - l.stepStart.held - stayingInStep
	ahead := l.stepStart.staying - l.channelStart.staying + stayingInStep/2
	return l.walked + int64(chosenInStep)*int64(ahead)
}
