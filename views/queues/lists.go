package queues

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// How many queues a page has beside the dead-letter queues that hold messages. The search finds the rest.
const (
	mostOthers = 500
	mostEmpty  = 100
)

// lists is the queues of a Page that match its search, in the order in which they are shown.
type lists struct {
	Page
	failed []Row // dead-letter queues that have a row
	empty  []Row // dead-letter queues that are only named
	others []Row
	// These count the matches, also those that are not shown.
	deadLetterCount, emptyCount, otherCount int
	holding                                 []source.DeadLetterQueue

	exchanges     []source.Exchange
	exchangeCount int
}

func (p Page) lists() *lists {
	l := &lists{Page: p}
	if l.All == nil {
		l.All = p.ofOneVHost()
		l.otherCount = max(p.Matching-len(p.List), 0)
	}
	if l.SourceOf == nil {
		l.SourceOf = func(_, queue string) string { return p.Sources[queue] }
	}

	l.addDeadLetterQueues()
	l.addOthers()
	l.addExchanges()
	return l
}

func (p Page) ofOneVHost() *source.DeadLetters {
	var all source.DeadLetters
	for _, q := range p.List {
		if q.HoldsDeadLetters {
			all.Queues = append(all.Queues, source.DeadLetterQueue{Queue: q, VHost: p.In})
		} else {
			all.Rest = append(all.Rest, source.QueueInVHost{Queue: q, VHost: p.In})
		}
	}
	return &all
}

func (l *lists) matches(vhost, queue string) bool {
	wanted := strings.ToLower(strings.TrimSpace(l.Find))
	return (l.In == "" || l.In == vhost) && strings.Contains(strings.ToLower(queue), wanted)
}

func (l *lists) addDeadLetterQueues() {
	for _, q := range l.All.Queues {
		if !l.matches(q.VHost, q.Name) {
			continue
		}

		r := Row{DeadLetterQueue: q, Source: l.SourceOf(q.VHost, q.Name)}
		l.deadLetterCount++
		if !r.empty() {
			l.holding = append(l.holding, q)
		}
		if r.empty() == l.Empty || l.Find != "" {
			l.failed = append(l.failed, r)
		} else if r.empty() {
			l.empty = append(l.empty, r)
		}
	}

	l.deadLetterOrder().sort(l.failed)
	l.emptyCount = len(l.empty)
	l.empty = l.empty[:min(l.emptyCount, mostEmpty)]
}

// addOthers sorts all queues before it leaves out the last. One that is named exactly as the search always stays.
func (l *lists) addOthers() {
	var all []Row
	for _, q := range l.All.Rest {
		if l.matches(q.VHost, q.Name) {
			all = append(all, Row{source.DeadLetterQueue{Queue: q.Queue, VHost: q.VHost}, l.SourceOf(q.VHost, q.Name)})
		}
	}
	l.otherCount += len(all)
	l.otherOrder().sort(all)

	for i := range all {
		if i < mostOthers || all[i].Name == l.Find {
			l.others = append(l.others, all[i])
		}
	}
}

func (l *lists) deadLetterOrder() Order { return l.Order.among(byFeeders, byGrowth) }

func (l *lists) otherOrder() Order { return l.Order.among(bySettings, byUse, byIn, byOut) }

func (l *lists) severalVHosts() bool { return len(l.All.Others) > 1 && l.In == "" }

func (l *lists) narrowed() bool {
	return l.Find != "" || l.Empty || (l.In != "" && len(l.All.Others) > 1)
}

func (l *lists) total() int { return max(l.Total, len(l.All.Queues)+len(l.All.Rest)) }

// answered is false if there are no counts to show.
func (l *lists) answered() bool {
	return !l.Unlisted && l.Look == nil && (l.total() > 0 || l.Error == "")
}

// origin says where the counts are from.
func (l *lists) origin() string {
	var parts []string
	if l.All.Cluster != "" {
		parts = append(parts, "Cluster "+l.All.Cluster)
	}

	vhost := cmp.Or(l.In, l.VHost)
	for only := range l.All.Others {
		vhost = cmp.Or(vhost, only)
	}
	if l.severalVHosts() {
		parts = append(parts, kit.Plural(len(l.All.Others), "virtual host"))
	} else if vhost != "" {
		parts = append(parts, "virtual host "+vhost)
	}

	count := kit.Plural(l.total(), "queue")
	if matching := l.deadLetterCount + l.otherCount; matching < l.total() {
		count = kit.Num(matching) + " of " + count
	}
	return strings.Join(append(parts, count), " · ")
}

// hasOneHit reports whether a search has found one queue. That gets the focus but is not opened, because opening reads it.
func (l *lists) hasOneHit() bool {
	return l.Find != "" && l.deadLetterCount+l.otherCount == 1
}

func (l *lists) hasOneExchangeHit() bool {
	return l.Find != "" && l.deadLetterCount+l.otherCount == 0 && l.exchangeCount == 1
}

// takenAt has the day, because a page may be left open overnight.
func (l *lists) takenAt(zone *time.Location) string {
	return kit.ZonedTime(l.Taken, zone, kit.ToSecond)
}

func (l *lists) summary() string {
	if l.deadLetterCount == 0 {
		return "No queue is named like a dead-letter queue, or is the target of a dead-letter exchange."
	}

	var messages int64
	for _, q := range l.holding {
		messages += q.Depth()
	}

	text := kit.Plural(messages, "message") + " in " + kit.Num(len(l.holding)) + " of " + kit.Plural(l.deadLetterCount, "dead-letter queue")
	if l.severalVHosts() && !l.narrowed() {
		text += ", in " + kit.Plural(len(l.All.Others), "virtual host")
	}
	if slices.ContainsFunc(l.holding, func(q source.DeadLetterQueue) bool { return len(q.CopiesOf) > 0 }) {
		text += ", including twins"
	}
	if len(l.holding) > 0 && !l.narrowed() && !slices.ContainsFunc(l.failed, func(r Row) bool { return r.Source != "" }) {
		text += ". Nothing has been read yet"
	}
	return text + "."
}

// readable counts the rows that Read all takes. It is 0 where that would take more than the page shows.
func (l *lists) readable() (n int) {
	if l.Pick == nil || l.narrowed() || l.All.Others == nil {
		return 0
	}

	for _, r := range l.failed {
		if r.Consumers == 0 || r.Source != "" || r.Type == "stream" {
			n++
		}
	}
	return n
}

func (l *lists) hasDepths() bool {
	return slices.ContainsFunc(l.failed, func(r Row) bool { return len(r.Depths) > 0 })
}

// warnings names each queue that loses its dead letters, in one sentence for each dead-letter exchange.
func (l *lists) warnings() []string {
	ends := source.DeadEnds{}
	for _, q := range l.All.Dropping {
		if l.matches(q.VHost, q.Name) {
			ends.Add(q.DeadLetterExchange, q.Name+l.inVHost(q.VHost))
		}
	}
	return ends.Sentences()
}

// inVHost follows a queue's name where that alone is ambiguous.
func (l *lists) inVHost(vhost string) string {
	if l.severalVHosts() {
		return " in " + vhost
	}
	return ""
}
