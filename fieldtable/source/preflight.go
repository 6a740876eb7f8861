package source

import (
	"cmp"
	"slices"
)

// Risk names a way in which reading can lose, divert or delay messages.
type Risk string

// The risks that make a source refuse to read, or warn, unless the user accepts them.
const (
	RiskLoss            Risk = "loss"               // drain keeps removed messages in memory only, or a send overfills a queue
	RiskRedeliveryCount Risk = "redelivery-count"   // each peek counts toward a delivery limit
	RiskUnknownLimit    Risk = "unknown-limit"      // that limit could not be determined
	RiskLowLimit        Risk = "low-limit"          // a message is close to that limit
	RiskAutoDelete      Risk = "auto-delete"        // a queue ends with its last consumer, an exchange with its last binding
	RiskDelayQueue      Risk = "delay-queue"        // held messages do not expire, so retries stop
	RiskSingleActive    Risk = "single-active"      // other consumers wait for this one
	RiskUndeliverable   Risk = "undeliverable"      // the broker fails on the first message
	RiskAlternate       Risk = "alternate-exchange" // a copy starves the alternate exchange
	RiskExchangeType    Risk = "exchange-type"      // the exchange picks one queue per message
	RiskCopyDeadLetters Risk = "copy-dead-letters"  // a policy dead-letters the copies
	RiskMandatory       Risk = "mandatory"          // publishers no longer get basic.return
	RiskNoMatch         Risk = "no-match"           // the binding key matches nothing
	RiskBrokerMemory    Risk = "broker-memory"      // a long scan may raise the broker's memory alarm
	RiskFederated       Risk = "federated"          // reading moves messages here from an upstream queue
	RiskDelayedRetry    Risk = "delayed-retry"      // requeued messages are hidden for a while
	RiskSharedQueue     Risk = "shared-queue"       // a read marks, or peek withholds, an application's messages
	RiskAtLeastOnce     Risk = "at-least-once"      // a copy takes dead letters that would wait for a route
	RiskInheritedOrigin Risk = "inherited-origin"   // a redrive trusts headers that may be another service's
	RiskBCC             Risk = "bcc"                // a queue named like the routing key gets the messages too
	RiskDuplicates      Risk = "duplicates"         // the target has these messages already
	RiskFilter          Risk = "filter"             // the filter has a known mistake
	RiskRedacted        Risk = "redacted"           // a file lacks the redacted values
)

// Risks returns all risks.
func Risks() []Risk {
	return []Risk{
		RiskLoss, RiskRedeliveryCount, RiskUnknownLimit, RiskLowLimit, RiskAutoDelete, RiskDelayQueue, RiskSingleActive,
		RiskUndeliverable, RiskAlternate, RiskExchangeType, RiskCopyDeadLetters, RiskMandatory, RiskNoMatch,
		RiskBrokerMemory, RiskFederated, RiskDelayedRetry, RiskSharedQueue, RiskAtLeastOnce, RiskInheritedOrigin,
		RiskBCC, RiskDuplicates, RiskFilter, RiskRedacted,
	}
}

// Verdict is the decision of the preflight check.
type Verdict string

// The verdicts. The empty Verdict means that the check has not run.
const (
	Proceed Verdict = "proceed"
	Warn    Verdict = "warn"
	Refuse  Verdict = "refuse"
)

// Preflight is the result of the check that runs before a source subscribes or binds. The log, the
// page and the API all show this one value.
type Preflight struct {
	Verdict  Verdict // the most severe verdict among the findings
	Findings []Finding
	// Refusal names every refused risk and all that is needed to continue. It is empty unless
	// Verdict is Refuse.
	Refusal string
	// Remedy is the end of Refusal, which says what is needed.
	Remedy string
	// Consumers counts the other consumers of a queue whose source adapts to them. If there are any, the source
	// will copy the queue if Copies is set, and otherwise needs tracing or a sample.
	Consumers int
	Copies    bool
}

// Finding is a risk that applies to a source, or that could not be ruled out.
type Finding struct {
	Risk     Risk
	Verdict  Verdict
	Known    bool   // false if the risk could not be checked
	Accepted bool   // the user has accepted the risk
	Text     string // whole sentences, without secrets
}

// Disturbs reports whether it warns of something that an application is known to notice, and nobody has accepted that.
func (f Finding) Disturbs() bool { return f.Verdict == Warn && f.Known && !f.Accepted }

// Warnings returns the text of each warning that the user has not accepted.
func (p Preflight) Warnings() (texts []string) {
	for _, f := range p.Findings {
		if f.Verdict == Warn && !f.Accepted {
			texts = append(texts, f.Text)
		}
	}
	return texts
}

// Refused returns the findings that forbid reading.
func (p Preflight) Refused() []Finding {
	return slices.DeleteFunc(slices.Clone(p.Findings), func(f Finding) bool { return f.Verdict != Refuse })
}

// Consent returns the request that accepts every refusal of a read, or "" if one of them needs a flag. A page may ask
// whether a read may count toward a delivery limit, mark the messages of a queue in use, or start their retry delay.
func (p Preflight) Consent() (request PeekAction) {
	for _, f := range p.Refused() {
		switch f.Risk {
		case RiskRedeliveryCount, RiskSharedQueue, RiskDelayedRetry:
			request = cmp.Or(request, AcceptCount)
		case RiskUnknownLimit:
			request = AcceptUnknownLimit
		default:
			return ""
		}
	}
	return request
}

// Confirmable reports whether a read is refused, and a button can lift that.
func (p Preflight) Confirmable() bool { return p.Consent() != "" }

// Harmless reports whether the check has run and found no risk.
func (p Preflight) Harmless() bool {
	for _, f := range p.Findings {
		if f.Verdict != Proceed || f.Accepted {
			return false
		}
	}
	return p.Verdict == Proceed
}

// RemovedFrom returns a copy of the accepted risks without r.
func (r Risk) RemovedFrom(accepted []Risk) []Risk {
	return slices.DeleteFunc(slices.Clone(accepted), func(other Risk) bool { return other == r })
}
