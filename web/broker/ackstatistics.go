package broker

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/ackproof"
)

// AckStatistics returns what a trial judges a queue by. available is false without RabbitMQ's management API.
// An API that fails stays available, since a trial must not fall back to the weaker rule.
func (r *Router) AckStatistics(ctx context.Context, queue string) (_ ackproof.Statistics, available bool) {
	if r.management == nil || r.broker.Product != source.RabbitMQ {
		return ackproof.Statistics{}, false
	}

	var listed struct {
		Consumers  *int              `json:"consumers"` // absent without statistics
		Unacked    int64             `json:"messages_unacknowledged"`
		Reductions int64             `json:"reductions"` // the work of its process, which every count by a trial adds to
		Arguments  management.Object `json:"arguments"`
		Totals     struct {
			Ack          int64 `json:"ack"`
			DeliverNoAck int64 `json:"deliver_no_ack"`
			GetNoAck     int64 `json:"get_no_ack"`
			Redeliver    int64 `json:"redeliver"`
		} `json:"message_stats"`
	}
	err := r.management.Get(ctx, nil, &listed, "the queue", "queues", r.dialer.VHost(), queue)

	return ackproof.Statistics{
		Failed:      err != nil,
		Collected:   err == nil && listed.Consumers != nil,
		Acked:       listed.Totals.Ack + listed.Totals.DeliverNoAck + listed.Totals.GetNoAck,
		Redelivered: listed.Totals.Redeliver,
		Unacked:     listed.Unacked,
		Report:      listed.Reductions,
		Prioritized: listed.Arguments["x-max-priority"] != nil,
	}, true
}
