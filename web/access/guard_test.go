package access

import (
	"bytes"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"
)

const (
	testPassword = "correct horse"
	testToken    = "0123456789abcdef0123456789abcdef"
)

// clock is one that a test moves.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func newClock() *clock { return &clock{now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)} }

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) forward(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

func hashed(t *testing.T, password string) string {
	t.Helper()
	b, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func write(t *testing.T, name, content string) string {
	t.Helper()
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// guarded is a Guard over files that the test writes.
type guarded struct {
	*Guard
	t             *testing.T
	clock         *clock
	users, tokens string // file names
	log           *bytes.Buffer
}

// newGuarded knows ann, bob and one token.
func newGuarded(t *testing.T) *guarded {
	t.Helper()
	dir := t.TempDir()
	g := &guarded{t: t, clock: newClock(), log: new(bytes.Buffer)}
	g.users = write(t, filepath.Join(dir, "users"),
		"# made by hand\n\nann:"+hashed(t, testPassword)+"\nbob:"+hashed(t, "bob's")+"\r\n")
	g.tokens = write(t, filepath.Join(dir, "tokens"), testToken+"\n")
	guard, err := New(Config{
		UserFile:  g.users,
		TokenFile: g.tokens,
		Now:       g.clock.Now,
		Logger:    slog.New(slog.NewTextHandler(g.log, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	g.Guard = guard
	return g
}

// basic and bearer log in, from the documentation's address 192.0.2.1.
func (g *guarded) basic(user, password string) error {
	r := httptest.NewRequest("GET", "/", nil)
	r.SetBasicAuth(user, password)
	_, err := g.Login(r)
	return err
}

func (g *guarded) bearer(token string) error {
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set("Authorization", "Bearer "+token)
	_, err := g.Login(r)
	return err
}

func (g *guarded) admits(what string, err error) {
	g.t.Helper()
	if err != nil {
		g.t.Errorf("%s: %v", what, err)
	}
}

func (g *guarded) refuses(what string, err error) {
	g.t.Helper()
	if !errors.Is(err, ErrLogin) {
		g.t.Errorf("%s: %v, want %v", what, err, ErrLogin)
	}
}

// A pass is for one feed, for a day, for this process, and cannot be changed.
func TestPass(t *testing.T) {
	g := newGuarded(t)
	r := httptest.NewRequest("GET", "/", nil)
	r.SetBasicAuth("ann", testPassword)
	ann, err := g.Login(r)
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	g.GivePass(w, r, ann, "/live")
	given := w.Result().Cookies()[0]
	with := func(value string) *http.Request {
		r := httptest.NewRequest("GET", "/live", nil)
		r.AddCookie(&http.Cookie{Name: passName, Value: value})
		return r
	}
	if id, ok := g.Pass(with(given.Value), "/live"); !ok || id != ann {
		t.Errorf("the pass of another, or of nobody: %v", ok)
	}
	if _, ok := g.Pass(with(given.Value), "/s/orders/live"); ok {
		t.Error("the pass opens another source's feed")
	}
	if _, ok := newGuarded(t).Pass(with(given.Value), "/live"); ok {
		t.Error("the pass is good for another process")
	}
	for i := range given.Value {
		tampered := []byte(given.Value)
		if tampered[i]++; tampered[i] == '[' || tampered[i] == '{' || tampered[i] == ':' {
			tampered[i] = '-'
		}
		if _, ok := g.Pass(with(string(tampered)), "/live"); ok {
			t.Errorf("a pass with another character %d is good", i)
		}
	}
	g.clock.forward(passTime)
	if _, ok := g.Pass(with(given.Value), "/live"); ok {
		t.Error("a pass of yesterday is good")
	}
}

// A pass ends with the password that it was given for.
func TestPassEndsWithTheLogin(t *testing.T) {
	g := newGuarded(t)
	r := httptest.NewRequest("GET", "/", nil)
	r.SetBasicAuth("ann", testPassword)
	ann, err := g.Login(r)
	if err != nil {
		t.Fatal(err)
	}
	pass := httptest.NewRequest("GET", "/live", nil)
	pass.AddCookie(&http.Cookie{Name: passName, Value: g.newPass(ann, "/live", g.now().Add(passTime))})
	write(t, g.users, "ann:"+hashed(t, "another")+"\n")
	g.clock.forward(reloadInterval)
	if _, ok := g.Pass(pass, "/live"); ok || g.Knows(ann) {
		t.Error("the pass is still good")
	}
}

func TestHostname(t *testing.T) {
	for hostport, want := range map[string]string{
		"localhost":            "localhost",
		"LOCALHOST.:8080":      "localhost",
		"[::1]:8080":           "::1",
		"[::1]":                "::1",
		"explorer.example.com": "explorer.example.com",
		"":                     "",
		":8080":                "",
	} {
		t.Run(hostport, func(t *testing.T) {
			if got := hostname(hostport); got != want {
				t.Errorf("%q, want %q", got, want)
			}
		})
	}
	h := NewHosts([]string{" ", "A.example:8443"})
	if !h.AnswersTo("a.example") || h.AnswersTo("") || h.AnswersTo("b.example") {
		t.Error("the names that are answered to are others than localhost, addresses and a.example")
	}
}
