package broker

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/history"
)

// Each cycle ends by closing its channel, so the delivery tags of the next begin at 1 again.
func TestNodeCompatPeekCyclesWithGetShowEachMessageOnce(t *testing.T) {
	t.Parallel()
	const n = 200
	c := newClient(t)
	readOnly := c.user(t, "^$", "^$")

	for queue, stored := range map[string]*history.History{"memory": nil, "disk": openHistory(t, filepath.Join(t.TempDir(), "history"), history.Config{})} {
		c.declare(t, queue, nil)
		sent := c.publish(t, "", queue, 0, n)
		r := run(t, Config{URL: readOnly, Queue: queue, History: stored, Hold: 500 * time.Millisecond, Pause: 100 * time.Millisecond})
		until(t, "three cycles", func() bool { return r.Status().GivenBack >= 3*n })
		sent = append(sent, c.publish(t, "", queue, n, 5)...)
		r.untilStored(t, n+5)

		if s := r.Status(); s.Held > n+5 || s.Reconnects > 0 || s.Error != "" || s.TakenMeanwhile {
			t.Errorf("%s: got %+v, want undisturbed cycles", queue, s)
		}
		must(t, r.stop(t))
		sameMessages(t, queue, r.bodies(), sent)
		c.sameOrder(t, queue, sent)
	}
}
