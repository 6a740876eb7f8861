package broker

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// clicked is the copy that a click on an exchange opens.
func (c *client) clicked(exchange string) Config {
	cfg := c.copyOf(exchange, c.node.ManagementURL())
	cfg.Asks = true
	cfg.KeepsRouting = true
	return cfg
}

// sendMandatory publishes a message whose body is its exchange and key, and reports whether it was returned.
func (c *client) sendMandatory(t *testing.T, exchange, key string, headers amqp.Table) (returned bool) {
	t.Helper()
	sender := c.another(t)
	returns := sender.NotifyReturn(make(chan amqp.Return, 1))
	confirm, err := sender.PublishWithDeferredConfirm(exchange, key, true, false, amqp.Publishing{Headers: headers, Body: []byte(exchange + " " + key)})
	must(t, err)
	if !confirm.Wait() {
		t.Fatalf("%s %s was nacked", exchange, key)
	}
	return len(returns) > 0
}

func (r *running) untilLeftOut(t *testing.T, words string) source.LeftOut {
	t.Helper()
	return *r.untilStatus(t, "the copy leaves out "+words, func(s source.Status) bool {
		return s.State != source.Connecting && s.NotCopied() != nil && strings.Contains(s.NotCopied().Text, words)
	}).NotCopied()
}

func (r *running) untilBodies(t *testing.T, want ...string) {
	t.Helper()
	r.untilStored(t, uint64(len(want)))
	sameMessages(t, "stored", r.bodies(), want)
}

func TestNodeCompatARoutedCopyChangesNoRouting(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "billing", "order.*")
	c.exchange(t, "picky", "direct", nil, "stock", "stock.low")
	c.exchange(t, "any", "fanout", nil, "audit", "")
	must(t, c.ExchangeBind("picky", "stock.#", "events", false, nil))
	must(t, c.ExchangeBind("any", "user.#", "events", false, nil))
	temporary, err := c.QueueDeclare("", false, true, true, false, nil)
	must(t, err)
	must(t, c.QueueBind(temporary.Name, "tick", "events", false, nil))

	r := run(t, c.clicked("events"))
	left := r.untilLeftOut(t, "match no binding")
	if s := r.Status(); s.CopyOffer == nil || !s.Unseen().Missed || s.Copying.Bindings != 3 {
		t.Errorf("got %+v and %+v, want an offer, incomplete coverage and 3 bindings", left, s.Copying)
	}

	for _, key := range []string{"nothing", "stock.high", "tick", "order.new", "stock.low", "user.a.b"} {
		if returned := c.sendMandatory(t, "events", key, nil); returned != slices.Contains([]string{"nothing", "stock.high"}, key) {
			t.Errorf("%s: returned: %t", key, returned)
		}
	}
	c.sendMandatory(t, "any", "direct", nil)
	routed := []string{"events order.new", "events stock.low", "events user.a.b"}
	r.untilBodies(t, routed...)

	r.doubleClick(t, r.untilOffer(t))
	s := r.untilStatus(t, "nothing is left out", func(s source.Status) bool { return s.NotCopied() == nil && s.Copying.Bindings == 1 })
	if !s.Unseen().Missed || s.StillMisses() {
		t.Errorf("got %+v, want only the earlier time to be incomplete", s.Copying)
	}
	c.sendMandatory(t, "events", "nothing", nil)
	r.untilBodies(t, append(routed, "events nothing")...)
}

func TestNodeCompatARoutedCopyAsksBesideAnAlternateExchange(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "rest", "fanout", nil, "unrouted", "")
	c.exchange(t, "events", "topic", amqp.Table{"alternate-exchange": "rest"}, "billing", "order.*")
	cfg := c.clicked("events")
	cfg.KeepsRouting = false // as with --exchange, which would take "#" if that passed

	r := run(t, cfg)
	if left := r.untilLeftOut(t, "alternate exchange"); !left.Asks || r.Status().Copying.Bindings != 0 || r.Status().State != source.AwaitingConsent {
		t.Fatalf("got %+v and %+v, want a question and no binding", left, r.Status().Copying)
	}

	must(t, r.Peek(source.AcceptCopy))
	r.untilLeftOut(t, "match no binding")
	if offer := r.untilOffer(t); offer.Refusal == "" || r.Widen(source.CopyRequest{Accept: widening()}) == nil {
		t.Errorf("got %+v, want no way to starve the alternate exchange", offer)
	}
	c.sendMandatory(t, "events", "nothing", nil)
	c.sendMandatory(t, "events", "order.new", nil)
	r.untilBodies(t, "events order.new")
	sameMessages(t, "at the alternate exchange", c.drained(t, "unrouted"), []string{"events nothing"})
}

func TestNodeCompatARoutedCopyOfEachType(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "fan", "fanout", nil, "a", "x", "y")
	c.exchange(t, "keys", "direct", nil, "b", "k")
	c.exchange(t, "match", "headers", nil, "c")
	must(t, c.QueueBind("c", "", "match", false, amqp.Table{"x-match": "all", "version": int32(2)}))

	fanout := run(t, c.clicked("fan"))
	direct := run(t, c.clicked("keys"))
	headers := run(t, c.clicked("match"))
	fanout.untilBindings(t, 1)
	if s := fanout.Status(); s.Unseen().Missed {
		t.Errorf("got %+v, want a whole copy of the fanout exchange", s.Copying)
	}
	direct.untilLeftOut(t, "match no binding")
	if offer := direct.untilOffer(t); !offer.ByKey || !slices.Equal(offer.Keys, []string{"k"}) {
		t.Errorf("got %+v, want the key of the direct exchange", offer)
	}

	headers.untilLeftOut(t, "match no binding")
	if !c.sendMandatory(t, "match", "text", amqp.Table{"version": "2"}) || c.sendMandatory(t, "match", "number", amqp.Table{"version": int8(2)}) {
		t.Error("the headers exchange routes otherwise than without the copy")
	}
	headers.untilBodies(t, "match number")
}

func TestNodeCompatARoutedCopyNamesAnExchangeThatTheUserMayNotRead(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "secret", "topic", nil, "q", "a", "b")
	cfg := c.clicked("secret")
	cfg.URL = c.user(t, ".*", ".*")
	c.node.Do(t, http.MethodPut, "permissions/"+c.vhost+"/user-"+c.vhost, map[string]string{"configure": ".*", "write": ".*", "read": "^(amq|headerglass)"})

	r := run(t, cfg)
	r.untilLeftOut(t, `may not read exchange "secret"`)
	if offer := r.Status().CopyOffer; offer != nil {
		t.Errorf("got %+v, want no offer that cannot work", offer)
	}
}
