package live

import (
	"context"
	"encoding/json"
)

// pollBatches limits the work of one poll. The next one goes on from where it has ended.
const pollBatches = 8

// Poll returns the messages that a new connection would get first, for a browser whose websocket does not get through.
func (fs *Feeds) Poll(ctx context.Context, s Stream) ([]json.RawMessage, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	c, err := fs.newConn(ctx, s, s.Addr, cancel)
	if err != nil {
		return nil, err
	}
	defer c.closeFilters()

	if c.reset {
		c.polled = append(c.polled, json.RawMessage(`{"t":"reset"}`))
	}
	if err := c.catchUp(ctx); err != nil {
		return nil, err
	}
	if err := c.sendStatus(ctx); err != nil {
		return nil, err
	}
	return c.polled, context.Cause(ctx)
}

func (c *conn) catchUp(ctx context.Context) (err error) {
	whole := false
	for n := 0; n < pollBatches && !whole; n++ {
		if _, whole, err = c.batch(ctx); err != nil {
			return err
		}
	}
	if !c.untold() {
		return nil
	}

	c.html.Reset()
	return c.sendRows(0, 0)
}
