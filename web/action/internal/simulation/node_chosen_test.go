package simulation

import (
	"context"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/eventually"
)

// deleteSecond does what the page does: it peeks at two messages, requeues them, and deletes the second.
func (w *realWorld) deleteSecond(first, second amqp.Table) (left amqp.Table) {
	t := w.t
	for _, headers := range []amqp.Table{first, second} {
		must[*amqp.DeferredConfirmation](t)(w.ch.PublishWithDeferredConfirm("", dlq, false, false, amqp.Publishing{Headers: headers})).Wait()
	}
	ready := func(n int) {
		eventually.True(t, time.Minute, "the messages are ready", func() bool {
			q := must[amqp.Queue](t)(w.ch.QueueDeclarePassive(dlq, true, false, false, false, nil))
			return q.Messages == n && q.Consumers == 0
		})
	}
	cfg := broker.Config{
		URL: w.node.URL(w.vhost), Queue: dlq, Archive: archive.New(archive.Config{}),
		Accept: []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit},
	}
	explorer := must[*broker.Consumer](t)(broker.New(cfg))
	peeking, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- explorer.Run(peeking) }()
	eventually.Equal(t, time.Minute, "both are shown", func() uint64 { return cfg.Archive.Snapshot().Last() }, 2)
	stop()
	w.check(<-ended)
	ready(2)

	chosen := action.NewChosen(cfg.Archive)
	chosen.Add(must[archive.Message](t)(cfg.Archive.Snapshot().Get(2)))
	router := must[*broker.Router](t)(broker.NewRouter(cfg))
	defer router.Close()
	report, err := action.Run(t.Context(), action.Request{
		Verb: action.Delete, Broker: router, Queue: dlq, Chosen: chosen, Journal: t.TempDir(),
		Confirm: func(context.Context, *action.Plan) error { return nil },
	})
	if err != nil || report.Done != 1 {
		t.Fatalf("got %+v, %v, want one message deleted", report, err)
	}
	ready(1)
	m, _, err := w.ch.Get(dlq, true)
	w.check(err)
	return m.Headers
}

func TestNodeCompatChosenDiffersInAHeaderThatTheQueueDoesNotStamp(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"x-delivery-count", "x-acquired-count"} {
		for _, first := range []amqp.Table{{name: int64(1)}, {}} {
			left := newRealWorld(t, setup{}).deleteSecond(first, amqp.Table{name: int64(2)})
			if left[name] != first[name] {
				t.Errorf("%v is left, want %v", left, first)
			}
		}
	}
}

func TestNodeCompatChosenIsFoundAfterTheQueueHasStampedIt(t *testing.T) {
	t.Parallel()
	left := newRealWorld(t, setup{quorum: true}).deleteSecond(amqp.Table{"n": "first"}, amqp.Table{"n": "second"})
	if left["n"] != "first" {
		t.Errorf("%v is left, want the first", left)
	}
}
