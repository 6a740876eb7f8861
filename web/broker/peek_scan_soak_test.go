//go:build soak

package broker

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// TestNodeDeepScanKeepsTheOrder needs more than nine subscriptions, and more messages than one prefetch
// count can name.
func TestNodeDeepScanKeepsTheOrder(t *testing.T) {
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			const n = 115_000
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			sent := c.publish(t, "", "q", 0, n)
			c.ready(t, "q", n)
			r := run(t, Config{
				URL: c.url(), Queue: "q", Scan: ScanWhole, Snapshot: true,
				Accept: []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit, source.RiskBrokerMemory},
			})
			until(t, "the queue is released", func() bool { return r.Status().Released })
			if s := r.Status(); s.Stored != n || s.Unread != 0 {
				t.Errorf("%d are stored and %d unread", s.Stored, s.Unread)
			}
			c.sameOrder(t, "q", sent)
		})
	}
}
