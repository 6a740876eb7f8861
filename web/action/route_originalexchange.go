package action

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/web/internal/routing"
)

const (
	// bindingsMaxAge is how long a listing of the bindings is trusted while messages are sent.
	bindingsMaxAge = time.Second
	// listingPause times the duration of a listing passes before the next, which spares a large virtual host.
	listingPause = 10
)

// freshBindings is what sending through an application's exchange relies on. A plan can wait for minutes, and a
// queue that is bound in that time would get every message.
type freshBindings struct {
	model    *routing.Model // nil until sending begins
	expires  time.Time
	writable map[string]bool // by exchange and key
	sent     sentMessages
}

func (a address) route(model *routing.Model) routing.Route {
	return model.Route(routing.Message{Exchange: a.exchange, Key: a.key, Hidden: routing.AnyHeaders})
}

// leadsOnlyTo reports whether the original exchange and key are certain to reach the target, and no other queue of
// an application. copied says that an explorer's temporary queue is bound on the way. It would satisfy mandatory if the
// target were unbound, and so hide the loss.
func (l *lookup) leadsOnlyTo(ctx context.Context, a address, target string) (alone, copied bool) {
	if a.exchange == "" {
		return false, false
	}

	model := l.latestModel(ctx)
	route := a.route(model)
	for _, passed := range route.Exchanges {
		if x, _ := model.Exchange(passed.Name); x.Delays || x.ForRedrives {
			return false, false
		}
	}

	queues, complete := route.Certain()
	return complete && slices.Equal(queues, []string{target}), model.Copies(route)
}

func (l *lookup) latestModel(ctx context.Context) *routing.Model {
	if l.bindings.model != nil {
		return l.bindings.model
	}
	return l.model(ctx)
}

// ownExchangeCopied reports whether an explorer is open that may follow the target's binding to our exchange.
func (l *lookup) ownExchangeCopied(ctx context.Context, target string) bool {
	plainName := len(ownExchangePrefix+target) <= math.MaxUint8
	return plainName && l.latestModel(ctx).HasCopies()
}

func (l *lookup) mayPublish(ctx context.Context, a address) bool {
	if x, _ := l.model(ctx).Exchange(a.exchange); x.Type != routing.Topic { // only there can a permission depend on the key
		a.key = ""
	}

	return l.broker != nil && cached(&l.bindings.writable, fmt.Sprintf("%q %q", a.exchange, a.key), func() bool {
		return l.broker.MayPublish(ctx, a.exchange, a.key)
	})
}

// stillLeadsTo reports whether a route is right by the bindings of this moment.
func (l *lookup) stillLeadsTo(ctx context.Context, r *chosenRoute, target string) bool {
	if r.kind != byOriginal && !r.copied {
		return true
	}

	lostBefore := len(l.bindings.sent.lost)
	if !time.Now().Before(l.bindings.expires) {
		l.listBindings(ctx)
	}
	// Whichever message has caused the listing, it may show that our exchange is unbound. The next Send binds it again.
	if len(l.bindings.sent.lost) > lostBefore {
		return false
	}
	if r.kind == byExchange {
		return true
	}

	alone, copied := l.leadsOnlyTo(ctx, address{exchange: r.exchange, key: r.key}, target)
	return alone && (!copied || r.copied)
}

func (l *lookup) listBindings(ctx context.Context) {
	if l.broker == nil {
		return
	}

	start := time.Now()
	l.bindings.model = l.broker.FreshRouting(ctx)
	l.bindings.expires = time.Now().Add(max(bindingsMaxAge, listingPause*time.Since(start)))
	l.bindings.sent.check(l.bindings.model)
}
