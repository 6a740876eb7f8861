package broker

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

func TestRefusedSourcesShareOneBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var password atomic.Value
		password.Store("old")
		credentials, err := newDialer(Config{URL: "amqp://localhost", Username: "user", Reread: func(cfg *Config) error {
			cfg.Password = fmt.Sprint(password.Load())
			return nil
		}})
		must(t, err)
		gate := &loginGate{credentials: credentials}

		var refused, connected atomic.Int64
		var sources sync.WaitGroup
		ctx, cancel := context.WithCancel(t.Context())
		defer sources.Wait()
		defer cancel()
		for range 10 {
			sources.Go(func() {
				for ; password.Load() == "old" && ctx.Err() == nil; gate.awaitLogin(ctx) {
					refused.Add(1)
					gate.record(&dial.Failure{Kind: KindLogin})
				}
				gate.record(nil)
				connected.Add(1)
			})
		}

		time.Sleep(2 * time.Minute)
		before := refused.Swap(0)
		time.Sleep(10 * time.Minute)
		if later := refused.Load(); before > 10+7 || later < 7 || later > 11 {
			t.Errorf("%d refused logins in the first 2 minutes and %d in the next 10, want about one a minute", before, later)
		}

		password.Store("new")
		time.Sleep(2*minWait + time.Millisecond)
		if got := connected.Load(); got != 10 {
			t.Errorf("%d sources have the new password after 2 seconds, want all 10", got)
		}
	})
}

func TestNodeSourcesReturnWithANewPassword(t *testing.T) {
	t.Parallel()
	x := newTenant(t, nil)
	var login atomic.Value
	login.Store(x.cfg.URL)
	x.cfg.Reread = func(cfg *Config) error {
		cfg.URL = fmt.Sprint(login.Load())
		return nil
	}
	link, proxied := via(t, x.cfg.URL)
	x.cfg.URL = proxied

	var sources []*running
	for i := range 3 {
		x.bound(t, fmt.Sprint("idle.", i))
		sources = append(sources, x.open(t, fmt.Sprint("idle.", i)))
		sources[i].untilBindings(t, 1)
	}

	x.node.Do(t, http.MethodPut, "users/"+x.user, map[string]string{"password": "changed", "tags": "management"})
	link.cut()
	for _, r := range sources {
		r.untilKind(t, KindLogin)
	}

	login.Store(strings.Replace(proxied, "secret-word", "changed", 1))
	for _, r := range sources {
		r.untilBindings(t, 1)
		r.untilStatus(t, "it reads without a warning", func(s source.Status) bool { return s.State.Ready() && s.Error+s.Management == "" })
	}
}
