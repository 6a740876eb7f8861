package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// Revision changes the messages of a file as a redrive would, but adds no header of its own.
type Revision struct {
	Edits Edits
	// Fresh leaves out the record of a failure, and restores the routing key that the consumer saw.
	Fresh bool
	// To is the queue that gets the messages, or "" for an exchange. Broker may be nil.
	To     string
	Broker Broker
}

// Revisable is a message that Revision.Apply changes in place.
type Revisable struct {
	Message
	// Exchange is the one that it came through, and Queue the one that it was saved from. Either may be unknown.
	Exchange, Queue string
	// Name is what an error calls it.
	Name string
}

// IsZero reports whether r changes nothing.
func (r *Revision) IsZero() bool { return !r.Fresh && len(r.Edits.list)+len(r.Edits.properties) == 0 }

// Apply returns the plan's lines, and those of them that the user has not asked for. It fails at the first message
// that cannot be changed, because a second run would send the others again.
func (r *Revision) Apply(ctx context.Context, messages []Revisable) (lines, remarks []string, err error) {
	p := &preparer{Request: &Request{Edits: r.Edits}, lookup: &lookup{broker: r.Broker}}
	plan := newPlan(Redrive, &Record{})
	plan.targets = []*target{{}}
	plan.Count = len(messages)

	for i := range messages {
		m := &messages[i]
		p.Queue = m.Queue
		out, reason := r.revise(ctx, p, m)
		if reason != "" {
			return nil, nil, UsageError(fmt.Sprintf("%s cannot be changed: %s", m.Name, reason))
		}

		m.Message = Message{RoutingKey: []byte(out.key), Header: out.header, Body: out.body}
		plan.countChanges(out.changes)
	}

	plan.Warnings = r.Edits.unmatched(plan)
	remarks = slices.Clone(plan.Warnings)
	for change := range plan.Changes {
		if change.IsRemark() {
			remarks = append(remarks, change.Text)
		}
	}
	slices.Sort(remarks)
	return plan.Details("publish"), remarks, nil
}

func (r *Revision) revise(ctx context.Context, p *preparer, m *Revisable) (out outgoing, reason string) {
	out = outgoing{key: string(m.RoutingKey), header: m.Header, body: m.Body}
	if wire.ViewContentHeader(m.Header).BodySize() != uint64(len(m.Body)) { // the publisher refuses it, and says why
		return out, ""
	}

	s := splice{edits: r.Edits.after(nil), properties: r.Edits.properties}
	s.drop = func(name string) bool { return r.Fresh && stamps.Named(name) }
	if r.Fresh {
		delivery := wire.Delivery{Exchange: []byte(m.Exchange), RoutingKey: m.RoutingKey, Header: m.Header, BodySize: uint64(len(m.Body))}
		stored, err := p.scratch.Put(delivery, time.Now(), m.Body, nil)
		if err != nil {
			return out, err.Error()
		}

		out.trail = p.checkedTrail(ctx, stored)
		if out.trail.failure != nil {
			out.key = p.keyAt(ctx, out.trail, cmp.Or(r.To, out.trail.failure.Queue, out.key))
		}
		if reason = p.leaveOutFailure(&out, &s); reason != "" {
			return out, reason
		}
		if out.trail.hasFailed() {
			p.noteCounters(&out)
			p.noteGuessed(&out)
		}
	}

	reason = s.apply(&out)
	return out, reason
}

// leaveOutFailure is the part of a redrive that a copy shares. It does nothing to a message that has not failed.
func (p *preparer) leaveOutFailure(out *outgoing, s *splice) (reason string) {
	t := out.trail
	if !t.hasFailed() {
		return ""
	}
	if t.failure != nil {
		if reason := p.resetBody(t.failure, out); reason != "" {
			return reason
		}
	}

	other := s.drop
	s.edits = p.Edits.after(t.message().Resets())
	s.drop = func(name string) bool { return other(name) || recordsFailure(t.failure, name) }
	return ""
}

func (t *trail) hasFailed() bool { return t.failure != nil || t.diedHere || len(t.deaths) > 0 }
