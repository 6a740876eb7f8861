package access

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// OIDC says how to reach an OpenID Connect provider.
type OIDC struct {
	Issuer, ClientID string
	// ClientSecret is called for each login, so that the secret may change. Nil: the client is public.
	ClientSecret func() (string, error)
	// UserClaim and GroupsClaim name the claims with a user's name and groups; empty: email and groups.
	UserClaim, GroupsClaim string
	// Session is how long a login lasts; 0: DefaultSession.
	Session time.Duration
	// Scopes, separated by spaces, replace email, profile and groups. openid is always asked for.
	Scopes string
	// Domains, separated by spaces, are the values of the claim hd, Google's hosted domain, that may sign in.
	Domains string
	// VerifiedEmail lets an address count only if the provider says that it has verified it.
	VerifiedEmail bool
}

// SignOnError says in a sentence without secrets why a single sign-on has failed.
type SignOnError struct {
	Sentence string
	// Unavailable says that the provider or the configuration is at fault, so that nobody can sign in.
	Unavailable bool
}

func (e *SignOnError) Error() string { return e.Sentence }

const (
	providerTimeout = 10 * time.Second
	// rediscover is how long the provider's description, or the failure to get it, is used.
	rediscover, retryDiscovery = 30 * time.Second, 2 * time.Second
)

// provider discovers the provider when it is needed, so that the explorer starts and recovers without it.
type provider struct {
	cfg    OIDC
	client *http.Client
	logger *slog.Logger

	mu     sync.Mutex
	found  *oidc.Provider
	err    error
	until  time.Time
	logged string
}

func (p *provider) context(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, p.client)
}

func (p *provider) discover(ctx context.Context) (*oidc.Provider, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Now().Before(p.until) {
		return p.found, p.err
	}
	// The result serves others too, so it must not depend on whether this request is cancelled.
	p.found, p.err = oidc.NewProvider(p.context(context.WithoutCancel(ctx)), p.cfg.Issuer)
	p.until = time.Now().Add(rediscover)
	if p.err == nil {
		return p.found, nil
	}
	p.until = time.Now().Add(retryDiscovery)
	if mismatch, ok := errors.AsType[*oidc.IssuerMismatchError](p.err); ok {
		p.err = p.unavailableLocked("the issuer is given as %q, but the provider calls itself %q", p.cfg.Issuer, mismatch.Discovered)
	} else if unreachable, ok := errors.AsType[*url.Error](p.err); ok {
		p.err = p.unavailableLocked("the provider at %s cannot be reached: %v", p.cfg.Issuer, unreachable.Err)
	} else {
		p.err = p.unavailableLocked("%s has no valid /.well-known/openid-configuration: the issuer is wrong, or the provider is down",
			p.cfg.Issuer)
	}
	return nil, p.err
}

// unavailable returns an error that keeps everybody out, and logs it unless it was the last one.
func (p *provider) unavailable(format string, args ...any) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.unavailableLocked(format, args...)
}

func (p *provider) unavailableLocked(format string, args ...any) error {
	why := fmt.Sprintf(format, args...)
	if why != p.logged {
		p.logged = why
		p.logger.Error("single sign-on is not available: " + why)
	}
	return &SignOnError{"Single sign-on is not available: " + why + ".", true}
}

// works lets the next failure be logged.
func (p *provider) works() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.logged = ""
}

func (p *provider) oauth(found *oidc.Provider, callback string) *oauth2.Config {
	c := &oauth2.Config{
		ClientID: p.cfg.ClientID, Endpoint: found.Endpoint(), RedirectURL: callback,
		Scopes: []string{oidc.ScopeOpenID, "email", "profile"},
	}
	if p.cfg.Scopes != "" {
		c.Scopes = append(c.Scopes[:1], slices.DeleteFunc(strings.Fields(p.cfg.Scopes), func(s string) bool { return s == oidc.ScopeOpenID })...)
		return c
	}
	// Some providers need this scope for the claim, and others refuse it.
	var offers struct {
		Scopes []string `json:"scopes_supported"`
	}
	if found.Claims(&offers) == nil && slices.Contains(offers.Scopes, "groups") {
		c.Scopes = append(c.Scopes, "groups")
	}
	return c
}

// accountPrompt returns the prompt with which the provider lets a user choose an account. Keycloak ignores
// select_account. Google documents no login, and does not list its prompts.
func (p *provider) accountPrompt(found *oidc.Provider) string {
	var offers struct {
		Prompts []string `json:"prompt_values_supported"`
	}
	listed := found.Claims(&offers) == nil && slices.Contains(offers.Prompts, "select_account")
	if listed || p.cfg.Issuer == "https://accounts.google.com" {
		return "select_account"
	}
	return "login"
}

// exchange trades a code for tokens.
func (p *provider) exchange(ctx context.Context, c *oauth2.Config, code, verifier string) (_ *oauth2.Token, err error) {
	if p.cfg.ClientSecret != nil {
		if c.ClientSecret, err = p.cfg.ClientSecret(); err != nil {
			return nil, p.unavailable("the file with the client secret cannot be read")
		}
	}
	token, err := c.Exchange(p.context(ctx), code, oauth2.VerifierOption(verifier))
	// The provider's own words are left out: some repeat the secret that they were sent.
	refused, ok := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case err == nil:
		return token, nil
	case !ok || refused.Response.StatusCode >= http.StatusInternalServerError:
		return nil, p.unavailable("the provider at %s does not answer requests for tokens", p.cfg.Issuer)
	case refused.ErrorCode == "invalid_client", refused.ErrorCode == "unauthorized_client",
		refused.Response.StatusCode == http.StatusUnauthorized && refused.ErrorCode != "invalid_grant":
		return nil, p.unavailable("the provider refused the secret of client %q: it is wrong, or has expired", p.cfg.ClientID)
	}
	return nil, &SignOnError{Sentence: "The provider refused the code of this login; sign in again."}
}
