package web

import (
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
)

func TestAnUnknownLimitIsForOperatorsOnASharedPage(t *testing.T) {
	hash := hashed(t, testPassword)
	guard, err := access.New(access.Config{
		UserFile: write(t, filepath.Join(t.TempDir(), "users"), "vic:"+hash+"\nolga:"+hash), Operators: []string{"olga"},
	})
	if err != nil {
		t.Fatal(err)
	}
	asking := source.Status{
		Mode: source.Peek, State: source.AwaitingConsent, Scan: source.Scan{Asking: true},
		Preflight: source.Preflight{
			Verdict: source.Refuse, Remedy: "Add a flag.",
			Findings: []source.Finding{{Risk: source.RiskUnknownLimit, Verdict: source.Refuse}},
		},
	}

	for name, test := range map[string]struct {
		change  func(*Config)
		user    string
		allowed bool
	}{
		"a private page":          {func(c *Config) { c.Private = true }, "anybody", true},
		"no login":                {func(*Config) {}, "anybody", false},
		"no login, with actions":  {func(c *Config) { c.Actions = &action.Desk{} }, "anybody", true},
		"an operator":             {func(c *Config) { c.Guard = guard }, "olga", true},
		"a viewer":                {func(c *Config) { c.Guard = guard }, "vic", false},
		"a viewer who opens more": {func(c *Config) { c.Guard, c.Pick = guard, &fakePicker{} }, "vic", false},
	} {
		t.Run(name, func(t *testing.T) {
			var consents atomic.Int64
			f, _ := askingToCopy(t, func(c *Config) {
				c.Sources[0].Status = func() source.Status { return asking }
				c.Sources[0].Peek = func(source.PeekAction) error {
					consents.Add(1)
					return nil
				}
				test.change(c)
			})

			header := []string{"Authorization", basic(test.user, testPassword)}
			page := string(f.get("/s/orders/", header...).body)
			for where, html := range map[string]string{"page": page, "feed": f.firstStatus(t, f.listen(t).URL, header[1])} {
				if strings.Contains(html, "Show messages") != test.allowed || strings.Contains(html, "Add a flag.") == test.allowed {
					t.Errorf("the %s is %s, want the button: %t, and otherwise the flag", where, html, test.allowed)
				}
			}

			got := f.pick(header, "do", string(source.AcceptUnknownLimit), "source", "orders", "token", f.token)
			if (got.StatusCode == http.StatusSeeOther) != test.allowed || (consents.Load() == 1) != test.allowed {
				t.Errorf("got %d after %d consents, want it accepted: %t", got.StatusCode, consents.Load(), test.allowed)
			}
			if !test.allowed {
				f.pick(header, "do", "look", "queue", "other", "accept", string(source.RiskUnknownLimit), "token", f.token).want(http.StatusForbidden)
			}
		})
	}
}
