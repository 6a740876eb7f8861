package broker

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

func TestDecide(t *testing.T) {
	peek := func(q preflight.Queue) preflight.Facts {
		return preflight.Facts{Mode: source.Peek, Name: "q", Queue: q}
	}
	quorum := func(limit int64) preflight.Queue {
		return preflight.Queue{Type: "quorum", DeliveryLimit: limit, AutoDelete: no, Delays: no, Federated: no}
	}
	copies := func(kind string, alternate answer, key string, bound ...string) preflight.Facts {
		return preflight.Facts{
			Mode: source.Copy, Name: "x", Bindings: []string{key},
			Exchange: preflight.Exchange{
				Type: kind, Alternate: alternate, Keys: bound, CopyDeadLetters: no, AutoDelete: no, AtLeastOnce: preflight.Involvement{Answer: no},
			},
		}
	}
	counted := []source.Risk{source.RiskRedeliveryCount}
	autoDelete := preflight.Queue{Type: "classic", DeliveryLimit: preflight.NoLimit, AutoDelete: yes, Delays: no, Federated: no}
	free := quorum(preflight.UnknownLimit)
	free.FreeRequeue, free.DelayedRetry = true, yes
	for _, tc := range []struct {
		name     string
		facts    preflight.Facts
		accepted []source.Risk
		want     string
	}{
		{"classic", peek(preflight.Queue{Type: "classic", DeliveryLimit: preflight.NoLimit, AutoDelete: no, Delays: no, Federated: no}), nil, ""},
		{"nothing known", peek(preflight.Queue{DeliveryLimit: preflight.UnknownLimit}), nil, "proceed delay-queue?, proceed federated?"},
		{"nothing known, beside a consumer", preflight.Facts{Mode: source.Peek, Queue: preflight.Queue{DeliveryLimit: preflight.UnknownLimit}, Consumers: 1},
			nil, "proceed delay-queue?, proceed federated?"},
		{"auto-delete", peek(autoDelete), nil, ""},
		{"auto-delete, beside a consumer", preflight.Facts{Mode: source.Peek, Queue: autoDelete, Consumers: 1}, nil, "warn auto-delete"},
		{"auto-delete, drained", preflight.Facts{Mode: source.Drain, Queue: autoDelete}, nil, "refuse auto-delete"},
		{"auto-delete, accepted", preflight.Facts{Mode: source.Drain, Queue: autoDelete}, []source.Risk{source.RiskAutoDelete}, "warn auto-delete"},
		{"auto-delete, in use", preflight.Facts{Mode: source.Drain, Queue: autoDelete, Consumers: 1}, nil, "warn auto-delete"},
		{"auto-delete, users unknown", preflight.Facts{Mode: source.Drain, Queue: autoDelete, Consumers: -1}, nil,
			"refuse auto-delete"},
		{"quorum", peek(quorum(20)), nil, "refuse redelivery-count"},
		{"quorum, no limit", peek(quorum(preflight.NoLimit)), nil, "warn redelivery-count"},
		{"quorum, accepted", peek(quorum(20)), counted, "warn redelivery-count"},
		{"quorum, limit unknown", peek(quorum(preflight.UnknownLimit)), counted, "warn redelivery-count, refuse unknown-limit?"},
		{"quorum, limit 9", peek(quorum(9)), counted, "warn redelivery-count, refuse low-limit"},
		{"quorum, drain", preflight.Facts{Mode: source.Drain, Queue: quorum(2)}, nil, ""},
		{"4.3 with delayed retry", peek(free), nil, "warn delayed-retry"},
		{"federated", peek(preflight.Queue{DeliveryLimit: preflight.NoLimit, AutoDelete: no, Delays: no, Federated: yes}), nil, "warn federated"},
		{"exchange unknown", preflight.Facts{Mode: source.Copy, Bindings: []string{"#"}}, nil,
			"warn exchange-type?, refuse alternate-exchange?, warn at-least-once?, warn auto-delete?, warn copy-dead-letters?, refuse mandatory?"},
		{"firehose", preflight.Facts{Mode: source.Copy, Name: traceExchange, Bindings: []string{"#"}}, nil,
			"warn exchange-type?, warn auto-delete?, warn copy-dead-letters?"},
		{"topic", copies("topic", no, "#", "a"), nil, "refuse mandatory?"},
		{"topic, accepted", copies("topic", no, "#", "a"), widening(), "warn mandatory?"},
		{"topic, key in use", copies("topic", no, "a", "a"), nil, ""},
		{"alternate", copies("topic", yes, "#", "a"), nil, "refuse alternate-exchange"},
		{"alternate, key in use", copies("topic", yes, "a", "a"), nil, "warn alternate-exchange"},
		{"alternate, bound fanout", copies("fanout", yes, "#", ""), nil, "warn alternate-exchange"},
		{"alternate, unbound fanout", copies("fanout", yes, "#"), nil, "refuse alternate-exchange"},
		{"alternate, headers", copies("headers", yes, "", ""), nil, "refuse alternate-exchange"},
		{"wildcard on direct", copies("direct", yes, "#", "a"), nil, "warn no-match"},
		{"hash", copies("x-consistent-hash", no, "1", "1"), nil, "refuse exchange-type, refuse mandatory?"},
		{"plugin", copies("x-new", no, "#"), nil, "warn exchange-type?, refuse mandatory?"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got := preflight.Decide(&tc.facts, tc.accepted, Remedies{}.forRisk)
			refused := strings.Contains(tc.want, "refuse")
			if outline(got) != tc.want || (got.Verdict == source.Refuse) != refused || (got.Refusal != "") != refused ||
				got.Harmless() == (refused || strings.Contains(tc.want, "warn")) {
				t.Errorf("got %q, want %q: %+v", outline(got), tc.want, got)
			}
		})
	}
}

func TestDecide_OneRefusalNamesEverythingNeeded(t *testing.T) {
	f := preflight.Facts{
		Mode: source.Peek, Name: "q", StoppedBefore: true,
		Queue: preflight.Queue{Type: "quorum", DeliveryLimit: preflight.UnknownLimit, AutoDelete: no},
	}
	got := preflight.Decide(&f, nil, Remedies{Counted: "allow counting", Limit: "name the API", Accept: "accept RISK"}.forRisk).Refusal
	if !strings.HasPrefix(got, `Queue "q" is a quorum queue.`) ||
		!strings.HasSuffix(got, "To continue, allow counting, and name the API, and accept undeliverable.") {
		t.Error(got)
	}
}

func TestRabbitMQ43_PeekNeedsNoFlagAndNacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{product: "RabbitMQ", version: "4.3.0", waiting: 2}
		s.consume = deliverOnce(true, encode.Table(func(e *encode.Encoder) { e.Int64(stamps.DeliveryCount, 19) }))
		nacks := make(chan uint16, 100)
		s.settled = func(method uint16, _ uint64) { nacks <- method }
		c, stop := s.start(t, Config{Hold: time.Minute})
		time.Sleep(100 * time.Second) // into the second peek cycle
		synctest.Wait()
		if st := c.Status(); st.State != source.Consuming || st.Error != "" || st.Held != 2 || st.GivenBack != 2 {
			t.Errorf("%+v", st)
		}
		stop()
		// Closing with unacked messages would count, so each cycle must end with basic.nack.
		if len(nacks) != 2 || <-nacks != 120 || <-nacks != 120 {
			t.Errorf("%d more settlements", len(nacks))
		}
	})
}

func TestRabbitMQ43_ConsumerTimeoutIsNotADeletedQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{product: "RabbitMQ", version: "4.3.5", waiting: 1}
		var timeOut func()
		s.consume = func(c *scriptConn, tag string, _ uint16, _ []byte) {
			c.deliver(tag, timeOut != nil, nil)
			timeOut = func() { c.method(c.channel, 60, 30, append(append([]byte{0x0B}, consumerTag...), 1)) }
		}
		c, stop := s.start(t, Config{Window: 1})
		defer stop()
		until(t, "it holds the message", func() bool { return c.Status().Held == 1 })
		time.Sleep(time.Until(c.Status().HeldSince.Add(4*time.Minute - channels.RegistrationTime)))
		synctest.Wait()
		timeOut()
		time.Sleep(channels.RegistrationTime) // it asks on a new channel whether the queue exists
		synctest.Wait()
		if st := c.Status(); st.Kind != KindTimeout || strings.Contains(st.Error, "deleted") {
			t.Errorf("%s: %s", st.Kind, st.Error)
		}
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if st := c.Status(); st.GiveBackAt.Sub(st.HeldSince) != 2*time.Minute || st.Stored != 1 {
			t.Errorf("holds for %s, %d stored", st.GiveBackAt.Sub(st.HeldSince), st.Stored)
		}
	})
}

func TestReadOnlyUser_ReadsWithoutPassiveDeclare(t *testing.T) {
	for _, tc := range []struct {
		version string
		cfg     Config
		want    string
	}{
		{"4.2.6", Config{Window: 1}, "proceed delay-queue?, proceed federated?"},
		{"4.3.0", Config{Mode: source.Drain}, "warn auto-delete?, proceed federated?"},
		{"4.3.0", Config{Mode: source.Copy, Exchange: "x", Accept: widening()},
			"warn exchange-type?, warn alternate-exchange?, warn at-least-once?, warn auto-delete?, warn mandatory?"},
	} {
		t.Run(tc.version+" "+string(tc.cfg.Mode), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &script{product: "RabbitMQ", version: tc.version, readOnly: true, queueType: "classic"}
				s.consume = deliverOnce(false, nil)
				c, stop := s.start(t, tc.cfg)
				defer stop()
				time.Sleep(2 * observeEvery)
				synctest.Wait()
				st := c.Status()
				if st.Stored != 1 || st.Error != "" || s.dialled.Load() != 1 || outline(st.Preflight) != tc.want {
					t.Errorf("%s: %+v", outline(st.Preflight), st)
				}
			})
		})
	}
}

func TestDeliveryCount_IsBelievedOnlyOnARedelivery(t *testing.T) {
	for _, redelivered := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := &script{product: "other", version: "1", waiting: 1}
			s.consume = deliverOnce(redelivered, encode.Table(func(e *encode.Encoder) { e.Int64(stamps.DeliveryCount, 19) }))
			c, stop := s.start(t, Config{})
			defer stop()
			time.Sleep(time.Second)
			synctest.Wait()
			if st := c.Status(); (st.State == source.Stopped) != redelivered || (st.DeliveryCount == 19) != redelivered {
				t.Errorf("redelivered %t: %s, count %d", redelivered, st.State, st.DeliveryCount)
			}
		})
	}
}
