package broker

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/history"
)

func TestNodeCompatTracedMessagesAreThoseThatTheWorkerGot(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	cfg.Asks = true
	c.traceOn(t)
	worker := run(t, Config{URL: c.url(), Queue: "q", Mode: source.Drain, AcceptLoss: true})
	worker.untilState(t, source.Consuming)
	copied := run(t, cfg)
	cfg.ManagementURL = ""
	traced := run(t, cfg)
	copied.untilInUse(t)
	traced.untilInUse(t)

	const milliseconds = 0x1A0_8000_0001 // its low half is negative in a trace
	full := amqp.Publishing{
		Headers:     amqp.Table{"z": int16(1), "a": amqp.Table{"list": []any{"x", nil, 1.5}}},
		ContentType: "text/plain", DeliveryMode: 2, Priority: 200, MessageId: "id", Timestamp: time.Unix(1_700_000_000, 0), Body: []byte("full"),
	}
	messages := []amqp.Publishing{{}, {}, full, {Timestamp: time.Unix(milliseconds, 0), Body: []byte("cut")}}
	for _, exchange := range []string{"", "amq.fanout"} {
		for _, m := range messages {
			must(t, c.Publish(exchange, "q", false, false, m))
		}
	}
	worker.untilStored(t, 8)
	traced.untilStored(t, 8)
	copied.untilComplete(t, 8)

	for got := range traced.archive.Snapshot().Forward(0) {
		want, err := worker.archive.Snapshot().Get(got.Seq())
		must(t, err)
		sameHeader := bytes.Equal(got.Header().Payload(), want.Header().Payload()) || string(got.Body()) == "cut"
		sameAddress := bytes.Equal(got.Exchange(), want.Exchange()) && bytes.Equal(got.RoutingKey(), want.RoutingKey())
		if !sameHeader || !sameAddress || !archive.IsTraceTag(got.ConsumerTag()) || want.Redelivered() {
			t.Errorf("message %d: got %q by %q, want %q", got.Seq(), got.Header().Payload(), got.ConsumerTag(), want.Header().Payload())
		}
	}
}

func TestNodeCompatRereadsKeepTheOrder(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			c.traceOn(t)
			sent := c.publish(t, "", "q", 0, 100)
			r := run(t, Config{URL: c.url(), Queue: "q", Adaptive: true, Scan: ScanAuto, Accept: countingRisks()})
			for round := range uint64(5) {
				r.untilStored(t, 100+round*20)
				for range 20 {
					sent = append(sent, c.publish(t, "", "q", len(sent), 1)...)
				}
			}

			if kind == "quorum" && !c.freeRequeue() { // each read costs a delivery
				r.untilStatus(t, "it holds", func(s source.Status) bool { return s.Held == 200 && s.GivenBack == 0 })
			} else {
				r.untilComplete(t, 200)
			}
			must(t, r.stop(t))
			if got := r.bodies(); !slices.Equal(got, sent) {
				t.Errorf("stored %v", got)
			}
			c.sameOrder(t, "q", sent)
		})
	}
}

func TestNodeCompatRetriesThroughTheDefaultExchangeAreMissed(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	cfg.Asks = true
	c.declare(t, "retry", amqp.Table{"x-message-ttl": int32(0), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"})
	w := c.worker(t, "q", 10)
	c.withStatistics(t, "q")
	r := run(t, cfg)
	r.untilInUse(t)
	c.publish(t, "amq.fanout", "", 0, 50)
	r.untilComplete(t, 50)

	c.publish(t, "", "retry", 50, 3)
	w.handled(t, 53)
	s := r.untilStatus(t, "tracing is offered", func(s source.Status) bool { return s.Following.Bypass != nil })
	if on := s.Following.Tracing.On; len(on) != 1 || !strings.Contains(on[0], " -n ") {
		t.Errorf("commands: %q", on)
	}

	c.traceOn(t)
	c.publish(t, "", "retry", 53, 2)
	s = r.untilStatus(t, "they are traced", func(s source.Status) bool { return s.Stored == 52 })
	if s.Following.Bypass != nil || !s.Unseen().Any() {
		t.Errorf("want no bypass, and still incomplete: %+v", s.Following)
	}
}

func TestNodeCompatHoldMakesWayForASingleActiveWorker(t *testing.T) {
	t.Parallel()
	for _, api := range []bool{true, false} {
		t.Run(fmt.Sprint("API ", api), func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			cfg := c.subscribed(t, amqp.Table{"x-queue-type": "quorum", "x-single-active-consumer": true})
			cfg.Adaptive = false
			cfg.Accept = countingRisks()
			if !api && c.freeRequeue() { // earlier releases need the statistics
				cfg.ManagementURL = ""
			}
			c.withStatistics(t, "q")
			sent := c.publish(t, "", "q", 0, 10)
			run(t, cfg).untilRead(t, 10)

			handled, _ := c.worker(t, "q", 1).handled(t, 10)
			sameMessages(t, "handled", handled, sent)
		})
	}
}

func TestNodeExplicitHoldLastsUntilAWorkerComes(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	cfg.HoldsAlone = true
	sent := c.publish(t, "amq.fanout", "", 0, 20)
	r := run(t, cfg)
	r.untilStatus(t, "it holds", func(s source.Status) bool { return s.Held == 20 && s.Following == nil })

	w := c.worker(t, "q", 5)
	w.handled(t, 20)
	sent = append(sent, c.publish(t, "amq.fanout", "", 20, 20)...)
	w.handled(t, 40)
	w.leave()
	sent = append(sent, c.publish(t, "", "q", 40, 5)...)
	r.untilStatus(t, "it holds again", func(s source.Status) bool { return s.Held == 5 && s.Following == nil && s.Left == 40 })
	sameMessages(t, "shown", r.bodies(), sent)
}

func TestNodeHistoryWithFingerprintsOfWholeTimestamps(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	dir := filepath.Join(t.TempDir(), "history")
	for range 2 {
		must(t, c.Publish("", "q", false, false, amqp.Publishing{Timestamp: time.Unix(1_700_000_000_000, 0)}))
	}
	c.ready(t, "q", 2)

	stored := openHistory(t, dir, history.Config{})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	earlier, err := New(Config{
		URL: cfg.URL, Queue: "q", Snapshot: true, OnPass: func(source.Pass) { stop() },
		History: stored, Archive: archive.New(archive.Config{Shelf: stored}),
	})
	must(t, err)
	earlier.delivered.print.shortTimestamp = false
	must(t, earlier.Run(ctx))
	must(t, stored.Close())

	cfg.History = openHistory(t, dir, history.Config{})
	if s := run(t, cfg).untilComplete(t, 0); s.Known != 2 || s.Left != 0 {
		t.Errorf("want both recognized: %+v", s)
	}
}

func TestNodeCompatRedeclaredQueueIsRead(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	c.publish(t, "amq.fanout", "", 0, 20)
	r := run(t, cfg)
	r.untilComplete(t, 20)

	_, err := c.QueueDelete("q", false, false, false)
	must(t, err)
	r.untilKind(t, KindNotFound)
	r.untilBindings(t, 0)
	c.subscribed(t, nil)
	c.publish(t, "amq.fanout", "", 20, 5)
	r.untilBindings(t, 1)
	if s := r.untilComplete(t, 25); s.Left != 20 {
		t.Errorf("%d have left, want 20", s.Left)
	}
}

func TestNodeCopyOfDeadLettersBecomesComplete(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.subscribed(t, nil)
	c.declare(t, "work", amqp.Table{"x-message-ttl": int32(0), "x-dead-letter-exchange": "amq.fanout"})
	r, _ := checked(t, c.queueCopy("q"), "")
	c.publish(t, "", "work", 0, 20)
	r.untilComplete(t, 20)
}
