package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// StartTracing takes the source's TraceOffer. It does nothing if tracing is on already, as after a double click.
// Config.Hosts must be set, since only its StopTracing ends what this begins. The error is a clause.
func (c *Consumer) StartTracing(ctx context.Context) error {
	s := c.Status()
	api := c.host.api
	switch offer := s.TraceOffer(); {
	case offer != nil && offer.Obstacle != "":
		return errors.New(offer.Obstacle)
	case offer != nil && !offer.Switchable:
		return errors.New("that needs a broker of one node, and a user of its management API with the tag administrator")
	case offer == nil && (api.OwnsTracing() || (api.VHost() != nil && api.VHost().Tracing)):
		return nil
	case offer == nil:
		return errors.New("this source has no use for it now")
	}

	c.initial.Hosts.noteTraced(c.host)
	if err := api.StartTracing(ctx, s.Broker()); err != nil {
		return err
	}

	c.awaitTracing(ctx)
	return nil
}

// awaitTracing keeps the page that follows the click from offering the button again. No message depends on it: the
// temporary queue is bound to the firehose beforehand.
func (c *Consumer) awaitTracing(ctx context.Context) {
	const (
		timeout = 2 * time.Second
		poll    = 10 * time.Millisecond
	)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	for pause(ctx, poll) {
		if s := c.Status(); s.Copying != nil && s.Copying.Tracing {
			return
		}
	}
}

// withOwnTracing says whether the tracing that a copy sees will end with the program.
func (c *Consumer) withOwnTracing(s source.Status) source.Status {
	if s.Copying != nil {
		s.Copying.OwnTracing = c.host.api.OwnsTracing()
	}
	return s
}

func (all *Hosts) noteTraced(h *host) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if !slices.Contains(all.traced, h) {
		all.traced = append(all.traced, h)
	}
}

// owningTracing returns the hosts whose tracing is ours. Their sources may have ended.
func (all *Hosts) owningTracing() []*host {
	all.mu.Lock()
	defer all.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(all.traced), func(h *host) bool { return !h.api.OwnsTracing() })
}

// TracedVHosts returns the virtual hosts in which Consumer.StartTracing has switched tracing on, until that ends.
func (all *Hosts) TracedVHosts() (names []string) {
	for _, h := range all.owningTracing() {
		names = append(names, h.api.Client().Dialer.VHost())
	}
	return names
}

// StopTracing switches tracing off in the TracedVHosts of this name. The error is a clause.
func (all *Hosts) StopTracing(ctx context.Context, vhost string) (err error) {
	for _, h := range all.owningTracing() {
		if h.api.Client().Dialer.VHost() == vhost {
			err = errors.Join(err, h.api.StopTracing(ctx))
		}
	}
	if err != nil {
		return fmt.Errorf("%w; to switch it off yourself, run: %s", err, traceCommands("trace_off", vhost, nil)[0])
	}
	return nil
}
