package broker

import (
	"cmp"
	"context"
	"net/url"
	"regexp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// deadLetterNames matches what people and frameworks call a queue of failed messages.
const deadLetterNames = `(^|[^a-z])(dlq|dlx|dl|xq|dead|deadletters?|errors?|failed|failures?|poison|parking|parkinglot|skipped)($|[^a-z])`

// maxDeadLetterExchanges limits how many exchanges are asked for their bindings.
const maxDeadLetterExchanges = 16

// addDeadLetterQueues marks the dead-letter queues of a list. If the list is only the first page, it adds
// those of the later pages that are named like one.
func (l *Lister) addDeadLetterQueues(ctx context.Context, list *source.Queues, filtered bool) {
	if !filtered && len(list.List) < list.Matching {
		more, _ := l.list(ctx, url.Values{"name": {deadLetterNames}, "use_regex": {"true"}}) // the list is useful without
		list.List = append(list.List, more.List...)
		slices.SortStableFunc(list.List, func(a, b source.Queue) int { return cmp.Compare(a.Name, b.Name) })
		list.List = slices.CompactFunc(list.List, func(a, b source.Queue) bool { return a.Name == b.Name })
	}
	named, targets := regexp.MustCompile("(?i)"+deadLetterNames), l.deadLetterTargets(ctx, list.List)
	for i := range list.List {
		q := &list.List[i]
		// A target that passes its messages on, or has a consumer, is a part of a retry loop.
		q.HoldsDeadLetters = named.MatchString(q.Name) || targets[q.Name] && !q.Dead && q.Consumers == 0
	}
	for i := len(list.List) - 1; len(list.List) > MostQueues; i-- {
		if !list.List[i].HoldsDeadLetters || i < len(list.List)-MostQueues {
			list.List = slices.Delete(list.List, i, i+1)
		}
	}
}

// deadLetterTargets returns the names of the queues that the given ones dead-letter to.
func (l *Lister) deadLetterTargets(ctx context.Context, queues []source.Queue) map[string]bool {
	targets, asked := map[string]bool{}, map[string]bool{}
	for _, q := range queues {
		switch exchange := q.DeadLetterExchange; {
		case !q.Dead || asked[exchange]:
		case exchange == "":
			targets[q.DeadLetterKey] = true
		case len(asked) < maxDeadLetterExchanges:
			asked[exchange] = true
			bindings, _ := l.management.bindings(ctx, l.vhost, exchange, "the exchange") // it may not exist
			for _, b := range bindings {
				targets[b.Destination] = targets[b.Destination] || b.Type == "queue"
			}
		}
	}
	return targets
}
