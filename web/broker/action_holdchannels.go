package broker

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/unacked"
)

// A node's and a user's channels are shared with applications, and RabbitMQ closes the connection of whoever asks
// for one too many. The management API tells a user's limit, but not a node's, so only Config.Channels can
// allow more than defaultChannels.
const (
	defaultChannels = 8
	// essentialChannels are one to hold messages on, and those for counting, look-ups and publishing.
	essentialChannels = 4
	// messagesPerChannel is the least that is worth another channel unasked.
	messagesPerChannel = 2500
	// linearPerChannel is the number of messages on a channel up to which acknowledging them is cheap.
	linearPerChannel = 500
	// noticeableWalk costs the broker up to a second or two: see unacked.Layout.Walked.
	noticeableWalk = 2_000_000
)

// nackKeepsOrder reports whether the queue is known to put nacked messages back at once and in their order.
//
// Before RabbitMQ 4.3, a quorum queue without a delivery limit sends them to its tail, and before 4.0 one with a limit
// shuffles them. With delayed retry, each block would come back at a time of its own.
func (h *holder) nackKeepsOrder() bool {
	q := h.s.facts.Queue
	switch h.kind {
	case unacked.Classic:
		return q.Type == "classic"
	case unacked.QuorumFreeNack:
		return q.DelayedRetry != unknown && !q.DelaysRequeue
	default:
		return h.s.c.status.rabbitMQ(4, 0) && q.DeliveryLimit > 0
	}
}

// spreads reports whether more channels are the only way to make acknowledgements cheap.
func (h *holder) spreads() bool { return h.kind != unacked.Classic && !h.nackKeepsOrder() }

// spareChannels returns how many channels the holding may open besides its first, and why no more.
func (h *holder) spareChannels(ctx context.Context, depth int) (spare int, why string) {
	if !h.spreads() {
		return 0, ""
	}

	asked := h.s.c.cfg.Channels
	negotiated := int(cmp.Or(h.s.conn.Config.ChannelMax, math.MaxUint16))
	allowed := min(cmp.Or(asked, defaultChannels), negotiated)
	spare = max(allowed-essentialChannels, 0)
	why = fmt.Sprintf("the action uses at most %d", spare+essentialChannels)

	if h.into.to.BesideAnother() {
		return 0, "the action holds another queue too"
	}
	if asked > 0 {
		return spare, why
	}

	spare = min(spare, depth/messagesPerChannel)
	if spare == 0 {
		return 0, why
	}
	// What is left of a user's limit is unknown, because the statistics lag.
	switch h.s.c.api().LimitsChannels(ctx) {
	case yes:
		return 0, "the user's channels are limited"
	case no:
		return spare, why
	}
	return 0, "a limit on the user's channels cannot be seen without the management API"
}

// Warnings returns what the plan says about the way in which the messages are held.
func (h *holder) Warnings() (warnings []string) {
	held := h.into.held()
	if len(h.channels) > 1 {
		warnings = append(warnings, "The messages that stay keep their order, unless the action is killed or loses its connection: "+
			"a quorum queue then takes them back in blocks, in any order.")
	}

	walked := h.layout.Walked(held, h.into.to.Staying())
	enough := held/linearPerChannel + essentialChannels
	if h.spreads() && walked >= noticeableWalk && h.s.c.cfg.Channels < enough {
		const million = 1_000_000
		warnings = append(warnings, fmt.Sprintf("The messages are held on %s, because %s. To remove the chosen ones, the broker passes over "+
			"the others about %d million times, at up to a second of CPU time for each million. "+
			"More channels are faster: if the node and the user have them to spare, %s.",
			plural.Of(len(h.channels), "channel"), h.channelLimit, walked/million, h.s.c.cfg.Remedies.forChannels(enough)))
	}
	return warnings
}

// channelRefused explains a limit that could not be seen. The broker has closed the connection.
func (h *holder) channelRefused(err error) error {
	order := ""
	if len(h.channels) > 1 {
		order = ", perhaps in another order"
	}
	return fmt.Errorf("%w; the messages were requeued%s; %s", err, order, h.s.c.cfg.Remedies.forChannels(essentialChannels))
}

// longestBlockPause ends the doubling pauses between the counts that wait for a requeued block.
const longestBlockPause = 64 * time.Millisecond

// RequeueThrough waits until a classic queue has the block back, unless a basic.get follows, which waits for that too.
//
// Such a queue takes waiting acknowledgements before waiting nacks. Once it falls behind, no block is requeued any
// more, each acknowledgement walks all of them, and the queue is still busy minutes after the action has ended.
func (c *heldChannel) RequeueThrough(tag uint64, n int) error {
	nack := func() error { return c.ch.Nack(tag, true, true) }
	if c.h.kind != unacked.Classic || c.h.s.attempt.waiting == unknownDepth || c.h.s.facts.ByGet() {
		return c.call(nack)
	}

	before, err := c.count(false)
	if err != nil {
		return err
	}
	if err := c.call(nack); err != nil {
		return err
	}

	outstanding := c.acks + 1
	c.acks = 0
	for wait := time.Millisecond; wait <= longestBlockPause; wait *= 2 {
		time.Sleep(wait)
		if now, err := c.count(false); err != nil || now.Messages >= before.Messages+n {
			return err
		}
	}

	// The count never gets there if the messages expire, or another client takes them.
	return c.AwaitAcks(min(outstanding, unacked.BlockSize(c.h.into.held())))
}
