package broker

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// A page that is given no binding key need not wait for consent to "#". It makes a routed copy: one with the bindings
// that already lead to lasting queues. That misses the messages that no such queue gets, and so offers "#".

// routedConsent is what the user of a routed copy has agreed to. It is not in Config.Accept, where consent to the
// seconds after a binding's removal would pass for consent to starve an alternate exchange for good.
type routedConsent struct {
	window atomic.Bool // source.AcceptCopy
	wide   atomic.Bool // source.WidenCopy
}

const widerCost = "Publishers that set mandatory then no longer get them back."

// mayRoute reports whether a routed copy may stand in for "#". A command's copy stays as it was asked for.
func (cfg *Config) mayRoute() bool {
	return cfg.Exchange != "" && cfg.namesNoKey && cfg.Asks && !cfg.ExitOnError && !preflight.FedByBroker(cfg.Exchange)
}

func (k *copier) mayRoute(m management.Facts) bool {
	known := m.Bindings != nil && m.Topology.Routes().Complete()
	harmless := preflight.RoutesToOneQueue(k.facts.Exchange.Type) == no
	return k.cfg.mayRoute() && known && harmless
}

// chooseRouted replaces the plan for "#" and its facts, unless that may run. previous is the plan of the last check.
func (k *copier) chooseRouted(m management.Facts, previous copyplan.Plan) {
	k.facts.Routed = false
	k.mayWiden = false
	if !k.mayRoute(m) {
		return
	}

	x := &k.facts.Exchange
	hasWildcard := slices.Contains([]string{routing.Topic, routing.Fanout, routing.Headers}, x.Type)
	k.mayWiden = hasWildcard && x.Alternate == no && x.AtLeastOnce.Answer == no && k.passes(source.RiskMandatory)
	chosen := k.mayWiden && k.s.c.consent.wide.Load()
	if chosen || (!k.cfg.KeepsRouting && x.Type != routing.Direct && k.passes()) {
		return
	}

	k.plan = copyplan.Routed(k.cfg.Exchange, k.cfg.Accept, m, previous)
	k.facts.Routed = true
	alternate := m.AlternateUpstream(k.cfg.Exchange, k.s.broker())
	x.Alternate = alternate.Answer
	x.AlternateOf = alternate.Name
}

// passes reports whether the facts pass the preflight check with these risks accepted too.
func (k *copier) passes(accepted ...source.Risk) bool {
	return preflight.Decide(&k.facts, slices.Concat(k.cfg.Accept, accepted), k.cfg.Remedies.forRisk).Verdict != source.Refuse
}

// accepted returns the risks that the user has accepted for the present plan.
func (k *copier) accepted() []source.Risk {
	switch consent := &k.s.c.consent; {
	case k.facts.Routed && consent.window.Load():
		return slices.Concat(k.cfg.Accept, windowRisks())
	case !k.facts.Routed && k.mayWiden && consent.wide.Load():
		return append(slices.Clip(k.cfg.Accept), source.RiskMandatory)
	}
	return k.cfg.Accept
}

// windowRisks are those of the seconds between the removal of an application's binding and the copy's next check.
func windowRisks() []source.Risk { return []source.Risk{source.RiskAlternate, source.RiskAtLeastOnce} }

// reportRouted says what a routed copy misses.
func (k *copier) reportRouted(r *copyReport) {
	if k.question != "" {
		r.LeftOut = &source.LeftOut{Text: "Nothing is copied yet. " + k.question, Asks: true, Remedy: toDo("continue", k.cfg.Remedies.Key)}
		return
	}
	if k.plan.MatchesAll() {
		return
	}

	text := "This leaves out messages that match no binding to a lasting queue."
	if len(k.plan) == 0 {
		text = fmt.Sprintf("Nothing is copied, because exchange %q leads to no lasting queue.", k.cfg.Exchange)
	}
	r.LeftOut = &source.LeftOut{Text: strings.TrimSpace(text + " " + skippedSentence(k.plan))}
	if k.mayWiden && k.trouble == "" && !slices.ContainsFunc(k.plan, isDenied) {
		r.LeftOut.WiderCost = widerCost
		r.LeftOut.Remedy = toDo("copy those too", k.cfg.Remedies.forRisk(source.RiskMandatory))
	}
}

func toDo(goal, remedy string) string {
	if remedy == "" {
		return ""
	}
	return "To " + goal + ", " + remedy + "."
}

func isDenied(b *copyplan.Binding) bool { return b.Denied }

// skippedSentence is empty if the plan skips no binding.
func skippedSentence(plan copyplan.Plan) string {
	if len(plan.Usable()) == len(plan) {
		return ""
	}
	return "Some bindings are not copied: " + plan.BlindSpots() + "."
}

// consentToCopy takes the answer to what source.LeftOut offers. A second click finds the offer gone, and succeeds.
func (c *Consumer) consentToCopy(action source.PeekAction) error {
	if c.initial.AllTraffic { // it asks nothing else
		if c.status.awaitsRestart() {
			notify(c.reread)
		}
		return nil
	}

	var offer source.LeftOut
	if left := c.status.boundCopy().LeftOut; left != nil {
		offer = *left
	}

	given := &c.consent.window
	offered := offer.Asks
	if action == source.WidenCopy {
		given = &c.consent.wide
		offered = offer.WiderCost != ""
	}
	if !offered && !given.Load() {
		return errors.New("there is nothing to accept")
	}

	given.Store(true)
	notify(c.reading.Load().copier.wake) // it has read, since it has made an offer
	return nil
}
