package action

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// checkedTrail is trailOf, with its guesses checked against the broker.
//
// A service that copies the headers of one message to the next also passes on x-original-queue. If that next message
// expires, it looks just like one that a consumer has parked after a retry queue. Only the queues' settings tell the
// two apart.
func (p *preparer) checkedTrail(ctx context.Context, m archive.Message) *trail {
	t := p.trailOf(m)
	if t.message().Framework().HomeMade && len(t.deaths) > 0 && p.broughtByBroker(ctx, t) {
		p.overruleGuesses(t)
	}
	return t
}

// broughtByBroker reports whether no application has published the message since its newest death.
func (p *preparer) broughtByBroker(ctx context.Context, t *trail) bool {
	last := t.deaths[0]
	d := p.deadLettering(ctx, last.queue)
	if !d.HasKey {
		d.Key = last.key
	}

	ledTo := p.deadLettersTo(ctx, last.queue, t.published("", last.key))
	moved := strings.HasPrefix(t.exchange, ownExchangePrefix)
	switch {
	case d.HasExchange && d.Exchange == t.exchange && d.Key == t.key:
		return true
	case t.failure.Queue != p.Queue && slices.Contains(ledTo, t.failure.Queue): // the broker agrees with the guess
		return false
	case slices.Equal(ledTo, []string{p.Queue}):
		return true
	case t.message().Framework().NoOrigin != "" && d.HasExchange && !moved: // another consumer has made the envelope
		return false
	}
	return !p.wasDelay(ctx, last)
}

// wasDelay reports whether a death is an expiry in a queue without a consumer, which is a wait and not a failure.
func (p *preparer) wasDelay(ctx context.Context, d death) bool {
	return d.reason == "expired" && p.depthOnce(ctx, d.queue).Consumers == 0
}

// overruleGuesses reads the failure again from x-death alone. Of the guess, only the error's text stays.
func (p *preparer) overruleGuesses(t *trail) {
	table := headeredit.With(headeredit.WithLength(nil), "x-death", encodeDeaths(t.deaths))
	header := wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})
	bare, err := p.scratch.Put(wire.Delivery{Header: header}, time.Now(), nil, nil)
	if err != nil {
		return
	}

	recorded := query.FailureOf(bare, p.Dialect)
	if recorded == nil || t.failure == nil {
		return
	}

	recorded.Convention = "custom" // so that the plan still names the application's retry counter
	recorded.Type = t.failure.Type
	recorded.Message = t.failure.Message
	t.failure = recorded
	t.overruled = true
}
