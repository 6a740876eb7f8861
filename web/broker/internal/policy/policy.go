// Package policy works out which RabbitMQ policy applies to a queue or an exchange.
//
// The management API reports a queue's effective policy from its statistics, which are absent when
// the metrics collector is off and stale for seconds after a change. The lists of policies are
// always current, so this package matches them the way the broker does (rabbit_policy.erl).
//
// The answer is not always unique: the broker's choice among equal priorities is unspecified, and
// it skips a policy with a key that the queue's type does not support, which varies by release.
// Resolve therefore returns every definition that may be in effect, and callers assume the worst.
package policy

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/dlclark/regexp2"
)

// Exchange is the kind of an exchange. The kind of a queue is its type, such as "quorum".
const Exchange = "exchange"

// Policy is an element of /api/policies or /api/operator-policies.
type Policy struct {
	Name       string                     `json:"name"`
	Pattern    string                     `json:"pattern"`
	ApplyTo    string                     `json:"apply-to"`
	Priority   int64                      `json:"priority"`
	Definition map[string]json.RawMessage `json:"definition"`
}

// Effective is a user policy merged with an operator policy. Either may be absent.
type Effective struct {
	Name       string // of the user policy
	Definition map[string]json.RawMessage
}

// Set holds the policies of one virtual host.
type Set struct{ user, operator []compiled }

type compiled struct {
	Policy
	pattern *regexp2.Regexp // nil if the pattern uses syntax that only PCRE knows
}

// matchTimeout stops a pattern that backtracks without end; it then counts as a possible match.
const matchTimeout = 100 * time.Millisecond

// NewSet compiles the user and operator policies of a virtual host.
func NewSet(user, operator []Policy) *Set { return &Set{compile(user), compile(operator)} }

// Equal reports whether two sets, of which either may be nil, have the same policies.
func (s *Set) Equal(other *Set) bool {
	if s == nil || other == nil {
		return s == other
	}

	same := func(a, b compiled) bool { return reflect.DeepEqual(a.Policy, b.Policy) }
	return slices.EqualFunc(s.user, other.user, same) && slices.EqualFunc(s.operator, other.operator, same)
}

func compile(policies []Policy) []compiled {
	list := make([]compiled, len(policies))
	for i, p := range policies {
		list[i].Policy = p
		// Package regexp lacks lookahead, and ^(?!amq\.) is a common pattern.
		if re, err := regexp2.Compile(string(bytewise(p.Pattern)), regexp2.RE2); err == nil {
			re.MatchTimeout = matchTimeout
			list[i].pattern = re
		}
	}
	slices.SortStableFunc(list, func(a, b compiled) int { return cmp.Compare(b.Priority, a.Priority) })
	return list
}

// bytewise returns one rune for each byte of s. The broker matches bytes, not characters.
func bytewise(s string) []rune {
	runes := make([]rune, len(s))
	for i := range len(s) {
		runes[i] = rune(s[i])
	}
	return runes
}

// Resolve returns every policy that may be in effect for the named queue or exchange: at least
// one, and the zero Effective for "no policy".
func (s *Set) Resolve(name, kind string) (possible []Effective) {
	operators := candidates(s.operator, name, kind)
	for _, user := range candidates(s.user, name, kind) {
		for _, operator := range operators {
			possible = append(possible, Effective{user.Name, merge(user.Definition, operator.Definition)})
		}
	}
	return possible
}

// candidates returns the matching policies down to the priority of the first that surely applies,
// and the zero Policy if none does.
func candidates(list []compiled, name, kind string) (found []Policy) {
	var winner *compiled
	for i := range list {
		p := &list[i]
		if winner != nil && p.Priority < winner.Priority {
			break
		}
		if !appliesTo(p.ApplyTo, kind) {
			continue
		}
		sure := p.pattern != nil
		if sure {
			matched, err := p.pattern.MatchRunes(bytewise(name))
			if sure = err == nil; sure && !matched {
				continue
			}
		}
		found = append(found, p.Policy)
		if sure && supported(p.Definition, kind) {
			winner = p
		}
	}
	if winner == nil {
		found = append(found, Policy{})
	}
	return found
}

func appliesTo(target, kind string) bool {
	switch target {
	case "", "all":
		return true
	case "exchanges":
		return kind == Exchange
	case "queues":
		return kind != Exchange
	case "streams":
		return kind == "stream"
	}
	return target == kind+"_queues"
}

// supported reports whether every release applies a policy with these keys to this kind.
func supported(definition map[string]json.RawMessage, kind string) bool {
	if kind == Exchange {
		return true
	}
	for key := range definition {
		switch key {
		case "max-length-bytes", "alternate-exchange":
		case "message-ttl", "expires", "dead-letter-exchange", "dead-letter-routing-key", "max-length", "overflow":
			if kind == "stream" {
				return false
			}
		case "delivery-limit", "dead-letter-strategy":
			if kind != "quorum" {
				return false
			}
		default:
			if kind != "classic" || (key != "queue-mode" && !strings.HasPrefix(key, "ha-")) {
				return false
			}
		}
	}
	return true
}

// merge combines two definitions as rabbit_policies:merge_policy_value does: the lower number
// wins, where a negative one means "unlimited", and otherwise the operator's value.
func merge(user, operator map[string]json.RawMessage) map[string]json.RawMessage {
	if len(operator) == 0 {
		return user
	}
	merged := maps.Clone(operator)
	for key, value := range user {
		var ours, theirs int64
		numbers := json.Unmarshal(value, &ours) == nil && json.Unmarshal(operator[key], &theirs) == nil
		if operator[key] == nil || (numbers && ours >= 0 && (ours < theirs || theirs < 0)) {
			merged[key] = value
		}
	}
	return merged
}
