package broker

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// The kinds of copy, as copyParts has them.
const (
	guardedCopy   = "NAME NAME.guard NAME.in NAME.out"
	namedCopy     = "NAME"
	exclusiveCopy = "amq.gen"
)

// copyParts lists the queues and exchanges of copies, without the random part of their names.
func (c *client) copyParts(t *testing.T) string {
	t.Helper()
	var parts []string
	for _, kind := range []string{"queues", "exchanges"} {
		var listed []struct{ Name string }
		must(t, c.node.API(http.MethodGet, kind+"/"+c.vhost+"?disable_stats=true&columns=name", nil, &listed))
		for _, one := range listed {
			switch {
			case management.IsCopyName(one.Name):
				parts = append(parts, namedCopy+one.Name[len(management.NewCopyName()):])
			case strings.HasPrefix(one.Name, "amq.gen-"):
				parts = append(parts, exclusiveCopy)
			}
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

func (c *client) untilCopyParts(t *testing.T, want string) {
	t.Helper()
	eventually.Equal(t, patience, "the parts of copies", func() string { return c.copyParts(t) }, want)
}

// untilCopyIsRead outlasts the exclusive queue with which a copy begins if the API is slow.
func (c *client) untilCopyIsRead(t *testing.T, r *running, parts string) {
	t.Helper()
	r.untilStatus(t, "a copy of that kind is read", func(s source.Status) bool {
		return s.State == source.Consuming && management.IsCopyName(s.Queue) == (parts != exclusiveCopy)
	})
	c.untilCopyParts(t, parts)
}

func TestNodeCompatACopyIsAsSafeAsItsBrokerAllows(t *testing.T) {
	t.Parallel()
	permitted := func(pattern string) func(*testing.T, *client, *Config) {
		return func(t *testing.T, c *client, cfg *Config) { cfg.URL = c.user(t, pattern, pattern+`|^amq\.gen`) }
	}
	maxQueues := func(most int) func(*testing.T, *client, *Config) {
		return func(t *testing.T, c *client, _ *Config) {
			c.node.Do(t, http.MethodPut, "vhost-limits/"+c.vhost+"/max-queues", map[string]int{"value": most})
		}
	}

	for name, tc := range map[string]struct {
		arrange func(*testing.T, *client, *Config)
		want    string
	}{
		"administrator":       {func(*testing.T, *client, *Config) {}, guardedCopy},
		"our names":           {permitted(`^headerglass\.copy\.`), guardedCopy},
		"only amq.gen":        {permitted(`^amq\.gen`), exclusiveCopy},
		"no guard":            {permitted(`^headerglass\.copy\.[A-Z0-9]+$`), namedCopy},
		"no inlet":            {permitted(`^headerglass\.copy\.[A-Z0-9]+(\.guard|\.out)?$`), namedCopy},
		"room for a guard":    {maxQueues(9), guardedCopy},
		"no room for a guard": {maxQueues(8), namedCopy},
		"no API": {func(_ *testing.T, c *client, cfg *Config) {
			*cfg = accepting(c.copyOf("events", "", "k"), widening()...)
		}, exclusiveCopy},
		"a policy for everything": {func(t *testing.T, c *client, _ *Config) {
			c.policy(t, "policies", "^headerglass", "all", map[string]any{"max-length": 1000, "alternate-exchange": "amq.fanout"})
		}, guardedCopy},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.exchange(t, "events", "direct", nil, "q", "k")
			cfg := c.queueCopy("q")
			tc.arrange(t, c, &cfg)

			r := run(t, cfg)
			c.untilCopyIsRead(t, r, tc.want)
			sent := c.publish(t, "events", "k", 0, 5)
			must(t, r.stop(t))
			sameMessages(t, "the copy", r.bodies(), sent)
			c.ready(t, "q", len(sent))
			if left := c.copyParts(t); left != "" {
				t.Errorf("left %s", left)
			}
		})
	}
}

func TestNodeCompatAGuardedCopyAppearsNowhere(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "direct", nil, "q", "k")
	first := run(t, accepting(c.copyOf("events", c.node.ManagementURL(), "k", "other"), source.RiskMandatory))
	first.untilState(t, source.Consuming)
	c.untilCopyParts(t, guardedCopy)

	checked(t, c.copyOf("events", c.node.ManagementURL(), "other"), "refuse mandatory?")

	lister, err := NewLister(Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	must(t, err)
	matched, err := lister.Match(t.Context(), "*")
	must(t, err)
	overview, err := lister.DeadLetters(t.Context(), false)
	must(t, err)
	model, err := lister.api().RoutingModel(t.Context(), c.vhost, management.Listing{})
	must(t, err)
	if _, exists := model.Exchange(first.Status().Queue + management.InletSuffix); exists != no {
		t.Error("the routing model has the inlet")
	}
	if shown := fmt.Sprint(matched, overview, lister.queueNames(t.Context())); strings.Contains(shown, management.CopyPrefix) || matched.Total != 1 {
		t.Errorf("the lists have the copy: %s", shown)
	}
}

func TestNodeAGuardedCopyOutlastsAnOperator(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"exchanges/%s/%s.in", "exchanges/%s/%s.out", "queues/%s/%s.guard", "queues/%s/%s"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.exchange(t, "events", "direct", nil, "q", "k")
			r := run(t, c.queueCopy("q"))
			r.untilState(t, source.Consuming)

			c.node.Do(t, http.MethodDelete, fmt.Sprintf(path, c.vhost, r.Status().Queue), nil)
			until(t, "it copies again", func() bool {
				c.publish(t, "events", "k", 0, 1)
				return len(r.bodies()) > 0
			})
			c.untilCopyParts(t, guardedCopy)
			must(t, r.stop(t))
			c.untilCopyParts(t, "")
		})
	}
}

func TestNodeCompatAReconnectedCopyDeletesItsPredecessor(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "direct", nil, "q", "k")
	cfg := c.queueCopy("q")
	var link *proxy
	link, cfg.URL = via(t, cfg.URL)
	r := run(t, cfg)
	r.untilState(t, source.Consuming)
	lost := r.Status().Queue

	link.cut()
	until(t, "it has another queue", func() bool { s := r.Status(); return s.State == source.Consuming && s.Queue != lost })
	if got := c.copyParts(t); got != guardedCopy {
		t.Errorf("got %s, want one copy", got)
	}
}

func TestNodeACopyGetsItsGuardWhenTheAPIAnswers(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "direct", nil, "q", "k")
	c.worker(t, "q", 10)

	target, err := url.Parse(c.node.ManagementURL())
	must(t, err)
	var up atomic.Bool
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !up.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	t.Cleanup(api.Close)

	ofQueue := run(t, Config{URL: c.url(), Queue: "q", Adaptive: true, ManagementURL: api.URL})
	ofExchange := run(t, accepting(c.copyOf("events", api.URL, "k"), widening()...))
	ofExchange.untilBindings(t, 1)
	c.untilCopyParts(t, exclusiveCopy+" "+exclusiveCopy)

	up.Store(true)
	c.untilCopyParts(t, "NAME NAME NAME.guard NAME.guard NAME.in NAME.in NAME.out NAME.out")
	ofQueue.untilBindings(t, 1)
	ofExchange.untilStatus(t, "the gap is recorded", func(s source.Status) bool { return len(s.Gaps) == 1 })
}

func TestNodeGuardsLeaveMostOfMaxQueuesToCopies(t *testing.T) {
	t.Parallel()
	x := newTenant(t, map[string]int{"max-queues": 12})
	x.bound(t, "second")
	x.openWorked(t, "first").untilBindings(t, 1)
	x.openWorked(t, "second").untilBindings(t, 1)
	x.untilCopyParts(t, namedCopy+" "+guardedCopy)
}

func TestNodeCompatFederationGetsNoExchangeOfOurs(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	own := rabbittest.NewLazy(rabbittest.Options{Plugins: "rabbitmq_federation"})
	t.Cleanup(own.Stop)
	c := &client{node: own.Node(t), vhost: own.Node(t).VHost(t)}
	c.connect(t)
	c.exchange(t, "events", "direct", nil, "q", "k")
	c.policy(t, "policies", `^(?!amq\.)`, "exchanges", map[string]any{"federation-upstream-set": "all"})

	r := run(t, c.queueCopy("q"))
	c.untilCopyIsRead(t, r, namedCopy)
	c.publish(t, "events", "k", 0, 1)
	r.untilStored(t, 1)
}
