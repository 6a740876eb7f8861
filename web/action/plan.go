package action

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// Plan is what an action is about to do.
type Plan struct {
	Verb Verb
	// Count is how many messages will be acted on.
	Count int
	// Lines describe it. They may quote publishers.
	Lines []string

	targets map[string]*target // by queue; for Delete there is one, without a name
	// sentBefore are the messages that an interrupted run has dealt with, except for acknowledging them.
	sentBefore []*item
	refused    refusals
	changes    map[string]int // the number of messages, by what is done to a header
	notes      []string
	partial    bool
}

func newPlan(v Verb) *Plan {
	return &Plan{Verb: v, targets: map[string]*target{}, changes: map[string]int{}}
}

// item is a planned message. Its bytes are in the journal.
type item struct {
	entry     *entry
	original  // without the bytes
	tag       uint64
	bodyBytes int
	name      string // for the user
	doubtful  bool   // an interrupted run may have published it
	state     state
}

// target is a queue with the messages for it, in their order.
type target struct {
	items []*item
	// keys are their routing keys. With too many to look each up, ownExchange is set at once.
	keys        map[string]bool
	ownExchange bool
}

// Limits on what is counted by name, so that a publisher cannot make a plan of any size.
const (
	maxKeys     = 200
	maxChanges  = 100
	maxReasons  = 100
	maxExamples = 20
)

func (p *Plan) add(it *item, out *outgoing) {
	t := p.targets[out.queue]
	if t == nil {
		t = &target{keys: map[string]bool{}}
		p.targets[out.queue] = t
	}
	if t.items = append(t.items, it); len(t.keys) < maxKeys {
		t.keys[out.key] = true
	} else if !t.keys[out.key] {
		t.ownExchange = true
	}
	for _, change := range out.changes {
		if p.changes[change] == 0 && len(p.changes) >= maxChanges {
			change = "change further headers"
		}
		p.changes[change]++
	}
}

// refusals are the messages that cannot go, by reason.
type refusals struct {
	total   int
	reasons []string
	counts  map[string]int
	names   map[string][]string
}

func (r *refusals) add(name, reason string) {
	if r.counts == nil {
		r.counts, r.names = map[string]int{}, map[string][]string{}
	}
	if r.counts[reason] == 0 && len(r.reasons) >= maxReasons {
		reason = "other reasons"
	}
	if r.counts[reason] == 0 {
		r.reasons = append(r.reasons, reason)
	}
	r.total++
	if r.counts[reason]++; r.counts[reason] <= maxExamples {
		r.names[reason] = append(r.names[reason], name)
	}
}

func (r *refusals) lines(what string) (lines []string) {
	for _, reason := range r.reasons {
		names := strings.Join(r.names[reason], ", ")
		if more := r.counts[reason] - maxExamples; more > 0 {
			names += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, fmt.Sprintf("%s %s: %s (%s)", plural.Of(r.counts[reason], "message"), what, reason, names))
	}
	return lines
}

// checkTargets takes out the messages whose target is missing or full, and chooses each target's route.
func (x *execution) checkTargets(ctx context.Context, p *Plan) error {
	var unchecked []string
	for _, queue := range slices.Sorted(maps.Keys(p.targets)) {
		t := p.targets[queue]
		facts, err := x.Broker.Target(ctx, queue)
		if err != nil {
			return err
		}
		reason := fmt.Sprintf("queue %q would exceed its length limit", queue)
		if facts.Missing {
			reason = fmt.Sprintf("queue %q does not exist", queue)
		} else if !facts.LimitKnown {
			unchecked = append(unchecked, fmt.Sprintf("%q", queue))
		}
		t.items = slices.DeleteFunc(t.items, func(it *item) bool {
			facts.Room, facts.RoomBytes = facts.Room-1, facts.RoomBytes-int64(it.bodyBytes)
			stays := facts.Missing || facts.Room < 0 || facts.RoomBytes < 0
			if stays {
				p.refused.add(it.name, reason)
			}
			return stays
		})
		if err := x.chooseRoute(ctx, queue, t); err != nil {
			return err
		}
	}
	if len(unchecked) > 0 {
		p.notes = append(p.notes, fmt.Sprintf("Could not check the length limit of %s without the management API. "+
			"A full queue drops its oldest messages by default.", strings.Join(unchecked[:min(len(unchecked), maxExamples)], ", ")))
	}
	return nil
}

// chooseRoute avoids the default exchange if it would also deliver to a queue named like a routing key.
func (x *execution) chooseRoute(ctx context.Context, queue string, t *target) (err error) {
	for key := range t.keys {
		if t.ownExchange || len(t.items) == 0 || err != nil {
			break
		}
		if strings.HasPrefix(key, "amq.rabbitmq.reply-to") {
			t.ownExchange = true
		} else if key != queue {
			t.ownExchange, err = x.Broker.Exists(ctx, key)
		}
	}
	return err
}

// describe fills in Count and Lines, given the sentence about the source.
func (p *Plan) describe(heading string) {
	p.Lines = []string{heading}
	for _, queue := range slices.Sorted(maps.Keys(p.targets)) {
		t := p.targets[queue]
		p.Count += len(t.items)
		line := fmt.Sprintf("%s %s to queue %q", p.Verb, plural.Of(len(t.items), "message"), queue)
		switch {
		case len(t.items) == 0:
			continue
		case p.Verb == Delete:
			line = "delete " + plural.Of(len(t.items), "message")
		case t.ownExchange:
			line += ", through a temporary exchange"
		}
		p.Lines = append(p.Lines, line)
	}
	if n := len(p.sentBefore); n > 0 {
		p.Count += n
		p.Lines = append(p.Lines, fmt.Sprintf("remove %s that an interrupted run has already %s", plural.Of(n, "message"), p.Verb.past()))
	}
	for _, change := range slices.Sorted(maps.Keys(p.changes)) {
		if p.Count > 0 {
			p.Lines = append(p.Lines, fmt.Sprintf("%s (%s)", change, plural.Of(p.changes[change], "message")))
		}
	}
	p.Lines = slices.Concat(p.Lines, p.refused.lines("cannot go"), p.notes)
	if p.Count == 0 {
		p.Lines = append(p.Lines, "There is nothing to "+string(p.Verb)+".")
	}
}
