package broker

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// describeTraffic says what passes the temporary queue by, and what would show it.
func (f *follower) describeTraffic(s *source.Status, private source.Status, v reading.View) {
	bound := f.arrivals.status.boundCopy()
	s.Following.CopyQuestion = bound.question
	if s.Sampling != nil {
		s.Sampling.CopyQuestion = bound.question
	}
	if s.Copying != nil {
		s.Copying.Missed = unsigned(v.Missed)
		if v.Unverified == "" && s.Copying.Tracing { // traces have shown what those bindings route
			s.Copying.Skipped = 0
		}
	}
	if !v.Bypassed || !s.State.Ready() {
		return
	}

	b := &source.Bypass{Rate: v.Statistics.Rate, NoTrace: bound.noTrace}
	b.Reason = "Messages are sent through the default exchange, which cannot be copied."
	switch {
	case bound.private == "":
		b.Reason = "There is no temporary queue: " + sentence(cmp.Or(private.Error, "headerglass is reconnecting"))
		b.NoTrace = "Tracing needs the same temporary queue."
	case bound.uncopied != "":
		b.Reason = "Messages are not copied: " + sentence(bound.uncopied)
	case bound.Bindings > 0 && !v.Statistics.Collected:
		b.Reason = "No message has come through the queue's bindings. Those sent through the default exchange " +
			"cannot be copied, and the broker has no statistics that would count them."
	}
	if b.NoTrace == "" && !v.Worker && v.Statistics.Collected {
		b.NoTrace = "Tracing shows only deliveries, and the queue has no worker."
	}
	if b.NoTrace == "" && tracingCrashes(s.Version) {
		b.NoTrace = "Tracing would show them, but in this release of RabbitMQ it breaks direct replies."
	}
	if b.NoTrace == "" {
		offerTracing(b, s, v.Statistics, f.c.host.api.VHost())
	}
	s.Following.Bypass = b
}

func bypassNote(b *source.Bypass) string {
	note := b.Reason + " " + cmp.Or(b.NoTrace, fmt.Sprintf(
		"To see every delivery, run: %s (until trace_off, that slows the virtual host, and opens its traffic to whoever may read %s).",
		strings.Join(b.TraceOn, "; "), traceExchange))
	return strings.TrimSpace(note + " " + b.TraceWhere)
}
