package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// addDeadLetterQueues marks the dead-letter queues of a list. If the list is only the first page, it adds
// those of the later pages that are named like one.
func (l *Lister) addDeadLetterQueues(ctx context.Context, list *source.Queues, filtered bool) {
	if len(list.List) == 0 {
		return
	}
	if !filtered && len(list.List) < list.Matching {
		more, _ := l.list(ctx, url.Values{"name": {routing.FailureNamePattern}, "use_regex": {"true"}}) // the list is useful without
		list.List = append(list.List, more.List...)
		slices.SortStableFunc(list.List, func(a, b source.Queue) int { return cmp.Compare(a.Name, b.Name) })
		list.List = slices.CompactFunc(list.List, func(a, b source.Queue) bool { return a.Name == b.Name })
	}

	wired := l.wiring(ctx, l.vhost, management.Listing{})
	for i := range list.List {
		list.List[i].HoldsDeadLetters = wired.HoldsDeadLetters(list.List[i])
	}
	for i := len(list.List) - 1; len(list.List) > MostQueues; i-- {
		if !list.List[i].HoldsDeadLetters || i < len(list.List)-MostQueues {
			list.List = slices.Delete(list.List, i, i+1)
		}
	}
}

func (l *Lister) wiring(ctx context.Context, vhost string, known management.Listing) deadletters.Wiring {
	if vhost == l.vhost {
		known = l.host.api.Recent(known)
	}
	model, err := l.api().RoutingModel(ctx, vhost, known)
	if err != nil {
		err = fmt.Errorf("dead-letter queues may be missing, because the routing of vhost %q is unknown: %w", vhost, err)
	}

	wired := deadletters.Wiring{Model: model, Roles: model.Roles(), Incomplete: err}
	if vhost != l.vhost || l.cfg.VHost != "" {
		wired.OtherVHost = vhost
	}
	return wired
}

// FoundDeadLetters is what to read in order to see each failure once.
type FoundDeadLetters struct {
	// Queues hold messages now. Their Ready and Consumers come from the queues themselves where the user may ask: the
	// statistics can miss the latest messages, and still show a consumer that has left.
	Queues []FoundQueue
	// Unread hold only copies, and are not among them.
	Unread []UnreadCopies
	// Notes are sentences about the queues with messages that are not among them.
	Notes []string
	// Incomplete says why queues may be missing, or is nil.
	Incomplete error
}

// UnreadCopies is a queue of copies that has Surplus more messages than its home queues together.
type UnreadCopies struct {
	VHost, Queue string
	Homes        []string
	Surplus      int
	Depth        int
}

// Since returns u without the surplus that the failures after an earlier count can explain. While a home queue is
// held, only the statistics show its new messages, and they lag.
func (u UnreadCopies) Since(earlier UnreadCopies) UnreadCopies {
	arrivals := max(0, u.Depth-earlier.Depth)
	u.Surplus = max(u.Surplus-arrivals, min(u.Surplus, earlier.Surplus))
	return u
}

// FoundQueue is a dead-letter queue, with the rule for its messages.
type FoundQueue struct {
	source.DeadLetterQueue
	Rule *DeadLetterRule
	// Backlog is for Twins.SetBacklog.
	Backlog action.Backlog
}

// FindDeadLetters returns the dead-letter queues that hold messages. Its errors are as those of List.
func (l *Lister) FindDeadLetters(ctx context.Context, everyVHost bool) (found FoundDeadLetters, err error) {
	hosts, err := l.survey(ctx, everyVHost)
	var others, held []string
	for _, host := range hosts {
		found.Incomplete = cmp.Or(found.Incomplete, host.Incomplete)
		host.Queues = slices.DeleteFunc(host.Queues, func(q source.Queue) bool {
			return q.Exclusive || (host.Roles.Of(q.Name) == routing.WorkQueue && !deadletters.Unattended(q))
		})
		if len(host.Queues) == 0 {
			continue
		}

		counter, end := l.openDepthCounter(ctx, host.Name)
		listed := slices.Clone(host.Queues)
		for i := range host.Queues {
			counter.countBacklog(&host, i)
		}
		var heldHere map[string]bool
		if l.cfg.AwaitIdle && counter.ch != nil {
			heldHere = l.awaitIdle(ctx, counter, &host, listed)
		}
		counter.recountEmpty(&host)

		for _, q := range host.Queues {
			q.HoldsDeadLetters = host.HoldsDeadLetters(q) || heldHere[q.Name]
			if q.HoldsDeadLetters && (q.Depth() > 0 || q.DepthUnknown) {
				if found.add(&host, q, counter, l.cfg.Remedies) && heldHere[q.Name] {
					held = append(held, q.Name)
				}
			} else if deadletters.Unattended(q) {
				others = append(others, q.Name)
			}
		}
		end()
	}

	if len(held) > 0 {
		found.Incomplete = errors.Join(found.Incomplete, errHeldByHeaderglass(held))
	}
	if len(others) > 0 {
		found.Notes = append(found.Notes, "Other queues that hold messages and have no consumer: "+quoteFirst(others)+".")
	}
	return found, err
}

func (f *FoundDeadLetters) add(host *deadletters.VHost, q source.Queue, counter *depthCounter, remedies Remedies) (toRead bool) {
	// Copies stay for good, so reading them in every run would use up their deliveries.
	copies := host.Roles.CopiesIn(q.Name)
	if len(copies.Homes) > 0 && !copies.Own && (q.Counts() || q.Type == "stream" || q.AutoDelete) {
		note := fmt.Sprintf("Queue %q receives only twins of the dead letters in %s, so it is skipped", q.Name, quoteFirst(copies.Homes))
		if q.Type != "stream" {
			note = remedied(note, remedies.forCopies(host.OtherVHost, q.Name, ""))
			f.Unread = append(f.Unread, counter.compareWithHomes(host, q, copies.Homes))
		}
		f.Notes = append(f.Notes, note)
		return false
	}

	rule := newRule(host.Wiring, q.Name, remedies)
	rule.failuresOnly = host.Roles.Of(q.Name) == routing.Ambiguous
	f.Queues = append(f.Queues, FoundQueue{source.DeadLetterQueue{Queue: q, VHost: host.Name}, rule, counter.backlogs[q.Name]})
	return true
}

func quoteFirst(names []string) string {
	const most = 20

	var quoted []string
	for _, name := range names[:min(len(names), most)] {
		quoted = append(quoted, strconv.Quote(name))
	}

	text := strings.Join(quoted, ", ")
	if len(names) > most {
		text += fmt.Sprintf(" and %d more", len(names)-most)
	}
	return text
}

// DeadLettersToRead returns only the queues of FindDeadLetters, and an error beside them if some may be missing.
func (l *Lister) DeadLettersToRead(ctx context.Context, everyVHost bool) (list []source.DeadLetterQueue, err error) {
	found, err := l.FindDeadLetters(ctx, everyVHost)
	for _, q := range found.Queues {
		list = append(list, q.DeadLetterQueue)
	}
	return list, cmp.Or(err, found.Incomplete)
}
