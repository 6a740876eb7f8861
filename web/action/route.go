package action

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/headeredit"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// routeKind is how a message is addressed so that it reaches its target alone.
//
// No way is right for every message. What the queue dead-letters is routed by the keys that it came with, and a
// key in BCC counts too, although the broker hides it. A framework may publish a retry by the exchange and key that the
// task came with. If that was the default exchange, it routes the retry anew through the application's exchange, where
// other subscribers get it too.
type routeKind uint8

const (
	// byName uses the default exchange and the queue's name. The original key is gone.
	byName routeKind = iota
	// byExchange uses a fanout exchange of our own and the original key.
	byExchange
	// byKeyWithName uses the default exchange and the original key, with the queue's name in BCC.
	byKeyWithName
	// byNameWithKey is the other way round.
	byNameWithKey
)

func (k routeKind) String() string {
	return [...]string{
		byName:        "through the default exchange, with the queue's name as routing key",
		byExchange:    "through an exchange of its own that stays as long as the queue, with the original routing key",
		byKeyWithName: "through the default exchange, with the original routing key and the queue's name in BCC",
		byNameWithKey: "through the default exchange, with the queue's name as routing key and the original one in BCC",
	}[k]
}

// keyHeader keeps the original routing key where x-death will record the queue's name instead.
const keyHeader = "x-headerglass-routing-key"

// address is what the route of a message depends on, besides its target.
type address struct {
	key      string
	manyKeys bool // the target has too many keys to look each up, and key is not set
	needs    framework.Route
}

// chosenRoute is the route of the messages with one address.
type chosenRoute struct {
	kind    routeKind
	refusal string // why there is none
	warning string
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
	// deadLetterKey reports whether the target dead-letters with a key of its own.
	deadLetterKey func() bool
	// queueLikeKey is whether the default exchange would give the message to a queue named like its key.
	queueLikeKey func() answer
	// missing returns the permission that the user lacks for a route, or "".
	missing func(ownExchange bool) string
}

// chooseRoute is the table of routes: the first line that applies.
func chooseRoute(f routeFacts) chosenRoute {
	const mayCopy = " If a queue is named like a routing key, which could not be checked, it gets a copy."
	retries := f.needs.RetriedBy != ""
	own := func() bool { return f.missing(true) == "" }
	switch {
	case f.missing(false) != "" && own():
		return chosenRoute{kind: byExchange}
	case f.missing(false) != "":
		return chosenRoute{refusal: "the user lacks " + f.missing(false)}
	case f.key == f.target && !f.manyKeys:
		return chosenRoute{kind: byName}
	case retries && own():
		return chosenRoute{kind: byExchange, warning: fmt.Sprintf("%s publishes a retry to the exchange that the task came through, "+
			"so the workers of queue %q need write permission on the exchange that is declared for it.", f.needs.RetriedBy, f.target)}
	case retries && f.deadLetterKey():
		return chosenRoute{kind: byName}
	case f.needs.Recorded && own():
		return chosenRoute{kind: byExchange}
	case f.deadLetterKey() && f.queueLikeKey() == no:
		return chosenRoute{kind: byKeyWithName}
	case own():
		return chosenRoute{kind: byExchange}
	case f.queueLikeKey() == yes && (f.key == f.source || f.deadLetterKey()): // nothing depends on the key
		return chosenRoute{kind: byName}
	case f.queueLikeKey() == yes:
		return chosenRoute{refusal: "a queue is named like its routing key and would get a copy, and the exchange that avoids this needs " + f.missing(true)}
	}
	r := chosenRoute{kind: byKeyWithName, warning: fmt.Sprintf("The better route to queue %q needs %s.", f.target, f.missing(true))}
	if retries {
		r.kind = byNameWithKey
		r.warning += " " + f.needs.RetriedBy + " routes a retry anew, so other subscribers can get it."
	}
	if !f.deadLetterKey() {
		r.warning += " If a message is dead-lettered again, it also reaches the bindings that match the queue's name."
	}
	if f.queueLikeKey() == unknown {
		r.warning += mayCopy
	}
	return r
}

// chooseRoutes sets the route of each message of a target, and takes out those that have none.
func (l *lookup) chooseRoutes(ctx context.Context, p *queuePlan, t *target) (err error) {
	permissions := map[bool]string{}
	facts := routeFacts{
		source:        p.source(),
		target:        t.queue,
		deadLetterKey: func() bool { return t.deadLetterKeySeen || l.deadLettering(ctx, t.queue).HasKey },
		missing: func(own bool) string {
			if own && t.facts.Exclusive {
				return "a binding, which only the owner of an exclusive queue can make"
			}
			if _, asked := permissions[own]; !asked && err == nil && l.inspector != nil {
				permissions[own], err = l.inspector.MissingPermission(ctx, Route{Queue: t.queue, OwnExchange: own})
			}
			return permissions[own]
		},
	}
	// Without the management API, each key costs two round trips. Our exchange depends on none of them.
	const fewKeys = 8
	skipKeys := func() bool { return len(t.routes) > fewKeys && !l.model(ctx).Complete() && facts.missing(true) == "" }

	for a, r := range t.routes {
		facts.address = a
		facts.queueLikeKey = func() answer {
			if skipKeys() {
				return unknown
			}
			return l.queueLikeKey(ctx, a)
		}
		*r = chooseRoute(facts)
	}
	p.refuse(t, func(it *item) string { return it.route.refusal })
	return err
}

func (l *lookup) queueLikeKey(ctx context.Context, a address) answer {
	switch {
	case a.manyKeys:
		return unknown
	case strings.HasPrefix(a.key, "amq.rabbitmq.reply-to"): // no queue, but the default exchange delivers to it
		return yes
	}
	return l.exists(ctx, a.key)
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
	if kind == byName || kind == byExchange {
		return m
	}
	added := encode.Table(func(e *encode.Encoder) {
		second := out.queue
		if kind == byNameWithKey {
			second = out.key
			e.Str(keyHeader, out.key)
		}
		e.Array("BCC", func(e *encode.Encoder) { e.Str("", second) })
	})
	h := wire.ViewContentHeader(out.header)
	table, _ := h.HeaderTable()
	m.Header = headeredit.Rebuild(h, slices.Concat(table[min(len(table), 4):], added[4:]), true, func(string) bool { return false })
	return m
}
