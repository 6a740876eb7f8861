package access

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

const simulatedTime = 2 * time.Minute

// crowd is a seeded mix of guessers, browsers and scripts.
type crowd struct {
	*guarded

	end time.Time
	// guessed has the clients, without cookies, as whom somebody guesses. It is complete before anybody starts.
	guessed map[client]bool

	mu sync.Mutex
	// tested has the times at which each party's different wrong passwords were first compared.
	tested map[party][]time.Time
	seen   map[string]bool
}

func TestSimulation(t *testing.T) {
	for seed := range uint64(testtier.Pick(3, 24)) { // #nosec G115 -- it is positive
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inVirtualTime(t, func(_ *testing.T, g *guarded) { simulate(g, rand.New(rand.NewPCG(seed, 0))) }) // #nosec G404 -- seeded
		})
	}
}

func simulate(g *guarded, random *rand.Rand) {
	c := &crowd{guarded: g, end: time.Now().Add(simulatedTime), guessed: map[client]bool{}, tested: map[party][]time.Time{}, seen: map[string]bool{}}
	g.limiter.check = c.recordCheck
	passwords := map[string]string{"ann": testPassword, "bob": "bob's"}
	anybody := func() client {
		return client{remote: []string{office, home}[random.IntN(2)], user: []string{"ann", "bob"}[random.IntN(2)]}
	}
	pause := func() time.Duration { return time.Duration(20+random.IntN(4000)) * time.Millisecond }

	var actors []func()
	for i := range random.IntN(6) {
		who := anybody()
		every, patience := pause()/time.Duration(1+random.IntN(20)), pause()
		c.guessed[who] = true
		actors = append(actors, func() { c.guess(who, i, every, patience) })
	}
	for range 8 {
		who := anybody()
		every, parallel := pause(), 1+random.IntN(10)
		password := passwords[who.user]
		switch random.IntN(4) {
		case 0:
			who = g.browserOf(who, password)
		case 1:
			password = testToken
		case 2:
			actors = append(actors, func() { c.repeatOldPassword(who, every) })
		}
		for range parallel {
			actors = append(actors, func() { c.work(who, password, every) })
		}
	}

	var running sync.WaitGroup
	for _, act := range actors {
		running.Go(act)
	}
	running.Wait()
	c.checkBudgets()
}

func (c *crowd) recordCheck(ctx context.Context, a *loginAttempt) (Identity, *credentials, error) {
	id, creds, err := c.check(ctx, a)

	c.mu.Lock()
	defer c.mu.Unlock()
	if key := fmt.Sprint(a.who, a.password); err != nil && !c.seen[key] {
		c.seen[key] = true
		c.tested[a.who] = append(c.tested[a.who], time.Now())
	}
	return id, creds, err
}

// guess drops each request that outlasts its patience.
func (c *crowd) guess(who client, guesser int, every, patience time.Duration) {
	for i := 0; time.Now().Before(c.end); i++ {
		ctx, cancel := context.WithTimeout(c.t.Context(), patience)
		if _, err := c.try(ctx, who, fmt.Sprint(guesser, " guesses ", i)); err == nil {
			c.t.Errorf("a guess was admitted")
		}
		cancel()
		time.Sleep(every)
	}
}

func (c *crowd) repeatOldPassword(who client, every time.Duration) {
	for ; time.Now().Before(c.end); time.Sleep(every) {
		if _, err := c.try(c.t.Context(), who, "last year's"); err == nil {
			c.t.Errorf("an old password was admitted")
		}
	}
}

func (c *crowd) work(who client, password string, every time.Duration) {
	exposed := c.guessed[who] && password != testToken
	for ; time.Now().Before(c.end); time.Sleep(every) {
		waited, err := c.try(c.t.Context(), who, password)
		switch verdict := verdictOf(err); {
		case verdict == "admitted" && waited == 0:
		case verdict == "admitted" && exposed && waited <= maxWaiting*failureInterval:
		case verdict == "limited" && exposed && waited == 0: // the wait queue was full
		default:
			c.t.Errorf("%+v, exposed to guessing: %v, is %s after %s", who, exposed, verdict, waited)
			return
		}
	}
}

func (c *crowd) checkBudgets() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for who, times := range c.tested {
		for first := range times {
			for last := first; last < len(times); last++ {
				span := times[last].Sub(times[first])
				if got, most := last-first+1, allowedFailures+int(span/failureInterval); got > most {
					c.t.Fatalf("%+v has tested %d passwords in %s, want at most %d", who, got, span, most)
				}
			}
		}
	}
}
