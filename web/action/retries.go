package action

import (
	"cmp"
	"context"
	"regexp"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// identity returns the id that a message keeps through retries, or "".
func (out *outgoing) identity() string {
	if id, ok := textIn(out.trail.headers, "id"); ok && out.celery {
		return id
	}
	id, _ := wire.ViewContentHeader(out.header).Property("message_id")
	return string(id.Raw)
}

// reencodes reports whether a framework parks a failure as a new message, without the headers that it came with.
func reencodes(convention string) bool { return convention == "symfony" || convention == "dramatiq" }

// retryTime returns how long the message has waited between its attempts the first time.
func (p *preparer) retryTime(ctx context.Context, t *trail, target string) (total time.Duration, known bool) {
	number := func(header string) uint64 {
		v, _ := t.headers.Get(header)
		n, _ := v.Uint64()
		text, _ := textIn(t.headers, header)
		parsed, _ := strconv.ParseUint(text, 10, 16)
		return min(max(n, parsed), 1<<10)
	}
	if number("MT-Redelivery-Count") > 0 || (isCeleryTask(t.headers) && number("retries") > 0) {
		return 0, false
	}
	// By default NServiceBus waits 10 seconds longer before each delayed retry.
	n := time.Duration(number("NServiceBus.Retries")) // #nosec G115 -- small
	total = 5 * n * (n + 1) * time.Second
	for _, d := range t.deaths {
		if d.reason != "expired" || d.queue == target {
			continue
		}
		wait := cmp.Or(d.expiration, p.deadLettering(ctx, d.queue).TTL, symfonyDelay(d.queue))
		if wait == 0 {
			return 0, false
		}
		total += min(wait, time.Hour) * time.Duration(min(max(d.count, 1), 1<<10)) // #nosec G115 -- small
	}
	return total, true
}

// symfonyDelay reads the name of a delay queue, which is gone soon after its use. A message records only its last
// delay, and by default each is twice as long as the one before.
func symfonyDelay(queue string) time.Duration {
	found := regexp.MustCompile(`^delay_.*_(\d{1,9})_retry$`).FindStringSubmatch(queue)
	if found == nil {
		return 0
	}
	ms, _ := strconv.Atoi(found[1])
	return 2 * time.Duration(ms) * time.Millisecond
}
