package broker

import (
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// gathering is a connection of which several deliveries are read at once. To wake up for one costs
// more than to store it, and where many sources share a flood, each message comes alone.
type gathering struct {
	*dial.Socket
	sink *sink

	// When Read was called last, how many deliveries had arrived by then, and how many octets that
	// call has read.
	called  time.Time
	arrived uint64
	octets  int
}

const (
	// gatherTick is how long a delivery waits for others at most. All connections read at the same
	// ticks, so that the process wakes up once for them.
	gatherTick = 50 * time.Millisecond
	// gatherLeast is how many deliveries are worth a tick.
	gatherLeast = 4
	// gatherBytes may arrive meanwhile: every system keeps more for a connection that is not read,
	// so that the broker never waits.
	gatherBytes = 48 << 10
)

func (g *gathering) Read(p []byte) (n int, err error) {
	now, arrived := time.Now(), g.sink.arrived.Load()
	if wait := g.wait(now, now.Sub(g.called), arrived-g.arrived); wait > 0 {
		time.Sleep(wait)
	}
	g.called, g.arrived = now, arrived
	g.octets, err = g.Socket.Read(p)
	return g.octets, err
}

// wait is how long to leave alone what arrives, after so many deliveries within some time.
func (g *gathering) wait(now time.Time, within time.Duration, deliveries uint64) time.Duration {
	if deliveries == 0 || within <= 0 {
		return 0
	}
	expected := float64(deliveries) * float64(gatherTick) / float64(within)
	// The broker sends no more than may be under way.
	if expected < gatherLeast || expected > float64(g.sink.batch.Load()) {
		return 0
	}
	wait := now.Truncate(gatherTick).Add(gatherTick).Sub(now)
	if full := float64(within) * gatherBytes / float64(max(g.octets, 1)); float64(wait) > full {
		wait = time.Duration(full)
	}
	if wait < time.Millisecond {
		return 0
	}
	return wait
}
