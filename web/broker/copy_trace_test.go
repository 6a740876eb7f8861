package broker

import (
	"net/http"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/programs"
)

func TestTraceRequest(t *testing.T) {
	t.Parallel()
	const start = "curl -u ADMIN -X PUT 'https://mq/api/vhosts/%2F' -H content-type:application/json -d "
	vhost := func(description, queueType string) *management.VHost {
		return &management.VHost{URL: "https://mq/api/vhosts/%2F", Description: description, DefaultQueueType: queueType}
	}

	for name, c := range map[string]struct {
		version string
		vhost   *management.VHost
		want    string
	}{
		"unknown metadata": {"4.2.5", nil, ""},
		"an old release":   {"3.8.9", vhost("", ""), ""},
		"one quoted word": {
			"4.2.5", vhost("it's $(id) ’🐇\n", ""),
			start + `'{"description":"it\u0027s $(id) \u2019\ud83d\udc07\n","tags":[],"tracing":true}'`,
		},
		"the older key": {
			"3.11.0", vhost("", "quorum"),
			start + `'{"defaultqueuetype":"quorum","description":"","tags":[],"tracing":true}'`,
		},
	} {
		b := source.Status{Product: "RabbitMQ", Version: c.version}.Broker()
		if got := traceRequest(b, c.vhost, true); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestTracingIsOfferedWhereTheWorkerMayBe(t *testing.T) {
	t.Parallel()
	cluster := &management.VHost{Nodes: []string{"a", "b"}}
	const on = "rabbitmqctl trace_on -p v"

	for name, c := range map[string]struct {
		stats     reading.Statistics
		vhost     *management.VHost
		want      []string
		everyNode bool
	}{
		"a subscriber":      {reading.Statistics{WorkerNodes: []string{"b"}}, cluster, []string{on + " -n b"}, false},
		"a poller":          {reading.Statistics{}, cluster, []string{on + " -n a", on + " -n b"}, true},
		"both":              {reading.Statistics{WorkerNodes: []string{"b"}, EmptyGets: 9}, cluster, []string{on + " -n a", on + " -n b"}, true},
		"a single node":     {reading.Statistics{}, &management.VHost{Nodes: []string{"a"}}, []string{on}, false},
		"no management API": {reading.Statistics{}, nil, []string{on}, true},
	} {
		offer := offerTracing(&source.Status{VHost: "v"}, c.stats, c.vhost)
		note := bypassNote(&source.Following{Bypass: &source.Bypass{}, Tracing: offer})
		if !slices.Equal(offer.On, c.want) || strings.Contains(note, "on every node") != c.everyNode {
			t.Errorf("%s: got %q, want %q, and on every node: %t", name, note, c.want, c.everyNode)
		}
	}
}

func TestNodeCompatTraceRequestKeepsTheVirtualHost(t *testing.T) {
	t.Parallel()
	programs.Need(t, "curl")

	for name, metadata := range map[string]map[string]any{
		"bare": {},
		"described": {
			"description": `Zoë's  "shop" $(echo x) \ 🐇`, "tags": []string{"production", "eu west"}, "default_queue_type": "quorum",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			cfg := c.subscribed(t, nil)
			cfg.Asks = true
			must(t, c.QueueUnbind("q", "", "amq.fanout", nil))
			c.node.Do(t, http.MethodPut, "vhosts/"+c.vhost, metadata)
			_, before := c.vhostSettings(t)
			c.worker(t, "q", 1)

			r := run(t, cfg)
			offer := r.untilStatus(t, "the request is offered", func(s source.Status) bool {
				return s.Bypass() != nil && s.Following.Tracing.OnRequest != ""
			}).Following.Tracing

			for _, request := range []string{offer.OnRequest, offer.OffRequest} {
				c.node.SwitchTracing(func() { runAsAdministrator(t, request) })
				tracing, after := c.vhostSettings(t)
				if tracing != (request == offer.OnRequest) || !reflect.DeepEqual(after, before) {
					t.Errorf("after %s\n got tracing %t and %v\nwant %v", request, tracing, after, before)
				}
				if tracing {
					r.untilStatus(t, "the way back is named", func(s source.Status) bool {
						return s.Copying != nil && s.Copying.TraceOffRequest == offer.OffRequest
					})
				}
			}
		})
	}
}

func (c *client) vhostSettings(t *testing.T) (tracing bool, metadata map[string]any) {
	t.Helper()
	var vhost struct {
		Tracing  bool
		Metadata map[string]any
	}
	must(t, c.node.API(http.MethodGet, "vhosts/"+c.vhost, nil, &vhost))
	return vhost.Tracing, vhost.Metadata
}

// runAsAdministrator adds the password, for which curl would otherwise ask.
func runAsAdministrator(t *testing.T, request string) {
	t.Helper()
	line := strings.Replace(request, "ADMIN", rabbittest.Username+":"+rabbittest.Password+" --silent --show-error --fail --noproxy '*'", 1)
	shell := exec.CommandContext(t.Context(), programs.Need(t, "dash")) // #nosec G204 -- the machine's shell
	shell.Stdin = strings.NewReader(line)                               // as if it were pasted
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", request, err, out)
	}
}
