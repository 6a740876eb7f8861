package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
)

// publishTarget is an exchange or a queue, with the messages for it.
type publishTarget struct {
	name    string
	parcels []parcel
	// notes are the plan's lines about the recorded names and the routes.
	notes []string
	// remarks are those of the notes that are worth reading about a single message.
	remarks []string
	caveats func(index int) []string
	// fitting is how many of the messages come before the first one that has no room.
	fitting int
	// room is what is known of the queues behind an exchange.
	room action.ExchangeRoom
	// savedFromIt is set if the files record the queue as the source of a message.
	savedFromIt, mayHoldMessages bool
	// send publishes the messages from an index on. Outcomes count from that index.
	send func(ctx context.Context, from int, bar *progress, tell func(routereport.Outcome)) error
}

func (t *publishTarget) mayDouble() bool { return t.savedFromIt && t.mayHoldMessages }

// exchangeTarget does not connect.
func (c *publishCmd) exchangeTarget(publisher *broker.Publisher, all []parcel) *publishTarget {
	parcels := c.part(all)
	return &publishTarget{
		name:    publisher.Target(),
		parcels: parcels,
		fitting: len(parcels),
		notes:   recordedNamesOf(parcels).exchangeNotes(),
		caveats: func(index int) []string { return publisher.Caveats(parcels[index].Publication) },
		send: func(ctx context.Context, from int, bar *progress, tell func(routereport.Outcome)) error {
			var ended atomic.Bool // the rest need not be listed as unsent one by one
			publisher.Blocked = bar.sayBlocked
			return publisher.Publish(ctx, publications(parcels[from:], &ended), func(o routereport.Outcome) {
				if o.Fate == routereport.Unsent {
					ended.Store(true)
				}
				tell(o)
			})
		},
	}
}

// exchangeRoom knows nothing if the broker cannot be asked. Publishing reports why, and a dry run needs no broker.
func (c *publishCmd) exchangeRoom(ctx context.Context, parcels []parcel) action.ExchangeRoom {
	if len(parcels) == 0 || (c.DryRun && !c.namesBroker) {
		return action.ExchangeRoom{}
	}

	cfg, err := c.routerConfig(ctx, io.Discard) // the plan says what was not checked
	if err != nil {
		return action.ExchangeRoom{}
	}
	router, err := broker.NewRouter(cfg)
	if err != nil {
		return action.ExchangeRoom{}
	}
	defer router.Close()

	return action.CheckExchangeRoom(ctx, router, *c.Exchange, messagesOf(parcels))
}

func (c *publishCmd) routerConfig(ctx context.Context, stderr io.Writer) (broker.Config, error) {
	access := accessToBroker{connectionFlags: c.connectionFlags, Management: c.Management, Accept: c.Accept}
	return access.firstConfig(ctx, stderr)
}

func messagesOf(parcels []parcel) []action.Message {
	messages := make([]action.Message, len(parcels))
	for i, p := range parcels {
		messages[i] = action.Message(p.Publication)
	}
	return messages
}

// queueTarget asks the broker for the routes into the queue of --to. The publisher only knows the caveats.
func (c *publishCmd) queueTarget(ctx context.Context, router *broker.Router, publisher *broker.Publisher, all []parcel) (*publishTarget, error) {
	const inFlight = 64 // as for an exchange

	address, vhost := router.Location()
	if exists, err := router.Exists(ctx, *c.To); err != nil {
		return nil, err
	} else if !exists {
		return nil, &broker.Error{Kind: broker.KindNotFound, Msg: fmt.Sprintf("%s in vhost %q", action.DoesNotExist("queue", *c.To), vhost)}
	}

	var unasked error
	parcels, notes, err := recordedFor(*c.To, all, c.emptySources, func(queue string) bool {
		depth, err := router.Depth(ctx, queue)
		unasked = cmp.Or(unasked, err)
		return depth.Counted || depth.Locked
	})
	if err = cmp.Or(unasked, err); err != nil {
		return nil, err
	}

	parcels = c.part(parcels)
	t := &publishTarget{name: fmt.Sprintf("queue %q in vhost %q at %s", *c.To, vhost, address), parcels: parcels, notes: notes}
	if len(parcels) == 0 {
		return t, nil
	}
	if len(all) > 1 {
		t.remarks = slices.Clone(notes)
	}
	if err := c.revise(ctx, router, t); err != nil {
		return nil, err
	}

	plan, err := action.PlanPutBack(ctx, router, *c.To, messagesOf(parcels), func(index int) string { return parcels[index].place() })
	if err != nil {
		return nil, err
	}

	savedFromIt := recordedNamesOf(parcels).include(*c.To)
	if savedFromIt && plan.MayHoldMessages {
		t.remarks = append(t.remarks, plan.Content)
	}

	return &publishTarget{
		name:            t.name,
		parcels:         parcels,
		fitting:         plan.Fitting,
		savedFromIt:     savedFromIt,
		mayHoldMessages: plan.MayHoldMessages,
		notes:           append(t.notes, plan.Lines...),
		remarks:         append(t.remarks, plan.Remarks...),
		caveats: func(index int) []string {
			sent := parcels[index].Publication
			if sent.Header = plan.Header(index); sent.Header == nil {
				return nil
			}
			return publisher.Caveats(sent)
		},
		send: func(ctx context.Context, from int, bar *progress, tell func(routereport.Outcome)) error {
			how := action.Route{Rate: c.Rate, InFlight: inFlight, Blocked: bar.sayBlocked}
			return plan.Send(ctx, from, how, bar.say, tell)
		},
	}, nil
}

// revise applies --set, --unset and --fresh to the target's messages. b may be nil.
func (c *publishCmd) revise(ctx context.Context, b action.Broker, t *publishTarget) error {
	revision := action.Revision{Edits: c.edits, Fresh: c.Fresh, Broker: b}
	if revision.IsZero() {
		return nil
	}
	if c.To != nil {
		revision.To = *c.To
	}

	messages := make([]action.Revisable, len(t.parcels))
	for i, p := range t.parcels {
		messages[i] = action.Revisable{Message: action.Message(p.Publication), Exchange: p.exchange, Queue: p.source, Name: p.place()}
	}
	lines, remarks, err := revision.Apply(ctx, messages)
	if err != nil {
		return usageError{"nothing was published: " + err.Error()}
	}

	for i, m := range messages {
		if c.RoutingKey != nil {
			m.RoutingKey = t.parcels[i].RoutingKey
		}
		t.parcels[i].Publication = broker.Publication(m.Message)
	}
	t.notes = append(t.notes, lines...)
	t.remarks = append(t.remarks, remarks...)
	return nil
}

// part applies --skip and --count.
func (c *publishCmd) part(parcels []parcel) []parcel {
	parcels = parcels[min(c.Skip, len(parcels)):]
	if c.Count == 0 {
		return parcels
	}
	return parcels[:min(c.Count, len(parcels))]
}

func (p *progress) sayBlocked(reason string) {
	if reason != "" {
		p.say("The broker has blocked publishing: " + reason)
	}
}
