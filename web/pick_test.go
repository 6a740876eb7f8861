package web

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
)

// askingToCopy has one source that waits for consent to a copy, and counts the consents.
func askingToCopy(t *testing.T, change func(*Config)) (*fixture, *atomic.Int64) {
	t.Helper()
	var consents atomic.Int64
	f := newFixture(t, func(c *Config, _ *archiveConfig) {
		c.Remedies.Pick = "add --pick"
		c.Sources[0].Name = "orders"
		c.Sources[0].Status = func() source.Status {
			return source.Status{Mode: source.Peek, State: source.Consuming, Following: &source.Following{CopyQuestion: "It is risky."}}
		}
		c.Sources[0].Peek = func(do source.PeekAction) error {
			if do == source.AcceptCopy {
				consents.Add(1)
			}
			return nil
		}
		c.Sources[0].Widen = func(source.CopyRequest) error {
			consents.Add(1)
			return nil
		}
		change(c)
	})
	return f, &consents
}

// firstStatus returns the status of a live feed, which stays open until the test ends.
func (f *fixture) firstStatus(t *testing.T, site, login string) string {
	t.Helper()
	header := http.Header{"Origin": {site}, "Authorization": {login}}
	ws, resp, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(site, "http")+"/live", header)
	if err != nil {
		t.Fatal(err)
	}
	_ = resp.Body.Close()
	t.Cleanup(func() { _ = ws.Close() })

	for feed := (browser{t, ws}); ; {
		if m := feed.read(); m["t"] == "status" {
			return fmt.Sprint(m["html"])
		}
	}
}

func TestCopyAnywayNeedsPickOrAnOperator(t *testing.T) {
	hash := hashed(t, testPassword)
	guard, err := access.New(access.Config{
		UserFile: write(t, filepath.Join(t.TempDir(), "users"), "vic:"+hash+"\nolga:"+hash), Operators: []string{"olga"},
	})
	if err != nil {
		t.Fatal(err)
	}

	type user struct {
		name    string
		allowed bool
	}
	for name, test := range map[string]struct {
		change func(*Config)
		users  []user
	}{
		"a login":                {func(c *Config) { c.Guard = guard }, []user{{"olga", true}, {"vic", false}}},
		"a login, with pick":     {func(c *Config) { c.Guard, c.Pick = guard, &fakePicker{} }, []user{{"vic", true}}},
		"no login":               {func(*Config) {}, []user{{"anybody", false}}},
		"no login, with actions": {func(c *Config) { c.Actions = &action.Desk{} }, []user{{"anybody", true}}},
	} {
		t.Run(name, func(t *testing.T) {
			f, consents := askingToCopy(t, test.change)
			site := f.listen(t).URL

			for _, u := range test.users {
				header := []string{"Authorization", basic(u.name, testPassword)}
				for where, html := range map[string]string{"page": string(f.get("/", header...).body), "feed": f.firstStatus(t, site, header[1])} {
					button := strings.Contains(html, "Copy anyway")
					remedy := strings.Contains(html, "add --pick")
					if button != u.allowed || remedy == u.allowed || !strings.Contains(html, "It is risky.") {
						t.Errorf("%s, who is allowed: %t, has the button: %t and the remedy: %t in the %s", u.name, u.allowed, button, remedy, where)
					}
				}

				for _, do := range []source.PeekAction{source.AcceptCopy, source.WidenCopy} {
					consents.Store(0)
					got := f.pick(header, "do", string(do), "source", "orders", "token", f.token)
					if (got.StatusCode == http.StatusSeeOther) != u.allowed || (consents.Load() == 1) != u.allowed {
						t.Errorf("%s, who is allowed: %t, got %d for %s after %d consents", u.name, u.allowed, got.StatusCode, do, consents.Load())
					}
				}
				if f.cfg.Pick == nil {
					f.pick(header, "do", string(source.WidenCopy), "exchange", "logs", "token", f.token).want(http.StatusForbidden)
				}

				for _, do := range []source.PeekAction{source.ReadBacklog, source.TakeSample, source.Release, source.AcceptCount} {
					f.pick(header, "do", string(do), "source", "orders", "token", f.token).want(http.StatusSeeOther)
				}
			}
		})
	}
}

func TestTheCommandsPageComesAfterTheRelease(t *testing.T) {
	const requeueTakes = 3 // requests for the status
	var isAsked atomic.Bool
	var since atomic.Int64

	f := newFixture(t, func(c *Config, _ *archiveConfig) {
		c.Sources[0].Name = "orders"
		c.Sources[0].Status = func() source.Status {
			status := source.Status{Mode: source.Peek, State: source.Consuming}
			if !isAsked.Load() || since.Add(1) <= requeueTakes {
				status.Held = 1
			}
			return status
		}
		c.Sources[0].Peek = func(source.PeekAction) error {
			isAsked.Store(true)
			return nil
		}
	})

	f.pick(nil, "do", "release", "source", "orders", "back", "actions", "token", f.token).want(http.StatusSeeOther)
	if got := since.Load(); got <= requeueTakes {
		t.Errorf("the redirect came after %d requests for the status, while the message was held", got)
	}
}
