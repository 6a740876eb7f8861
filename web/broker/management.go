package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// newAPI returns the API that cfg names or lets seek, which may be none.
func newAPI(cfg Config, backoff *management.Backoff) (*management.API, error) {
	if !cfg.seeks() {
		named, err := newManagement(cfg, cfg.ManagementURL, backoff)
		return management.NewAPI(named, nil), err
	}

	d, err := newDialer(cfg)
	if err != nil {
		return nil, err
	}
	return management.NewAPI(nil, &management.Search{Find: finder(cfg, backoff), LoginChanged: d.LoginChanged}), nil
}

// newManagement returns nil for an empty URL.
func newManagement(cfg Config, address string, backoff *management.Backoff) (*management.Client, error) {
	d, err := newDialer(cfg)
	if err != nil {
		return nil, err
	}
	client, err := management.New(address, d, d.ManagementClient())
	if err != nil {
		return nil, configError(err)
	}
	if client != nil {
		client.Backoff = backoff
	}
	return client, nil
}

// finder returns the search of a host, which logs each new result.
func finder(cfg Config, backoff *management.Backoff) func(context.Context) (*management.Client, error) {
	log := cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	var logged string

	return func(ctx context.Context) (*management.Client, error) {
		found, err := FindManagement(ctx, cfg)
		if e, ok := errors.AsType[*Error](err); ok {
			return nil, management.UnconnectedError{Failure: &dial.Failure{Kind: e.Kind, Msg: e.Msg}}
		}
		if err == nil {
			log.Info("found the management API", "url", found)
			return newManagement(cfg, found, backoff)
		}

		if err.Error() != logged && ctx.Err() == nil {
			logged = err.Error()
			log.Info("continuing without the management API", "reason", logged)
		}
		return nil, err
	}
}

// api returns nil while no management API is known.
func (c *Consumer) api() *management.Client { return c.host.api.Client() }

// seekManagement is called after each new connection, and reports whether there is an API. Only the
// first search delays reading.
func (c *Consumer) seekManagement(ctx context.Context) bool {
	c.host.api.Connected()
	if !c.host.api.Sought() {
		c.host.api.Seek(ctx)
	}
	return c.api() != nil
}

// keepSeeking looks for the API while the source is connected to a broker that can have one.
func (c *Consumer) keepSeeking(ctx context.Context) (stop func()) {
	if !c.initial.seeks() || c.cfg.sharesWith != nil {
		return func() {}
	}

	var seeking sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	seeking.Go(func() {
		for c.host.api.Client() == nil && pause(ctx, reading.CountEvery) {
			if s := c.Status(); s.Error == "" && (s.Product == source.RabbitMQ || s.Product == source.LavinMQ) {
				c.host.api.Seek(ctx)
			}
		}
	})
	return func() {
		cancel()
		seeking.Wait()
	}
}

// Routing returns the loader of the virtual host's routing, for sources.Source. It is nil while no management API
// is known.
func (c *Consumer) Routing() routing.Loader {
	if c.host.api.Client() == nil {
		return nil
	}
	return c.host.api.Routes
}

// Timeline returns the listings of the virtual host, for sources.Source. It is nil unless the source is a copy.
func (c *Consumer) Timeline() *routing.Timeline {
	if c.initial.Mode != source.Copy {
		return nil
	}
	return &c.host.api.Timeline
}

// subject is what a copy watches.
func (c *Consumer) subject(private string) management.Subject {
	if c.initial.copiesQueue() {
		return management.Subject{Queue: c.cfg.Queue, Private: private, Login: c.cfg.Asks}
	}
	return management.Subject{Exchange: c.cfg.Exchange, Private: private, AllBindings: c.cfg.AllTraffic, Login: c.cfg.Asks && c.cfg.AllTraffic}
}

// ask queries the management API, if there is one, about the queue or exchange.
func (c *Consumer) ask(ctx context.Context) (m management.Facts) {
	if c.cfg.listsBindings() && !c.cfg.traceSuffices {
		c.host.api.Seek(ctx)
	}

	switch api := c.api(); {
	case api == nil && c.cfg.listsBindings():
		m.Err = fmt.Errorf("only the management API lists its bindings (%w)", c.host.api.Missing())
		return m
	case api == nil:
		return m
	case c.cfg.Mode == source.Copy:
		m = c.host.api.Ask(ctx, c.subject("")).Facts(c.subject(""))
	default:
		missing := fmt.Sprintf("%s in vhost %q", c.target(), c.dialer.VHost())
		m.Policies, m.Err = api.QueueWithPolicies(ctx, c.cfg.Queue, &m.Queue, missing)
	}

	if m.Err != nil {
		c.status.managementFailed(m.Err)
		return management.Facts{Err: m.Err}
	}
	c.status.managementFailed(nil)
	return m
}

// apiHasRecovered reports whether ask has failed, and the poller has the queue's entry.
func (c *Consumer) apiHasRecovered() bool {
	return c.host.api.Lists(c.cfg.Queue) && c.status.snapshot().Management != ""
}

// Management returns nil if the Lister has a management API, and otherwise says in a clause why it has none. With
// Config.Hosts and Config.SeekManagement it looks for one first, unless the last search was too recent.
func (l *Lister) Management(ctx context.Context) error {
	if l.cfg.Hosts != nil {
		l.host.api.Seek(ctx)
	}
	return l.host.api.Missing()
}

func (l *Lister) api() *management.Client { return l.host.api.Client() }

// FindManagement looks for RabbitMQ's or LavinMQ's management API on the host of cfg.URL, and returns its URL. It
// sends the AMQP login only to a port that has answered as that API does, and over TLS for amqps.
// It uses no HTTP proxy; nor does a Config that has the result as its ManagementURL, if SeekManagement is set.
// If no API is found, the error gives the reason in words meant for users.
func FindManagement(ctx context.Context, cfg Config) (string, error) {
	cfg.ManagementURL = ""
	settings, err := cfg.connection()
	if err == nil {
		_, err = dial.New(settings)
	}
	if err != nil {
		return "", configError(err)
	}

	found, err := management.Find(ctx, settings, cfg.NamesVHost())
	if e, ok := errors.AsType[management.UnconnectedError](err); ok {
		return "", errorOf(e.Failure)
	}
	return found, err
}

// IsManagementPort reports whether a management API answers at the host and port of cfg.URL. It sends no login.
func IsManagementPort(ctx context.Context, cfg Config) bool {
	d, err := newDialer(cfg)
	return err == nil && management.AnswersAt(ctx, d)
}

// CheckLogin connects to the broker, opens the virtual host, and disconnects. Its error is an [*Error].
func CheckLogin(ctx context.Context, cfg Config) error {
	_, _, end, err := dialBriefly(ctx, cfg)
	if err == nil {
		end()
	}
	return err
}
