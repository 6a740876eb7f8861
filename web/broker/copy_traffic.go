package broker

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// The copy of all traffic is bound to the firehose, which is silent while tracing is off. It also has the bindings of
// every exchange, because RabbitMQ traces no dead letter, and so no return from a delay queue. traceDeduplicator drops
// what comes twice.

// learnTraffic plans the bindings of the whole virtual host.
func (k *copier) learnTraffic(m management.Facts) {
	x := &k.facts.Exchange
	x.Alternate = no // the plan skips the exchanges that have these risks
	x.AtLeastOnce = preflight.Involvement{Answer: no}
	k.plan = copyplan.OfVHost(k.cfg.Accept, m, k.s.broker(), k.plan)

	if !k.tracedSince.IsZero() && !k.firehoseSuffices() { // it may have been silent since the last check
		k.suspendedAt = k.checkedAt
	}
}

func (k *copier) gatherTraffic() *Error {
	if err := k.managed.Err; err != nil {
		_, stray := errors.AsType[management.StrayNotFoundError](err)
		if stray {
			err = errors.New("the management API does not list the virtual host")
		}
		return k.unlisted(err)
	}

	k.facts.Name = source.AllTrafficName
	k.facts.AllTraffic = true
	return k.declareOrExplain()
}

// firehoseSuffices reports whether every publication is traced. The API knows that only of the node that answers.
func (k *copier) firehoseSuffices() bool {
	firehose, _ := k.plan.Firehose()
	return k.cfg.AllTraffic && firehose != nil && firehose.Skip == "" && k.managed.Tracing == yes && k.managed.Nodes == 1
}

// reportTraffic says what the copy misses, and how to switch tracing on.
func (k *copier) reportTraffic(r *copyReport) {
	firehose, copies := k.plan.Firehose()
	vhost := k.s.c.host.api.VHost()
	if r.Tracing {
		r.TraceOffRequest = traceRequest(k.s.broker(), vhost, false)
	}

	if k.firehoseSuffices() && k.trouble == "" {
		k.tracedSince = cmp.Or(k.tracedSince, k.s.c.now())
		r.tracedSince = k.tracedSince
		r.Skipped = 0
		r.untraced = strings.TrimSpace("Dead-lettering through the default exchange is unseen. " + skippedDeadLetters(copies))
		return
	}

	k.tracedSince = time.Time{}
	r.Skipped = len(copies) - len(copies.Usable())
	text := "This leaves out the default exchange, and messages that reach no lasting queue."
	switch {
	case k.firehoseSuffices():
		text = "Only the management API tells whether tracing is still on."
	case r.Tracing && firehose != nil && firehose.Skip == "":
		text = "Tracing can differ between nodes. Where it is off, this leaves out the default exchange, and messages that reach no lasting queue."
	}

	r.LeftOut = &source.LeftOut{Text: strings.TrimSpace(text + " " + skippedSentence(copies))}
	if !k.firehoseSuffices() {
		r.LeftOut.Tracing = k.tracingOffer(firehose, vhost)
	}
}

// skippedDeadLetters names the exchanges whose publications are traced, but whose dead letters are not copied.
func skippedDeadLetters(copies copyplan.Plan) string {
	if len(copies.Usable()) == len(copies) {
		return ""
	}
	return "So is dead-lettering through bindings that are not copied: " + copies.BlindSpots() + "."
}

// tracingOffer has the commands for every node, or says why tracing is no way out.
func (k *copier) tracingOffer(firehose *copyplan.Binding, vhost *management.VHost) *source.TraceOffer {
	status := k.s.c.status.snapshot()
	switch {
	case firehose == nil:
		return &source.TraceOffer{Obstacle: "Only RabbitMQ can trace messages."}
	case firehose.Skip != "":
		return &source.TraceOffer{Obstacle: "Tracing would show them, but " + firehose.Skip + "."}
	case tracingCrashes(status.Version):
		return &source.TraceOffer{Obstacle: fmt.Sprintf("Tracing would show them, but on RabbitMQ %s it breaks direct reply-to.", status.Version)}
	}

	offer := offerTracing(&status, reading.Statistics{}, vhost)
	offer.Switchable = k.s.c.host.api.MayTrace(status.Broker())
	if offer.Where != "" {
		offer.Where = "In a cluster, tracing is needed on every node."
	}
	return offer
}

// describeTraffic ends the time without a gap at the latest loss. lostAt is when the copy's queue last dropped messages.
func (r *copyReport) describeTraffic(s *source.Status, lostAt time.Time) {
	s.AllTraffic = &source.AllTraffic{}
	if r.tracedSince.IsZero() || !s.State.Ready() {
		return
	}

	s.AllTraffic.Unseen = r.untraced
	s.AddNote(source.NoteUntraced, r.untraced)
	s.AllTraffic.TracedSince = r.tracedSince
	if lostAt.After(r.tracedSince) {
		s.AllTraffic.TracedSince = lostAt
	}
}
