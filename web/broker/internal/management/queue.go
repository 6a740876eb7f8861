package management

import (
	"cmp"
	"encoding/json"
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Queue is a queue as the management API tells of it. The pointers and EffectivePolicy are
// nil where the broker has no statistics for the queue.
type Queue struct {
	Totals
	Name            string `json:"name"`
	VHost           string `json:"vhost"`
	Type            string `json:"type"`
	State           string `json:"state"`
	Exclusive       bool   `json:"exclusive"`
	Policy          string `json:"policy"`
	AutoDelete      *bool  `json:"auto_delete"`
	Consumers       *int   `json:"consumers"`
	Ready           *int64 `json:"messages_ready"`
	Unacknowledged  int64  `json:"messages_unacknowledged"`
	BodyBytes       *int64 `json:"message_bytes"`
	Arguments       Object `json:"arguments"`
	EffectivePolicy Object `json:"effective_policy_definition"`
	// HeadTimestamp is a number, or else null or "". Only classic queues have one.
	HeadTimestamp json.RawMessage `json:"head_message_timestamp"`
	Stats         struct {
		Publish queueRate `json:"publish_details"`
		Deliver queueRate `json:"deliver_get_details"`

		Ack          queueRate `json:"ack_details"`
		DeliverNoAck queueRate `json:"deliver_no_ack_details"`
		GetNoAck     queueRate `json:"get_no_ack_details"`
		Get          queueRate `json:"get_details"`
		GetEmpty     queueRate `json:"get_empty_details"`

		Gets      int64 `json:"get"`
		NoAckGets int64 `json:"get_no_ack"`
	} `json:"message_stats"`
}

// IsPrivate reports whether a headerglass has declared the queue for a copy. A user with few permissions cannot
// name DiscardExchange, so the limits identify the queue too.
func (q *Queue) IsPrivate() bool {
	args := q.Arguments
	bounded := args["x-max-length"] != nil && args["x-max-length-bytes"] != nil && nameIn(args["x-overflow"]).Value == "drop-head"
	discards := args["x-dead-letter-exchange"] == nil || nameIn(args["x-dead-letter-exchange"]).Value == DiscardExchange
	named := (q.Exclusive && strings.HasPrefix(q.Name, "amq.gen-")) || strings.HasPrefix(q.Name, CopyPrefix)
	return named && bounded && discards
}

// DropsHeadAt reports whether a new message would push the oldest one out of the queue.
func (q *Queue) DropsHeadAt(ready int64) bool {
	applied := []policy.Effective{{Definition: q.EffectivePolicy}}
	if ready == 0 || q.Overflow(applied) != "drop-head" {
		return false
	}
	if ready >= q.Lowest("max-length", applied) {
		return true
	}
	return q.BodyBytes != nil && *q.BodyBytes+*q.BodyBytes/ready > q.Lowest("max-length-bytes", applied)
}

// MessageTTLs returns the TTLs, in milliseconds, that the queue's argument and its possible policies set.
func (q *Queue) MessageTTLs(possible []policy.Effective) (ttls []int64) {
	settings := []json.RawMessage{q.Arguments["x-message-ttl"]}
	for _, p := range possible {
		settings = append(settings, p.Definition["message-ttl"])
	}

	for _, raw := range settings {
		var ms int64
		if json.Unmarshal(raw, &ms) == nil {
			ttls = append(ttls, ms)
		}
	}
	return ttls
}

// PossiblePolicies returns each policy that may apply to the queue, or nil if that is unknown. The
// queue's own statistics are the last resort: they lag behind a change, and may be absent.
func (q *Queue) PossiblePolicies(set *policy.Set) []policy.Effective {
	switch {
	case set != nil && q.Type != "":
		return set.Resolve(q.Name, q.Type)
	case q.EffectivePolicy != nil:
		return []policy.Effective{{Name: q.Policy, Definition: q.EffectivePolicy}}
	}
	return nil
}

// policyName returns the name of the queue's policy, as far as it can be told.
func (q *Queue) policyName(possible []policy.Effective) string {
	if len(possible) == 1 {
		return possible[0].Name
	}
	return q.Policy
}

// Setting returns a queue's argument x-KEY, or else the key of its policy.
func (q *Queue) Setting(key string, p policy.Effective) json.RawMessage {
	if raw := q.Arguments["x-"+key]; raw != nil {
		return raw
	}
	return p.Definition[key]
}

// word returns a setting that is a string. Where both the argument and the policy set it, a quorum
// queue obeys the policy and a classic queue the argument.
func (q *Queue) word(key string, p policy.Effective) (word string) {
	raw := q.Setting(key, p)
	if q.Type == "quorum" && p.Definition[key] != nil {
		raw = p.Definition[key]
	}
	_ = json.Unmarshal(raw, &word) // absent: ""
	return word
}

// anyPolicy reports whether something holds under a policy that may apply. If the policies are unknown,
// only the queue's arguments can tell that it does.
func anyPolicy(possible []policy.Effective, holds func(policy.Effective) bool) routing.Answer {
	switch {
	case possible != nil:
		return routing.AnswerOf(slices.ContainsFunc(possible, holds))
	case holds(policy.Effective{}):
		return routing.Yes
	}
	return routing.Unknown
}

// delays reports whether messages expire in the queue and are then dead-lettered.
func (q *Queue) delays(possible []policy.Effective) routing.Answer {
	if q.Type == "stream" {
		return routing.No
	}
	return anyPolicy(possible, func(p policy.Effective) bool {
		return q.Setting("message-ttl", p) != nil && q.Setting("dead-letter-exchange", p) != nil
	})
}

// DeliveryLimit returns the lowest limit that may apply to the queue at broker b.
func (q *Queue) DeliveryLimit(possible []policy.Effective, b source.Broker) int64 {
	rabbit := b.Product == source.RabbitMQ
	switch {
	case q.Type != "quorum" && rabbit, q.Type == "stream":
		return preflight.NoLimit
	case q.Type != "quorum": // LavinMQ has limits on every queue, and tells its policy
		limit := lowestLimit(limits(q.Arguments, q.EffectivePolicy))
		if limit == preflight.NoLimit && (b.Product != source.LavinMQ || q.EffectivePolicy == nil) {
			return preflight.UnknownLimit
		}
		return limit
	case possible == nil:
		return preflight.UnknownLimit
	}
	var all []int64
	for _, p := range possible {
		set := limits(q.Arguments, p.Definition)
		switch {
		case rabbit && b.AtLeast(4, 0) && len(set) == 0:
			set = []int64{preflight.DefaultLimit}
		case rabbit && !b.AtLeast(4, 0) && slices.ContainsFunc(set, func(n int64) bool { return n < 0 }):
			set = []int64{0} // -1 is not "unlimited" before 4.0: the first requeue exceeds it
		}
		all = append(all, set...)
	}
	return lowestLimit(all)
}

// limits returns the delivery limits that a queue's arguments and its policy set.
func limits(arguments, definition Object) (list []int64) {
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
		return preflight.NoLimit
	}
	return slices.Min(list)
}

// WithTotals asks the queues themselves for their depths. The statistics lack them for a new queue,
// and always when the metrics collector is off.
func WithTotals(query url.Values) url.Values {
	query.Set("disable_stats", "true")
	query.Set("enable_queue_totals", "true")
	return query
}

type queueRate struct {
	Rate float64 `json:"rate"`
}

// Describe applies the policies, and marks what the API has not told as unknown.
func (q *Queue) Describe(policies *policy.Set) source.Queue {
	possible := q.PossiblePolicies(policies)
	listed := source.Queue{
		Name: q.Name, Type: q.Type, State: q.State, Exclusive: q.Exclusive, Policy: q.policyName(possible),
		Unacknowledged: q.Unacknowledged, In: q.Stats.Publish.Rate, Out: q.Stats.Deliver.Rate,
		Hidden:       q.Hidden(),
		Taken:        q.Stats.Ack.Rate + q.Stats.DeliverNoAck.Rate + q.Stats.GetNoAck.Rate,
		AutoDelete:   q.AutoDelete != nil && *q.AutoDelete,
		DepthUnknown: q.Ready == nil, ConsumersUnknown: q.Consumers == nil,
		PolicyUnknown: possible == nil,
		Polled:        q.isPolled(),
		Fetched:       q.Stats.Gets+q.Stats.NoAckGets > 0,
	}
	if q.Ready != nil {
		listed.Ready = *q.Ready
	}
	if q.Consumers != nil {
		listed.Consumers = *q.Consumers
	}
	listed.Delays = q.delays(possible) == routing.Yes && listed.Consumers == 0
	if listed.Delays {
		listed.Delay = time.Duration(q.Lowest("message-ttl", possible)) * time.Millisecond
	}
	byPriority := q.Arguments["x-max-priority"] != nil // its first message can be the newest
	if listed.Depth() > 0 && !byPriority {             // the statistics outlast the message
		listed.FirstSent = q.firstSent()
	}
	var named policy.Effective
	if at := slices.IndexFunc(possible, func(p policy.Effective) bool { return p.Name == listed.Policy }); at >= 0 {
		named = possible[at]
	}
	listed.Dead = json.Unmarshal(q.Setting("dead-letter-exchange", named), &listed.DeadLetterExchange) == nil
	_ = json.Unmarshal(q.Setting("dead-letter-routing-key", named), &listed.DeadLetterKey) // absent: empty
	listed.DeliveryLimit = max(q.DeliveryLimit(possible, source.Broker{}), preflight.NoLimit)
	listed.Limited = listed.DeliveryLimit > preflight.NoLimit
	return listed
}

// isPolled goes by the last few seconds. A get without an ack is somebody who looks at messages.
func (q *Queue) isPolled() bool {
	s := q.Stats
	return s.GetEmpty.Rate > 0 || s.GetNoAck.Rate > 0 || (s.Get.Rate > 0 && s.Ack.Rate > 0)
}

// firstSent reads the timestamp in its publisher's unit. It returns the zero time if that is not a plausible date.
func (q *Queue) firstSent() time.Time {
	// No message is older than RabbitMQ. Such a number has another epoch, as .NET's ticks have.
	const firstYear, lastYear = 2007, 2200

	stamp := fieldtable.Timestamp{Unit: fieldtable.Seconds}
	if json.Unmarshal(q.HeadTimestamp, &stamp.Value) != nil {
		return time.Time{}
	}

	_, sent, finer := stamp.Guess()
	if !finer {
		sent = time.Unix(stamp.Value, 0).UTC()
	}
	if sent.Year() < firstYear || sent.Year() > lastYear {
		return time.Time{}
	}
	return sent
}

const Unlimited = math.MaxInt64

// Lowest returns the lowest number that the argument x-KEY or a policy may set, or unlimited.
func (q *Queue) Lowest(key string, possible []policy.Effective) int64 {
	settings := []json.RawMessage{q.Arguments["x-"+key]}
	for _, p := range possible {
		settings = append(settings, p.Definition[key])
	}
	least := int64(Unlimited)
	for _, raw := range settings {
		var n int64
		if json.Unmarshal(raw, &n) == nil {
			least = min(least, n)
		}
	}
	return least
}

// Overflow returns what the queue does at its limit, or "" if that depends on a policy that is unknown.
func (q *Queue) Overflow(possible []policy.Effective) string {
	under := func(p policy.Effective) string {
		word := q.word("overflow", p)
		if word == "reject-publish-dlx" && q.Type == "quorum" { // it accepts the setting, and ignores it
			return "drop-head"
		}
		return word
	}
	if possible == nil {
		return under(policy.Effective{})
	}
	agreed := cmp.Or(under(possible[0]), "drop-head")
	for _, p := range possible[1:] {
		if cmp.Or(under(p), "drop-head") != agreed {
			return ""
		}
	}
	return agreed
}
