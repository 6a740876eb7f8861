package action

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/web/internal/capability"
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
}

// leadsOnlyTo reports whether the original exchange and key are certain to reach the target, and no other queue.
func (l *lookup) leadsOnlyTo(ctx context.Context, a address, target string) bool {
	if a.exchange == "" {
		return false
	}
	model := l.bindings.model
	if model == nil {
		model = l.model(ctx)
	}

	route := model.Route(routing.Message{Exchange: a.exchange, Key: a.key, Hidden: routing.AnyHeaders})
	for _, passed := range route.Exchanges {
		if x, _ := model.Exchange(passed.Name); x.Delays || x.ForRedrives {
			return false
		}
	}

	queues, complete := route.Certain()
	return complete && slices.Equal(queues, []string{target})
}

func (l *lookup) mayPublish(ctx context.Context, a address) bool {
	if x, _ := l.model(ctx).Exchange(a.exchange); x.Type != routing.Topic { // only there can a permission depend on the key
		a.key = ""
	}

	b, ok := l.broker.(capability.ExchangePublisher)
	return ok && cached(&l.bindings.writable, fmt.Sprintf("%q %q", a.exchange, a.key), func() bool {
		return b.MayPublish(ctx, a.exchange, a.key)
	})
}

// stillLeadsTo reports whether a route is right by the bindings of this moment.
func (l *lookup) stillLeadsTo(ctx context.Context, r *chosenRoute, target string) bool {
	b, ok := l.broker.(capability.ExchangePublisher)
	if !ok || r.kind != byOriginal {
		return true
	}

	if start := time.Now(); !start.Before(l.bindings.expires) {
		l.bindings.model = b.FreshRouting(ctx)
		l.bindings.expires = time.Now().Add(max(bindingsMaxAge, listingPause*time.Since(start)))
	}
	return l.leadsOnlyTo(ctx, address{exchange: r.exchange, key: r.key}, target)
}
