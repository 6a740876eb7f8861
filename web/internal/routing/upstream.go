package routing

import "slices"

// HasAlternate reports whether the exchange has an alternate exchange under a policy that may apply.
func (x Exchange) HasAlternate() Answer {
	if x.Alternates == nil {
		return Unknown
	}
	return AnswerOf(slices.ContainsFunc(x.Alternates, func(n Name) bool { return n.Set }))
}

// upstream returns an exchange and all that lead to it, nearest first. extra has further sources, by destination.
func (m *Model) upstream(exchange string, extra map[string][]string) []string {
	found := []string{exchange}
	seen := map[string]bool{exchange: true}
	for i := 0; i < len(found); i++ {
		sources := slices.Clone(extra[found[i]])
		for _, b := range m.into[destination{found[i], true}] {
			sources = append(sources, b.Source)
		}

		for _, name := range sources {
			if !seen[name] {
				seen[name] = true
				found = append(found, name)
			}
		}
	}
	return found
}

// AlternateUpstream looks for an exchange with an alternate exchange, at an exchange and on the way to it.
func (m *Model) AlternateUpstream(exchange string) (name string, found Answer) {
	found = noIf(m.facts.Bindings != nil)
	for _, name := range m.upstream(exchange, nil) {
		x, _ := m.Exchange(name)
		found = max(found, x.HasAlternate())
		if found == Yes {
			return name, Yes
		}
	}
	return "", found
}

// AtLeastOnceUpstream looks for a queue whose at-least-once dead letters can reach an exchange.
func (m *Model) AtLeastOnceUpstream(exchange string) (queue string, found Answer) {
	diverting := map[string][]string{}
	for _, x := range m.facts.Exchanges {
		for _, alternate := range x.Alternates {
			if alternate.Set && x.Name != "" { // the default exchange ignores policies
				diverting[alternate.Value] = append(diverting[alternate.Value], x.Name)
			}
		}
	}
	sources := m.upstream(exchange, diverting)
	sendsHere := func(d DeadLettering) bool {
		return d.AtLeastOnce && d.Exchange.Set && slices.Contains(sources, d.Exchange.Value)
	}

	found = noIf(m.Complete())
	for _, q := range m.facts.Queues {
		switch {
		case slices.ContainsFunc(q.DeadLettering, sendsHere):
			return q.Name, Yes
		case q.DeadLettering == nil && q.Type == "quorum":
			found = Unknown
		}
	}
	return "", found
}

// Covers reports whether every message that a new binding with this key would match already matches one of the keys
// that are bound to an exchange of this type.
func Covers(kind string, bound []string, newKey string) bool {
	if kind != Direct && kind != Topic {
		return kind == Fanout && len(bound) > 0
	}

	bindings := make([]*Binding, len(bound))
	for i, text := range bound {
		bindings[i] = &Binding{Key: text}
	}

	covered := false
	indexKeys(bindings, kind == Topic).match(key{newKey, kind == Topic}, func(_ *Binding, answer Answer) {
		covered = covered || answer == Yes
	})
	return covered
}
