package broker

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestUnackedCount(t *testing.T) {
	const noAnswer = 0
	for name, tc := range map[string]struct {
		unacked, held []uint64 // one every 200 ms; the last one stays
		want          string   // held elsewhere, known, time waited
	}{
		"only our own":           {[]uint64{60}, []uint64{60}, "0 true 0s"},
		"another client":         {[]uint64{100}, []uint64{60}, "40 true 1s"},
		"in flight to us":        {[]uint64{65, 70, 75}, []uint64{60, 62, 65}, "0 true 400ms"},
		"both":                   {[]uint64{105, 110}, []uint64{60, 65}, "40 true 1s"},
		"a closing connection":   {[]uint64{100, 100, 10}, []uint64{10}, "0 true 400ms"},
		"requeued and delivered": {[]uint64{100}, []uint64{0, 0, 100}, "0 true 400ms"},
		"no API":                 {[]uint64{noAnswer}, []uint64{60}, "0 false 0s"},
		"the API goes away":      {[]uint64{100, noAnswer}, []uint64{60}, "0 false 200ms"},
	} {
		var u unackedCount
		var waited time.Duration
		for i := 0; i == 0 || (u.pending() && i < 100); i++ {
			waited = time.Duration(i) * 200 * time.Millisecond
			unacked := &tc.unacked[min(i, len(tc.unacked)-1)]
			if *unacked == noAnswer {
				unacked = nil
			}
			u.add(unacked, tc.held[min(i, len(tc.held)-1)], time.Unix(0, 0).Add(waited))
		}
		if got := fmt.Sprint(u.elsewhere, u.known, waited); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestUnackedWatch_LaterDeliveriesDoNotHideAnotherClient(t *testing.T) {
	const backlog, elsewhere = 60, 40
	for _, heldAtFirst := range []uint8{1, 30, backlog} {
		var w unackedWatch
		now := time.Unix(0, 0)
		for held := heldAtFirst; !w.known; held = backlog {
			w.advance(backlog-int(held), uint64(held))
			w.add(new(uint64(held+elsewhere)), uint64(held), now)
			now = now.Add(whileReading)
		}
		if w.elsewhere != elsewhere {
			t.Errorf("first counted with %d held: %d held elsewhere, want %d", heldAtFirst, w.elsewhere, elsewhere)
		}
	}
}

func TestNodeCompatMessagesHeldWithGetAreCounted(t *testing.T) {
	t.Parallel()
	// Each is: stored, whether there are other consumers, held elsewhere, and whether that is known.
	for kind, want := range map[string]struct{ managed, unmanaged string }{
		"classic": {"60 false 40 true", "60 false 0 false"},
		"quorum":  {"60 true 0 false", "60 true 0 false"},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			c.publish(t, "", "q", 0, 100)
			c.ready(t, "q", 100)
			for range 40 {
				if _, ok, err := c.Get("q", false); !ok || err != nil {
					t.Fatal(ok, err)
				}
			}
			read := func(snapshot bool, management string, ready int, want string) {
				t.Helper()
				c.ready(t, "q", ready)
				r := run(t, Config{URL: c.url(), Queue: "q", ManagementURL: management, Accept: countingRisks(), Snapshot: snapshot, ModeConsents: true})
				got := func() string {
					st := r.Status()
					return fmt.Sprint(st.Stored, st.Consumers > 0, st.HeldElsewhere, st.HeldElsewhereKnown)
				}
				until(t, "it has read the queue: "+want, func() bool { return r.Status().Released || (!snapshot && got() == want) })
				if snapshot && got() != want {
					t.Errorf("management %q: got %s, want %s", management, got(), want)
				}
				must(t, r.stop(t))
			}
			api := c.node.ManagementURL()
			read(false, api, 60, want.managed)
			read(true, api, 60, want.managed)
			read(true, "", 60, want.unmanaged)
			must(t, c.Nack(0, true, true))
			for range 3 { // what the run before has requeued does not pass for held
				read(true, api, 100, "100 false 0 true")
			}
		})
	}
}
