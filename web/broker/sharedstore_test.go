package broker

import (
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
	const someTaken = "some were taken, and the rest read"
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
		someTaken: func(t *testing.T, c *client, r *running) {
			r.untilCounted(t, 3)
			for range 4 {
				_, _, err := c.Get("q", true)
				must(t, err)
			}
			r.untilStatus(t, "it has counted 1", func(s source.Status) bool { return s.Ready == 1 })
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
			if name == someTaken && c.node.AtLeast(4, 3) { // after a restart, the one that was read would look new too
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
	r.untilStored(t, 5)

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

// untilCounted waits for n further counts of a followed queue.
func (r *running) untilCounted(t *testing.T, n int) {
	t.Helper()
	for range n {
		before := r.Status().ObservedAt
		r.untilStatus(t, "another count", func(s source.Status) bool { return s.ObservedAt.After(before) })
	}
}
