package management

import (
	"crypto/rand"
	"encoding/json"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// CopyPrefix begins the name of a copy's queue where that is durable. Elsewhere it is exclusive, and the server names it.
const CopyPrefix = routing.CopyPrefix

// These are added to the name of a guarded copy's queue.
const (
	InletSuffix  = ".in"    // the exchange that has the copy's bindings
	OutletSuffix = ".out"   // the exchange that its queue is bound to
	GuardSuffix  = ".guard" // the queue that keeps the inlet alive
)

// NewCopyName returns a name for a durable queue.
func NewCopyName() string { return CopyPrefix + rand.Text() }

// copyOf returns the queue of the copy that a name belongs to, or "" if NewCopyName has not made it.
func copyOf(name string) (queue, suffix string) {
	const base32, shortest = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", 26
	random, ours := strings.CutPrefix(name, CopyPrefix)
	suffix = strings.TrimLeft(random, base32)
	if !ours || len(random)-len(suffix) < shortest || !slices.Contains([]string{"", InletSuffix, OutletSuffix, GuardSuffix}, suffix) {
		return "", ""
	}
	return strings.TrimSuffix(name, suffix), suffix
}

// IsCopyName reports whether the name is that of a queue or an exchange of a copy, of any headerglass.
func IsCopyName(name string) bool {
	queue, _ := copyOf(name)
	return queue != ""
}

// UnmarshalJSON has a binding to a copy's inlet lead to its queue, so that nothing else needs to know both forms.
func (b *Binding) UnmarshalJSON(data []byte) error {
	type listed Binding
	err := json.Unmarshal(data, (*listed)(b))
	if queue, suffix := copyOf(b.Destination); suffix == InletSuffix && b.Type == "exchange" {
		b.Destination = queue
		b.Type = "queue"
	}
	return err
}

// withoutCopyParts leaves out the exchanges of copies with their bindings, and bindings to a copy that is not listed.
// Those would pass for an application's.
func (l *Listing) withoutCopyParts() ([]Exchange, []Binding) {
	listed := map[string]bool{}
	for i := range l.Queues {
		if name := l.Queues[i].Name; IsCopyName(name) {
			listed[name] = true
		}
	}

	exchanges := slices.DeleteFunc(slices.Clone(l.Exchanges), func(x Exchange) bool { return IsCopyName(x.Name) })
	bindings := slices.DeleteFunc(slices.Clone(l.bindings), func(b Binding) bool {
		return IsCopyName(b.Source) || (IsCopyName(b.Destination) && !listed[b.Destination])
	})
	return exchanges, bindings
}

// PluginsActOn reports whether a policy would have federation or sharding declare queues for an exchange of this name.
func (m Facts) PluginsActOn(exchange string) (acts routing.Answer) {
	acts = routing.No
	for _, key := range []string{"federation-upstream", "federation-upstream-set", "federation-upstream-pattern", "shards-per-node"} {
		acts = max(acts, m.PolicySets(key, exchange, policy.Exchange))
	}
	return acts
}
