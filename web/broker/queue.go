package broker

import "github.com/headerglass/headerglass/fieldtable/source"

// wrongType returns an error if the mode cannot read a queue of this type at all.
func (c *Consumer) wrongType(queueType string) *Error {
	switch stream := c.cfg.Mode == source.Stream; {
	case stream && queueType != "stream" && queueType != "":
		return c.refuseNoStream()
	case !stream && queueType == "stream":
		return c.refuseStream()
	}
	return nil
}

func (c *Consumer) refuseStream() *Error {
	return &Error{
		Kind: KindQueueType,
		Msg: remedied(
			c.target()+" is a stream, which cannot be peeked at or drained", c.cfg.Remedies.Stream),
	}
}

func (c *Consumer) refuseNoStream() *Error {
	return &Error{
		Kind: KindQueueType,
		Msg: remedied(
			c.target()+" is not a stream, so acknowledging would remove its messages: nothing was acknowledged",
			c.cfg.Remedies.NoStream),
	}
}
