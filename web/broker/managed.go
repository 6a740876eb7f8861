package broker

import (
	"context"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// ask queries the management API, if there is one, about the queue or exchange.
func (c *Consumer) ask(ctx context.Context) (m management.Facts) {
	err := c.seekManagement(ctx)
	if c.management == nil {
		return management.Facts{Err: err}
	}

	vhost := c.dialer.VHost()
	missing := fmt.Sprintf("%s in vhost %q", c.target(), vhost)
	if c.cfg.Mode == source.Copy {
		m, err = c.askAboutCopy(ctx, management.Facts{})
	} else {
		m.Policies, err = c.management.QueueWithPolicies(ctx, c.cfg.Queue, &m.Queue, missing)
	}
	if err != nil {
		c.status.managementFailed(c.dialer.Mask(err.Error()))
		return management.Facts{Err: err}
	}

	c.status.managementFailed("")
	return m
}
