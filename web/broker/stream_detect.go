package broker

import "context"

// IsStream reports whether cfg.Queue is known to be a stream. It reads no message. Without the management API, it asks
// the broker as a count does.
func IsStream(ctx context.Context, cfg Config) bool {
	if cfg.ManagementURL != "" {
		if lister, err := NewLister(cfg); err == nil {
			if q, err := lister.Queue(ctx, cfg.Queue); err == nil && q.Type != "" {
				return q.Type == "stream"
			}
		}
	}

	cfg.CountOnly = true
	c, err := newChecker(cfg)
	if err != nil {
		return false
	}

	_, _ = c.session(ctx) // a stream is refused, and the source itself reports any other failure
	return c.Status().QueueType == "stream"
}
