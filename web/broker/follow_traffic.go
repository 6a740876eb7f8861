package broker

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// describeTraffic says what passes the temporary queue by, and what would show it.
func (f *follower) describeTraffic(s *source.Status, private source.Status, v reading.View) {
	bound := f.arrivals.status.boundCopy()
	s.Following.CopyQuestion = bound.question
	passedBy := bound.passedBy(unsigned(v.Missed), f.c.now())
	if s.Copying != nil {
		s.Copying.Missed = passedBy
		if v.Unverified == "" && s.Copying.Tracing { // traces have shown what those bindings route
			s.Copying.Skipped = 0
		}
	}
	if !s.State.Ready() {
		return
	}

	onlyDropped := !bound.lostAt.IsZero() && passedBy == 0 && bound.Bindings > 0 // the copy's own note says so
	bypassed := v.Bypassed && !onlyDropped
	if bypassed {
		s.Following.Bypass = &source.Bypass{Rate: v.Statistics.Rate, Reason: bypassReason(bound, private, v)}
	}
	if bypassed || (v.Worker && !v.Traced && !onlyDropped) {
		s.Following.Tracing = f.tracingOffer(s, bound, v)
	}
}

// dropLag is how long the count of dropped messages can stay behind that of the missed ones.
const dropLag = 30 * time.Second

// passedBy returns how many of the missed messages never reached the temporary queue, at least. Those that it has
// dropped did reach it, and tracing would only send it more.
func (r *copyReport) passedBy(missed uint64, now time.Time) uint64 {
	if now.Sub(r.lostAt) < dropLag {
		return 0
	}
	return excess(missed, r.dropped)
}

// bypassReason says in whole sentences why the temporary queue does not get a worker's messages.
func bypassReason(bound copyReport, private source.Status, v reading.View) string {
	switch {
	case bound.private == "":
		return "There is no temporary queue: " + sentence(cmp.Or(private.Error, "headerglass is reconnecting"))
	case bound.uncopied != "":
		return "Messages are not copied: " + sentence(bound.uncopied)
	case bound.Bindings > 0 && !v.Statistics.Collected:
		return "No message has come through the queue's bindings. Those sent through the default exchange " +
			"cannot be copied, and the broker has no statistics that would count them."
	}
	return "Messages are sent through the default exchange, which cannot be copied."
}

// tracingOffer has the commands for the workers' nodes, or says why tracing is no way out.
func (f *follower) tracingOffer(s *source.Status, bound copyReport, v reading.View) *source.TraceOffer {
	switch {
	case bound.private == "":
		return &source.TraceOffer{Obstacle: "Tracing needs the same temporary queue."}
	case bound.noTrace != "":
		return &source.TraceOffer{Obstacle: bound.noTrace}
	case !v.Worker && v.Statistics.Collected:
		return &source.TraceOffer{Obstacle: "Tracing shows only deliveries, and the queue has no worker."}
	case tracingCrashes(s.Version):
		return &source.TraceOffer{Obstacle: "Tracing would show them, but in this release of RabbitMQ it breaks direct replies."}
	}

	offer := offerTracing(s, v.Statistics, f.c.host.api.VHost())
	offer.Switchable = f.c.host.api.MayTrace(s.Broker())
	return offer
}

// bypassNote is for the log and the API. f must have a Bypass.
func bypassNote(f *source.Following) string {
	note := f.Bypass.Reason + " " + cmp.Or(f.Tracing.Obstacle, fmt.Sprintf(
		"To see every delivery, run: %s (until trace_off, that slows the virtual host, and opens its traffic to whoever may read %s).",
		strings.Join(f.Tracing.On, "; "), traceExchange))
	return strings.TrimSpace(note + " " + f.Tracing.Where)
}
