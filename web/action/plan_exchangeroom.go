package action

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// maxUnlisted limits how many queues are asked about without the management API. Each takes several failing declares.
const maxUnlisted = 10

// Subscribers tells which queues an exchange feeds, and what is known of them. Package broker implements it.
type Subscribers interface {
	Routing(ctx context.Context) *routing.Model
	// Targets is Broker.Target for several queues.
	Targets(ctx context.Context, queues []string) ([]Target, error)
}

// ExchangeRoom is whether messages fit into the queues that an exchange routes them to. The zero value knows nothing.
type ExchangeRoom struct {
	// Exceeded has a sentence for each lasting queue that is known to lack the room.
	Exceeded []string
	// Complete is false if a route, a limit or its use is unknown.
	Complete bool
}

// Warnings name the queues that lack room, and what could not be checked.
func (r ExchangeRoom) Warnings() []string {
	if r.Complete {
		return r.Exceeded
	}
	return append(slices.Clip(r.Exceeded), "Not checked: routes and length limits that the management API has not shown. "+
		"A queue at its limit drops its oldest message for each new one, by default.")
}

// CheckExchangeRoom applies the check of a move to each queue that the messages reach. It changes nothing.
func CheckExchangeRoom(ctx context.Context, b Subscribers, exchange string, messages []Message) ExchangeRoom {
	fan := fanOut{model: b.Routing(ctx), exchange: exchange, byKey: map[string]routing.Route{}, shares: map[string][]int{}}
	for i, m := range messages {
		fan.add(i, m)
	}

	queues := slices.Sorted(maps.Keys(fan.shares))
	facts, err := b.Targets(ctx, queues)
	if err != nil {
		return ExchangeRoom{}
	}

	result := ExchangeRoom{Complete: !fan.partial}
	for i, queue := range queues {
		t := &target{queue: queue, facts: facts[i]}
		if t.facts.Missing || t.facts.Exclusive || t.facts.AutoDelete {
			continue
		}

		result.Complete = result.Complete && t.facts.LimitKnown && !t.facts.UsageUnknown
		if excess := t.excess(messages, fan.shares[queue]); excess > 0 {
			result.Exceeded = append(result.Exceeded, t.describeExcess(len(fan.shares[queue]), excess))
		}
	}
	return result
}

// excess returns how many of the messages with these indexes are known not to fit.
func (t *target) excess(messages []Message, share []int) (n int) {
	if !t.facts.Depth.Counted {
		return 0
	}

	free := roomOf(t.facts)
	if t.facts.UsageUnknown { // of a queue that was counted, that is the bytes
		free = room{t.facts.Room, math.MaxInt64}
	}
	for _, i := range share {
		it := item{size: len(messages[i].Body), headerBytes: len(messages[i].Header)}
		if t.admit(&it, &free) != "" {
			n++
		}
	}
	return n
}

func (t *target) describeExcess(routed, excess int) string {
	consequence := "drops its oldest messages"
	switch {
	case refusesAtLimit(t.facts):
		consequence = "refuses messages"
	case t.facts.Overflow == "":
		consequence += ", by default"
	}
	return fmt.Sprintf("Queue %q would exceed its length limit, at which it %s: it gets %s, and has room for %d.",
		t.queue, consequence, plural.Of(routed, "message"), routed-excess)
}

// fanOut sorts messages by the queues that they reach and that may have a length limit.
type fanOut struct {
	model    *routing.Model
	exchange string
	byKey    map[string]routing.Route // without headers

	shares  map[string][]int // the indexes of each queue's messages
	partial bool             // a route or a limit is unknown
}

func (f *fanOut) add(index int, m Message) {
	route := f.route(m)
	f.partial = f.partial || route.Open

	for _, reached := range route.Queues {
		if f.needsCheck(reached) {
			f.shares[reached.Name] = append(f.shares[reached.Name], index)
		}
	}
}

// needsCheck reports whether a message counts toward a queue's limit, as far as the listing tells.
func (f *fanOut) needsCheck(reached routing.Reached) bool {
	queue, listed := f.model.Queue(reached.Name)
	arrives := reached.Answer == yes || f.exchange == "" // the default exchange reaches the queue if that exists
	switch {
	case queue.Temporary:
		return false
	case arrives && listed == unknown && (f.shares[reached.Name] != nil || len(f.shares) < maxUnlisted):
		return true
	case !arrives || listed != yes:
		f.partial = true
		return false
	}

	policyKnown := queue.DeadLettering != nil
	f.partial = f.partial || !policyKnown
	return queue.HasLengthLimit
}

// route works out the route of each key once, unless headers matter.
func (f *fanOut) route(m Message) routing.Route {
	message := routing.Message{Exchange: f.exchange, Key: string(m.RoutingKey)}
	route, known := f.byKey[message.Key]
	if !known {
		route = f.model.Route(message)
		f.byKey[message.Key] = route
	}

	message.Headers, _ = wire.ViewContentHeader(m.Header).HeaderTable()
	if addsKeys(message.Headers) || slices.ContainsFunc(route.Exchanges, f.routesByHeaders) {
		return f.model.Route(message)
	}
	return route
}

func (f *fanOut) routesByHeaders(passed routing.Reached) bool {
	exchange, _ := f.model.Exchange(passed.Name)
	return exchange.Type == routing.Headers
}

func addsKeys(headers []byte) bool {
	table := fieldtable.View(headers, fieldtable.Lenient())
	_, cc := table.Get("CC")
	_, bcc := table.Get("BCC")
	return cc || bcc
}
