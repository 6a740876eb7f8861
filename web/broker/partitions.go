package broker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// maxPartitions is how many partitions of a super stream are looked for by their names.
const maxPartitions = 1000

// Partitions returns the streams that a super stream consists of, in their order. A super stream is
// an exchange that they are bound to (https://www.rabbitmq.com/docs/streams#super-streams), and the
// management API tells its bindings. AMQP has no way to ask for them, so without that API the
// partitions are the streams NAME-0, NAME-1 and so on, as RabbitMQ's own tools name them. Errors
// are as those of List.
func (l *Lister) Partitions(ctx context.Context, name string) ([]string, error) {
	if l.management != nil {
		return l.bound(ctx, name)
	}
	p, err := NewPublisher(l.cfg, 0)
	if err != nil {
		return nil, err
	}
	p.c.cfg.Mode = source.Stream // errors then speak of the stream
	dialing, cancel, raw, e := p.dial(ctx)
	defer cancel()
	if e != nil {
		return nil, e
	}
	defer raw.Close()
	conn, e := p.c.open(dialing, raw, raw)
	if e != nil {
		return nil, e
	}
	defer context.AfterFunc(dialing, func() { _ = raw.Close() })()
	defer conn.Close()
	ch, err := conn.Channel()
	if err != nil {
		return nil, p.c.explain(phaseDeclare, err, raw.seen())
	}
	var list []string
	for len(list) < maxPartitions {
		p.c.cfg.Queue = fmt.Sprintf("%s-%d", name, len(list))
		_, err := ch.QueueDeclarePassive(p.c.cfg.Queue, true, false, false, false, nil)
		if reply, ok := errors.AsType[*amqp.Error](err); ok && reply.Code == amqp.NotFound && len(list) > 0 {
			break
		}
		if err != nil {
			return nil, p.c.explain(phaseDeclare, err, raw.seen())
		}
		list = append(list, p.c.cfg.Queue)
	}
	return list, nil
}

// bound are the queues bound to an exchange.
func (l *Lister) bound(ctx context.Context, name string) ([]string, error) {
	missing := fmt.Sprintf("super stream %q in vhost %q", name, l.vhost)
	bindings, err := l.management.bindings(ctx, l.vhost, name, missing)
	if err != nil {
		return nil, errors.New(masked(err.Error(), l.secrets))
	}
	order := make(map[string]int)
	var list []string
	for _, b := range bindings {
		if _, known := order[b.Destination]; known || b.Type != "queue" {
			continue
		}
		at := 0
		_ = json.Unmarshal(b.Arguments["x-stream-partition-order"], &at) // absent: by name
		order[b.Destination] = at
		list = append(list, b.Destination)
	}
	slices.SortFunc(list, func(a, b string) int {
		return cmp.Or(cmp.Compare(order[a], order[b]), cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
	})
	return list, nil
}
