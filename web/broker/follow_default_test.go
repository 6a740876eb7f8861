package broker

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/history"
)

func TestNodeCompatDefaultStoresOnceWhileWorkersComeAndGo(t *testing.T) {
	t.Parallel()
	for _, storage := range []string{"memory", "history"} {
		t.Run(storage, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			cfg := c.subscribed(t, nil)
			if storage == "history" {
				cfg.History = openHistory(t, filepath.Join(t.TempDir(), "history"), history.Config{})
			}
			sent := c.publish(t, "amq.fanout", "", 0, 20)
			r := run(t, cfg)
			r.untilComplete(t, 20)

			stalled := c.stalledWorker(t, "q", 5)
			r.untilInUse(t)
			sent = append(sent, c.publish(t, "amq.fanout", "", 20, 30)...)
			stalled.leave()
			sent = append(sent, c.publish(t, "amq.fanout", "", 50, 10)...)
			c.ready(t, "q", 60)

			second := c.worker(t, "q", 5)
			sent = append(sent, c.publish(t, "amq.fanout", "", 60, 3000)...)
			handled, marked := second.handled(t, len(sent))
			s := r.untilComplete(t, 3060)
			must(t, r.stop(t))

			sameMessages(t, "handled", handled, sent)
			sameMessages(t, "marked", marked, sent[:20])
			sameMessages(t, "shown", r.bodies(), sent)
			if s.Reconnects != 0 || s.GivenBack != 20 {
				t.Errorf("want no reconnect, and one pass over 20: %+v", s)
			}
		})
	}
}

func TestNodeDefaultCountsIdenticalMessages(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	twins := func(exchange string, n int) {
		for range n {
			c.publish(t, exchange, "q", 0, 1)
		}
	}
	twins("amq.fanout", 10)
	r := run(t, cfg)
	r.untilComplete(t, 10)
	twins("amq.fanout", 15)
	r.untilComplete(t, 25)
	twins("", 3)
	r.untilComplete(t, 28)

	_, err := c.QueuePurge("q", false)
	must(t, err)
	r.untilStatus(t, "the purge shows", func(s source.Status) bool { return s.Change.Removed == 28 })
	twins("", 2)
	if s := r.untilComplete(t, 30); s.Left != 28 {
		t.Errorf("%d have left, want 28", s.Left)
	}
}

func TestNodeCompatQuorumQueueIsCopiedWithoutAQuestion(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	cfg.Asks = true
	sent := c.publish(t, "amq.fanout", "", 0, 20)
	w := c.stalledWorker(t, "q", 1)
	c.ready(t, "q", 19)
	r := run(t, cfg)
	r.untilInUse(t)

	sent = append(sent, c.publish(t, "amq.fanout", "", 20, 5)...)
	s := r.untilStatus(t, "the arrivals are shown", func(s source.Status) bool {
		return s.Stored == 5 && s.Unread == 19 && !s.Following.JustArrived
	})
	if s.Scan.Asking == c.freeRequeue() || s.GivenBack != 0 {
		t.Errorf("want none read, and the question where a read counts: %+v", s)
	}
	if s.Scan.Asking {
		must(t, r.Peek(source.AcceptCount))
	} else {
		must(t, r.Peek(source.ReadBacklog))
	}
	r.untilRead(t, 24)

	w.resume()
	handled, _ := w.handled(t, 25)
	sameMessages(t, "handled", handled, sent)
	sameMessages(t, "shown", r.bodies(), sent[1:])
}

func TestNodeDefaultAsksBeforeItCopiesBesideAnAlternateExchange(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	w := c.newWorld(t, "q", wiring{Exchange: "direct", Queue: "classic", Alternate: true, Prefetch: 1})
	r := run(t, followingWithConsent(Config{URL: c.url(), Queue: "q", ManagementURL: c.node.ManagementURL()}))
	until(t, "it samples", r.samples)
	if question := r.Status().Following.CopyQuestion; !strings.Contains(question, "alternate exchange") {
		t.Errorf("question: %q", question)
	}

	must(t, r.Peek(source.AcceptCopy))
	r.untilBindings(t, 1)
	until(t, "the sample has ended", func() bool { return r.follower.view().Doing == reading.Wait })
	w.send(t, 2)
	r.untilStored(t, 16)
	if x := w.end(t); len(x.Redelivered) != 0 || len(x.Diverted) != 4 {
		t.Errorf("want no redelivery and 4 diverted messages: %+v", x)
	}
}

func TestNodeCopySamplesTheDefaultExchangeOnRequest(t *testing.T) {
	t.Parallel()
	for _, mode := range []source.Mode{source.Peek, source.Copy} {
		t.Run(string(mode), func(t *testing.T) {
			c := newClient(t)
			cfg := c.subscribed(t, nil)
			cfg.Mode = mode
			cfg.Adaptive = mode == source.Peek
			c.stalledWorker(t, "q", 1)
			r := run(t, cfg)
			until(t, "it copies", r.copies)
			sent := slices.Concat(c.publish(t, "amq.fanout", "", 0, 1), c.publish(t, "", "q", 1, 1), c.publish(t, "amq.fanout", "", 2, 5))

			must(t, r.Peek(source.TakeSample))
			r.untilRead(t, 7)
			c.ready(t, "q", 6)
			must(t, r.stop(t))
			sameMessages(t, "shown", r.bodies(), sent)
		})
	}
}

func TestNodeDefaultCopiesWhatIsExclusive(t *testing.T) {
	t.Parallel()
	for _, exclusive := range []string{"queue", "consumer"} {
		t.Run(exclusive, func(t *testing.T) {
			c := newClient(t)
			_, err := c.QueueDeclare("q", exclusive != "queue", false, exclusive == "queue", false, nil)
			must(t, err)
			must(t, c.QueueBind("q", "", "amq.fanout", false, nil))
			must(t, c.Qos(1, 0, false))
			_, err = c.Consume("q", "", false, exclusive == "consumer", false, false, nil)
			must(t, err)
			c.publish(t, "amq.fanout", "", 0, 3)
			c.managed(t, "q")

			r := run(t, Config{URL: c.url(), Queue: "q", Adaptive: true, ManagementURL: c.node.ManagementURL()})
			until(t, "it copies beside an exclusive "+exclusive, r.copies)
			sent := c.publish(t, "amq.fanout", "", 3, 5)
			r.untilStored(t, 5)
			sameMessages(t, "shown", r.bodies(), sent)
		})
	}
}

func TestNodeCompatSamplesRepeatOnlyWhereThatIsFree(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	for queue, repeats := range map[string]bool{"classic": true, "quorum": c.freeRequeue()} {
		c.declare(t, queue, amqp.Table{"x-queue-type": queue})
		w := c.stalledWorker(t, queue, 1)
		c.publish(t, "", queue, 0, 30)
		r := run(t, followingWithConsent(Config{
			URL: c.url(), Queue: queue, Window: 10, Hold: time.Millisecond, Pause: time.Millisecond,
			Accept: []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit},
		}))
		s := r.untilStatus(t, "a sample", func(s source.Status) bool { return s.Sampling != nil && !s.Sampling.Last.IsZero() })
		if s.Sampling.Repeats != repeats || !strings.Contains(strings.Join(s.Notes, " "), "marked redelivered") {
			t.Errorf("%s: %+v with notes %q, want repeats %v", queue, s.Sampling, s.Notes, repeats)
		}
		if !repeats {
			must(t, r.Peek(source.TakeSample))
		}
		r.untilStatus(t, "another sample", func(next source.Status) bool { return next.Sampling.Last.After(s.Sampling.Last) })
		must(t, r.stop(t))

		c.ready(t, queue, 29)
		first, _, err := c.Get(queue, true)
		must(t, err)
		if count, _ := first.Headers["x-delivery-count"].(int64); (repeats && count != 0) || (!repeats && count != 2) {
			t.Errorf("%s: the delivery count is %d after two samples", queue, count)
		}
		w.resume()
		w.handled(t, 29)
	}
}

func TestNodeShortLivedMessagesAreNotSampledAgain(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "ttl", amqp.Table{"x-message-ttl": int32(1900)})
	c.declare(t, "expiration", nil)
	for queue, expiration := range map[string]string{"ttl": "", "expiration": "1900"} {
		c.worker(t, queue, 1)
		r := run(t, followingWithConsent(Config{URL: c.url(), Queue: queue}))
		s := r.untilStatus(t, "a sample", func(s source.Status) bool {
			must(t, c.Publish("", queue, false, false, amqp.Publishing{Expiration: expiration}))
			return s.Sampling != nil && !s.Sampling.Last.IsZero()
		})
		if s.Sampling.Repeats || !s.Scan.SampleOffered {
			t.Errorf("%s: %+v, %+v; want the next sample on request only", queue, s.Sampling, s.Scan)
		}
	}
}

func TestNodePreflightSaysHowABusyQueueIsRead(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, nil)
	c.worker(t, "q", 1)
	for _, management := range c.managements() {
		cfg.ManagementURL = management
		got, err := Preflight(t.Context(), cfg)
		if err != nil || got.Consumers != 1 || got.Copies != (management != "") || got.Verdict != source.Proceed {
			t.Errorf("management %q: %+v, %v", management, got, err)
		}
	}

	cfg.Adaptive = false
	r, _ := checked(t, cfg, "warn shared-queue")
	r.untilStatus(t, "an explicit peek holds arrivals", func(s source.Status) bool {
		c.publish(t, "", "q", 0, 1)
		return s.Held >= 5
	})
}
