package simulation

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

var sharedNode = rabbittest.NewLazy(rabbittest.Options{})

func TestMain(m *testing.M) {
	code := m.Run()
	sharedNode.Stop()
	os.Exit(code)
}

// accidents are the histories that are most likely to lose messages, leave them, or publish them twice.
func accidents() map[string]history {
	arrive := step{kind: fill, n: 1000}
	return map[string]history{
		"a killed move, moved back and run again": {steps: []step{
			arrive, {kind: act, verb: action.Move, fault: killed, at: 600}, {kind: comeBack},
			{kind: again, dryRun: true}, {kind: again},
		}},
		"scattered acknowledgements to a quorum queue": {setup: setup{quorum: true}, steps: []step{
			arrive, {kind: act, verb: action.Delete, groups: 2}, {kind: act, verb: action.Redrive, groups: 4},
		}},
		"a redrive is killed after its first blocks": {steps: []step{
			{kind: fill, n: 2000}, {kind: act, verb: action.Redrive, groups: 2, fault: killed, at: 750}, {kind: again},
		}},
		"the holding connection stalls": {steps: []step{
			arrive, {kind: act, verb: action.Move, fault: holdStalls, at: 50}, {kind: again},
		}},
		"the holding connection of a quorum queue stalls": {setup: setup{quorum: true}, steps: []step{
			arrive, {kind: act, verb: action.Move, groups: 3, fault: holdStalls, at: 50}, {kind: again},
		}},
	}
}

// TestNodeCompatSimulation keeps the model honest: some of its histories run against RabbitMQ.
func TestNodeCompatSimulation(t *testing.T) {
	t.Parallel()
	all := accidents()
	for seed := *firstSeed; seed < *firstSeed+min(historyCount(), 32); seed++ {
		h := newHistory(seed)
		h.setup.limit.inBytes = false // waiting for statistics takes seconds, and has a test of its own
		for i := range h.steps {
			if h.steps[i].fault == brokerCrashes { // the node is shared
				h.steps[i].fault = killed
			}
		}
		all[fmt.Sprint("seed ", seed)] = h
	}
	for name, h := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if err := run(t.Context(), h, newRealWorld(t, h.setup)); err != nil {
				t.Fatalf("%s\n%v", h, err)
			}
		})
	}
}

// realWorld is a virtual host of a RabbitMQ node.
type realWorld struct {
	setup
	t       *testing.T
	node    *rabbittest.Node
	vhost   string
	ch      *amqp.Channel
	proxies []*proxy
}

func must[T any](t *testing.T) func(T, error) T {
	return func(value T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func newRealWorld(t *testing.T, s setup) *realWorld {
	w := &realWorld{setup: s, t: t, node: sharedNode.Node(t)}
	w.vhost = w.node.VHost(t)
	conn := must[*amqp.Connection](t)(amqp.Dial(w.node.URL(w.vhost)))
	t.Cleanup(func() { _ = conn.Close() })
	w.ch = must[*amqp.Channel](t)(conn.Channel())
	w.check(w.ch.Confirm(false))
	if s.limit.messages > 0 {
		definition := map[string]any{"max-length": s.limit.messages, "overflow": s.limit.overflow}
		if s.limit.overflow == "reject-publish-dlx" {
			definition["dead-letter-exchange"], definition["dead-letter-routing-key"] = "", dlq
		}
		w.node.Do(t, http.MethodPut, "policies/"+w.vhost+"/limit", map[string]any{"pattern": work, "definition": definition})
	}
	for _, name := range queueNames() {
		args := amqp.Table{}
		if s.quorum && name == dlq {
			args["x-queue-type"] = "quorum"
		}
		must[amqp.Queue](t)(w.ch.QueueDeclare(name, true, false, false, false, args))
	}
	return w
}

// check does not end the test, since a fault may call it on a goroutine of the action.
func (w *realWorld) check(err error) {
	if err != nil {
		w.t.Error(err)
	}
}

func (w *realWorld) publish(queue string, messages []message) {
	var confirms []*amqp.DeferredConfirmation
	for _, m := range messages {
		confirm, err := w.ch.PublishWithDeferredConfirm("", queue, false, false, amqp.Publishing{
			Body: m.body(), Headers: amqp.Table{"NServiceBus.FailedQ": m.origin(), "g": m.group()},
		})
		if err != nil {
			w.check(err)
			return
		}
		confirms = append(confirms, confirm)
	}
	for _, confirm := range confirms {
		confirm.Wait()
	}
}

func (w *realWorld) take(queue string) (messages []message) {
	w.check(w.ch.Qos(0, 0, false))
	deliveries := must[<-chan amqp.Delivery](w.t)(w.ch.Consume(queue, "take", true, false, false, false, nil))
	// A quorum queue that does not answer in time counts neither messages nor this consumer.
	idle := 0
	for ; idle < 2; time.Sleep(time.Millisecond) {
		q := must[amqp.Queue](w.t)(w.ch.QueueDeclarePassive(queue, true, false, false, false, nil))
		idle++
		if q.Messages > 0 || q.Consumers != 1 {
			idle = 0
		}
	}
	w.check(w.ch.Cancel("take", false))
	for d := range deliveries {
		messages = append(messages, parseMessage(d.Body))
	}
	return messages
}

// contents takes the messages out and publishes them again, since looking would use up a quorum queue's deliveries.
func (w *realWorld) contents() queues {
	for _, p := range w.proxies {
		p.close()
	}
	w.proxies = nil
	eventually.Equal(w.t, time.Minute, "the action's consumers are gone", func() int {
		return must[amqp.Queue](w.t)(w.ch.QueueDeclarePassive(dlq, true, false, false, false, nil)).Consumers
	}, 0)
	all := queues{}
	for _, name := range queueNames() {
		all[name] = w.take(name)
		w.publish(name, all[name])
	}
	return all
}

type realConnection struct {
	*broker.Router
	*proxy
}

func (w *realWorld) connect(*process) connection {
	p := startProxy(w.t, w.node.Addr())
	w.proxies = append(w.proxies, p)
	cfg := broker.Config{
		URL: strings.Replace(w.node.URL(w.vhost), w.node.Addr(), p.listener.Addr().String(), 1), Scan: broker.ScanWhole,
		Accept: []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit},
	}
	if !w.limit.hidden {
		cfg.ManagementURL = w.node.ManagementURL()
	}
	router, err := broker.NewRouter(cfg)
	w.check(err)
	return realConnection{router, p}
}
