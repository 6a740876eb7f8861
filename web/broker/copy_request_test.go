package broker

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// withAndWithoutAPI gives each run a virtual host, and the configuration of a click on its exchange "logs".
func withAndWithoutAPI(t *testing.T, test func(t *testing.T, c *client, cfg Config)) {
	t.Helper()
	for _, api := range []bool{true, false} {
		t.Run(fmt.Sprint("api=", api), func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			cfg := c.clicked("logs")
			if !api {
				cfg.ManagementURL = ""
			}
			test(t, c, cfg)
		})
	}
}

// subscribe binds an exclusive queue to the exchange "logs", as the subscribers of RabbitMQ's tutorials do.
func (c *client) subscribe(t *testing.T, keys ...string) (queue string) {
	t.Helper()
	q, err := c.QueueDeclare("", false, false, true, false, nil)
	must(t, err)
	for _, key := range keys {
		must(t, c.QueueBind(q.Name, key, "logs", false, nil))
	}
	return q.Name
}

func (r *running) untilOffer(t *testing.T) *source.CopyOffer {
	t.Helper()
	return r.untilStatus(t, "it offers a copy", func(s source.Status) bool { return s.CopyOffer != nil }).CopyOffer
}

// doubleClick takes an offer twice at once.
func (r *running) doubleClick(t *testing.T, offer *source.CopyOffer, keys ...string) {
	t.Helper()
	var clicks sync.WaitGroup
	for range 2 {
		clicks.Go(func() {
			if err := r.Widen(source.CopyRequest{Keys: keys, Accept: offer.Accepts()}); err != nil {
				t.Errorf("the click was refused: %v", err)
			}
		})
	}
	clicks.Wait()
}

// boundTo returns the keys of all bindings from the exchange "logs".
func (c *client) boundTo(t *testing.T) (keys []string) {
	t.Helper()
	var listed []struct {
		Key string `json:"routing_key"`
	}
	must(t, c.node.API(http.MethodGet, "exchanges/"+c.vhost+"/logs/bindings/source", nil, &listed))
	for _, b := range listed {
		keys = append(keys, b.Key)
	}
	slices.Sort(keys)
	return keys
}

func TestNodeCompatOneClickCopiesAnExchangeWithoutLastingQueues(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"fanout", "topic", "headers", "direct"} {
		for _, subscribed := range []bool{true, false} {
			t.Run(fmt.Sprint(kind, ",subscribed=", subscribed), func(t *testing.T) {
				t.Parallel()
				withAndWithoutAPI(t, func(t *testing.T, c *client, cfg Config) { copyOnOneClick(t, c, cfg, kind, subscribed) })
			})
		}
	}
}

func copyOnOneClick(t *testing.T, c *client, cfg Config, kind string, subscribed bool) {
	must(t, c.ExchangeDeclare("logs", kind, false, false, false, false, nil))
	var subscriber string
	var theirs []string
	if subscribed {
		theirs = []string{"error"}
		subscriber = c.subscribe(t, theirs...)
	}

	r := run(t, cfg)
	offer := r.untilOffer(t)
	wantRisks := []source.Risk{source.RiskMandatory}
	wantKeys := theirs
	if cfg.ManagementURL == "" {
		wantRisks = []source.Risk{source.RiskAlternate, source.RiskMandatory}
		wantKeys = nil
	}
	if !slices.Equal(offer.Accepts(), wantRisks) || !slices.Equal(offer.Keys, wantKeys) || offer.Taken ||
		offer.ByKey != (kind == "direct") || offer.Listed != (cfg.ManagementURL != "") {
		t.Fatalf("got %+v, want the risks %v and the keys %q", offer, wantRisks, wantKeys)
	}
	if returned := c.sendMandatory(t, "logs", "error", nil); returned == subscribed {
		t.Errorf("before the click: returned: %t", returned)
	}

	var keys []string
	if offer.ByKey {
		keys = []string{"error"}
	}
	r.doubleClick(t, offer, keys...)
	s := r.Status()
	if s.State != source.Consuming || s.Error != "" || s.Unseen().Any() || (s.CopyOffer != nil) != offer.ByKey || s.Copying.Bindings != 1 {
		t.Errorf("after the click: got %+v with %+v, want a whole copy", s, s.Copying)
	}
	saysCost := strings.Contains(strings.Join(s.Situation(source.Rights{}).Warnings, " "), "not returned to its publisher")
	if !subscribed && (!s.Copying.ChangesRouting || !saysCost) {
		t.Errorf("after the click: got %+v and the notes %q, want the cost of a change in routing", s.Copying, s.Notes)
	}
	c.sendMandatory(t, "logs", "error", nil)
	r.untilBodies(t, "logs error")

	must(t, r.stop(t))
	sameMessages(t, "bound after the exit", c.boundTo(t), theirs)
	if subscribed {
		sameMessages(t, "at the subscriber", c.drained(t, subscriber), []string{"logs error", "logs error"})
	}
}

func TestNodeCompatACopyOutlastsItsSubscriber(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	must(t, c.ExchangeDeclare("logs", "fanout", false, false, false, false, nil))
	subscriber := c.subscribe(t, "")
	r := run(t, c.clicked("logs"))
	r.doubleClick(t, r.untilOffer(t))

	_, err := c.QueueDelete(subscriber, false, false, false)
	must(t, err)
	r.untilStatus(t, "a check has seen it leave", func(s source.Status) bool { return outline(s.Preflight) == "warn mandatory?" })
	c.sendMandatory(t, "logs", "later", nil)
	r.untilBodies(t, "logs later")
}

func TestNodeCompatKeysChangeWithoutAGap(t *testing.T) {
	t.Parallel()
	withAndWithoutAPI(t, func(t *testing.T, c *client, cfg Config) {
		must(t, c.ExchangeDeclare("logs", "direct", false, false, false, false, nil))
		r := run(t, cfg)
		offer := r.untilOffer(t)
		r.doubleClick(t, offer, "error")

		// A key that stays is published throughout both changes.
		publisher := c.another(t)
		var publishing sync.WaitGroup
		var sent uint64
		changed := make(chan struct{}, 1)
		publishing.Go(func() {
			for ; len(changed) == 0; sent++ {
				confirm, err := publisher.PublishWithDeferredConfirm("logs", "error", false, false, amqp.Publishing{Body: fmt.Append(nil, sent)})
				if err != nil || !confirm.Wait() {
					t.Errorf("message %d was not confirmed: %v", sent, err)
					return
				}
			}
		})
		r.untilStatus(t, "some are stored", func(s source.Status) bool { return s.Stored > 0 })
		r.doubleClick(t, offer, "error", "info")
		r.doubleClick(t, offer, "", "a, b", "error")
		changed <- struct{}{}
		publishing.Wait()

		if !c.sendMandatory(t, "logs", "info", nil) || c.sendMandatory(t, "logs", "a, b", nil) || c.sendMandatory(t, "logs", "", nil) {
			t.Errorf("got the bindings %q, want those of the last click", c.boundTo(t))
		}
		s := r.untilStatus(t, "all are stored", func(s source.Status) bool { return s.Stored == sent+2 })
		if !s.CopyOffer.Taken || !slices.Equal(s.CopyOffer.Keys, []string{"", "a, b", "error"}) {
			t.Errorf("got %+v, want the keys of the last click", s.CopyOffer)
		}
		if len(s.Gaps) > 0 || !s.Unseen().Missed || s.StillMisses() {
			t.Errorf("got %+v and the gaps %v, want only the earlier time to be incomplete", s.Copying, s.Gaps)
		}
	})
}

func TestNodeCompatAKnownRiskForbidsTheClick(t *testing.T) {
	t.Parallel()
	alternate := amqp.Table{"alternate-exchange": "amq.fanout"}
	for name, x := range map[string]struct {
		kind       string
		autoDelete bool
		args       amqp.Table
		subscribed bool
		risk       source.Risk
	}{
		"alternate":         {kind: "fanout", args: alternate, subscribed: true, risk: source.RiskAlternate},
		"alternate, direct": {kind: "direct", args: alternate, subscribed: true, risk: source.RiskAlternate},
		"auto-delete":       {kind: "topic", autoDelete: true, risk: source.RiskAutoDelete},
		"consistent hash":   {kind: "x-consistent-hash", subscribed: true, risk: source.RiskExchangeType},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withAndWithoutAPI(t, func(t *testing.T, c *client, cfg Config) {
				must(t, c.ExchangeDeclare("logs", x.kind, false, x.autoDelete, false, false, x.args))
				if x.subscribed {
					c.subscribe(t, "1")
				}
				cfg.Remedies.Accept = "add --accept RISK"
				r := run(t, cfg)
				flag := "--accept " + string(x.risk)
				if offer := r.untilOffer(t); !strings.Contains(offer.Refusal, flag) || offer.Accepts() != nil {
					t.Fatalf("got %+v, want a refusal with %s", offer, flag)
				}

				before := c.boundTo(t)
				if err := r.Widen(source.CopyRequest{Keys: []string{"1"}, Accept: source.Risks()}); err == nil || !strings.Contains(err.Error(), flag) {
					t.Errorf("got %v, want a refusal with %s", err, flag)
				}
				sameMessages(t, "bound after the click", c.boundTo(t), before)
				must(t, r.stop(t))
				must(t, declareExchangePassive(c.Channel, "logs"))
			})
		})
	}
}

func TestNodeCompatAClickIsCheckedAgain(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	must(t, c.ExchangeDeclare("logs", "topic", false, false, false, false, nil))
	r := run(t, c.clicked("logs"))
	offer := r.untilOffer(t)

	c.policy(t, "policies", "^logs$", "exchanges", map[string]any{"alternate-exchange": "amq.fanout"})
	if err := r.Widen(source.CopyRequest{Accept: offer.Accepts()}); err == nil || !strings.Contains(err.Error(), "has an alternate exchange") {
		t.Errorf("got %v, want the risk that has arisen since the offer", err)
	}
	sameMessages(t, "bound", c.boundTo(t), nil)
}

func TestNodeCompatABadRequestKeepsTheKeys(t *testing.T) {
	t.Parallel()
	withAndWithoutAPI(t, func(t *testing.T, c *client, cfg Config) {
		must(t, c.ExchangeDeclare("logs", "direct", false, false, false, false, nil))
		r := run(t, cfg)
		offer := r.untilOffer(t)
		r.doubleClick(t, offer, "error")

		for want, request := range map[string]source.CopyRequest{
			"at least one key": {Accept: offer.Accepts()},
			"255 bytes":        {Keys: []string{strings.Repeat("k", 256)}, Accept: offer.Accepts()},
			"UTF-8":            {Keys: []string{"\xff"}, Accept: offer.Accepts()},
			"mandatory flag":   {Keys: []string{"info"}},
		} {
			if err := r.Widen(request); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%+v: got %v, want an error with %q", request, err, want)
			}
		}
		sameMessages(t, "bound", c.boundTo(t), []string{"error"})
	})
}

func TestNodeCompatAKeyThatTheBrokerRefusesLeavesTheEarlierOne(t *testing.T) {
	t.Parallel()
	withAndWithoutAPI(t, func(t *testing.T, c *client, cfg Config) {
		must(t, c.ExchangeDeclare("logs", "topic", false, false, false, false, nil))
		cfg.URL = c.user(t, ".*", ".*")
		c.node.Do(t, http.MethodPut, "topic-permissions/"+c.vhost+"/user-"+c.vhost, map[string]string{"exchange": "logs", "write": ".*", "read": "^kern"})
		r := run(t, cfg)
		offer := r.untilOffer(t)
		r.doubleClick(t, offer, "kern.*")

		if err := r.Widen(source.CopyRequest{Accept: offer.Accepts()}); err == nil {
			t.Error("everything is copied without the topic permission")
		}
		r.untilStatus(t, "it copies again, and names the gap", func(s source.Status) bool { return s.State == source.Consuming && len(s.Gaps) == 1 })
		c.sendMandatory(t, "logs", "kern.critical", nil)
		r.untilBodies(t, "logs kern.critical")
	})
}
