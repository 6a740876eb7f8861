package broker

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// apiUser creates a user of the virtual host, and returns the management URL with that login.
func (c *client) apiUser(t *testing.T, name, tags string) string {
	t.Helper()
	name += "-" + c.vhost
	c.node.Do(t, http.MethodPut, "users/"+name, map[string]string{"password": "word", "tags": tags})
	t.Cleanup(func() { c.node.Do(t, http.MethodDelete, "users/"+name, nil) })
	c.node.Do(t, http.MethodPut, "permissions/"+c.vhost+"/"+name, map[string]string{"configure": "", "write": "", "read": ""})

	u, err := url.Parse(c.node.ManagementURL())
	must(t, err)
	u.User = url.UserPassword(name, "word")
	return u.String()
}

func TestNodeCompatRefusedLoginIsNotRepeated(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	tagged := c.apiUser(t, "tagged", "management")

	for want, refused := range map[string]string{
		"wrong user name or password": strings.Replace(tagged, ":word@", ":wrong@", 1),
		"it needs the tag management": c.apiUser(t, "untagged", ""),
	} {
		address, requests, _ := c.countedAPI(t)
		counted := strings.NewReplacer(strings.TrimPrefix(c.node.ManagementURL(), "http://"), strings.TrimPrefix(address, "http://"))
		cfg := Config{URL: c.url(), ManagementURL: counted.Replace(refused), Hosts: &Hosts{}}

		start := time.Now()
		for i := range 20 {
			cfg.VHost = fmt.Sprint("vhost-", i)
			lister, err := NewLister(cfg)
			must(t, err)
			if _, err := lister.List(t.Context(), ""); !strings.Contains(fmt.Sprint(err), want) {
				t.Fatalf("got %v, want %s", err, want)
			}
		}

		const shortestPause = 4 * time.Second
		if got, most := requests.Load(), 1+int64(time.Since(start)/shortestPause); got > most {
			t.Errorf("%s: got %d requests, want at most %d", want, got, most)
		}
	}
}

func TestNodeCompatPartialRefusalLeavesTheRest(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := Config{URL: c.url(), ManagementURL: c.apiUser(t, "tagged", "management"), Hosts: &Hosts{}}
	own, err := NewLister(cfg)
	must(t, err)
	cfg.VHost = "/"
	foreign, err := NewLister(cfg)
	must(t, err)

	const want = "has no access"
	if _, err := foreign.List(t.Context(), ""); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("another virtual host: got %v, want %s", err, want)
	}
	if nodes := own.api().NodeMemory(t.Context()); nodes != nil {
		t.Errorf("got nodes %v without the tag monitoring", nodes)
	}
	_, err = own.List(t.Context(), "")
	must(t, err)
}

func TestNodeNewLoginEndsTheWarningsOfAnIdleQueue(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	cfg.ManagementURL = c.apiUser(t, "untagged", "")
	var current atomic.Value
	current.Store(cfg.ManagementURL)
	cfg.Reread = func(cfg *Config) error {
		cfg.ManagementURL = fmt.Sprint(current.Load())
		return nil
	}

	r := run(t, cfg)
	r.untilStatus(t, "it warns", func(s source.Status) bool {
		return s.State.Ready() && strings.Contains(s.Management, "tag management") && len(s.Preflight.Findings) > 0
	})

	current.Store(c.apiUser(t, "tagged", "management"))
	r.untilBindings(t, 1)
	r.untilStatus(t, "no warning is left", func(s source.Status) bool { return s.Management == "" && len(s.Preflight.Findings) == 0 })
}
