package action

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// A service that passes the headers of one message on to the next also passes on what a redrive has left in them:
// targetHeader, and home-made headers such as x-original-queue. When the next service parks its own message, both
// name the first service. Two more headers let the following redrive notice that.

const sharedQueue = "it may have inherited the headers of a message that was redriven to queue %q, " +
	"since this queue serves several services" + needsTarget + " for the messages of each service"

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
	parkedIn := cmp.Or(p.redriven.movedFrom(m), p.Queue)
	ownQueue := routing.Namesake(parkedIn) == target
	cameBack := t.redrivenFrom == parkedIn || t.deathIn(t.redrivenFrom) >= 0
	if !cameBack && !ownQueue {
		return fmt.Sprintf("it may have inherited the headers of a message that was redriven from queue %q to queue %q%s",
			t.redrivenFrom, target, needsTarget)
	}

	switch likeness := p.redriven.from(parkedIn).compare(m, p.Dialect); {
	case likeness == sameFailure:
		return ""
	case p.servesOthers(ctx, parkedIn, target):
		return fmt.Sprintf(sharedQueue, target)
	case likeness == otherMessage && !ownQueue:
		return fmt.Sprintf("it has the headers of a message that was redriven to queue %q, but the journal shows that it is "+
			"another message%s", target, needsTarget)
	}

	t.originUnproven = parkedIn == p.Queue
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
		reason := fmt.Sprintf(sharedQueue, t.queue)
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
