package queues

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

const (
	// mostExchanges is how many a page has. The search finds the rest.
	mostExchanges = 200
	// mostTrafficButtons is how many virtual hosts a page offers to watch. The page of each other one has its button.
	mostTrafficButtons = 4
	// namedQueues is how many of the queues that an exchange leads to its row names.
	namedQueues = 3
)

// addExchanges sorts all exchanges before it leaves out the last. One that is named exactly as the search always stays.
func (l *lists) addExchanges() {
	var all []source.Exchange
	for _, x := range l.Exchanges.List {
		if l.matches(x.VHost, x.Name) && (l.Find != "" || !l.isUnusedBuiltIn(x)) {
			all = append(all, x)
		}
	}
	l.exchangeCount = len(all)

	order := l.exchangeOrder()
	slices.SortFunc(all, func(a, b source.Exchange) int {
		first := order.compare(order.by.exchangeKey(a), order.by.exchangeKey(b))
		return cmp.Or(first, cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.Name, b.Name))
	})

	for i, x := range all {
		if i < mostExchanges || x.Name == l.Find {
			l.exchanges = append(l.exchanges, x)
		}
	}
}

// isUnusedBuiltIn reports whether an exchange is one of the six that every virtual host has, and nothing uses it.
func (l *lists) isUnusedBuiltIn(x source.Exchange) bool {
	if !strings.HasPrefix(x.Name, "amq.") || x.In > 0 {
		return false
	}

	queues, _ := l.All.LeadsTo(x)
	return len(queues) == 0
}

func (l *lists) exchangeOrder() Order {
	if slices.Contains([]column{byName, byVHost, byType, byIn}, l.Order.by) {
		return l.Order
	}
	return Order{byIn, true}
}

func (c column) exchangeKey(x source.Exchange) sortKey {
	switch c {
	case byName:
		return textKey(x.Name)
	case byVHost:
		return textKey(x.VHost)
	case byType:
		return textKey(x.Type)
	default:
		return rateKey(x.In)
	}
}

func (l *lists) leadsTo(x source.Exchange) string {
	queues, known := l.All.LeadsTo(x)
	switch {
	case !known:
		return "unknown"
	case len(queues) == 0:
		return "no queue"
	case len(queues) > namedQueues+1:
		return strings.Join(queues[:namedQueues], ", ") + " and " + kit.Num(len(queues)-namedQueues) + " more"
	}
	return strings.Join(queues, ", ")
}

func typeOf(x source.Exchange) string {
	if x.Internal {
		return joined(x.Type, "internal")
	}
	return x.Type
}

// exchangesInSeveralVHosts also counts the virtual hosts that have no queue.
func (l *lists) exchangesInSeveralVHosts() bool {
	elsewhere := func(x source.Exchange) bool { return x.VHost != l.exchanges[0].VHost }
	return l.severalVHosts() || slices.ContainsFunc(l.exchanges, elsewhere)
}

// watchable returns the virtual hosts that have a button for all their traffic: by name, the busiest of those in use.
func (l *lists) watchable() []string {
	published := l.Exchanges.Published
	all := slices.DeleteFunc(slices.Sorted(maps.Keys(published)), func(vhost string) bool { return l.In != "" && l.In != vhost })

	inUse := slices.DeleteFunc(slices.Clone(all), func(vhost string) bool {
		_, hasQueues := l.All.Others[vhost]
		return !hasQueues && published[vhost] == 0
	})
	if len(inUse) > 0 {
		all = inUse
	}

	slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(published[b], published[a]) })
	return slices.Sorted(slices.Values(all[:min(len(all), mostTrafficButtons)]))
}

func (l *lists) trafficFields(vhost string) [][2]string {
	return [][2]string{{"token", l.Pick.Token}, {"vhost", vhost}, {"do", shell.OpenAllTraffic}}
}
