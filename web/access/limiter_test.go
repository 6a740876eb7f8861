package access

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const (
	office = "192.0.2.1:1"
	home   = "198.51.100.7:1"
)

// inVirtualTime runs a test with a guard whose clock is that of its timers.
func inVirtualTime(t *testing.T, test func(t *testing.T, g *guarded)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		g := newGuarded(t)
		g.limiter.now = time.Now
		test(t, g)
		time.Sleep(time.Minute) // for abandoned attempts
	})
}

// client is somebody who logs in.
type client struct {
	remote, user string
	cookie       *http.Cookie
}

func (g *guarded) try(ctx context.Context, c client, password string) (waited time.Duration, err error) {
	r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/", nil)
	r.RemoteAddr = c.remote
	r.SetBasicAuth(c.user, password)
	if c.cookie != nil {
		r.AddCookie(c.cookie)
	}

	began := time.Now()
	_, err = g.Login(r)
	return time.Since(began), err
}

func (g *guarded) expect(c client, password string, wantWait time.Duration, want string) {
	g.t.Helper()
	waited, err := g.try(g.t.Context(), c, password)
	if got := verdictOf(err); got != want || waited != wantWait {
		g.t.Errorf("%s at %s with %q: got %s after %s, want %s after %s", c.user, c.remote, password, got, waited, want, wantWait)
	}
}

func verdictOf(err error) string {
	_, limited := errors.AsType[*LimitError](err)
	switch {
	case err == nil:
		return "admitted"
	case limited:
		return "limited"
	case errors.Is(err, ErrLogin):
		return "refused"
	}
	return err.Error()
}

func (g *guarded) useUpBudget(c client) {
	g.t.Helper()
	for i := range allowedFailures {
		g.expect(c, fmt.Sprint("guess ", i), 0, "refused")
	}
}

// abandon sends different passwords, and waits for no answer.
func (g *guarded) abandon(c client, passwords int) {
	gone, cancel := context.WithCancel(g.t.Context())
	cancel()
	for range passwords {
		_, _ = g.try(gone, c, rand.Text())
	}
	synctest.Wait()
}

// browserOf logs in, and returns a client with the cookie.
func (g *guarded) browserOf(c client, password string) client {
	g.t.Helper()
	r := httptest.NewRequestWithContext(g.t.Context(), http.MethodGet, "/", nil)
	r.RemoteAddr = c.remote
	r.SetBasicAuth(c.user, password)
	login, err := g.Who(r, false)
	if err != nil {
		g.t.Fatal(err)
	}

	w := httptest.NewRecorder()
	g.RememberBrowser(w, r, login, "")
	c.cookie, err = http.ParseSetCookie(w.Header().Get("Set-Cookie"))
	if err != nil {
		g.t.Fatal(err)
	}
	return c
}

func TestBeyondTheBudgetEvenTheCachedPasswordWaits(t *testing.T) {
	inVirtualTime(t, func(_ *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		g.expect(ann, testPassword, 0, "admitted")
		g.useUpBudget(ann)

		g.expect(ann, "one more", failureInterval, "limited")
		g.expect(ann, testPassword, failureInterval, "admitted")
		g.expect(ann, testPassword, 0, "admitted") // it has cost nothing
		g.expect(ann, "another", 0, "refused")
	})
}

func TestFailuresAreCountedApart(t *testing.T) {
	inVirtualTime(t, func(_ *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		g.useUpBudget(ann)
		g.abandon(ann, maxWaiting)

		g.expect(client{remote: office, user: "bob"}, "bob's", 0, "admitted")
		g.expect(client{remote: home, user: "ann"}, testPassword, 0, "admitted")
		g.expect(ann, testToken, 0, "admitted")
		g.admits("a bearer token", g.bearer(testToken))
	})
}

func TestAnUnknownNameIsLimitedLikeAUser(t *testing.T) {
	inVirtualTime(t, func(_ *testing.T, g *guarded) {
		nobody := client{remote: office, user: "nobody"}
		g.useUpBudget(nobody)
		g.expect(nobody, "one more", failureInterval, "limited")
	})
}

func TestWrongTokensAreRefusedWithoutWaiting(t *testing.T) {
	inVirtualTime(t, func(_ *testing.T, g *guarded) {
		script := client{remote: office}
		g.useUpBudget(script)
		g.expect(script, "one more", 0, "limited")
		g.expect(script, testToken, 0, "admitted")
	})
}

func TestAnAbandonedAttemptKeepsItsTurn(t *testing.T) {
	inVirtualTime(t, func(_ *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		g.expect(ann, testPassword, 0, "admitted")
		g.abandon(ann, allowedFailures)
		g.abandon(ann, 2)
		g.expect(ann, testPassword, 3*failureInterval, "admitted")
	})
}

func TestAFullWaitQueueDoesNotLookAtThePassword(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		g.useUpBudget(ann)

		var script sync.WaitGroup
		script.Go(func() { g.expect(ann, testPassword, failureInterval, "admitted") })
		synctest.Wait()
		g.abandon(ann, maxWaiting-1)

		for _, password := range []string{testPassword, "guess 0", "a new one"} {
			_, err := g.try(t.Context(), ann, password)
			if limit, ok := errors.AsType[*LimitError](err); !ok || limit.Wait != failureInterval {
				t.Errorf("%q: got %v, want to retry after %s", password, err, failureInterval)
			}
		}
		script.Wait()
	})
}

func TestEqualAttemptsShareOneCheck(t *testing.T) {
	for _, guesses := range []int{0, allowedFailures + 1} {
		inVirtualTime(t, func(_ *testing.T, g *guarded) {
			ann := client{remote: office, user: "ann"}
			g.abandon(ann, guesses)
			wait := time.Duration(max(guesses-allowedFailures, 0)) * 2 * failureInterval

			var requests sync.WaitGroup
			for range 50 {
				requests.Go(func() { g.expect(ann, testPassword, wait, "admitted") })
			}
			requests.Wait()
		})
	}
}

func TestARepeatedWrongPasswordCountsOnceUntilTheFileChanges(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		for range 10 * allowedFailures {
			g.expect(ann, "next month's", 0, "refused")
		}
		g.expect(ann, testPassword, 0, "admitted")
		if failed, throttled := g.LoginCounts(); failed != 1 || throttled != 0 {
			t.Errorf("got %d failed and %d throttled, want 1 and 0", failed, throttled)
		}

		write(t, g.users, "ann:"+hashed(t, "next month's")+"\n")
		g.clock.forward(reloadInterval)
		g.expect(ann, "next month's", 0, "admitted")
		g.expect(ann, testPassword, 0, "refused")
	})
}

func TestAPasswordThatIsRevokedWhileItWaitsIsRefused(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		g.expect(ann, testPassword, 0, "admitted")
		g.useUpBudget(ann)

		var waiting sync.WaitGroup
		waiting.Go(func() { g.expect(ann, testPassword, failureInterval, "limited") })
		synctest.Wait()
		write(t, g.users, "ann:"+hashed(t, "another")+"\n")
		g.clock.forward(reloadInterval)
		waiting.Wait()
	})
}

func TestTheCookieHasABudgetForItsName(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		browser := g.browserOf(ann, testPassword)
		laptop := g.browserOf(client{remote: home, user: "ann"}, testPassword)
		withBobs := g.browserOf(client{remote: office, user: "bob"}, "bob's")
		withBobs.user = "ann"

		g.useUpBudget(ann)
		g.abandon(ann, maxWaiting)
		g.expect(browser, testPassword, 0, "admitted")
		g.expect(withBobs, testPassword, 0, "limited")

		g.useUpBudget(laptop)
		g.expect(browser, "one more", failureInterval, "limited")

		alone := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
		alone.AddCookie(browser.cookie)
		_, err := g.Who(alone, false)
		g.refuses("the cookie alone", err)
	})
}

func TestAStolenCookieLocksOutNoOtherAddress(t *testing.T) {
	inVirtualTime(t, func(_ *testing.T, g *guarded) {
		browser := g.browserOf(client{remote: office, user: "ann"}, testPassword)
		thief := browser
		thief.remote = home
		g.useUpBudget(thief)
		g.abandon(thief, maxWaiting)

		g.expect(thief, "one more", 0, "limited")
		g.expect(browser, testPassword, 0, "admitted")
	})
}

func TestWaitingRequestsLeaveRoomForOthersAtTheirAddress(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		g.useUpBudget(ann)

		var requests sync.WaitGroup
		for range maxWaitingRequests {
			requests.Go(func() { g.expect(ann, "the same guess", failureInterval, "limited") })
		}
		synctest.Wait()
		g.expect(ann, "the same guess", 0, "limited")
		g.expect(client{remote: office, user: "bob"}, "bob's", 0, "admitted")

		requests.Wait()
		g.expect(ann, testPassword, failureInterval, "admitted")
		if n := len(g.limiter.waitingRequests); n != 0 {
			t.Errorf("%d addresses still have waiting requests", n)
		}
	})
}

func TestTheCookieOutlastsARestartButNotThePassword(t *testing.T) {
	g := newGuarded(t)
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
	r.AddCookie(g.browserOf(client{remote: office, user: "ann"}, testPassword).cookie)

	for _, want := range []bool{true, false} {
		restarted, err := New(Config{UserFile: g.users})
		if err != nil {
			t.Fatal(err)
		}
		if got := hasBrowserCookie(r, restarted.creds.get().users["ann"]); got != want {
			t.Errorf("the cookie is valid: %v, want %v", got, want)
		}
		write(t, g.users, "ann:"+hashed(t, "another")+"\n")
	}
}

func TestManyNamesNeitherRenewABudgetNorFloodTheLog(t *testing.T) {
	inVirtualTime(t, func(t *testing.T, g *guarded) {
		ann := client{remote: office, user: "ann"}
		g.useUpBudget(ann)

		g.limiter.check = func(_ context.Context, a *loginAttempt) (Identity, *credentials, error) {
			return Identity{}, a.creds, ErrLogin
		}
		for i := range 3 * maxLimited {
			g.expect(client{remote: office, user: fmt.Sprint("made-up ", i)}, "guess", 0, "refused")
		}
		g.expect(ann, "guess again", failureInterval, "limited")
		for i := range 2 * maxRemembered {
			g.expect(ann, fmt.Sprint("guess again ", i), failureInterval, "limited")
		}

		remembered := 0
		for _, b := range g.limiter.budgets {
			remembered = max(remembered, len(b.paid))
		}
		if len(g.limiter.budgets) > maxLimited || remembered != maxRemembered {
			t.Errorf("%d parties are kept, with up to %d passwords", len(g.limiter.budgets), remembered)
		}

		log := g.log.String()
		reminders := strings.Count(log, "user=ann")
		if strings.Count(log, "\n") > 2*logBurst || reminders != 4 || !strings.Contains(log, "omitted=") {
			t.Errorf("want few lines, 4 of them about ann, and a count of the others:\n%s", log)
		}
		if strings.Contains(log, "made-up") || strings.Contains(log, "guess ") {
			t.Errorf("the log has what was typed:\n%s", log)
		}
	})
}

func TestLimitedAddresses(t *testing.T) {
	for remote, want := range map[string]string{
		"192.0.2.1:80":              "192.0.2.1/32",
		"[::ffff:192.0.2.1]:80":     "192.0.2.1/32",
		"[2001:db8:1:2:3:4:5:6]:80": "2001:db8:1:2::/64",
		"[fe80::1%eth0]:80":         "fe80::/64",
		"@":                         "invalid Prefix",
		"":                          "invalid Prefix",
		"pipe:1":                    "invalid Prefix",
	} {
		t.Run(remote, func(t *testing.T) {
			if got := Network(remote).String(); got != want {
				t.Errorf("%s: %s, want %s", remote, got, want)
			}
		})
	}
}
