package dial

import (
	"context"
	"fmt"
	"net/url"
	"time"
)

// Tokens is a source of OAuth 2 tokens, which take the place of the password.
type Tokens struct {
	ClientID string
	// Get returns a token, and when it should be replaced.
	Get func(context.Context) (token string, renew time.Time, err error)
}

// credentials are those of one dial or request.
type credentials struct {
	username, password string
	omitted            string // as in Dialer
	// renew is when a token should be replaced; zero for a password.
	renew time.Time
	// management is the login in the management URL, or nil.
	management *url.Userinfo
}

// credentials reads the secrets again, and gets a token if there is an issuer of them. Of a changed URL only the
// login is used. Its error is a plain sentence.
func (d *Dialer) credentials(ctx context.Context) (credentials, error) {
	cfg, now := d.cfg, d
	if cfg.Reread != nil {
		var err error
		if cfg, err = cfg.Reread(); err == nil {
			now, err = New(cfg)
		}
		if err != nil {
			return credentials{}, fmt.Errorf("the credentials cannot be read again: %w", err)
		}
	}
	c := credentials{username: now.username, password: now.password, omitted: now.omitted, management: managementLogin(cfg)}
	if cfg.Tokens != nil {
		var err error
		if c.password, c.renew, err = cfg.Tokens.Get(ctx); err != nil {
			return c, err
		}
	}
	d.latest.Store(&c)
	return c, nil
}

// User is the name that was used last.
func (d *Dialer) User() string { return d.current().username }
