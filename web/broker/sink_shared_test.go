package broker

import (
	"net/http"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func (c *client) publishTwins(t *testing.T, exchange string, n int) {
	t.Helper()
	for range n {
		c.publish(t, exchange, "q", 0, 1)
	}
}

// The first twins are only copied, so no pass has counted their deliveries. The later ones come while the copy is away.
func TestNodeCompatTwinsThatHaveLeftHideNoNewOnes(t *testing.T) {
	t.Parallel()
	const someDropped = "some were dropped, and the rest read"
	for name, remove := range map[string]func(*testing.T, *client, *running){
		"redeclared": func(t *testing.T, c *client, r *running) {
			_, err := c.QueueDelete("q", false, false, false)
			must(t, err)
			r.untilKind(t, KindNotFound)
		},
		"purged": func(t *testing.T, c *client, r *running) {
			_, err := c.QueuePurge("q", false)
			must(t, err)
			r.untilStatus(t, "it has counted 0", func(s source.Status) bool { return s.Ready == 0 })
			r.untilCounted(t, 3)
		},
		someDropped: func(t *testing.T, c *client, r *running) {
			r.untilCounted(t, 3)

			// A basic.get would count as a worker, which may hold a twin, as soon as the statistics report it.
			policy := "policies/" + c.vhost + "/short"
			c.node.Do(t, http.MethodPut, policy, map[string]any{"pattern": "^q$", "definition": map[string]any{"max-length": 1}})
			r.untilStatus(t, "it has counted 1", func(s source.Status) bool { return s.Ready == 1 })
			c.node.Do(t, http.MethodDelete, policy, nil)

			must(t, r.Peek(source.ReadBacklog))
			r.untilStatus(t, "4 have left", func(s source.Status) bool { return s.Left == 4 })
			r.untilCounted(t, 2)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			cfg := c.subscribed(t, nil)
			cfg.Accept = []source.Risk{source.RiskSharedQueue} // whatever it takes the removal for
			var network *proxy
			network, cfg.URL = via(t, cfg.URL)
			r := run(t, cfg)
			r.untilBindings(t, 1)
			c.publishTwins(t, "amq.fanout", 5)
			r.untilStatus(t, "they are counted", func(s source.Status) bool { return s.Stored == 5 && s.Ready == 5 })

			remove(t, c, r)
			network.interrupt(t, r, func() {
				c.subscribed(t, nil)
				c.publishTwins(t, "amq.fanout", 2)
			})

			want := uint64(7)
			if name == someDropped && c.node.AtLeast(4, 3) { // after a restart, the one that was read would look new too
				want--
			}
			r.untilStatus(t, "all are stored, and those that are not ready have left", func(s source.Status) bool {
				return s.Stored == want && s.Stored-s.Left == s.Ready
			})
		})
	}
}

func TestNodeCompatHeldTwinsHideNoneOfARedeclaredQueue(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publishTwins(t, "", 5)
	network, address := via(t, c.url())
	r := run(t, Config{URL: address, Queue: "q"})
	r.untilRead(t, 5)

	network.interrupt(t, r, func() {
		_, err := c.QueueDelete("q", false, false, false)
		must(t, err)
		c.declare(t, "q", nil)
		c.publishTwins(t, "", 2)
	})

	want := uint64(7)
	if c.node.AtLeast(4, 3) { // after a restart, two of the old ones would look the same
		want = 5
	}
	r.untilStatus(t, "all are stored, and 2 are in the queue", func(s source.Status) bool { return s.Stored == want && s.Stored-s.Left == 2 })
}
