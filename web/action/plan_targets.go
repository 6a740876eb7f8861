package action

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// checkFrames deals with the messages whose content header no frame can carry to the broker. Dead-lettering can
// make one that large, and RabbitMQ still delivers it.
func (p *queuePlan) checkFrames(frameMax int) {
	oversized := func(it *item) bool { return it.exceedsFrame(frameMax) }
	if p.Verb == Delete {
		if names := p.named(oversized); len(names) > 0 {
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s cannot be restored, since the header exceeds the broker's frame_max of %d bytes: %s",
				plural.Of(len(names), "message"), frameMax, actionplan.Listed(names)))
		}
		return
	}
	for _, t := range p.targets {
		p.refuse(t, func(it *item) string {
			if !oversized(it) {
				return ""
			}
			return fmt.Sprintf("its header exceeds the broker's frame_max of %d bytes", frameMax)
		})
	}
}

// checkTargets takes out the messages whose target is missing or full, names the targets that can drop
// messages, and chooses each target's route.
func (l *lookup) checkTargets(ctx context.Context, p *queuePlan, promised promisedRoom) (err error) {
	p.refuseUnprovenOrigins()

	var unchecked []string
	for _, t := range p.targets {
		if t.facts, err = l.broker.Target(ctx, t.queue); err != nil {
			return err
		}
		cached(&l.depths, t.queue, func() Depth { return t.facts.Depth })

		room := promised.left(p.VHost, t)
		p.refuse(t, func(it *item) string { return t.admit(it, &room) })
		if len(t.items) > 0 {
			if err := l.chooseRoutes(ctx, p, t); err != nil {
				return err
			}
		}
		if len(t.items) == 0 {
			continue
		}
		promised.add(p.VHost, t)
		if !t.facts.LimitKnown {
			unchecked = append(unchecked, fmt.Sprintf("%q", t.queue))
		}
		l.confirmDeadLettering(ctx, t, p.Name)
		p.Warnings = slices.Concat(p.Warnings, t.risks(), l.paceNotes(t))
	}
	if len(unchecked) > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("Could not check the length limit or TTL that a policy may set for %s without the management API. "+
			"A full queue drops its oldest messages by default.", strings.Join(unchecked[:min(len(unchecked), actionplan.MaxExamples)], ", ")))
	}
	return nil
}

func (it *item) exceedsFrame(frameMax int) bool {
	return frameMax > 0 && it.headerBytes+wire.FrameOverhead > frameMax
}

// admit completes the message's size and takes it from free. It returns why the message cannot go, or "".
func (t *target) admit(it *item, free *room) string {
	if t.facts.HeadersCount {
		it.size += it.headerBytes
	}

	free.take(it)
	if t.facts.Missing || free.exceeded() {
		return t.noRoom()
	}
	return ""
}

// room is what still fits below a queue's length limits.
type room struct{ messages, bytes int64 }

func roomOf(t Target) room {
	if t.UsageUnknown && refusesAtLimit(t) { // trying it drops nothing
		return room{math.MaxInt64, math.MaxInt64}
	}
	if unmeasured(t) {
		return room{t.Room, math.MaxInt64}
	}
	return room{t.Room, t.RoomBytes}
}

// unmeasured reports whether the queue drops messages at a byte limit, and there are no statistics to tell how
// near that is. Reading the queue would tell, but would mark its messages as redelivered.
func unmeasured(t Target) bool {
	return t.UsageUnknown && (!t.LimitKnown || t.NoStatistics) && t.Depth.Counted && !refusesAtLimit(t)
}

const unmeasuredRisk = "has a byte limit, and only the management API's statistics tell how much of it is used. If it is full, " +
	"it drops its oldest messages, which are not in the journal. Sending stops at the first drop, but consumers can hide one"

// promisedRoom is what the queues that were planned earlier will send to each target.
type promisedRoom map[targetName]room

type targetName struct{ vhost, queue string }

func (p promisedRoom) left(vhost string, t *target) room {
	free, taken := roomOf(t.facts), p[targetName{vhost, t.queue}]
	return room{free.messages - taken.messages, free.bytes - taken.bytes}
}

func (p promisedRoom) add(vhost string, t *target) {
	taken := p[targetName{vhost, t.queue}]
	for _, it := range t.items {
		taken.messages++
		taken.bytes += int64(it.size)
	}
	p[targetName{vhost, t.queue}] = taken
}

func refusesAtLimit(t Target) bool { return strings.HasPrefix(t.Overflow, "reject-publish") }

func (r *room) take(it *item) { r.messages, r.bytes = r.messages-1, r.bytes-int64(it.size) }

func (r room) exceeded() bool { return r.messages < 0 || r.bytes < 0 }

func (r room) limited() bool { return r != room{math.MaxInt64, math.MaxInt64} }

// noRoom is the reason for a message that is not sent to the queue.
func (t *target) noRoom() string {
	switch {
	case t.facts.Missing:
		return DoesNotExist("queue", t.queue)
	case t.facts.UsageUnknown:
		return fmt.Sprintf("queue %q drops messages at its length limit, and how much of that is used could not be learned; "+
			"that takes the management API's statistics, or an empty queue", t.queue)
	}
	return fmt.Sprintf("queue %q would exceed its length limit", t.queue)
}

// DoesNotExist says that of a queue or an exchange. A name may have a space at its end, but that is easy to overlook.
func DoesNotExist(kind, name string) string {
	if name != strings.TrimSpace(name) {
		return fmt.Sprintf("the name has a space at its start or end, and %s %q does not exist", kind, name)
	}
	return fmt.Sprintf("%s %q does not exist", kind, name)
}

// risks names the ways in which the queue can drop what is sent to it.
func (t *target) risks() (notes []string) {
	switch f := t.facts; {
	case unmeasured(f):
		notes = append(notes, fmt.Sprintf("Queue %q %s.", t.queue, unmeasuredRisk))
	case roomOf(f).limited() && !refusesAtLimit(f):
		notes = append(notes, fmt.Sprintf("Queue %q has a length limit, at which it drops its oldest messages. Sending stops before that limit.", t.queue))
	}
	return append(notes, t.lifetimeRisks()...)
}

// lifetimeRisks are those of the risks that do not depend on how much is sent.
func (t *target) lifetimeRisks() (notes []string) {
	f := t.facts
	add := func(applies bool, text string) {
		if applies {
			notes = append(notes, fmt.Sprintf("Queue %q %s.", t.queue, text))
		}
	}
	unconsumed := f.Depth.Consumers == 0
	add(f.MessageTTL && unconsumed, "has a message TTL and no consumer: it drops or dead-letters the messages when they expire")
	add(f.QueueTTL && unconsumed, "expires and has no consumer: it is deleted with its messages if it stays unused")
	add(f.Exclusive, "is exclusive: it is deleted with its messages when its connection closes")
	add(f.AutoDelete && !f.Exclusive, "is auto-delete: it is deleted with its messages when its last consumer leaves")
	return notes
}

// conversions says what the broker will change of the planned messages.
func (p *queuePlan) conversions(b source.Broker) (notes []string) {
	if b.Product != source.RabbitMQ || p.Verb == Delete {
		return nil
	}
	for _, t := range p.targets {
		lose := 0
		for _, it := range t.items {
			if t.facts.Stream && (it.traits.nestedPlain || (it.traits.nested && !b.AtLeast(3, 13))) {
				lose++
			}
		}
		if lose > 0 {
			notes = append(notes, fmt.Sprintf("Queue %q is a stream, which drops headers that are tables or arrays (%s).", t.queue, plural.Of(lose, "message")))
		}
	}
	// Before 4.0 the plugin keeps these in headers.
	if converted := p.named(func(it *item) bool { return it.traits.amqp10 }); len(converted) > 0 && b.AtLeast(4, 0) {
		notes = append(notes, fmt.Sprintf("At least %s came from AMQP 1.0. Each loses its subject, and what else AMQP 0-9-1 cannot carry.",
			plural.Of(len(converted), "message")))
	}
	return notes
}
