// Package access says who may come in: logins and how often they may fail, single sign-on, roles, the
// audit log, the pass for the live feed, TLS, and which host names and origins are the explorer's own. It knows no page of it.
package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"
)

var (
	// ErrLogin refuses whoever is not logged in.
	ErrLogin = errors.New("access: not logged in")
	// ErrLongPassword is an ErrLogin for a password of which bcrypt would look at the beginning
	// only.
	ErrLongPassword = fmt.Errorf("%w: a password has at most %d bytes", ErrLogin, bcryptBytes)
	// ErrBusy refuses a login because too many are being checked.
	ErrBusy = errors.New("access: too many logins to check at once")
)

// LimitError refuses a login because too many have failed; another may be tried after Wait.
type LimitError struct{ Wait time.Duration }

func (e *LimitError) Error() string { return "access: too many failed logins" }

// Config says who may use the explorer. At least one way to log in is required.
type Config struct {
	// UserFile has lines of user:hash with bcrypt hashes, as htpasswd -B
	// writes them. TokenFile has one token a line. In both, empty lines and
	// lines that begin with # are skipped. Changes are noticed within a second.
	UserFile, TokenFile string
	// OIDC, if set, lets people sign in at a provider.
	OIDC *OIDC
	// UserHeader and GroupsHeader are where a trusted proxy names the user and, separated by commas, their groups.
	UserHeader, GroupsHeader string
	// Viewers and Operators name users and groups; "user:" or "group:" before a name says which, and "*" is
	// everybody whom a provider or a proxy knows. Of their users only these come in.
	Viewers, Operators []string
	// Logger may be nil.
	Logger *slog.Logger
	// Now is the clock. Nil: time.Now.
	Now func() time.Time
}

// Guard tells who is allowed in. Users log in by HTTP Basic. A token comes as
// Authorization: Bearer, or as the password of HTTP Basic under any user name,
// so that a browser can use it too.
type Guard struct {
	cfg      Config
	provider *provider // nil: there is none
	sessions sessions
	logger   *slog.Logger
	now      func() time.Time
	hash     *hasher
	creds    *reloaded[credentials]
	limiter  *limiter
	nameSeed maphash.Seed
	tokens   bool // bearer tokens are offered

	lastRefusal atomic.Pointer[string] // of a user without a role
}

// New reads the files of cfg.
func New(cfg Config) (*Guard, error) {
	if cfg.UserFile == "" && cfg.TokenFile == "" && cfg.OIDC == nil && cfg.UserHeader == "" {
		return nil, errors.New("access: neither users nor tokens to log in with")
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	g := &Guard{
		cfg:      cfg,
		logger:   cfg.Logger,
		now:      cfg.Now,
		hash:     newHasher(),
		nameSeed: maphash.MakeSeed(),
		tokens:   cfg.TokenFile != "",
	}
	g.limiter = &limiter{
		now: cfg.Now, check: g.check, log: newGuessLog(cfg.Logger),
		budgets: map[party]*budget{}, waitingRequests: map[netip.Prefix]int{},
	}
	if cfg.OIDC != nil {
		o := *cfg.OIDC
		o.UserClaim, o.GroupsClaim = cmp.Or(o.UserClaim, "email"), cmp.Or(o.GroupsClaim, "groups")
		o.Session = cmp.Or(o.Session, DefaultSession)
		g.provider = &provider{cfg: o, client: &http.Client{Timeout: providerTimeout}, logger: cfg.Logger}
	}
	read := func() (*credentials, error) { return g.hash.readCredentials(cfg.UserFile, cfg.TokenFile) }
	var err error
	g.creds, err = newReloaded("list of users and tokens", read, cfg.Logger, cfg.Now, cfg.UserFile, cfg.TokenFile)
	if err != nil {
		return nil, err
	}
	return g, nil
}

// Knows reports whether an identity can still log in. It is quick.
func (g *Guard) Knows(id Identity) bool { return g.creds.get().ids[id] }

// User returns the name of the user with this identity. A token has none.
func (g *Guard) User(id Identity) string {
	for name, u := range g.creds.get().users {
		if u.id == id {
			return name
		}
	}
	return ""
}

// Login finds out who sent r, or why that cannot be: ErrLogin, ErrBusy or
// a *LimitError.
func (g *Guard) Login(r *http.Request) (Identity, error) {
	c := g.creds.get()
	p, ok := offered(r)
	if !ok {
		return Identity{}, ErrLogin
	}
	if id, ok := g.hash.token(c, p.secret); ok {
		return id, nil
	}
	if len(p.secret) > bcryptBytes && c.hasPasswords(p.user) {
		return Identity{}, ErrLongPassword
	}

	a := &loginAttempt{presented: p, remote: r.RemoteAddr, network: Network(r.RemoteAddr), creds: c}
	a.password = g.hash.digest("password", []byte(p.user), p.secret)
	a.who = party{name: maphash.String(g.nameSeed, p.user), hasCookie: hasBrowserCookie(r, c.users[p.user])}
	if !a.who.hasCookie {
		a.who.network = a.network
	}

	for {
		id, err := g.limiter.submit(r.Context(), a)
		if !errors.Is(err, errAbandoned) {
			return id, err
		}
	}
}

// check uses the files as they are now, because they may have changed while the attempt waited.
func (g *Guard) check(ctx context.Context, a *loginAttempt) (Identity, *credentials, error) {
	c := g.creds.get()
	id, ok, err := g.hash.prove(ctx, c, a)
	if err == nil && !ok {
		err = ErrLogin
	}
	return id, c, err
}

// offered reads the Authorization of r.
func offered(r *http.Request) (p presented, ok bool) {
	if user, password, ok := r.BasicAuth(); ok {
		return presented{user: user, secret: []byte(password)}, true
	}
	scheme, token, ok := strings.Cut(r.Header.Get("Authorization"), " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return p, false
	}
	return presented{secret: []byte(strings.TrimSpace(token))}, true
}

// Challenge asks for a login.
func (g *Guard) Challenge(h http.Header) {
	if g.cfg.UserFile == "" && !g.tokens {
		return
	}
	h.Add("WWW-Authenticate", `Basic realm="headerglass", charset="UTF-8"`)
	if g.tokens {
		h.Add("WWW-Authenticate", `Bearer realm="headerglass"`)
	}
}
