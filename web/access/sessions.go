package access

import (
	"crypto/hmac"
	"crypto/rand"
	"encoding/base64"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"
)

const (
	sessionCookie = "headerglass_session"
	// DefaultSession is how long a single sign-on lasts.
	DefaultSession = 8 * time.Hour
	// sessionsOfUser bounds the memory of sessions. A further one ends that user's oldest.
	sessionsOfUser = 32
)

// sessions are kept in memory, so that a logout ends one for good, and a restart ends all.
type sessions struct {
	mu   sync.Mutex
	open map[Identity]session
}

type session struct {
	Login
	ends time.Time
}

func (s *sessions) get(id Identity, now time.Time) (Login, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	found, ok := s.open[id]
	return found.Login, ok && now.Before(found.ends)
}

func (s *sessions) add(added session, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.open, func(_ Identity, old session) bool { return !now.Before(old.ends) })
	oldest, n := added, 0
	for _, other := range s.open {
		if other.User != added.User {
			continue
		}
		n++
		if !other.ends.After(oldest.ends) {
			oldest = other
		}
	}
	if n >= sessionsOfUser {
		delete(s.open, oldest.ID)
	}
	if s.open == nil {
		s.open = map[Identity]session{}
	}
	s.open[added.ID] = added
}

func (g *Guard) beginSession(w http.ResponseWriter, r *http.Request, login Login, base string) Login {
	_, _ = rand.Read(login.ID[:]) // it never fails
	g.sessions.add(session{login, g.now().Add(g.provider.cfg.Session)}, g.now())
	g.setSigned(w, r, sessionCookie, base+"/", login.ID[:], g.provider.cfg.Session)
	return login
}

func (g *Guard) session(r *http.Request) (Login, bool) {
	for _, c := range r.CookiesNamed(sessionCookie) { // another explorer on this host may have set one too
		if id, ok := g.signed(c); ok && len(id) == len(Identity{}) {
			return g.sessions.get(Identity(id), g.now())
		}
	}
	return Login{}, false
}

// InSession reports whether r is of a session.
func (g *Guard) InSession(r *http.Request) bool {
	_, ok := g.session(r)
	return ok
}

// Logout ends the session of r, and returns whose it was. base is the path that the explorer is served under.
func (g *Guard) Logout(w http.ResponseWriter, r *http.Request, base string) (Login, bool) {
	login, ok := g.session(r)
	g.sessions.mu.Lock()
	delete(g.sessions.open, login.ID)
	g.sessions.mu.Unlock()
	g.setSigned(w, r, sessionCookie, base+"/", nil, -time.Second)
	return login, ok
}

// setSigned sets a cookie that only this process can have made. A negative age deletes it.
func (g *Guard) setSigned(w http.ResponseWriter, r *http.Request, name, path string, value []byte, age time.Duration) {
	mac := g.hash.digest("cookie", []byte(name), value)
	// Strict would keep the cookie from the request with which the provider sends the browser back.
	http.SetCookie(w, &http.Cookie{ // #nosec G124 -- Secure wherever the browser uses HTTPS
		Name: name, Value: base64.RawURLEncoding.EncodeToString(append(mac[:], value...)), Path: path,
		MaxAge: int(age / time.Second), Secure: isHTTPS(r), HttpOnly: true, SameSite: http.SameSiteLaxMode,
	})
}

func (g *Guard) signed(c *http.Cookie) (value []byte, ok bool) {
	b, err := base64.RawURLEncoding.DecodeString(c.Value)
	if err != nil || len(b) < len(digest{}) {
		return nil, false
	}
	value = b[len(digest{}):]
	mac := g.hash.digest("cookie", []byte(c.Name), value)
	return value, hmac.Equal(mac[:], b[:len(mac)])
}

// isHTTPS believes anybody's X-Forwarded-Proto: who lies harms only their own login.
func isHTTPS(r *http.Request) bool {
	first, _, _ := strings.Cut(r.Header.Get("X-Forwarded-Proto"), ",")
	return r.TLS != nil || strings.EqualFold(first, "https")
}
