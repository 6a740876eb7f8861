//go:build unix

package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The consumers without a framework, each named after what it does with a failure. The name is also its queue's.
const (
	rejecter    = "rejecter"
	waiter      = "waiter"      // retries through a TTL queue, and then parks
	republisher = "republisher" // retries by its delivery's exchange and key, and then rejects
	parker      = "parker"

	messagesPerService = 6
)

// plainService fails until it is repaired, and then copies what it handles to the queue NAME.done.
type plainService struct {
	name      string
	repaired  atomic.Bool
	published map[string]amqp.Table // by body
}

func (s *plainService) handle(ch *amqp.Channel, d amqp.Delivery) {
	forward := func(exchange, key string, added amqp.Table) {
		maps.Copy(d.Headers, added)
		_ = ch.Publish(exchange, key, false, false, amqp.Publishing{Headers: d.Headers, Body: d.Body}) // the counts show a loss
		_ = d.Ack(false)
	}

	retries, _ := d.Headers["x-retry-count"].(int32)
	switch {
	case s.repaired.Load():
		forward("", s.name+".done", nil)
	case s.name == waiter && retries == 0:
		forward("", "wait", amqp.Table{"x-retry-count": retries + 1})
	case s.name == waiter:
		forward("", "dlq", amqp.Table{"x-error": "late"})
	case s.name == republisher && retries < 2:
		forward(d.Exchange, d.RoutingKey, amqp.Table{"x-retry-count": retries + 1})
	case s.name == parker:
		forward("", "dlq", amqp.Table{"x-error": "late", "x-original-queue": s.name})
	default:
		_ = d.Reject(false)
	}
}

func startPlainService(a *actingOn, name string, random *rand.Rand) *plainService {
	key := name + ".placed"
	args := amqp.Table{"x-dead-letter-exchange": "dlx"}
	if random.IntN(2) == 0 {
		args["x-dead-letter-routing-key"] = "dead"
	}
	a.queue(name, args)
	a.queue(name+".done", nil)
	a.exchange("shop", "topic", name, name+".*")
	a.exchange("dlx", "direct", "dlq", key, "dlq", "dead")

	s := &plainService{name: name, published: map[string]amqp.Table{}}
	a.work(name, messagesPerService, s.handle)

	misleading := []amqp.Table{{"failure_reason": "card_declined"}, {"reason": "signup"}, {"error_code": int16(51)}}
	body := `{"id":%d}`
	if name == rejecter || name == republisher {
		misleading = append(misleading, amqp.Table{"x-last-error": "old", "x-original-queue": "q"},
			amqp.Table{"original-routing-key": "other", "failed-at": "2100-01-01T00:00:00Z"})
		body = []string{body, `{"error":"old","original_message":{"id":%d}}`}[random.IntN(2)]
	}

	for i := range messagesPerService {
		m := amqp.Publishing{Headers: amqp.Table{"x-retry-count": int32(0), "raw": []byte{0, 0xff}}, Body: fmt.Appendf(nil, body, i)}
		for _, headers := range misleading {
			if random.IntN(2) == 0 {
				maps.Copy(m.Headers, headers)
			}
		}
		s.published[string(m.Body)] = m.Headers
		noError(a.t, a.ch.Publish("shop", key, false, false, m))
	}
	return s
}

func (s *plainService) expectEachOnce(a *actingOn) {
	for _, d := range a.take(s.name+".done", messagesPerService, false) {
		want, ok := s.published[string(d.Body)]
		if !ok {
			a.t.Fatalf("%s has handled %s twice, or it was never published", s.name, d.Body)
		}
		delete(s.published, string(d.Body))

		maps.Copy(want, amqp.Table{"x-headerglass-redrives": int32(2), "x-headerglass-target": s.name})
		maps.Copy(want, map[string]amqp.Table{waiter: {"x-error": "late"}, parker: {"x-error": "late", "x-original-queue": parker}}[s.name])
		if !reflect.DeepEqual(d.Headers, want) {
			a.t.Errorf("%s got %v, want %v", s.name, d.Headers, want)
		}
	}
}

func TestNodeCompatPlainConsumersSurviveTwoRedrives(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- it must repeat
			a := startActing(t, sharedNode.Node(t))
			a.queue("dlq", nil)
			a.queue("wait", amqp.Table{"x-message-ttl": 1, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": waiter})

			var services []*plainService
			for _, name := range []string{rejecter, waiter, republisher, parker} {
				services = append(services, startPlainService(a, name, random))
			}
			allFailed := map[string]int{"dlq": len(services) * messagesPerService}
			a.expectOnly(allFailed)

			flags, route := "--queue|dlq|--all|--set|x-retry-count=0", "an exchange of its own"
			switch seed % 3 {
			case 0:
				route = "the original exchange"
			case 1:
				a.exchange("shop", "topic", "q", "#")
			case 2:
				flags += "|--management|off"
			}

			a.act(exitOK, "redrive", flags, route, "--unset failure_reason")
			a.expectOnly(allFailed)

			for _, s := range services {
				s.repaired.Store(true)
			}
			a.act(exitOK, "redrive", flags, route)
			for _, s := range services {
				s.expectEachOnce(a)
			}
			a.expectOnly(map[string]int{})
		})
	}
}
