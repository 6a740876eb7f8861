package broker

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// A page that is given no binding key need not wait for consent to "#". It makes a routed copy: one with the bindings
// that already lead to lasting queues. That misses the messages that no such queue gets, and so offers more: see copy_request.go.

// mayRoute reports whether a routed copy may stand in for "#", and a page may ask for other keys. A command's copy
// stays as it was asked for.
func (cfg *Config) mayRoute() bool {
	return cfg.Exchange != "" && cfg.namesNoKey && cfg.Asks && !cfg.ExitOnError && !preflight.FedByBroker(cfg.Exchange)
}

func (k *copier) mayRoute() bool {
	known := k.managed.Bindings != nil && k.managed.Topology.Routes().Complete()
	harmless := preflight.RoutesToOneQueue(k.exchange.Type) == no
	return k.cfg.mayRoute() && known && harmless
}

// chooseRouted replaces the plan for "#" and its facts, unless that may run. previous is the plan of the last check.
func (k *copier) chooseRouted(previous copyplan.Plan) {
	k.facts.Routed = false
	if !k.mayRoute() || k.granted != nil {
		return
	}

	m := k.managed
	x := &k.facts.Exchange
	if !k.cfg.KeepsRouting && x.Type != routing.Direct && k.passes() {
		return
	}

	k.plan = copyplan.Routed(k.cfg.Exchange, k.cfg.Accept, m, previous)
	k.facts.Routed = true
	alternate := m.AlternateUpstream(k.cfg.Exchange, k.s.broker())
	x.Alternate = alternate.Answer
	x.AlternateOf = alternate.Name
}

// passes reports whether the facts pass the preflight check.
func (k *copier) passes() bool {
	return preflight.Decide(&k.facts, k.cfg.Accept, k.cfg.Remedies.forRisk).Verdict != source.Refuse
}

// accepted returns the risks that the user has accepted for the present plan.
func (k *copier) accepted() []source.Risk {
	switch {
	case k.facts.Routed && k.s.c.windowAccepted.Load():
		return slices.Concat(k.cfg.Accept, windowRisks())
	case k.granted != nil: // grant has made sure that they cover no refusal that a button may not accept
		return slices.Concat(k.cfg.Accept, k.granted.Accept)
	}
	return k.cfg.Accept
}

// windowRisks are those of the seconds between the removal of an application's binding and the copy's next check.
func windowRisks() []source.Risk { return []source.Risk{source.RiskAlternate, source.RiskAtLeastOnce} }

// reportRouted says what a routed copy misses.
func (k *copier) reportRouted(r *copyReport) {
	if k.question != "" {
		r.LeftOut = &source.LeftOut{Text: "Nothing is copied yet. " + k.question, Asks: true}
		r.remedy = toDo("continue", k.cfg.Remedies.Key)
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
	if r.offer != nil && !r.offer.ByKey && slices.Equal(r.offer.Accepts(), []source.Risk{source.RiskMandatory}) {
		r.remedy = toDo("copy those too", k.cfg.Remedies.forRisk(source.RiskMandatory))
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

// consentToCopy takes the answer to what source.LeftOut asks. A second click finds the question gone, and succeeds.
func (c *Consumer) consentToCopy() error {
	if c.initial.AllTraffic { // it asks nothing else
		if c.status.awaitsRestart() {
			notify(c.reread)
		}
		return nil
	}

	left := c.status.boundCopy().LeftOut
	if (left == nil || !left.Asks) && !c.windowAccepted.Load() {
		return errors.New("there is nothing to accept")
	}

	c.windowAccepted.Store(true)
	notify(c.requests.wake)
	return nil
}
