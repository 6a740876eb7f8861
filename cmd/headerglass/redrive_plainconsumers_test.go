//go:build unix

package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The consumers without a framework, each named after what it does with a failure. The name is also its queue's.
const (
	rejecter    = "rejecter"
	waiter      = "waiter"      // retries through a TTL queue, and then parks
	republisher = "republisher" // retries by its delivery's exchange and key, and then rejects
	parker      = "parker"      // once repaired, it passes its headers on to shipper
	shipper     = "shipper"     // parks its own message with those headers
	latecomer   = "latecomer"   // rejects what arrives during an action

	// Those that park a message record another error after a redrive.
	errorAtFirst = "late"
	errorLater   = "out of stock"

	messagesPerService = 6
	// alternatingMessages is more than one batch of confirms, with another exchange for each message.
	alternatingMessages = 110
)

// plainService fails until it is repaired, and then copies what it handles to the queue NAME.done.
type plainService struct {
	name      string
	parksIn   string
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
	failure := errorAtFirst
	if d.Headers["x-headerglass-target"] == s.name {
		failure = errorLater
	}

	switch {
	case s.repaired.Load() && s.name == parker:
		_ = ch.Publish("", shipper, false, false, amqp.Publishing{Headers: d.Headers, Body: append([]byte("parcel "), d.Body...)})
		fallthrough
	case s.repaired.Load():
		forward("", s.name+".done", nil)
	case s.name == waiter && retries == 0:
		forward("", "wait", amqp.Table{"x-retry-count": retries + 1})
	case s.name == waiter:
		forward("", "dlq", amqp.Table{"x-error": failure})
	case s.name == republisher && retries < 2:
		forward(d.Exchange, d.RoutingKey, amqp.Table{"x-retry-count": retries + 1})
	case s.name == parker:
		forward("", "dlq", amqp.Table{"x-error": failure, "x-original-queue": s.name})
	case s.name == shipper:
		forward("", s.parksIn, amqp.Table{"x-error": "no address: " + failure})
	default:
		_ = d.Reject(false)
	}
}

func parkingQueues() []string { return []string{"dlq", "parking-lot", "shipper.error"} }

func startPlainService(a *actingOn, name string, seed uint64, random *rand.Rand) *plainService {
	key := name + ".placed"
	args := amqp.Table{"x-dead-letter-exchange": "dlx"}
	if random.IntN(2) == 0 {
		args["x-dead-letter-routing-key"] = "dead"
	}
	a.queue(name, args)
	a.queue(name+".done", nil)
	a.exchange("shop", "topic", name, name+".*")
	a.exchange("dlx", "direct", "dlq", key, "dlq", name, "dlq", "dead")

	s := &plainService{name: name, published: map[string]amqp.Table{}}
	s.parksIn = parkingQueues()[seed%3]
	a.work(name, messagesPerService, s.handle)
	return s
}

// publish alternates between two keys, which take different routes back.
func (s *plainService) publish(a *actingOn, count int, random *rand.Rand) {
	misleading := []amqp.Table{{"failure_reason": "card_declined"}, {"reason": "signup"}, {"error_code": int16(51)}}
	body := `{"id":"%s %d"}`
	if s.name == rejecter || s.name == republisher {
		misleading = append(misleading, amqp.Table{"x-last-error": "old", "x-original-queue": "q"},
			amqp.Table{"original-routing-key": "other", "failed-at": "2100-01-01T00:00:00Z"})
		body = []string{body, `{"error":"old","original_message":{"id":"%s %d"}}`}[random.IntN(2)]
	}

	for i := range count {
		m := amqp.Publishing{Headers: amqp.Table{"x-retry-count": int32(0), "raw": []byte{0, 0xff}}, Body: fmt.Appendf(nil, body, s.name, i)}
		for _, headers := range misleading {
			if random.IntN(2) == 0 {
				maps.Copy(m.Headers, headers)
			}
		}
		s.published[string(m.Body)] = m.Headers
		noError(a.t, a.ch.Publish([]string{"shop", ""}[i%2], []string{s.name + ".placed", s.name}[i%2], false, false, m))
	}
}

// bodiesIn returns the bodies of a classic queue in their order, and leaves the messages there.
func (a *actingOn) bodiesIn(queue string, count int) (bodies []string) {
	a.untilWaiting(a.t, queue, count)
	var last amqp.Delivery
	for range count {
		var err error
		last, _, err = a.ch.Get(queue, false)
		noError(a.t, err)
		bodies = append(bodies, string(last.Body))
	}

	noError(a.t, last.Nack(true, true))
	a.untilWaiting(a.t, queue, count)
	return bodies
}

// expectEachOnce requires the service's own messages, in the order that they had in the dead-letter queue.
func (s *plainService) expectEachOnce(a *actingOn, deadLetters []string) {
	order := slices.DeleteFunc(slices.Clone(deadLetters), func(body string) bool { return s.published[body] == nil })
	for i, d := range a.take(s.name+".done", len(s.published), false) {
		want, ok := s.published[string(d.Body)]
		if !ok {
			a.t.Fatalf("%s has handled %s twice, or it was never published", s.name, d.Body)
		}
		delete(s.published, string(d.Body))
		if string(d.Body) != order[i] {
			a.t.Fatalf("%s got %s as message %d, want %s", s.name, d.Body, i, order[i])
		}

		maps.Copy(want, amqp.Table{"x-headerglass-redrives": int32(2), "x-headerglass-source": "dlq", "x-headerglass-target": s.name})
		maps.Copy(want, map[string]amqp.Table{waiter: {"x-error": errorLater}, parker: {"x-error": errorLater, "x-original-queue": parker}}[s.name])
		if !reflect.DeepEqual(d.Headers, want) {
			a.t.Errorf("%s got %v, want %v", s.name, d.Headers, want)
		}
	}
}

// recoverParcels begins when shipper has parked messages whose headers say that they belong to parker.
func (s *plainService) recoverParcels(a *actingOn, flags string) {
	parked := map[string]int{s.parksIn: messagesPerService}
	a.expectOnly(parked)
	flags += "|--all|--queue|" + s.parksIn

	a.act(exitFailed, "redrive", flags, "a target must be given")
	a.expectOnly(parked)

	a.act(exitOK, "redrive", flags+"|--to|"+shipper)
	order := a.bodiesIn(s.parksIn, messagesPerService)

	s.repaired.Store(true)
	a.act(exitOK, "redrive", flags)
	if got := a.bodiesIn(shipper+".done", messagesPerService); !slices.Equal(got, order) {
		a.t.Errorf("shipper got %q, want %q", got, order)
	}
	a.expectOnly(map[string]int{shipper + ".done": messagesPerService})
}

// openExplorer returns when an explorer copies what the exchange shop sends to rejecter.
//
// Its page can ask. Any other may take samples once the statistics show messages that it has not copied, and a
// sample changes the order.
func (a *actingOn) openExplorer() (end func()) {
	_, end = startPicking(a.t, a.url, rejecter, "--management", a.management)
	eventual(a.t, "the explorer's queue is bound", func() bool {
		var bindings []struct{ Destination string }
		noError(a.t, a.node.API(http.MethodGet, "exchanges/"+a.vhost+"/shop/bindings/source", nil, &bindings))
		return slices.ContainsFunc(bindings, func(b struct{ Destination string }) bool { return isCopyName(b.Destination) })
	})
	return end
}

// openRereader returns while an explorer holds the dead letters. It requeues them after a second, and reads them again.
func (a *actingOn) openRereader(deadLetters int) (end func()) {
	site, end := startPicking(a.t, "--amqp", a.url, "--management", a.management, "--queue", "dlq", "--mode", "peek", "--hold", "1s")
	sourcesWhen(a.t, site, "it has read them", func(s checkedSource) bool { return s.Stored == deadLetters })
	return end
}

func TestNodeCompatPlainConsumersSurviveTwoRedrives(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- it must repeat
			a := startActing(t, sharedNode.Node(t))
			for _, queue := range parkingQueues() {
				a.queue(queue, nil)
			}
			a.queue("wait", amqp.Table{"x-message-ttl": 1, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": waiter})

			var services []*plainService
			failures := 0
			for _, name := range []string{rejecter, waiter, republisher, parker} {
				s := startPlainService(a, name, seed, random)
				count := messagesPerService
				if name == rejecter && seed%2 == 1 {
					count = alternatingMessages
				}
				s.publish(a, count, random)
				services = append(services, s)
				failures += count
			}
			second := startPlainService(a, shipper, seed, random)
			late := startPlainService(a, latecomer, seed, random)
			a.expectOnly(map[string]int{"dlq": failures})

			management, route := "--management|"+a.management, "an exchange of its own"
			switch seed % 4 {
			case 0:
				route = "the original exchange"
			case 1:
				a.exchange("shop", "topic", "q", "#")
			case 2:
				management = "--management|off"
			case 3:
				defer a.openExplorer()()
			}
			flags := management + "|--queue|dlq|--all|--set|x-retry-count=0"

			first := flags
			endRereader := func() {}
			if seed%4 == 0 {
				first = management + "|--dead-letters|--all|--set|x-retry-count=0"
				endRereader = a.openRereader(failures)
			}

			plan := a.act(exitOK, "redrive", first, route, "--unset failure_reason", fmt.Sprintf("%d messages redriven.", failures))
			endRereader()
			if strings.Contains(plan, "the original exchange") != (route == "the original exchange") {
				t.Errorf("the route is not %s:\n%s", route, plan)
			}
			a.expectOnly(map[string]int{"dlq": failures})
			deadLetters := a.bodiesIn("dlq", failures)

			for _, s := range services {
				s.repaired.Store(true)
			}
			code, said := a.afterThePlanOf("redrive", flags, func() {
				late.publish(a, messagesPerService, random)
				a.untilWaiting(t, "dlq", messagesPerService)
			})
			if code != exitOK || !strings.Contains(said, fmt.Sprintf("\n%d messages redriven.", failures)) {
				t.Fatalf("exit code %d:\n%s", code, said)
			}
			for _, s := range services {
				s.expectEachOnce(a, deadLetters)
			}

			if seed%4 == 1 {
				a.take("q", messagesPerService/2, false) // its share of the arrivals
			}
			late.repaired.Store(true)
			a.act(exitOK, "redrive", management+"|--queue|dlq|--q|$body NOT LIKE 'parcel%'", "\n6 messages redriven.")
			a.take(latecomer+".done", messagesPerService, false)
			second.recoverParcels(a, management)
		})
	}
}
