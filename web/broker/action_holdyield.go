package broker

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// YieldToWorkers implements action.Held. A plan that is confirmed at once costs no round trip.
func (h *holder) YieldToWorkers() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var watching sync.WaitGroup
	watching.Go(func() {
		if h.awaitWorker(ctx) {
			h.lose(fmt.Errorf("%w, because a consumer has subscribed to %s and would wait for the messages that were read",
				action.ErrStopped, h.s.c.target()))
		}
	})

	return func() {
		cancel()
		watching.Wait()
	}
}

// awaitWorker returns false when ctx ends, or the channel has failed. The holding learns of that anyway.
func (h *holder) awaitWorker(ctx context.Context) bool {
	newcomers := reading.NewNewcomers(asCount(h.status.Consumers))
	for pause(ctx, reading.CountEvery) {
		own := h.set.Consumers()
		q, err := h.ch.count(own > 0)
		if err != nil && !errors.Is(err, errNotCounted) {
			return false
		}

		seen := reading.Subscribers{Others: max(q.Consumers-own, 0)}
		// A quorum queue does not count the consumers that wait for its single active one.
		uncounted := err != nil || (h.s.facts.Queue.SingleActive && h.s.facts.Queue.Type == "quorum")
		if uncounted || newcomers.Any(seen.Others) {
			h.addListed(ctx, &seen, own)
		}
		if uncounted {
			seen.Others = max(seen.Others, seen.Applications)
		}

		if newcomers.ShowWorker(h.s.c.now(), seen) {
			return ctx.Err() == nil
		}
	}
	return false
}

func (h *holder) addListed(ctx context.Context, seen *reading.Subscribers, own int) {
	ctx, cancel := context.WithTimeout(ctx, management.ProbeTimeout)
	defer cancel()

	listed := h.s.listConsumers(ctx)
	seen.Listed = listed.answered
	seen.Applications = listed.applications
	seen.Readers = max(listed.explorers-own, 0)
}
