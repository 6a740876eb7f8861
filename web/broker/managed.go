package broker

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
)

// managed is what the management API said about a source. A nil field was not asked or not told.
type managed struct {
	queue    *listedQueue
	exchange *listedExchange
	bindings []listedBinding
	policies *policy.Set
	topology vhostTopology
	err      error // why nothing was told
}

type listedExchange struct {
	Name       string `json:"name"`
	AutoDelete bool   `json:"auto_delete"`
	Type       string `json:"type"`
	Arguments  object `json:"arguments"`
}

type listedBinding struct {
	Source      string `json:"source"`
	Destination string `json:"destination"`
	Type        string `json:"destination_type"`
	Key         string `json:"routing_key"`
	Arguments   object `json:"arguments"`
	// PropertiesKey is the key and a hash of the typed arguments.
	PropertiesKey string `json:"properties_key"`
}

// ask queries the management API, if there is one, about the queue or exchange.
func (c *Consumer) ask(ctx context.Context) (m managed) {
	err := c.seekManagement(ctx)
	if c.management == nil {
		return managed{err: err}
	}

	vhost := c.dialer.VHost()
	missing := fmt.Sprintf("%s in vhost %q", c.target(), vhost)
	if c.cfg.Mode == source.Copy {
		m, err = c.askAboutCopy(ctx, managed{})
	} else {
		m.policies, err = c.management.queueWithPolicies(ctx, c.cfg.Queue, &m.queue, missing)
	}
	if err != nil {
		c.status.managementFailed(c.dialer.Mask(err.Error()))
		return managed{err: err}
	}

	c.status.managementFailed("")
	return m
}

// queueWithPolicies reads a queue's entry and lists the policies, side by side.
func (m *management) queueWithPolicies(ctx context.Context, queue string, entry any, missing string) (set *policy.Set, err error) {
	var asking sync.WaitGroup
	asking.Go(func() { set = m.policies(ctx, m.dialer.VHost()) })
	err = m.get(ctx, nil, entry, missing, "queues", m.dialer.VHost(), queue)
	asking.Wait()
	return set, err
}

// bindings returns the bindings whose source is the exchange.
func (m *management) bindings(ctx context.Context, vhost, exchange, missing string) (list []listedBinding, err error) {
	err = m.get(ctx, nil, &list, missing, "exchanges", vhost, exchange, "bindings", "source")
	return list, err
}

// policies returns the policies of a virtual host, or nil if they cannot be listed.
func (m *management) policies(ctx context.Context, vhost string) *policy.Set {
	var user, operator []policy.Policy
	var asking sync.WaitGroup
	var userErr error
	asking.Go(func() { userErr = m.get(ctx, nil, &user, "policies", "policies", vhost) })
	operatorErr := m.get(ctx, nil, &operator, "operator policies", "operator-policies", vhost)
	asking.Wait()

	if userErr != nil || operatorErr != nil {
		return nil
	}
	return policy.NewSet(user, operator)
}

// possiblePolicies returns each policy that may apply to the queue, or nil if that is unknown. The
// queue's own statistics are the last resort: they lag behind a change, and may be absent.
func (q *listedQueue) possiblePolicies(set *policy.Set) []policy.Effective {
	switch {
	case set != nil && q.Type != "":
		return set.Resolve(q.Name, q.Type)
	case q.EffectivePolicy != nil:
		return []policy.Effective{{Name: q.Policy, Definition: q.EffectivePolicy}}
	}
	return nil
}

// policyName returns the name of the queue's policy, as far as it can be told.
func (q *listedQueue) policyName(possible []policy.Effective) string {
	if len(possible) == 1 {
		return possible[0].Name
	}
	return q.Policy
}

// setting returns a queue's argument x-KEY, or else the key of its policy.
func (q *listedQueue) setting(key string, p policy.Effective) json.RawMessage {
	if raw := q.Arguments["x-"+key]; raw != nil {
		return raw
	}
	return p.Definition[key]
}

// word returns a setting that is a string. Where both the argument and the policy set it, a quorum
// queue obeys the policy and a classic queue the argument.
func (q *listedQueue) word(key string, p policy.Effective) (word string) {
	raw := q.setting(key, p)
	if q.Type == "quorum" && p.Definition[key] != nil {
		raw = p.Definition[key]
	}
	_ = json.Unmarshal(raw, &word) // absent: ""
	return word
}

// anyPolicy reports whether something holds under a policy that may apply. If the policies are unknown,
// only the queue's arguments can tell that it does.
func anyPolicy(possible []policy.Effective, holds func(policy.Effective) bool) answer {
	switch {
	case possible != nil:
		return answerOf(slices.ContainsFunc(possible, holds))
	case holds(policy.Effective{}):
		return yes
	}
	return unknown
}

// delays reports whether messages expire in the queue and are then dead-lettered.
func (q *listedQueue) delays(possible []policy.Effective) answer {
	if q.Type == "stream" {
		return no
	}
	return anyPolicy(possible, func(p policy.Effective) bool {
		return q.setting("message-ttl", p) != nil && q.setting("dead-letter-exchange", p) != nil
	})
}

// deliveryLimit returns the lowest limit that may apply to the queue at broker b.
func (q *listedQueue) deliveryLimit(possible []policy.Effective, b source.Broker) int64 {
	rabbit := b.Product == source.RabbitMQ
	switch {
	case q.Type != "quorum" && rabbit, q.Type == "stream":
		return noLimit
	case q.Type != "quorum": // LavinMQ has limits on every queue, and tells its policy
		limit := lowestLimit(limits(q.Arguments, q.EffectivePolicy))
		if limit == noLimit && (b.Product != source.LavinMQ || q.EffectivePolicy == nil) {
			return unknownLimit
		}
		return limit
	case possible == nil:
		return unknownLimit
	}
	var all []int64
	for _, p := range possible {
		set := limits(q.Arguments, p.Definition)
		switch {
		case rabbit && b.AtLeast(4, 0) && len(set) == 0:
			set = []int64{defaultLimit}
		case rabbit && !b.AtLeast(4, 0) && slices.ContainsFunc(set, func(n int64) bool { return n < 0 }):
			set = []int64{0} // -1 is not "unlimited" before 4.0: the first requeue exceeds it
		}
		all = append(all, set...)
	}
	return lowestLimit(all)
}

// limits returns the delivery limits that a queue's arguments and its policy set.
func limits(arguments, definition object) (list []int64) {
	for _, raw := range []json.RawMessage{arguments["x-delivery-limit"], definition["delivery-limit"]} {
		var n int64
		if json.Unmarshal(raw, &n) == nil {
			list = append(list, n)
		}
	}
	return list
}

// lowestLimit returns the lowest limit that is not negative, or noLimit.
func lowestLimit(list []int64) int64 {
	if list = slices.DeleteFunc(list, func(n int64) bool { return n < 0 }); len(list) == 0 {
		return noLimit
	}
	return slices.Min(list)
}

// queueFacts returns what the management API said about a queue of broker b.
func (m managed) queueFacts(b source.Broker) queueFacts {
	q := m.queue
	if q == nil {
		return queueFacts{DeliveryLimit: unknownLimit}
	}
	possible := q.possiblePolicies(m.policies)
	f := queueFacts{
		Type: q.Type, Policy: q.policyName(possible), DeliveryLimit: q.deliveryLimit(possible, b), Delays: q.delays(possible),
	}
	if q.AutoDelete != nil {
		f.AutoDelete = answerOf(*q.AutoDelete)
	}
	_ = json.Unmarshal(q.Arguments["x-single-active-consumer"], &f.SingleActive) // absent: false
	retries := func(applies func(retryType string) bool) answer {
		return anyPolicy(possible, func(p policy.Effective) bool { return applies(q.word("delayed-retry-type", p)) })
	}
	f.DelayedRetry, f.DelaysRequeue = retries(delaysRetries), retries(delaysRequeue) == yes
	f.Federated = anyPolicy(possible, func(p policy.Effective) bool {
		return q.Type != "stream" && slices.ContainsFunc(
			[]string{"federation-upstream", "federation-upstream-set", "federation-upstream-pattern"},
			func(key string) bool { return p.Definition[key] != nil })
	})
	return f
}

// policySets reports whether a policy sets key for the named queue or exchange.
func (m managed) policySets(key, name, kind string) answer {
	if m.policies == nil {
		return unknown
	}
	return answerOf(slices.ContainsFunc(m.policies.Resolve(name, kind), func(p policy.Effective) bool {
		return p.Definition[key] != nil
	}))
}
