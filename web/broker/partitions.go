package broker

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

// maxPartitions is how many partitions of a super stream are looked for by their names.
const maxPartitions = 1000

// Partitions returns the streams that a super stream consists of, in their order. A super stream is
// an exchange that they are bound to (https://www.rabbitmq.com/docs/streams#super-streams), and the
// management API tells its bindings. AMQP has no way to ask for them, so without that API the
// partitions are the streams NAME-0, NAME-1 and so on, as RabbitMQ's own tools name them. Errors
// are as those of List.
func (l *Lister) Partitions(ctx context.Context, name string) ([]string, error) {
	if l.Management(ctx) == nil {
		return l.bound(ctx, name)
	}
	conn, raw, end, err := dialBriefly(ctx, l.cfg)
	if err != nil {
		return nil, err
	}
	defer end()
	ch, err := channels.Open(conn)
	if err != nil {
		return nil, explain(raw, fmt.Sprintf("super stream %q", name), err)
	}
	var list []string
	for len(list) < maxPartitions {
		partition := fmt.Sprintf("%s-%d", name, len(list))
		_, err := ch.QueueDeclarePassive(partition, true, false, false, false, nil)
		if reply, ok := errors.AsType[*amqp.Error](err); ok && reply.Code == amqp.NotFound && len(list) > 0 {
			break
		}
		if err != nil {
			return nil, explain(raw, fmt.Sprintf("queue %q", partition), err)
		}
		list = append(list, partition)
	}
	return list, nil
}

// bound are the queues bound to an exchange.
func (l *Lister) bound(ctx context.Context, name string) ([]string, error) {
	missing := fmt.Sprintf("super stream %q in vhost %q", name, l.vhost)
	bindings, err := l.api().Bindings(ctx, l.vhost, name, missing)
	if err != nil {
		return nil, err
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
