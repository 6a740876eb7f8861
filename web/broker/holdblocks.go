package broker

import (
	"time"

	"github.com/headerglass/headerglass/web/internal/unacked"
)

// longestBlockPause ends the doubling pauses between the counts that wait for a requeued block.
const longestBlockPause = 64 * time.Millisecond

// RequeueThrough waits until a classic queue has the block back.
//
// Such a queue takes waiting acknowledgements before waiting nacks. Once it falls behind, no block is requeued any
// more, each acknowledgement walks all of them, and the queue is still busy minutes after the action has ended.
func (c *heldChannel) RequeueThrough(tag uint64, n int) error {
	nack := func() error { return c.ch.Nack(tag, true, true) }
	if c.h.kind != unacked.Classic || c.h.s.attempt.waiting == unknownDepth {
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
