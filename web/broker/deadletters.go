package broker

import (
	"cmp"
	"context"
	"net/url"
	"regexp"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// deadLetterNames matches what people and frameworks call a queue of failed messages.
const deadLetterNames = `(^|[^a-z])(dlq|dlx|dl|xq|dead|deadletters?|errors?|failed|failures?|poison|parking|parkinglot|skipped)($|[^a-z])`

// addDeadLetterQueues marks the dead-letter queues of a list. If the list is only the first page, it adds
// those of the later pages that are named like one.
func (l *Lister) addDeadLetterQueues(ctx context.Context, list *source.Queues, filtered bool) {
	if !filtered && len(list.List) < list.Matching {
		more, _ := l.list(ctx, url.Values{"name": {deadLetterNames}, "use_regex": {"true"}}) // the list is useful without
		list.List = append(list.List, more.List...)
		slices.SortStableFunc(list.List, func(a, b source.Queue) int { return cmp.Compare(a.Name, b.Name) })
		list.List = slices.CompactFunc(list.List, func(a, b source.Queue) bool { return a.Name == b.Name })
	}
	routes, _ := l.deadLetterRoutes(ctx, l.vhost, list.List) // likewise
	for i := range list.List {
		list.List[i].HoldsDeadLetters = routes.holdsDeadLetters(list.List[i])
	}
	for i := len(list.List) - 1; len(list.List) > MostQueues; i-- {
		if !list.List[i].HoldsDeadLetters || i < len(list.List)-MostQueues {
			list.List = slices.Delete(list.List, i, i+1)
		}
	}
}

// deadLetterRoutes is where the queues of one virtual host send their dead letters.
type deadLetterRoutes struct {
	named    *regexp.Regexp
	bindings map[string][]listedBinding // to queues, by dead-letter exchange
	targets  map[string]bool
}

func (r *deadLetterRoutes) holdsDeadLetters(q source.Queue) bool {
	// A target that passes its messages on, or has a consumer, is a part of a retry loop.
	return r.named.MatchString(q.Name) || (r.targets[q.Name] && !q.Dead && q.Consumers == 0)
}

// deadLetterRoutes follows the dead-letter exchanges of the queues. After an error the result still knows names and keys.
func (l *Lister) deadLetterRoutes(ctx context.Context, vhost string, queues []source.Queue) (*deadLetterRoutes, error) {
	r := &deadLetterRoutes{regexp.MustCompile("(?i)" + deadLetterNames), map[string][]listedBinding{}, map[string]bool{}}
	for _, q := range queues {
		if q.Dead && q.DeadLetterExchange == "" {
			r.targets[q.DeadLetterKey] = true
		} else if q.Dead {
			r.bindings[q.DeadLetterExchange] = nil
		}
	}
	// A list of all bindings has an entry for each queue, so it is cheaper only than many requests.
	const askedOneByOne = 16
	var all []listedBinding
	var err error
	if len(r.bindings) > askedOneByOne {
		err = l.management.get(ctx, url.Values{"columns": {"source,destination,destination_type,routing_key"}}, &all, "bindings", "bindings", vhost)
	} else {
		for exchange := range r.bindings {
			bindings, _ := l.management.bindings(ctx, vhost, exchange, "the exchange") // it may not exist
			for _, b := range bindings {
				b.Source = exchange
				all = append(all, b)
			}
		}
	}
	for _, b := range all {
		if bound, used := r.bindings[b.Source]; used && b.Type == "queue" {
			r.bindings[b.Source], r.targets[b.Destination] = append(bound, b), true
		}
	}
	return r, err
}

// feeders returns, for each queue, those whose dead letters may reach it. kinds has the types of the exchanges.
func (r *deadLetterRoutes) feeders(queues []source.Queue, kinds map[string]string) map[string][]string {
	fed := map[string][]string{}
	for _, q := range queues {
		if !q.Dead {
			continue
		}
		if q.DeadLetterExchange == "" {
			fed[q.DeadLetterKey] = append(fed[q.DeadLetterKey], q.Name)
			continue
		}
		bound, key := r.bindings[q.DeadLetterExchange], cmp.Or(q.DeadLetterKey, q.Name)
		reached := slices.DeleteFunc(slices.Clone(bound), func(b listedBinding) bool {
			kind := kinds[q.DeadLetterExchange]
			return (kind == amqp.ExchangeDirect && b.Key != key) || (kind == amqp.ExchangeTopic && !topicMatches(b.Key, key))
		})
		if len(reached) == 0 && q.DeadLetterKey == "" { // each message keeps its own key
			reached = bound
		}
		for _, b := range reached {
			if known := fed[b.Destination]; len(known) == 0 || known[len(known)-1] != q.Name {
				fed[b.Destination] = append(known, q.Name)
			}
		}
	}
	return fed
}

// namesake returns the queue that a framework's error queue is named after, such as billing for billing_error.
func namesake(name string, sorted []source.Queue) []string {
	stem := name[:max(strings.LastIndexAny(name, "._-"), 0)]
	if _, found := slices.BinarySearchFunc(sorted, stem, func(q source.Queue, name string) int { return cmp.Compare(q.Name, name) }); found {
		return []string{stem}
	}
	return nil
}
