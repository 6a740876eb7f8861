package action

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/internal/actionplan"
)

const needsTarget = ", so a target must be given"

// origin returns the queue in which the message has failed, or why that is not known.
func (p *preparer) origin(ctx context.Context, t *trail) (queue, reason string) {
	f := t.failure
	switch {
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
	case f.Convention == "spring":
		return p.springOrigin(ctx, t)
	}
	return "", "it does not name the queue that it came from" + needsTarget
}

// originOfExpired tells work queues from waiting queues, which have a TTL, a dead-letter exchange and no consumer.
// A message that is sent to a waiting queue goes through its exchange again, to every subscriber.
func (p *preparer) originOfExpired(ctx context.Context, t *trail, deaths []death) (queue, reason string) {
	for _, d := range deaths {
		if d.reason != "expired" || p.depthOnce(ctx, d.queue).Consumers > 0 {
			return d.queue, ""
		}
	}
	last := deaths[0]
	ledTo := p.deadLettersTo(ctx, last.queue, t.published("", last.key))
	switch {
	case len(ledTo) == 1 && ledTo[0] != p.Queue:
		return ledTo[0], ""
	case len(ledTo) > 1 && !slices.Contains(ledTo, p.Queue):
		return "", fmt.Sprintf("it last waited in queue %q, which leads to several queues (%s)%s", last.queue, quoted(ledTo), needsTarget)
	}
	return "", fmt.Sprintf("it expired in queue %q, which has no consumer and may be a waiting queue%s; if it is a work queue "+
		"whose consumer is down, that is the one", last.queue, needsTarget)
}

// springOrigin follows the original exchange and key. Spring Cloud Stream also gives its dead letters the name of
// their queue as key.
func (p *preparer) springOrigin(ctx context.Context, t *trail) (queue, reason string) {
	key := t.originalKey(p.Queue)
	var queues []string
	if _, recorded := t.headers.Get("x-original-exchange"); recorded {
		queues = slices.DeleteFunc(p.bound(ctx, t.published(t.failure.Exchange, key)), func(name string) bool { return name == p.Queue })
	}
	// The original key can be the name of an unrelated queue, so there the bindings count.
	credible := t.key != key || len(queues) == 0 || slices.Contains(queues, t.key)
	switch {
	case credible && t.key != p.Queue && p.exists(ctx, t.key) == yes:
		return t.key, ""
	case len(queues) == 1:
		return queues[0], ""
	case len(queues) > 1:
		if keyed := p.withDeadLetterKey(ctx, queues, t); len(keyed) == 1 && t.key != key {
			return keyed[0], ""
		}
		return "", fmt.Sprintf("its original exchange and key lead to several queues (%s)%s", quoted(queues), needsTarget)
	}
	return "", "it does not name the queue that it came from, and no binding that could be seen tells" + needsTarget
}

// withDeadLetterKey returns those of the queues that dead-letter into the queue being read with this key of their own.
// Spring Cloud Stream republishes a failure by the dead-letter exchange and key that it has declared its queue with.
func (p *preparer) withDeadLetterKey(ctx context.Context, queues []string, t *trail) []string {
	return slices.DeleteFunc(slices.Clone(queues), func(queue string) bool {
		d := p.deadLettering(ctx, queue)
		return !d.HasKey || d.Key != t.key || !slices.Contains(p.deadLettersTo(ctx, queue, t.published("", t.key)), p.Queue)
	})
}

func quoted(names []string) string {
	list := make([]string, min(len(names), actionplan.MaxExamples))
	for i := range list {
		list[i] = strconv.Quote(names[i])
	}
	return strings.Join(list, ", ")
}
