package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// A service that passes the headers of one message on to the next also passes on what a redrive has left in them:
// targetHeader, and home-made headers such as x-original-queue. When the next service parks its own message, both
// name the first service. The following redrive notices that by sourceHeader, overruledHeader and the journal.

const sharedQueue = "this queue serves several services"

// origin returns the queue in which the message has failed, or why that is not known.
func (p *preparer) origin(ctx context.Context, m archive.Message, t *trail) (queue, reason string) {
	if !t.mayInherit() {
		return p.recordedOrigin(ctx, t)
	}

	current := p.withoutGuess(ctx, t, t.overruledOrigin)
	if queue, reason = p.recordedOrigin(ctx, current); queue != t.redrivenTo {
		return queue, reason
	}
	if proven := p.originWithoutTarget(ctx, p.withoutGuess(ctx, current, queue)); proven != "" {
		return proven, ""
	}

	if reason = p.whyInherited(ctx, m, t); reason != "" {
		return "", reason
	}
	return queue, ""
}

func (t *trail) mayInherit() bool { return t.redrivenFrom != "" && t.redrivenTo != "" }

// originWithoutTarget returns the origin that the message records apart from targetHeader, or "".
func (p *preparer) originWithoutTarget(ctx context.Context, t *trail) string {
	without := *t
	without.redrivenTo = ""

	queue, _ := p.recordedOrigin(ctx, &without)
	return queue
}

// withoutGuess returns the trail without the home-made headers that lead to a queue. The name goes first, because a
// service may have overwritten the exchange and key, and left the name.
func (p *preparer) withoutGuess(ctx context.Context, t *trail, queue string) *trail {
	if queue == "" || !t.message().Framework().HomeMade || p.originWithoutTarget(ctx, t) != queue {
		return t
	}

	without := *t
	without.failure = new(*t.failure)
	without.failure.Queue = ""
	if other := p.originWithoutTarget(ctx, &without); other == "" || other == queue {
		without.failure.Exchange = ""
		without.failure.RoutingKey = ""
		without.addressInherited = true
	}
	return &without
}

// whyInherited returns why the last target, which only a guess names, is not the origin. It returns "" if it is.
func (p *preparer) whyInherited(ctx context.Context, m archive.Message, t *trail) string {
	target := t.redrivenTo
	at := p.redriven.parkingOf(m, p.Queue)
	if i := t.deathIn(t.redrivenFrom); i >= 0 && at.queue != t.redrivenFrom { // the broker has sent it on
		at = t.deaths[i].parking()
	}

	now := describeFailure(m, p.Dialect)
	marks := now.marks(target)
	earlier := p.redriven.from(t.redrivenFrom).find(marks, at, p.Dialect)
	if !parkedSameWay(earlier, at) && at.queue != t.redrivenFrom {
		earlier = append(earlier, p.redriven.from(at.queue).find(marks, at, p.Dialect)...)
	}
	if parkedSameWay(earlier, at) {
		return p.whyUnlikeOriginals(ctx, t, at, now)
	}

	var doubt string
	if len(earlier) > 0 {
		doubt = p.doubtOfKnownMessage(ctx, t, at, earlier)
	} else if doubt = p.doubtOfUnknownMessage(ctx, t, at, now); doubt == "" {
		p.markUnproven(t, at)
		return ""
	}

	if other := p.otherService(ctx, t, at, earlier); other != "" {
		return fmt.Sprintf("it has the headers of a message that was redriven to queue %q, but its exchange, key or queue is named "+
			"after queue %q%s", target, other, needsTarget)
	}
	if doubt == "" {
		return p.whyUnlikeOriginals(ctx, t, at, now)
	}
	if p.accepts(source.RiskInheritedOrigin) {
		return ""
	}
	return mayHaveInherited(target, doubt)
}

// whyUnlikeOriginals is for a message whose body or id the journal has, and whose parking raises no doubt. That does not
// prove a second failure: a service can pass the id on with the headers, and two services can park in the same way.
func (p *preparer) whyUnlikeOriginals(ctx context.Context, t *trail, at parking, now failureDescription) string {
	if p.accepts(source.RiskInheritedOrigin) {
		return ""
	}

	target := t.redrivenTo
	taken := p.redriven.from(t.redrivenFrom)
	parked := p.redriven.from(at.queue)

	if now.topic != "" {
		marks := now.marks(target)
		topics := slices.Concat(taken.findTopics(marks, now.topic, p.Dialect), parked.findTopics(marks, now.topic, p.Dialect))
		if len(topics) > 0 && !slices.Contains(topics, now.topic) {
			return mayHaveInherited(target, "that message had another topic_poisoned")
		}
	}

	content := now.contentMarks(target)
	if taken.hasContent(content, p.Dialect) || parked.hasContent(content, p.Dialect) {
		return ""
	}
	if p.servesOthers(ctx, at.queue, target) {
		return mayHaveInherited(target, "it has that message's id, but another body and another cause, and "+sharedQueue)
	}
	p.markUnproven(t, at)
	return ""
}

// doubtOfKnownMessage is for a message whose body or id the journal has, but which was parked in another way then.
func (p *preparer) doubtOfKnownMessage(ctx context.Context, t *trail, at parking, earlier []earlierFailure) string {
	target := t.redrivenTo
	sameQueue := slices.ContainsFunc(earlier, func(f earlierFailure) bool { return f.queue == at.queue })
	inheritable := slices.ContainsFunc(earlier, func(f earlierFailure) bool { return f.namedTarget })
	parkedByConsumer := slices.ContainsFunc(earlier, func(f earlierFailure) bool { return !f.byBroker })
	similarKey := slices.ContainsFunc(earlier, func(f earlierFailure) bool { return f.differsInEndOfKey(at) })

	switch {
	case !inheritable && t.message().Parked() && t.failure.Queue == target: // the target's consumer has added that header
	case sameQueue && (at.key == target || routing.Namesake(at.key) == target):
	case routing.Namesake(at.queue) == target && !p.servesOthers(ctx, at.queue, target):
	case sameQueue && (!parkedByConsumer || similarKey) && !p.servesOthers(ctx, at.queue, target):
		p.markUnproven(t, at)
	default:
		return "it was parked with another exchange, key or queue than that message"
	}
	return ""
}

// doubtOfUnknownMessage is for a message that the journal does not have, as after a colleague's redrive.
func (p *preparer) doubtOfUnknownMessage(ctx context.Context, t *trail, at parking, now failureDescription) string {
	ownQueue := routing.Namesake(at.queue) == t.redrivenTo || routing.Namesake(p.Queue) == t.redrivenTo

	switch {
	case at.queue != t.redrivenFrom && !ownQueue:
		return fmt.Sprintf("that message was taken from queue %q", t.redrivenFrom)
	case p.servesOthers(ctx, at.queue, t.redrivenTo):
		return sharedQueue
	case !ownQueue && p.redriven.from(at.queue).isUnlike(now):
		return "the journal has no message like it"
	}
	return ""
}

// markUnproven leaves the decision to refuseUnprovenOrigins.
func (p *preparer) markUnproven(t *trail, at parking) {
	t.originUnproven = at.queue == p.Queue && !p.accepts(source.RiskInheritedOrigin)
}

func mayHaveInherited(target, doubt string) string {
	return fmt.Sprintf("it may have inherited the headers of a message that was redriven to queue %q: %s%s; "+
		"or --accept %s sends it to that queue", target, doubt, needsTarget, source.RiskInheritedOrigin)
}

// otherService returns a queue other than the target after which a new part of a parking is named, or "".
func (p *preparer) otherService(ctx context.Context, t *trail, at parking, earlier []earlierFailure) string {
	names := []string{at.queue, at.key}
	if len(earlier) > 0 { // without them, it may be the exchange of all services
		names = slices.Concat(names, []string{at.exchange}, keyWords(at.key))
	}

	for _, name := range names {
		usedBefore := slices.ContainsFunc(earlier, func(f earlierFailure) bool {
			return f.queue == name || f.exchange == name || f.key == name || slices.Contains(keyWords(f.key), name)
		})
		owner := cmp.Or(routing.Namesake(name), name)
		holdsFailures := routing.NamedForFailures(owner) || slices.Contains([]string{at.queue, p.Queue, t.redrivenFrom}, owner)

		// orders.error may also serve orders.urgent.
		ofTarget := strings.HasPrefix(t.redrivenTo, owner) || slices.Contains(keyWords(t.redrivenTo), owner)
		if !usedBefore && !holdsFailures && !ofTarget && p.exists(ctx, owner) == yes {
			return owner
		}
	}
	return ""
}

// servesOthers reports whether the bindings or the journal show that a queue gets the failures of another service.
func (p *preparer) servesOthers(ctx context.Context, parkedIn, target string) bool {
	model := p.model(ctx)
	isOther := func(queue string) bool { return queue != target && queue != parkedIn }

	return slices.ContainsFunc(p.redriven.from(parkedIn).targets, isOther) ||
		slices.ContainsFunc(model.Feeders(parkedIn), func(feeder routing.Reached) bool {
			return feeder.Answer == yes && isOther(feeder.Name) && model.Roles().Of(feeder.Name) == routing.WorkQueue
		})
}

// refuseUnprovenOrigins is servesOthers by the plan's own messages, which are known only when the reading has ended.
func (p *queuePlan) refuseUnprovenOrigins() {
	if len(p.targets) < 2 {
		return
	}

	for _, t := range p.targets {
		reason := mayHaveInherited(t.queue, sharedQueue)
		p.refuse(t, func(it *item) string {
			if it.originUnproven {
				return reason
			}
			return ""
		})
	}
}

// trailFor returns the trail from which the routing key for a target is taken. Another service's key is left out.
// It depends only on the message and the target, so that sending arrives at the same key as the plan.
func (p *preparer) trailFor(ctx context.Context, t *trail, target string) *trail {
	if !t.mayInherit() {
		return t
	}

	if target != t.overruledOrigin {
		t = p.withoutGuess(ctx, t, t.overruledOrigin)
	}
	if target == t.redrivenTo {
		return t
	}

	without := p.withoutGuess(ctx, t, t.redrivenTo)
	if t.redrivenFrom != p.Queue || p.originWithoutTarget(ctx, without) == target {
		return without
	}
	return t
}

// overruledBy returns the value of overruledHeader for a message that is sent to a target, or "".
func (p *preparer) overruledBy(ctx context.Context, t *trail, target string) string {
	guess := t.overruledOrigin
	if t.message().Framework().HomeMade {
		named := p.originWithoutTarget(ctx, t)
		if named != "" && named != target && p.originWithoutTarget(ctx, p.withoutGuess(ctx, t, named)) != named {
			guess = named
		}
	}

	if guess == target {
		return ""
	}
	return guess
}
