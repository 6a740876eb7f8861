package broker

import (
	"net/http"
	"os/exec"
	"reflect"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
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

			offer := run(t, cfg).untilStatus(t, "the request is offered", func(s source.Status) bool {
				return s.Bypass() != nil && s.Bypass().TraceOnRequest != ""
			}).Bypass()

			for _, request := range []string{offer.TraceOnRequest, offer.TraceOffRequest} {
				c.node.SwitchTracing(func() { runAsAdministrator(t, request) })
				tracing, after := c.vhostSettings(t)
				if tracing != (request == offer.TraceOnRequest) || !reflect.DeepEqual(after, before) {
					t.Errorf("after %s\n got tracing %t and %v\nwant %v", request, tracing, after, before)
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
