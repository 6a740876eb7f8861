package broker

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// askAboutCopy fetches the bindings of the copied queue or exchange, and what is needed to judge them.
func (c *Consumer) askAboutCopy(ctx context.Context, previous management.Facts) (m management.Facts, err error) {
	api := c.management
	vhost := c.dialer.VHost()
	missing := fmt.Sprintf("%s in vhost %q", c.target(), vhost)

	if c.cfg.copiesQueue() {
		if err = api.Get(ctx, nil, &m.Bindings, missing, "queues", vhost, c.cfg.Queue, "bindings"); err == nil && len(m.Bindings) <= 1 {
			// Some releases list the default binding of a queue that does not exist.
			err = api.Get(ctx, url.Values{"columns": {"name"}}, &struct{}{}, missing, "queues", vhost, c.cfg.Queue)
		}
		m.Bindings = slices.DeleteFunc(m.Bindings, func(b management.Binding) bool { return b.Source == "" })
	} else if err = api.Get(ctx, nil, &m.Exchange, missing, "exchanges", vhost, c.cfg.Exchange); err == nil {
		// Without the bindings, every key counts as one that changes routing.
		m.Bindings, _ = api.Bindings(ctx, vhost, c.cfg.Exchange, missing)
	}
	if err != nil {
		return management.Facts{}, err
	}

	m.Policies = api.Policies(ctx, vhost)
	m.Topology = previous.Topology.Refresh(ctx, api, m)

	switch {
	case m.Policies == nil && previous.Policies != nil, m.Bindings == nil && previous.Bindings != nil:
		return management.Facts{}, errors.New("the management API no longer lists bindings and policies")
	case m.Topology.Listing.Exchanges == nil && c.cfg.copiesQueue():
		return management.Facts{}, errors.New("the management API does not list exchanges")
	}
	return m, nil
}

// seekManagement looks for the management API if the copy of a queue has none yet.
func (c *Consumer) seekManagement(ctx context.Context) error {
	if c.management != nil || !c.cfg.copiesQueue() {
		return nil
	}
	if !c.cfg.SeekManagement {
		return errors.New("only the management API lists its bindings")
	}

	found, err := FindManagement(ctx, c.cfg)
	if err == nil {
		err = c.useManagement(found)
	}
	return err
}
