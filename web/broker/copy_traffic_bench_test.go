//go:build linux

package broker

import (
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkAllTraffic has 200 bindings and 5,000 messages a second. It reports how long the copy takes to begin, and
// the publisher's wait for its confirms and the broker's CPU time without it, beside its bindings, and beside the firehose.
func BenchmarkAllTraffic(b *testing.B) {
	const bindings = 200
	rabbittest.Require(b, rabbittest.Any)
	n, err := rabbittest.Start(rabbittest.Options{Config: rabbittest.DefaultStatistics})
	succeed(b, err)
	defer n.Stop()
	pid := nodePID(b, n)

	ch := benchChannel(b, n.URL("/"))
	_, err = ch.QueueDeclare("q", true, false, false, false, nil)
	succeed(b, err)
	succeed(b, ch.QueueBind("q", "k", "amq.direct", false, nil))
	for key := range bindings - 1 {
		succeed(b, ch.QueueBind("q", "event."+strconv.Itoa(key), "amq.topic", false, nil))
	}

	cfg := Config{URL: n.URL("/"), Mode: source.Copy, AllTraffic: true, ManagementURL: n.ManagementURL()}
	waits := map[string][]time.Duration{}
	costs := map[string]time.Duration{}
	starts := map[string]time.Duration{}
	for b.Loop() {
		for _, kind := range []string{"without", "copies", "firehose"} {
			n.Do(b, http.MethodPut, "vhosts/%2F", map[string]any{"tracing": kind == "firehose"})
			finish := func() uint64 { return pacedMessages }
			if kind != "without" {
				began := time.Now()
				finish = watchByCopy(b, cfg)
				starts[kind] = max(starts[kind], time.Since(began))
			}

			before := processCPU(b, pid)
			waits[kind] = append(waits[kind], publishPaced(b, n.URL("/"))...)
			costs[kind] += processCPU(b, pid) - before
			if stored := finish(); stored != pacedMessages {
				b.Fatalf("%s: stored %d of %d", kind, stored, pacedMessages)
			}
		}
	}

	for kind, all := range waits {
		slices.Sort(all)
		b.ReportMetric(float64(all[len(all)/2].Microseconds()), "confirm-µs-"+kind)
		b.ReportMetric(float64(costs[kind].Microseconds())/float64(b.N*pacedMessages), "broker-µs/message-"+kind)
	}
	for kind, start := range starts {
		b.ReportMetric(float64(start.Milliseconds()), "start-ms-"+kind)
	}
	b.ReportMetric(0, "ns/op")
}
