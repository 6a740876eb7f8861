package broker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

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
func (e *endpoint) credentials(ctx context.Context) (credentials, error) {
	cfg, now := e.cfg, e
	if cfg.Reread != nil {
		err := cfg.Reread(&cfg)
		if err == nil {
			now, err = newEndpoint(cfg)
		}
		if err != nil {
			return credentials{}, fmt.Errorf("the credentials cannot be read again: %w", err)
		}
	}
	c := credentials{username: now.username, password: now.password}
	if u, err := url.Parse(cfg.ManagementURL); err == nil {
		c.management = u.User
	}
	if cfg.Tokens != nil {
		var err error
		if c.password, c.renew, err = cfg.Tokens.get(ctx); err != nil {
			return c, err
		}
	}
	e.latest.Store(&c)
	return c, nil
}

// user is the name that was used last.
func (e *endpoint) user() string {
	if c := e.latest.Load(); c != nil {
		return c.username
	}
	return e.username
}

func (e *endpoint) refusedLogin() string {
	if e.cfg.Tokens != nil {
		return fmt.Sprintf("the broker refused the OAuth 2 token of client %q: check its issuer, audience and expiry", e.cfg.Tokens.ClientID)
	}
	return fmt.Sprintf("the broker refused the login of user %q: wrong user name or password", e.user())
}

// latestSecrets lists the forms of the secrets that were used last.
func (e *endpoint) latestSecrets() []string {
	c := e.latest.Load()
	if c == nil {
		return nil
	}
	own, _ := c.management.Password()
	return append(secretForms(c.username, c.password), secretForms(c.management.Username(), own)...)
}

// Tokens gets OAuth 2 access tokens by the client credentials grant. One may serve several connections.
type Tokens struct {
	URL, ClientID string
	// ClientSecret is called for each new token, so that the secret may change.
	ClientSecret func() (string, error)
	Scopes       []string

	mu    sync.Mutex
	token string
	renew time.Time
}

const (
	// assumedLifetime is that of a token that comes without one.
	assumedLifetime = 90 * time.Second
	// A renewal that has failed is tried again after so long; the old token is good for a third of its life.
	renewalPause = 2 * time.Second
)

func (t *Tokens) check() error {
	u, err := url.Parse(t.URL)
	if err != nil || u.Host == "" || u.User != nil || t.ClientID == "" || t.ClientSecret == nil {
		return errors.New("OAuth 2 needs a token URL without a login in it, a client id and a client secret")
	}
	if ip := net.ParseIP(u.Hostname()); u.Scheme != "https" && u.Hostname() != "localhost" && !ip.IsLoopback() {
		return errors.New("the OAuth 2 token URL must be https, or on loopback")
	}
	return nil
}

func (t *Tokens) get(ctx context.Context) (token string, renew time.Time, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Now().Before(t.renew) {
		return t.token, t.renew, nil
	}
	grant := clientcredentials.Config{ClientID: t.ClientID, TokenURL: t.URL, Scopes: t.Scopes}
	if grant.ClientSecret, err = t.ClientSecret(); err != nil {
		return "", renew, fmt.Errorf("the OAuth 2 client secret cannot be read again: %w", err)
	}
	got, err := grant.Token(context.WithValue(ctx, oauth2.HTTPClient, &http.Client{Timeout: DefaultDialTimeout}))
	if err != nil {
		return "", renew, t.explain(err)
	}
	lifetime := assumedLifetime
	if !got.Expiry.IsZero() {
		lifetime = time.Until(got.Expiry)
	}
	t.token, t.renew = got.AccessToken, time.Now().Add(max(lifetime*2/3, time.Second))
	return t.token, t.renew, nil
}

// explain leaves out the issuer's own words, as some repeat the secret.
func (t *Tokens) explain(err error) error {
	refused, ok := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case !ok:
		return fmt.Errorf("no OAuth 2 token can be had from %s: %w", t.URL, innermost(err))
	case refused.ErrorCode == "invalid_client", refused.Response.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("%s refused the secret of OAuth 2 client %q: it is wrong, or has expired", t.URL, t.ClientID)
	}
	return fmt.Errorf("%s gave OAuth 2 client %q no token: %d %.40s", t.URL, t.ClientID, refused.Response.StatusCode, refused.ErrorCode)
}

// keepToken hands the broker a new token before the last one expires, until the connection closes.
func (c *Consumer) keepToken(ctx context.Context, conn *amqp.Connection, renew time.Time) {
	closed := conn.NotifyClose(make(chan *amqp.Error, 1))
	for warned := false; ; {
		select {
		case <-closed: //nolint:errcheck // whoever uses the connection reports why
			return
		case <-time.After(time.Until(renew)):
		}
		token, next, err := c.cfg.Tokens.get(ctx)
		if err == nil {
			err = conn.UpdateSecret(token, "the token was renewed")
		}
		if err != nil && !warned && c.cfg.Logger != nil && !conn.IsClosed() {
			c.cfg.Logger.Warn("the OAuth 2 token cannot be renewed; the connection ends when it expires", "error", c.withoutSecrets(err.Error()))
		}
		if renew, warned = next, err != nil; warned {
			renew = time.Now().Add(renewalPause)
		}
	}
}
