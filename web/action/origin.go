package action

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/routing"
)

const needsTarget = ", so a target must be given"

// FailedIn returns the queue in which a stored message has failed, which is where a redrive would send it. If its
// route leads to several queues, it returns them all, and if nothing is known, none. It changes nothing at the broker.
func FailedIn(ctx context.Context, b Broker, m archive.Message) []string {
	p := preparer{Request: &Request{Queue: m.Origin().Queue}, lookup: &lookup{broker: b}}

	m = m.Unwrapped()
	if queue, _ := p.origin(ctx, m, p.checkedTrail(ctx, m)); queue != "" {
		return []string{queue}
	}
	return slices.Sorted(slices.Values(p.possibleOrigins))
}

// recordedOrigin returns the queue that the headers lead to, or why there is none.
//
// The target of an earlier redrive is the last resort. Another service's message can inherit that header, so it
// counts only where nothing else speaks against it.
func (p *preparer) recordedOrigin(ctx context.Context, t *trail) (queue, reason string) {
	if t.redrivenTo != "" && p.belongsToAnother(ctx, t.redrivenTo) {
		t = new(*t)
		t.redrivenTo = ""
	}

	f := t.failure
	switch its := t.message().Framework(); {
	case its.NoOrigin != "":
		return "", its.NoOrigin + needsTarget
	case t.parkedAfterWaiting() && f.Queue == "":
		return p.originOfExpired(ctx, t, t.deaths)
	case f == nil && t.diedHere, f != nil && f.Queue == p.Queue:
		return "", "its origin is this queue" + needsTarget
	case f == nil:
	case t.rejection() != nil && (f.Time.After(time.Now()) || !f.NamesQueue()): // no framework has written a future time
		return t.rejection().queue, ""
	case f.Reason == "expired" && len(t.deaths) == 0 && f.Queue != "": // only x-first-death-queue is left
		return p.originOfExpired(ctx, t, []death{{queue: f.Queue, reason: f.Reason, key: t.key}})
	case f.Reason == "expired" && len(t.deaths) > 0:
		return p.originOfExpired(ctx, t, t.deaths)
	case f.NamesQueue():
		return f.Queue, ""
	case its.Origins != nil && !t.addressInherited:
		return p.frameworkOrigin(ctx, t)
	}

	if t.redrivenTo != "" {
		return t.redrivenTo, ""
	}
	return "", "it does not name the queue that it came from" + needsTarget
}

// belongsToAnother reports whether the queue being read is the error queue of a service other than the target's.
// orders.error may also serve orders.urgent.
func (p *preparer) belongsToAnother(ctx context.Context, target string) bool {
	owner := routing.Namesake(p.Queue)
	return owner != "" && !strings.HasPrefix(target, owner) && p.exists(ctx, owner) == yes
}

// originOfExpired tells work queues from waiting queues, which have a TTL, a dead-letter exchange and no consumer.
// A message that is sent to a waiting queue goes through its exchange again, to every subscriber.
func (p *preparer) originOfExpired(ctx context.Context, t *trail, deaths []death) (queue, reason string) {
	for _, d := range deaths {
		if !p.wasDelay(ctx, d) {
			return d.queue, ""
		}
	}
	last := deaths[0]
	ledTo := p.deadLettersTo(ctx, last.queue, t.published("", last.key))
	switch {
	case len(ledTo) == 1 && ledTo[0] != p.Queue:
		return ledTo[0], ""
	case t.redrivenTo == last.queue && slices.Contains(ledTo, p.Queue), slices.Contains(ledTo, t.redrivenTo):
		return t.redrivenTo, ""
	case t.redrivenTo != "" && len(ledTo) == 0 && t.parkedAfterWaiting():
		return t.redrivenTo, ""
	case len(ledTo) > 1 && !slices.Contains(ledTo, p.Queue):
		p.possibleOrigins = ledTo
		return "", fmt.Sprintf("it last waited in queue %q, which leads to several queues (%s)%s", last.queue, quoted(ledTo), needsTarget)
	}
	return "", fmt.Sprintf("it expired in queue %q, which has no consumer and may be a waiting queue%s; if it is a work queue "+
		"whose consumer is down, that is the one", last.queue, needsTarget)
}

func (p *preparer) frameworkOrigin(ctx context.Context, t *trail) (queue, reason string) {
	m := t.message()
	switch queues := m.Framework().Origins(m, t.originalKey(p.Queue), p.Queue, trailTopology{ctx, p, t}); {
	case len(queues) == 1:
		return queues[0], ""
	case slices.Contains(queues, t.redrivenTo), t.redrivenTo != "" && len(queues) == 0 && t.failure.Exchange == "":
		return t.redrivenTo, ""
	case len(queues) > 1:
		p.possibleOrigins = queues
		return "", fmt.Sprintf("its original exchange and key lead to several queues (%s)%s", quoted(queues), needsTarget)
	}
	return "", "it does not name the queue that it came from, and no binding that could be seen tells" + needsTarget
}

// trailTopology answers a framework's questions about one message.
type trailTopology struct {
	ctx   context.Context
	p     *preparer
	trail *trail
}

func (t trailTopology) Exists(queue string) bool { return t.p.exists(t.ctx, queue) == yes }

func (t trailTopology) Bound(exchange, key string) []string {
	return t.p.bound(t.ctx, t.trail.published(exchange, key))
}

func (t trailTopology) DeadLettersHere(queue, key string) bool {
	d := t.p.deadLettering(t.ctx, queue)
	return d.HasKey && d.Key == key && slices.Contains(t.p.deadLettersTo(t.ctx, queue, t.trail.published("", key)), t.p.Queue)
}

// keyAt returns the routing key that the consumer saw. x-death has the key with which a message entered a waiting
// queue, and not the one with which it left.
func (p *preparer) keyAt(ctx context.Context, t *trail, target string) string {
	key := t.originalKey(p.Queue)
	lacksKey := t.message().Framework().HomeMade && t.message().Parked() && t.failure.RoutingKey == ""
	lacksKey = lacksKey || (t.failure == nil && t.redrivenTo != "")
	switch {
	case lacksKey && t.parkedAfterWaiting():
		key = t.deaths[len(t.deaths)-1].key
	case lacksKey && key == p.Queue: // a consumer that retries by this key would park the message at once
		return target
	case t.failure == nil || t.failure.Reason != "expired" || t.failure.Queue == target:
		return key
	}
	if i := t.deathIn(target); i >= 0 && t.deaths[i].hasKey {
		return t.deaths[i].key
	}

	last := death{queue: t.failure.Queue, key: key}
	if len(t.deaths) > 0 {
		last = t.deaths[0]
	}
	left := last.key
	if d := p.deadLettering(ctx, last.queue); d.HasKey {
		left = d.Key
	}

	ledTo := p.deadLettersTo(ctx, last.queue, t.published("", last.key))
	republished := t.key != left && !slices.Contains(ledTo, p.Queue)
	if slices.Contains(ledTo, target) || (republished && left != last.key) {
		return left
	}
	return key
}

// exchangeAt returns the exchange through which the message has reached the target before, or "".
func (p *preparer) exchangeAt(ctx context.Context, t *trail, target string) string {
	switch i := t.deathIn(target); {
	case i >= 0:
		return t.deaths[i].exchange
	case t.message().Parked() && t.failure.Exchange != "":
		return t.failure.Exchange
	case len(t.deaths) > 0 && t.deaths[0].reason == "expired":
		return p.deadLettering(ctx, t.deaths[0].queue).Exchange
	}
	return ""
}

func quoted(names []string) string {
	list := make([]string, min(len(names), actionplan.MaxExamples))
	for i := range list {
		list[i] = strconv.Quote(names[i])
	}
	return strings.Join(list, ", ")
}
