package broker

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// named is the page of the queue "logs".
func named(clicked Config) Config {
	return Config{URL: clicked.URL, ManagementURL: clicked.ManagementURL, Queue: "logs", Adaptive: true, Asks: true}
}

func (r *running) untilMissing(t *testing.T) source.Status {
	t.Helper()
	return r.untilStatus(t, "it is missing", func(s source.Status) bool { return s.Missing })
}

func TestAQueueWhoseNodeIsDownIsNotMissing(t *testing.T) {
	for reason, want := range map[string]bool{
		"NOT_FOUND - no queue 'q' in vhost '/'":                                               true,
		"NOT_FOUND - home node 'b' of durable queue 'q' in vhost '/' is down or inaccessible": false,
	} {
		e := &Error{Kind: KindNotFound, Err: &amqp.Error{Code: amqp.NotFound, Reason: reason, Server: true}}
		if e.saysMissing() != want {
			t.Errorf("%s: missing: %t", reason, !want)
		}
	}
}

func TestNodeCompatAMissingNameIsAskedForBetweenAttempts(t *testing.T) {
	t.Parallel()
	withAndWithoutAPI(t, func(t *testing.T, c *client, cfg Config) {
		logged := func() int { return strings.Count(c.node.Log(), "no queue 'logs' in vhost '"+c.vhost+"'") }
		ofEarlierRuns := logged()
		queue := run(t, named(cfg))
		cfg.Exchange = "events"
		exchange := run(t, cfg)

		for _, r := range []*running{queue, exchange} {
			announced := map[int]map[time.Time]bool{} // by the attempt that they follow
			s := r.untilStatus(t, "it asks twice between two attempts", func(s source.Status) bool {
				if announced[s.Attempts] == nil {
					announced[s.Attempts] = map[time.Time]bool{{}: true}
				}
				announced[s.Attempts][s.NextAttempt] = true
				return len(announced[s.Attempts]) > 3
			})
			if !s.Missing || s.State != source.Connecting || s.CopyOffer != nil {
				t.Fatalf("got %+v, want a source that waits", s)
			}
		}
		failedDeclares := logged() - ofEarlierRuns
		t.Attr("failed-declares", strconv.Itoa(failedDeclares))
		if cfg.ManagementURL != "" && failedDeclares > queue.Status().Attempts {
			t.Errorf("the broker has logged %d errors, want one for each attempt", failedDeclares)
		}

		c.exchange(t, "events", "fanout", nil, "logs")
		c.sendMandatory(t, "", "logs", nil)
		queue.untilStored(t, 1)
		exchange.untilStatus(t, "the exchange is found", func(s source.Status) bool { return !s.Missing })
		if offer := exchange.untilOffer(t); queue.Status().Missing || offer.Exchange != "events" {
			t.Errorf("got %+v and %+v, want the queue and an offer of the exchange", queue.Status(), offer)
		}
	})
}

func TestNodeOnlyAttemptsAskAfterFiveMinutes(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	r := run(t, Config{URL: c.url(), Queue: "logs"})
	r.untilMissing(t)
	r.status.mu.Lock()
	r.status.missingAt = r.status.missingAt.Add(-askMissingFor)
	r.status.mu.Unlock()

	const attempts = 4 // with time for a question between the last two
	r.untilStatus(t, "it has tried again", func(s source.Status) bool { return s.Attempts >= attempts })
	must(t, r.stop(t))
	if failed := strings.Count(c.node.Log(), "no queue 'logs' in vhost '"+c.vhost+"'"); failed > r.Status().Attempts {
		t.Errorf("the broker has logged %d errors, want one for each of %d attempts", failed, r.Status().Attempts)
	}
}

func TestNodeCompatAnExchangeWithTheQueuesNameIsOnlyOffered(t *testing.T) {
	t.Parallel()
	withAndWithoutAPI(t, func(t *testing.T, c *client, cfg Config) {
		r := run(t, accepting(named(cfg), source.RiskMandatory))
		if s := r.untilMissing(t); s.CopyOffer != nil {
			t.Fatalf("got %+v without an exchange", s.CopyOffer)
		}

		must(t, c.ExchangeDeclare("logs", "direct", false, false, false, false, nil))
		offer := r.untilOffer(t)
		if !offer.ByKey || offer.Exchange != "logs" || !slices.Contains(offer.Accepts(), source.RiskMandatory) {
			t.Errorf("got %+v, want a field of keys, and consent of its own", offer)
		}
		c.subscribe(t, "error")
		if cfg.ManagementURL != "" {
			r.untilStatus(t, "the key is offered", func(s source.Status) bool { return slices.Equal(s.CopyOffer.Keys, []string{"error"}) })
		}
		sameMessages(t, "bound", c.boundTo(t), []string{"error"})

		must(t, c.ExchangeDelete("logs", false, false))
		r.untilStatus(t, "the offer has gone", func(s source.Status) bool { return s.Missing && s.CopyOffer == nil })
		must(t, c.ExchangeDeclare("logs", "fanout", false, false, false, false, nil))
		if offer := r.untilOffer(t); offer.ByKey {
			t.Errorf("got %+v, want the step of the new exchange", offer)
		}

		c.declare(t, "logs", nil)
		if s := r.untilComplete(t, 0); s.Missing || s.CopyOffer != nil {
			t.Errorf("got %+v, want the queue", s)
		}
	})
}
