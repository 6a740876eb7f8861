package action

import "slices"

// maxExchangeChanges limits how often the messages of one target change the exchange to keep their order. Each change
// waits for the confirms and syncs the journal.
const maxExchangeChanges = 100

func (r *chosenRoute) sharesExchange(other *chosenRoute) bool {
	return r.exchange == other.exchange && (r.kind == byExchange) == (other.kind == byExchange)
}

// interleaved reports whether the exchange changes too often for the messages to be sent in their order.
func interleaved(items []*item) bool {
	changes := 0
	for i := 1; i < len(items); i++ {
		if !items[i].route.sharesExchange(items[i-1].route) {
			changes++
		}
	}
	return changes > maxExchangeChanges
}

// nextLeg returns the messages that are sent together with the first, since one Send publishes to one exchange.
func nextLeg(items []*item) []*item {
	differs := func(it *item) bool { return !it.route.sharesExchange(items[0].route) }
	if end := slices.IndexFunc(items, differs); end >= 0 && !interleaved(items) {
		return slices.Clone(items[:end])
	}
	return slices.DeleteFunc(slices.Clone(items), differs)
}
