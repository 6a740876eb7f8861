package broker

import (
	"context"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// newDialer checks what cfg says about the connection.
func newDialer(cfg Config) (*dial.Dialer, error) {
	settings, err := cfg.connection()
	if err != nil {
		return nil, configError(err)
	}
	d, err := dial.New(settings)
	if err != nil {
		return nil, configError(err)
	}
	return d, nil
}

// connection returns the part of cfg that says where to connect and as whom.
func (cfg *Config) connection() (dial.Config, error) {
	c := dial.Config{
		URL: cfg.URL, VHost: cfg.VHost, Username: cfg.Username, Password: cfg.Password, ManagementURL: cfg.ManagementURL,
		CAFile: cfg.CAFile, CertFile: cfg.CertFile, KeyFile: cfg.KeyFile, ServerName: cfg.ServerName,
		Name: cfg.Name, Version: cfg.Version, Heartbeat: cfg.Heartbeat, DialTimeout: cfg.DialTimeout, Logger: cfg.Logger,
		SeekManagement: cfg.SeekManagement,
		Remedies:       dial.Remedies{CAFile: cfg.Remedies.CAFile, ServerName: cfg.Remedies.ServerName, NameAPI: cfg.Remedies.NameAPI},
	}
	if cfg.Reread != nil {
		c.Reread = func() (dial.Config, error) {
			current := *cfg
			if err := cfg.Reread(&current); err != nil {
				return dial.Config{}, err
			}
			return current.connection()
		}
	}
	if cfg.Tokens != nil {
		c.Tokens = &dial.Tokens{ClientID: cfg.Tokens.ClientID, Get: cfg.Tokens.get}
		return c, cfg.Tokens.check()
	}
	return c, nil
}

// Location returns the nodes (host:port) and the virtual host that URL names. Neither the result
// nor the error contains the login.
func (cfg *Config) Location() (nodes []string, vhost string, err error) {
	d, err := newDialer(*cfg)
	if err != nil {
		return nil, "", err
	}
	return d.Nodes(), d.VHost(), nil
}

// NamesVHost reports whether URL has a path, which may be a single slash.
func (cfg *Config) NamesVHost() bool {
	_, address, _ := strings.Cut(cfg.URL, "://")
	address, _, _ = strings.Cut(address, "?")
	return strings.Contains(address, "/")
}

// dialBriefly opens a connection for a few declares, which end closes. It breaks off after the dial timeout. It uses a
// dialer of its own, since failover changes one.
func dialBriefly(ctx context.Context, cfg Config) (conn *amqp.Connection, raw *dial.Socket, end func(), err error) {
	return dialFor(ctx, cfg, 0)
}

// dialFor is dialBriefly for a connection that also waits for so long.
func dialFor(ctx context.Context, cfg Config, wait time.Duration) (conn *amqp.Connection, raw *dial.Socket, end func(), err error) {
	d, err := newDialer(cfg)
	if err != nil {
		return nil, nil, nil, err
	}
	conn, raw, failed := d.DialAny(ctx, nil)
	if failed != nil {
		return nil, nil, nil, errorOf(failed)
	}
	ctx, cancel := context.WithTimeout(ctx, d.Timeout()+wait)
	context.AfterFunc(ctx, func() { _ = raw.Close() })
	return conn, raw, func() {
		_ = conn.Close()
		cancel()
	}, nil
}

// Endpoint is how another program reaches a broker.
type Endpoint = dial.Endpoint

// Endpoint returns that of the source's broker.
func (c *Consumer) Endpoint() Endpoint { return c.dialer.Endpoint() }
