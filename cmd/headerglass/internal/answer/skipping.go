package answer

import (
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// skippingWriter is a broker.Writer that passes on only the dead letters that count. It waits for the whole message,
// because some frameworks record a failure in the body.
type skippingWriter struct {
	sources.Batch
	next    *batcher
	rule    *broker.DeadLetterRule
	twins   *action.Twins
	skipped sources.SkipCounts
}

func (w *skippingWriter) Body(chunk []byte) {
	w.next.chunks.Add(1)
	w.Batch.Body(chunk)
}

func (w *skippingWriter) Commit() uint64 {
	seq := w.Batch.Commit()
	m, _ := w.Message(seq) // a batch evicts nothing
	w.rule.AddTo(w.twins, m)
	if why := w.rule.Skip(m); why != "" {
		w.skipped[why]++
		return seq
	}

	w.next.Begin(&wire.Delivery{
		ConsumerTag: m.ConsumerTag(), DeliveryTag: m.DeliveryTag(), Redelivered: m.Redelivered(),
		Exchange: m.Exchange(), RoutingKey: m.RoutingKey(), Header: m.Header().Payload(), BodySize: m.BodySize(),
	}, m.Received())
	w.next.Body(m.Body())
	w.next.Commit()
	return seq
}
