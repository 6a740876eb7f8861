package broker

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// hidden takes a quorum queue's statistics. With delayed retry, the delayed messages may be those that were just read.
func (t *tracker) hidden(h source.Hidden) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.s.DelayedRetry {
		h = source.Hidden{Unrouted: h.Unrouted}
	}
	t.s.Hidden = h
}

// hiddenWatch keeps that count current while messages are held. It belongs to the observer.
type hiddenWatch struct{ askedAt time.Time }

func (w *hiddenWatch) observe(ctx context.Context, s *session) {
	api := s.c.api()
	if api == nil || s.facts.Queue.Type != "quorum" || time.Since(w.askedAt) < management.PollEvery {
		return
	}
	w.askedAt = time.Now()

	ctx, cancel := context.WithTimeout(ctx, management.ProbeTimeout)
	defer cancel()
	if stats, err := api.QueueStats(ctx, s.queue); err == nil {
		s.c.status.hidden(stats.Hidden())
	}
}

// withWiring asks nothing: it goes by the routing that following the queue has listed.
func (c *Consumer) withWiring(s source.Status) source.Status {
	if s.Stored == 0 && c.cfg.sharesWith == nil {
		routes := c.host.api.LatestRoutes()
		s.DeadEnds = routes.DeadEndsFor(c.cfg.Queue).Sentences()

		var redaction *archive.Redaction
		if c.cfg.Archive != nil {
			redaction = c.cfg.Archive.Redaction()
		}
		s.Bindings = routes.DescribeBindings(c.cfg.Queue, redaction)
	}
	return s
}
