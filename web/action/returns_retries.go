package action

import (
	"cmp"
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
)

// identity returns the id that a message keeps through retries, or "".
func (out *outgoing) identity() string {
	if id, ok := out.trail.message().ID(); ok {
		return id
	}
	id, _ := wire.ViewContentHeader(out.header).Property("message_id")
	return string(id.Raw)
}

// retryTime returns how long the message has waited between its attempts the first time.
func (p *preparer) retryTime(ctx context.Context, t *trail, target string) (total time.Duration, known bool) {
	if total, known = t.message().RetryTime(); !known {
		return 0, false
	}

	for _, d := range t.deaths {
		if d.reason != "expired" || d.queue == target {
			continue
		}
		wait := cmp.Or(d.expiration, p.deadLettering(ctx, d.queue).TTL, framework.QueueDelay(d.queue))
		if wait == 0 {
			return 0, false
		}
		total += min(wait, time.Hour) * time.Duration(min(max(d.count, 1), 1<<10)) // #nosec G115 -- small
	}
	return total, true
}
