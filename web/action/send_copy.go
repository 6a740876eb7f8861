package action

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// streamOffsetHeader is what a stream stamps on each delivery.
const streamOffsetHeader = "x-stream-offset"

// Destination is one queue, or else an exchange. A message for a queue keeps its Key, and takes Exchange only if that
// leads to no other queue.
type Destination struct {
	ToQueue       bool
	Queue         string
	Exchange, Key string
}

// Payload is a message without its address: the payload of its content header, and its body.
type Payload struct{ Header, Body []byte }

// Draft is a stored message, as it is offered for sending a copy.
type Draft struct {
	To Destination
	// NoOrigin says why a dead letter is not addressed to the queue that it failed in, or is empty.
	NoOrigin string
	// Kept has the record of a failure, and Fresh is without it. They are equal for a message that has none.
	Kept, Fresh Payload
	// Failure names the parts of that record.
	Failure []string
	// Dropped names the headers that no copy has, since they route or a broker has stamped them.
	Dropped []string
	// Remarks are about Fresh. Warnings are about both.
	Remarks, Warnings []string
}

// WhyUnsendable returns why no true copy can be made of a stored message, or "". wholeBody says that the rest of a cut
// body can be fetched.
func WhyUnsendable(m archive.Message, wholeBody bool) string {
	switch {
	case m.Redacted():
		return "it is redacted, and consumers would take the placeholders for real values"
	case len(m.Header().Payload()) != m.HeaderSize():
		return "its headers are not stored whole"
	case uint64(len(m.Body())) != m.BodySize() && !wholeBody:
		return "its body is not stored whole"
	}
	return ""
}

// NewDraft changes nothing at the broker. With a nil b, it knows only what the message records. fromStream says that
// the message was read from a stream.
func NewDraft(ctx context.Context, b Broker, stored archive.Message, fromStream bool) Draft {
	p := &preparer{Request: &Request{Queue: stored.Origin().Queue}, lookup: &lookup{broker: b}}
	if stored.Traced() { // the queue holds traces, and never had their messages
		p.Queue = ""
	}

	m := stored.Unwrapped()
	kept := outgoing{header: m.Header().Payload(), body: m.Body(), trail: p.checkedTrail(ctx, m)}
	fresh := kept

	var d Draft
	d.To, d.NoOrigin = p.defaultDestination(ctx, stored, kept.trail)
	if m.TimestampCut() {
		d.Warnings = append(d.Warnings, "The firehose may have cut its timestamp to 32 bits.")
	}

	routing := splice{drop: func(name string) bool {
		dropped := name == "CC" || name == "BCC" || name == keyHeader || stamps.Named(name) || (fromStream && name == streamOffsetHeader)
		if dropped {
			d.Dropped = appendNew(d.Dropped, name)
		}
		return dropped
	}}
	withoutFailure := routing
	routing.applyIfNeeded(&kept)
	d.Kept = Payload{Header: kept.header, Body: kept.body}
	d.Fresh = d.Kept

	if reason := p.leaveOutFailure(&fresh, &withoutFailure); reason != "" {
		d.Warnings = append(d.Warnings, "The record of its failure cannot be left out: "+reason+".")
		return d
	}
	withoutFailure.applyIfNeeded(&fresh)
	d.takeFresh(&fresh)
	return d
}

// applyIfNeeded leaves a damaged header as it is, and one in which nothing is to be changed.
func (s *splice) applyIfNeeded(out *outgoing) {
	changed := *out
	changed.changes = slices.Clone(out.changes)
	if s.apply(&changed) == "" && len(changed.changes) > len(out.changes) {
		*out = changed
	}
}

func (d *Draft) takeFresh(fresh *outgoing) {
	d.Fresh = Payload{Header: fresh.header, Body: fresh.body}
	for _, change := range fresh.changes {
		switch {
		case change.IsRemark():
			d.Remarks = append(d.Remarks, change.Text)
		case slices.ContainsFunc(d.Dropped, func(name string) bool { return dropOf(name) == change }):
		case change.Kind == actionplan.DropFailureHeader:
			d.Failure = append(d.Failure, change.Text)
		default:
			d.Remarks = append(d.Remarks, "headerglass will "+change.Text)
		}
	}
}

// HasFailure reports whether there is a record of a failure to leave out.
func (d *Draft) HasFailure() bool {
	return !bytes.Equal(d.Kept.Header, d.Fresh.Header) || !bytes.Equal(d.Kept.Body, d.Fresh.Body)
}

// defaultDestination is a single queue wherever the message names one, since its exchange may have other subscribers.
func (p *preparer) defaultDestination(ctx context.Context, stored archive.Message, t *trail) (to Destination, noOrigin string) {
	to = Destination{Queue: p.Queue, Exchange: t.exchange, Key: t.key}
	switch {
	case stored.Traced():
		if queue, delivered := bytes.CutPrefix(stored.RoutingKey(), []byte("deliver.")); delivered {
			to.Queue = string(queue)
		}
	case t.failure != nil:
		origin, reason := p.origin(ctx, stored, t)
		switch {
		case origin != "" && origin != p.Queue:
			t = p.trailFor(ctx, t, origin)
			to = Destination{Queue: origin, Exchange: p.exchangeAt(ctx, t, origin), Key: p.keyAt(ctx, t, origin)}
		case p.Queue == "", t.failure.Queue != p.Queue && p.depthOnce(ctx, p.Queue).Consumers == 0: // else it is back at its worker
			noOrigin, _, _ = strings.Cut(reason, needsTarget)
		}
	}

	to.Key = t.behindQueueName(to.Key, p.Queue)
	to.ToQueue = to.Queue != ""
	return to, noOrigin
}

// Damaged reports whether the headers or properties cannot be read to their end, so that they cannot be edited.
func (c Payload) Damaged() bool {
	h := wire.ViewContentHeader(c.Header)
	table, hasTable := h.HeaderTable()
	return h.Valid() != nil || (hasTable && fieldtable.View(table, fieldtable.RabbitMQ()).Valid() != nil)
}
