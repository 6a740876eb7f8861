//go:build qpid

package broker

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestQpidBrowsingBesideAConsumerIsIncomplete(t *testing.T) {
	c := dialQpid(t)
	c.qpid.Queue(t, c.vhost, "q", map[string]any{})
	c.publish(t, "", "q", 0, 5)
	r := run(t, Config{URL: c.url(), Queue: "q", Adaptive: true, Hosts: &Hosts{}, Remedies: Remedies{Browse: "copy an exchange"}})
	r.untilComplete(t, 5)

	deliveries, err := c.Consume("q", "worker", true, false, false, false, nil)
	must(t, err)
	go discard(deliveries)
	r.untilNote(t, "copy an exchange")
	must(t, c.Cancel("worker", false))

	s := r.untilStatus(t, "the consumer has left", func(s source.Status) bool { return s.Consumers == 0 })
	if !s.Unseen().Any() {
		t.Errorf("complete again: %+v", s)
	}
}
