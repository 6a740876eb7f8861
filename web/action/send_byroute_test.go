package action

import (
	"context"
	"testing"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// mixingBroker has one binding, from shop to work.
type mixingBroker struct{ fakeBroker }

func (*mixingBroker) MayPublish(context.Context, string, string) bool { return true }

func (*mixingBroker) FreshRouting(context.Context) *routing.Model {
	none := []routing.Name{{}}
	return routing.New(routing.Facts{
		Queues: []routing.Queue{{Name: "work"}},
		Exchanges: []routing.Exchange{
			{Name: "shop", Type: routing.Fanout, Alternates: none},
			{Name: ownExchangePrefix + "work", Type: routing.Fanout, Alternates: none, ForRedrives: true},
		},
		Bindings: []routing.Binding{{Source: "shop", Destination: "work"}},
	})
}

func TestOneSendTakesSeveralExchanges(t *testing.T) {
	to := &target{queue: "work"}
	for _, r := range []*chosenRoute{{kind: byName}, {kind: byKeyWithName}, {kind: byExchange}, {kind: byName}} {
		to.items = append(to.items, &item{route: r})
	}

	leg, route := (&transfer{target: to}).nextLeg()
	if len(leg) != len(to.items) || route.ExchangeOf == nil || !route.OwnExchange {
		t.Errorf("got %d messages and route %+v, want %d", len(leg), route, len(to.items))
	}
}

func TestAnyRouteOfALegNoticesThatOurExchangeIsUnbound(t *testing.T) {
	l := &lookup{broker: &mixingBroker{}}
	l.bindings.sent.add(&item{route: &chosenRoute{kind: byExchange, copied: true}}, "work")

	original := &chosenRoute{kind: byOriginal, exchange: "shop"}
	if l.stillLeadsTo(t.Context(), original, "work") {
		t.Error("the leg goes on, and its next message through our exchange would be lost")
	}
	if !l.stillLeadsTo(t.Context(), original, "work") {
		t.Error("the next leg may not use the original exchange")
	}
}
