package broker

import (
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
		URL: cfg.URL, Username: cfg.Username, Password: cfg.Password, ManagementURL: cfg.ManagementURL, SASL: cfg.SASL,
		TLS: cfg.TLS, CAFile: cfg.CAFile, CertFile: cfg.CertFile, KeyFile: cfg.KeyFile, ServerName: cfg.ServerName,
		Name: cfg.Name, Version: cfg.Version, Heartbeat: cfg.Heartbeat, DialTimeout: cfg.DialTimeout, Logger: cfg.Logger,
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
