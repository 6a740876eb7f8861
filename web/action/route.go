package action

import (
	"context"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/headeredit"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// routeKind is how a message is addressed so that it reaches its target alone.
//
// A consumer may publish a retry to the exchange and key of its delivery, so those must lead to the target. With the
// queue's name in BCC they do not, and such a retry is lost. What the queue dead-letters is also routed by the key in
// BCC, although the broker hides it. The routes with BCC are therefore the last resort.
type routeKind uint8

const (
	// byName uses the default exchange and the queue's name. The original key is gone.
	byName routeKind = iota
	// byOriginal uses the original exchange and key.
	byOriginal
	// byExchange uses a fanout exchange of our own and the original key.
	byExchange
	// byKeyWithName uses the default exchange and the original key, with the queue's name in BCC.
	byKeyWithName
	// byNameWithKey is the other way round.
	byNameWithKey
)

// ownExchangePrefix comes before the target's name in that of our exchange.
const ownExchangePrefix = "headerglass.to."

func (k routeKind) describe(keyRecorded bool) string {
	key := "the current routing key"
	if keyRecorded {
		key = "the original routing key"
	}

	return [...]string{
		byName:        "through the default exchange, with the queue's name as routing key",
		byOriginal:    "through the original exchange, to no other queue, with " + key,
		byExchange:    "through an exchange of its own that stays as long as the queue, with " + key,
		byKeyWithName: "through the default exchange, with " + key + " and the queue's name in BCC",
		byNameWithKey: "through the default exchange, with the queue's name as routing key and " + key + " in BCC",
	}[k]
}

// keyHeader keeps the original routing key where x-death will record the queue's name instead.
const keyHeader = "x-headerglass-routing-key"

// address is what the route of a message depends on, besides its target.
type address struct {
	exchange    string // the original one, or ""
	key         string
	keyRecorded bool
	keyIsOrigin bool
	manyKeys    bool // the target has too many keys to look each up, and key is not set
	needs       framework.Route
}

// chosenRoute is the route of the messages with one address.
type chosenRoute struct {
	kind          routeKind
	exchange, key string // only for byOriginal
	copied        bool   // an explorer's temporary queue is or may be bound to the exchange
	text          string // for the plan
	refusal       string // why there is none
	warning       string
	harmless      bool // the warning is only a remark: the route can neither lose a message nor deliver one elsewhere
	// unchecked is set if a queue named like the key may get the message too, and needsConsent if a page has to ask about that.
	unchecked, needsConsent bool
}

// answer is a fact that may be unknown.
type answer = routing.Answer

const (
	unknown = routing.Unknown
	no      = routing.No
	yes     = routing.Yes
)

// routeFacts are asked only as far as the choice needs them.
type routeFacts struct {
	address
	source, target string
	// consumed says that the messages are meant for a consumer, which may retry them.
	consumed bool
	// restoring says that the messages are only in the journal, so that a changed key is better than a refusal.
	restoring bool
	// original reports whether the original exchange and key lead to the target alone and may be used, and whether
	// an explorer copies from that exchange.
	original func() (usable, copied bool)
	// deadLetterKey reports whether the target dead-letters with a key of its own.
	deadLetterKey func() bool
	// queueLikeKey is whether the default exchange would give the message to a queue named like its key.
	queueLikeKey func() answer
	// missing returns the permission that the user lacks for a route, or "".
	missing func(ownExchange bool) string
}

// chooseRoute is the table of routes: the first line that applies.
func chooseRoute(f routeFacts) chosenRoute {
	retries := f.needs.RetriedBy != ""
	if f.key == f.target && !f.manyKeys && f.missing(false) == "" {
		return chosenRoute{kind: byName}
	}

	switch usable, copied := f.original(); {
	case usable && !copied:
		return chosenRoute{kind: byOriginal, exchange: f.exchange, key: f.key}
	case usable && f.missing(true) != "": // the routes with BCC would lose a consumer's retries without a trace
		return chosenRoute{kind: byOriginal, exchange: f.exchange, key: f.key, copied: true, warning: fmt.Sprintf(
			"An explorer's temporary queue is bound to exchange %q. If queue %q is unbound meanwhile, the last messages must be restored. "+
				"The route that avoids this needs %s.", f.exchange, f.target, f.missing(true))}
	case f.missing(true) == "" && (f.consumed || retries):
		return chosenRoute{kind: byExchange, harmless: true, warning: fmt.Sprintf("A consumer that publishes retries to its delivery's exchange "+
			"needs write permission on %q.", ownExchangePrefix+f.target)}
	case f.missing(true) == "":
		return chosenRoute{kind: byExchange}
	case f.missing(false) != "":
		return chosenRoute{refusal: "the user lacks " + f.missing(false)}
	case retries && f.deadLetterKey():
		return chosenRoute{kind: byName}
	case f.restoring && f.queueLikeKey() == yes:
		return chosenRoute{kind: byName, harmless: true, warning: fmt.Sprintf("The routing key changes to %q, because a queue is named like the "+
			"original key and would get the message too. The route that keeps the key needs %s.", f.target, f.missing(true))}
	case f.queueLikeKey() == yes && (f.key == f.source || f.deadLetterKey()): // nothing depends on the key
		return chosenRoute{kind: byName}
	case f.queueLikeKey() == yes:
		return chosenRoute{refusal: "a queue is named like its routing key and would get the message too, " +
			"and the exchange that avoids this needs " + f.missing(true)}
	}
	return routeWithBCC(f)
}

func routeWithBCC(f routeFacts) chosenRoute {
	r := chosenRoute{kind: byKeyWithName}
	var risks string
	if f.needs.RetriedBy != "" {
		r.kind = byNameWithKey
		risks += " " + f.needs.RetriedBy + " routes a retry anew, so other subscribers can get it."
	} else if f.consumed {
		risks += " A consumer that publishes a retry to its delivery's exchange and key loses the message."
	}
	if !f.deadLetterKey() {
		risks += " If a message is dead-lettered again, it also reaches the bindings that match the queue's name."
	}
	if r.unchecked = f.queueLikeKey() == unknown; r.unchecked {
		risks += " If a queue is named like a routing key, which could not be checked, that queue gets the message too."
	}

	r.warning = fmt.Sprintf("The better route to queue %q needs %s.", f.target, f.missing(true)) + risks
	r.harmless = risks == ""
	return r
}

// routeFacts returns the facts that are the same for every address. failure returns the error of a check of permissions.
func (l *lookup) routeFacts(ctx context.Context, p *queuePlan, t *target) (facts routeFacts, failure func() error) {
	var err error
	permissions := map[bool]string{}
	facts = routeFacts{
		source:        p.source(),
		target:        t.queue,
		restoring:     p.Verb == Restore,
		consumed:      p.Verb == Redrive || t.facts.Depth.Consumers > 0,
		deadLetterKey: func() bool { return t.deadLetterKeySeen || l.deadLettering(ctx, t.queue).HasKey },
		missing: func(own bool) string {
			if own && t.facts.Exclusive {
				return "a binding, which only the owner of an exclusive queue can make"
			}
			if _, asked := permissions[own]; !asked && err == nil && l.broker != nil {
				permissions[own], err = l.broker.MissingPermission(ctx, Route{Queue: t.queue, OwnExchange: own})
			}
			return permissions[own]
		},
	}
	return facts, func() error { return err }
}

// chooseRoutes sets the route of each message of a target, and takes out those that have none.
func (l *lookup) chooseRoutes(ctx context.Context, p *queuePlan, t *target) error {
	facts, failure := l.routeFacts(ctx, p, t)

	// Our exchange takes any number of keys without a check for each.
	checksKeys := len(t.routes) <= maxKeys || facts.missing(true) != ""
	for a, r := range t.routes {
		facts.address = a
		facts.original = func() (usable, copied bool) {
			if !checksKeys {
				return false, false
			}
			alone, copied := l.leadsOnlyTo(ctx, a, t.queue)
			return alone && l.mayPublish(ctx, a), copied
		}
		facts.queueLikeKey = func() answer { return l.queueLikeKey(ctx, t, a) }

		*r = chooseRoute(facts)
		l.refuseUnchecked(r, t)
		if r.kind == byExchange && p.Verb == Redrive {
			r.copied = l.ownExchangeCopied(ctx, t.queue)
		}
		r.text = r.kind.describe(a.keyRecorded)
	}

	p.refuse(t, func(it *item) string { return it.route.refusal })
	return failure()
}

func (l *lookup) queueLikeKey(ctx context.Context, t *target, a address) answer {
	switch {
	case a.manyKeys: // only the management API's list of queues can rule them all out
		model := l.model(ctx)
		for _, key := range t.furtherKeys {
			if _, listed := model.Queue(key); listed != no || routing.IsDirectReplyTo(key) {
				return unknown
			}
		}
		return no
	case routing.IsDirectReplyTo(a.key):
		return yes
	}

	exists := l.exists(ctx, a.key)
	if exists == unknown && a.keyIsOrigin {
		return yes
	}
	return exists
}

// routeBytes is how much publication can add to a content header: a table's length, BCC, and keyHeader.
func routeBytes(key, queue string, needs framework.Route) int {
	const (
		table = 4
		bcc   = 1 + len("BCC") + 5 + 5
		saved = 1 + len(keyHeader) + 5
	)
	switch {
	case key == queue:
		return 0
	case needs.RetriedBy != "":
		return table + bcc + saved + 2*len(key)
	}
	return table + bcc + len(queue)
}

// publication addresses the message. The broker removes BCC.
func (out *outgoing) publication(kind routeKind) Message {
	m := Message{RoutingKey: []byte(out.key), Header: out.header, Body: out.body}
	if kind == byName || kind == byNameWithKey {
		m.RoutingKey = []byte(out.queue)
	}
	if kind != byKeyWithName && kind != byNameWithKey {
		return m
	}
	added := encode.Table(func(e *encode.Encoder) {
		second := out.queue
		if kind == byNameWithKey {
			second = out.key
		}
		if kind == byNameWithKey && !out.addsNothing {
			e.Str(keyHeader, out.key)
		}
		e.Array("BCC", func(e *encode.Encoder) { e.Str("", second) })
	})
	h := wire.ViewContentHeader(out.header)
	table, _ := h.HeaderTable()
	m.Header = headeredit.Rebuild(h, slices.Concat(table[min(len(table), 4):], added[4:]), true, func(string) bool { return false })
	return m
}
