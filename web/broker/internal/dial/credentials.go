package dial

import (
	"context"
	"fmt"
	"net/url"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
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
	c := credentials{username: now.username, password: now.password, management: managementLogin(cfg)}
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
func (d *Dialer) User() string {
	if c := d.latest.Load(); c != nil {
		return c.username
	}
	return d.username
}

func (d *Dialer) refusedLogin() string {
	if d.cfg.Tokens != nil {
		return fmt.Sprintf("the broker refused the OAuth 2 token of client %q: check its issuer, audience and expiry", d.cfg.Tokens.ClientID)
	}
	return fmt.Sprintf("the broker refused the login of user %q: wrong user name or password", d.User())
}

// A renewal that has failed is tried again after so long; the old token is good for a third of its life.
const renewalPause = 2 * time.Second

// keepToken hands the broker a new token before the last one expires, until the connection closes.
func (d *Dialer) keepToken(ctx context.Context, conn *amqp.Connection, renew time.Time) {
	closed := conn.NotifyClose(make(chan *amqp.Error, 1))
	for warned := false; ; {
		select {
		case <-closed: //nolint:errcheck // whoever uses the connection reports why
			return
		case <-time.After(time.Until(renew)):
		}
		token, next, err := d.cfg.Tokens.Get(ctx)
		if err == nil {
			err = conn.UpdateSecret(token, "the token was renewed")
		}
		if err != nil && !warned && d.cfg.Logger != nil && !conn.IsClosed() {
			d.cfg.Logger.Warn("the OAuth 2 token cannot be renewed; the connection ends when it expires", "error", d.Mask(err.Error()))
		}
		if renew, warned = next, err != nil; warned {
			renew = time.Now().Add(renewalPause)
		}
	}
}
