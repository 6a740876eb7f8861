package relay

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// The pause between two probes doubles from minProbePause to maxProbePause.
const (
	minProbePause = 250 * time.Millisecond
	maxProbePause = 2 * time.Second
)

// unreachable records a failed dial and wakes probe.
func (r *Relay) unreachable(err error) {
	r.enter(source.Reconnecting, "The broker at "+r.cfg.Address+" cannot be reached: "+err.Error()+".")
	select {
	case r.dialFailed <- struct{}{}:
	default:
	}
}

// probe dials the broker after a failed dial until it answers, and returns when ctx is done. A load
// balancer sends no clients to a relay that is not ready, so no client's dial would ever make it
// ready again.
func (r *Relay) probe(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.dialFailed:
		}
		for pause := minProbePause; r.state() == source.Reconnecting; pause = min(2*pause, maxProbePause) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(pause):
			}
			if conn, err := r.dial(ctx); err == nil {
				_ = conn.Close()
				r.log.Info("the broker can be reached again", "address", r.cfg.Address)
				r.enter(source.Consuming, "")
			}
		}
	}
}

func (r *Relay) state() source.State {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.status.State
}
