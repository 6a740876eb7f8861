package broker

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// TestFaultThatIsNotHeardOut: a broker that fails at a message may not get its answer or its reason
// out. A quorum queue has counted the delivery all the same, so the attempt counts.
func TestFaultThatIsNotHeardOut(t *testing.T) {
	for _, tc := range []struct {
		sessions string // how each ends; the last is repeated
		want     int32  // connections until it stops; 0: it does not
	}{
		{"fault unanswered", 2},
		{"fault cut", 2},
		{"cut fault", 2},
		{"unanswered fault", 3},
		{"unanswered", 0}, // as from a queue without a leader, which delivers nothing
	} {
		t.Run(tc.sessions, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &script{product: "RabbitMQ", version: "4.0.5", waiting: 5}
				ends := strings.Fields(tc.sessions)
				end := func() string { return ends[min(int(s.dialled.Load()), len(ends))-1] }
				s.unanswered = func() bool { return end() == "unanswered" }
				s.consume = func(c *scriptConn, tag string, _ uint16, _ []byte) {
					if end() != "cut" {
						c.close(0, 541, "INTERNAL_ERROR")
						return
					}
					c.begin(tag, true)
					c.send(1, 2, content(nil, []byte("b")))
					c.hangUp()
				}
				c, stop := s.start(t, Config{Mode: source.Drain})
				defer stop()
				time.Sleep(30 * time.Second)
				synctest.Wait()
				st, n := c.Status(), s.dialled.Load()
				if stopped := st.State == source.Stopped; stopped != (tc.want > 0) ||
					stopped && (n != tc.want || st.Kind != KindUndeliverable) {
					t.Errorf("%d connections, %s, %s: %s", n, st.State, st.Kind, st.Error)
				}
			})
		})
	}
}
