package main

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
)

// publishTarget is an exchange or a queue, with the messages for it.
type publishTarget struct {
	name    string
	parcels []parcel
	// notes are the plan's lines about the recorded names and the routes.
	notes   []string
	caveats func(index int) []string
	// send publishes the messages from an index on. Outcomes count from that index.
	send func(ctx context.Context, from int, bar *progress, tell func(broker.Outcome)) error
}

// exchangeTarget does not connect.
func (c *publishCmd) exchangeTarget(publisher *broker.Publisher, all []parcel) *publishTarget {
	parcels := c.first(all)
	return &publishTarget{
		name:    publisher.Target(),
		parcels: parcels,
		notes:   recordedNamesOf(parcels).exchangeNotes(),
		caveats: func(index int) []string { return publisher.Caveats(parcels[index].Publication) },
		send: func(ctx context.Context, from int, bar *progress, tell func(broker.Outcome)) error {
			var ended atomic.Bool // the rest need not be listed as unsent one by one
			publisher.Blocked = bar.sayBlocked
			return publisher.Publish(ctx, publications(parcels[from:], &ended), func(o broker.Outcome) {
				if o.Fate == broker.Unsent {
					ended.Store(true)
				}
				tell(o)
			})
		},
	}
}

// queueTarget asks the broker for the routes into the queue of --to. The publisher only knows the caveats.
func (c *publishCmd) queueTarget(ctx context.Context, router *broker.Router, publisher *broker.Publisher, all []parcel) (*publishTarget, error) {
	const inFlight = 64 // as for an exchange

	address, vhost := router.Location()
	if exists, err := router.Exists(ctx, *c.To); err != nil {
		return nil, err
	} else if !exists {
		return nil, &broker.Error{Kind: broker.KindNotFound, Msg: fmt.Sprintf("queue %q does not exist in vhost %q", *c.To, vhost)}
	}

	var unasked error
	parcels, notes, err := recordedFor(*c.To, all, func(queue string) bool {
		depth, err := router.Depth(ctx, queue)
		unasked = cmp.Or(unasked, err)
		return depth.Counted || depth.Locked
	})
	if err = cmp.Or(unasked, err); err != nil {
		return nil, err
	}

	parcels = c.first(parcels)
	messages := make([]action.Message, len(parcels))
	for i, p := range parcels {
		messages[i] = action.Message(p.Publication)
	}
	plan, err := action.PlanPutBack(ctx, router, *c.To, messages, func(index int) string { return parcels[index].place() })
	if err != nil {
		return nil, err
	}

	return &publishTarget{
		name:    fmt.Sprintf("queue %q in vhost %q at %s", *c.To, vhost, address),
		parcels: parcels,
		notes:   append(notes, plan.Lines...),
		caveats: func(index int) []string {
			sent := parcels[index].Publication
			if sent.Header = plan.Header(index); sent.Header == nil {
				return nil
			}
			return publisher.Caveats(sent)
		},
		send: func(ctx context.Context, from int, bar *progress, tell func(broker.Outcome)) error {
			how := action.Route{Rate: c.Rate, InFlight: inFlight, Blocked: bar.sayBlocked}
			return plan.Send(ctx, from, how, bar.say, func(o action.Outcome) {
				tell(broker.Outcome{Index: o.Index, Fate: publishFate(o), Reason: o.Reason, Fatal: o.Fatal})
			})
		},
	}, nil
}

// withSuggestion adds the virtual host or the queue that --to may have meant. publish has no flag --management, so
// only the variable of the other commands keeps it from looking for the API.
func (c *publishCmd) withSuggestion(ctx context.Context, cfg broker.Config, env environment, err error) error {
	cfg.Queue = *c.To
	cfg.SeekManagement = cmp.Or(env.get(envPrefix+"_MANAGEMENT"), managementAuto) == managementAuto
	return broker.WithSuggestion(ctx, cfg, err)
}

func publishFate(o action.Outcome) broker.Fate {
	switch {
	case o.Returned:
		return broker.Returned
	case o.Fate == action.Confirmed:
		return broker.Confirmed
	case o.Fate == action.Refused:
		return broker.Refused
	case o.Fate == action.Unsent:
		return broker.Unsent
	}
	return broker.Unknown
}

// first applies --count.
func (c *publishCmd) first(parcels []parcel) []parcel {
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
