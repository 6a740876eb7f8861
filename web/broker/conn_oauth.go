package broker

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// Tokens gets OAuth 2 access tokens by the client credentials grant. One may serve several connections.
type Tokens struct {
	URL, ClientID string
	// ClientSecret is called for each new token, so that the secret may change.
	ClientSecret func() (string, error)
	Scopes       []string
	// Audience names the API that the token is for, which Auth0 requires. Empty: none is named.
	Audience string

	mu    sync.Mutex
	token string
	renew time.Time
	// Each request to the management API needs a token, and would repeat a refused login at the issuer.
	refusal *tokenRefusal // nil unless the issuer has refused the last request
}

type tokenRefusal struct {
	err     error
	secret  [sha256.Size]byte // its hash
	backoff *backoff
	retryAt time.Time
}

// assumedLifetime is that of a token that comes without one.
const assumedLifetime = 90 * time.Second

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
	if t.Audience != "" {
		grant.EndpointParams = url.Values{"audience": {t.Audience}}
	}
	if grant.ClientSecret, err = t.ClientSecret(); err != nil {
		return "", renew, fmt.Errorf("the OAuth 2 client secret cannot be read again: %w", err)
	}
	secret := sha256.Sum256([]byte(grant.ClientSecret))
	if r := t.refusal; r != nil && r.secret == secret && time.Now().Before(r.retryAt) {
		return "", renew, r.err
	}

	client := &http.Client{Timeout: DefaultDialTimeout, CheckRedirect: dial.RefuseDowngrade}
	got, err := grant.Token(context.WithValue(ctx, oauth2.HTTPClient, client))
	if err != nil {
		explained := t.explain(err, grant.ClientSecret)
		if reply, ok := errors.AsType[*oauth2.RetrieveError](err); ok && reply.Response.StatusCode < http.StatusInternalServerError {
			t.backOff(secret, explained)
		}
		return "", renew, explained
	}
	t.refusal = nil

	lifetime := assumedLifetime
	if !got.Expiry.IsZero() {
		lifetime = time.Until(got.Expiry)
	}
	t.token, t.renew = got.AccessToken, time.Now().Add(max(lifetime*2/3, time.Second))
	return t.token, t.renew, nil
}

// backOff needs mu.
func (t *Tokens) backOff(secret [sha256.Size]byte, err error) {
	if t.refusal == nil || t.refusal.secret != secret {
		t.refusal = &tokenRefusal{secret: secret, backoff: newBackoff()}
	}

	now := time.Now()
	t.refusal.err = err
	t.refusal.retryAt = t.refusal.backoff.next(now, now, true)
}

// explain leaves out the issuer's own words where they may repeat the secret, as some do.
func (t *Tokens) explain(err error, secret string) error {
	refused, ok := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case !ok:
		return fmt.Errorf("no OAuth 2 token can be had from %s: %w", t.URL, dial.Innermost(err))
	case refused.ErrorCode == "invalid_client", refused.Response.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("%s refused the secret of OAuth 2 client %q: it is wrong, or has expired", t.URL, t.ClientID)
	}
	said := refused.ErrorCode
	if description := refused.ErrorDescription; description != "" && !repeatsPartOf(description, secret) {
		said += fmt.Sprintf(": %.300q", description)
	}
	return fmt.Errorf("%s gave OAuth 2 client %q no token: %d %.350s", t.URL, t.ClientID, refused.Response.StatusCode, said)
}

// repeatsPartOf also finds a secret that was escaped or shortened.
func repeatsPartOf(text, secret string) bool {
	n := min(len(secret), 5)
	for i := 0; i+n <= len(secret); i++ {
		if strings.Contains(text, secret[i:i+n]) {
			return true
		}
	}
	return false
}
