package broker

import (
	"context"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action"
)

// act runs an action on cfg.Queue, and calls meanwhile with the plan and after each batch.
func act(t *testing.T, cfg Config, r action.Request, meanwhile func()) {
	t.Helper()
	router, err := NewRouter(cfg)
	must(t, err)

	r.Broker = router
	r.Queue = cfg.Queue
	r.Journal = t.TempDir()
	r.Confirm = func(context.Context, *action.Plan) error {
		meanwhile()
		return nil
	}
	r.Progress = func(int) { meanwhile() }

	if report, err := action.Run(t.Context(), r); err != nil || report.Failed > 0 {
		t.Fatalf("%v: %q", err, report.Lines)
	}
}

// takeFromBacklog scatters strangers over the worker's backlog, and takes them out while the publisher goes on.
func takeFromBacklog(r action.Request, withAPI bool) func(*testing.T, *world, Config) {
	return func(t *testing.T, w *world, cfg Config) {
		const strangers = 5
		w.declare(t, "parking", nil)
		w.send(t, 40) // more than the worker's prefetch count
		for range strangers {
			must(t, w.Publish("", w.name, false, false, amqp.Publishing{Headers: amqp.Table{"stranger": true}}))
			w.send(t, 1)
		}

		filter, err := query.Compile("stranger")
		must(t, err)
		request := r
		request.Filter = filter
		if !withAPI {
			cfg.ManagementURL = ""
		}
		act(t, cfg, request, func() { w.send(t, 1) })

		if r.To != "" {
			w.ready(t, r.To, strangers)
		}
	}
}

// redriveToNeighbor sends back the dead letters of another subscriber to the worker's exchange.
func redriveToNeighbor(t *testing.T, w *world, cfg Config) {
	w.declare(t, "dlq", nil)
	w.declare(t, "neighbor", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	must(t, w.QueueBind("neighbor", w.bindingKey(), w.name, false, amqp.Table{"version": int16(2)}))
	w.send(t, 1)
	for range w.routed {
		d, _, err := w.Get("neighbor", false)
		must(t, err)
		must(t, d.Reject(false))
	}
	w.ready(t, "dlq", len(w.routed))

	w.worker.resume()
	cfg.Queue = "dlq"
	act(t, cfg, action.Request{Verb: action.Redrive}, func() { w.send(t, 1) })
	w.ready(t, "neighbor", len(w.routed))
	w.ready(t, "dlq", 0)
}
