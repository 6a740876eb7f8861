package dial

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	// A renewal that has failed is tried again after so long; the old token is good for a third of its life.
	renewalPause = 2 * time.Second
	// tokenFileEvery is how often a connection looks for a new token in the file of its password.
	tokenFileEvery = time.Second
	// writeTime is how long a new token must stay the same. The broker closes the connection at a half-written one.
	writeTime = 100 * time.Millisecond
)

// claims are those of a JSON Web Token. They are not verified, which is the broker's job.
type claims struct {
	Expires float64         `json:"exp"`
	Scope   json.RawMessage `json:"scope"`
}

// claimsOf returns false for a password that is no JSON Web Token.
func claimsOf(password string) (c claims, isToken bool) {
	parts := strings.Split(password, ".")
	if len(parts) != 3 || parts[2] == "" {
		return c, false
	}

	payload, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(parts[1], "="))
	isToken = err == nil && json.Unmarshal(payload, &c) == nil
	return c, isToken
}

func (c claims) expiry() time.Time { return time.Unix(int64(c.Expires), 0).UTC() }

func (c claims) expired() bool { return c.Expires > 0 && time.Now().After(c.expiry()) }

// keepToken hands the broker each new token, until the connection closes. It does nothing for a password.
func (d *Dialer) keepToken(ctx context.Context, conn *amqp.Connection, socket *Socket, as credentials) {
	_, isToken := claimsOf(as.password)
	if d.cfg.Tokens == nil && (!isToken || d.cfg.Reread == nil) {
		return
	}

	closed := conn.NotifyClose(make(chan *amqp.Error, 1))
	for wait, warned := as.untilRenewal(), false; ; {
		select {
		case <-closed: //nolint:errcheck // whoever uses the connection reports why
			return
		case <-time.After(wait):
		}

		next, err := d.nextToken(ctx, as)
		if err == nil && next.password != as.password {
			err = socket.updateSecret(conn, as.password, next.password)
		}
		if err != nil && !warned && !conn.IsClosed() {
			d.warnOfRenewal(err)
		}

		warned = err != nil
		wait = renewalPause
		if err == nil {
			as = next
			wait = as.untilRenewal()
		}
	}
}

func (c credentials) untilRenewal() time.Duration {
	if c.renew.IsZero() {
		return tokenFileEvery
	}
	return time.Until(c.renew)
}

// nextToken returns current unless there is a token that the broker may accept in its place.
func (d *Dialer) nextToken(ctx context.Context, current credentials) (next credentials, err error) {
	if d.cfg.Tokens != nil {
		next = current
		next.password, next.renew, err = d.cfg.Tokens.Get(ctx)
		return next, err
	}

	if next, err = d.credentials(ctx); err != nil || next.password == current.password {
		return current, err
	}
	time.Sleep(writeTime)
	again, err := d.credentials(ctx)
	if token, isToken := claimsOf(next.password); !isToken || token.expired() || again.password != next.password {
		return current, err
	}
	return next, nil
}

func (d *Dialer) warnOfRenewal(err error) {
	if d.cfg.Logger != nil {
		d.cfg.Logger.Warn("the OAuth 2 token cannot be renewed; the connection ends when it expires", "error", d.Mask(err.Error()))
	}
}

func (s *Socket) updateSecret(conn *amqp.Connection, old, token string) error {
	if err := conn.UpdateSecret(token, "the token was renewed"); err != nil {
		return err
	}

	before, _ := claimsOf(old)
	if after, _ := claimsOf(token); string(after.Scope) != string(before.Scope) {
		s.rescoped.Store(true)
	}
	return nil
}

// Rescoped reports whether the connection has got a token with other scopes since the last call.
func (s *Socket) Rescoped() bool { return s.rescoped.Swap(false) }
