package queues

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// Overview is the page of a broker's dead-letter queues.
type Overview struct {
	source.DeadLetters
	// Rows are the queues that are shown: those that hold messages, or with Empty the others.
	Rows  []Row
	Empty bool
	// Picks says that queues can be opened from the page. Remedy says how to allow that otherwise.
	Picks  bool
	Remedy string
	// Error is why the broker could not be asked, or the last step failed.
	Error string
}

// Row is a dead-letter queue, with the name of the source that reads it, if any does.
type Row struct {
	source.DeadLetterQueue
	Source string
}

func (o *Overview) vhosts() []string { return slices.Sorted(maps.Keys(o.Others)) }

func (o *Overview) note() string {
	holding := o.Holding()
	if len(o.Queues) == 0 && o.Error != "" {
		return ""
	} else if len(o.Queues) == 0 {
		return "No queue is named like a dead-letter queue, or is the target of a dead-letter exchange."
	}
	var messages int64
	for _, q := range holding {
		messages += q.Depth()
	}
	text := kit.Plural(messages, "message") + " in " + kit.Num(len(holding)) + " of " + kit.Plural(len(o.Queues), "dead-letter queue")
	if len(o.Others) > 1 {
		text += ", in " + kit.Plural(len(o.Others), "virtual host")
	}
	if slices.ContainsFunc(holding, func(q source.DeadLetterQueue) bool { return len(q.CopiesOf) > 0 }) {
		text += ", including copies"
	}
	if len(holding) > 0 && !o.Empty && !slices.ContainsFunc(o.Rows, func(r Row) bool { return r.Source != "" }) {
		text += ". Nothing has been read yet"
	}
	return text + "."
}

// readable counts the rows that Read all takes.
func (o *Overview) readable() (n int) {
	for _, r := range o.Rows {
		if r.Consumers == 0 || r.Source != "" || r.Type == "stream" {
			n++
		}
	}
	return n
}

func (o *Overview) hasDepths() bool {
	return slices.ContainsFunc(o.Rows, func(r Row) bool { return len(r.Depths) > 0 })
}

// warnings names each queue that loses its dead letters, in one sentence for each dead-letter exchange.
func (o *Overview) warnings() (sentences []string) {
	byExchange := map[string][]string{}
	for _, q := range o.Dropping {
		byExchange[q.DeadLetterExchange] = append(byExchange[q.DeadLetterExchange], o.qualified(q))
	}

	for _, exchange := range slices.Sorted(maps.Keys(byExchange)) {
		why := "the exchange " + exchange + " does not exist, or has no binding for them"
		if exchange == "" {
			why = "they go to the default exchange, and no queue is named like their routing key"
		}
		sentences = append(sentences, "The dead letters of "+strings.Join(byExchange[exchange], ", ")+" reach no queue: "+why+".")
	}
	return sentences
}

func (o *Overview) qualified(q source.QueueInVHost) string {
	if len(o.Others) > 1 {
		return q.Name + " in " + q.VHost
	}
	return q.Name
}

func (o *Overview) unattended() string {
	const most = 20

	var names []string
	for _, q := range o.Unattended[:min(len(o.Unattended), most)] {
		names = append(names, o.qualified(q))
	}

	text := strings.Join(names, ", ")
	if more := len(o.Unattended) - most; more > 0 {
		text += " and " + kit.Num(more) + " more"
	}
	return text
}

func fewNames(names []string) string {
	const named = 2
	if len(names) <= named {
		return strings.Join(names, ", ")
	}
	return names[0] + " and " + kit.Num(len(names)-1) + " more"
}

// content says why not all of its messages may count as failures.
func (r *Row) content() string {
	switch {
	case len(r.CopiesOf) > 0:
		return "(receives copies of " + fewNames(r.CopiesOf) + ")"
	case r.Ambiguous:
		return "(only recorded failures count)"
	}
	return ""
}

// remark says what to know before reading it.
func (r *Row) remark() string {
	switch {
	case r.Consumers > 0 && r.Source == "" && r.Type != "stream":
		return "has a consumer, so Read all skips it"
	case r.ReadCounts && r.Limited:
		return r.Type + ": a read uses 1 of " + kit.Num(r.DeliveryLimit) + " deliveries"
	case r.ReadCounts:
		return r.Type + ": a read counts as a delivery"
	}
	return ""
}

// The chart has a bar for each minute of an hour, and one for now.
const (
	chartBars = 62
	barStep   = 4
	barHeight = 100
)

// bars draws the depths at the right end of the chart, since a new queue has less than an hour of them.
func (r *Row) bars() string {
	var b strings.Builder
	depths := r.Depths[max(len(r.Depths)-chartBars, 0):]
	top := max(slices.Max(depths), 1)
	if r.Growth() == 0 && slices.Min(depths) == top {
		top *= 10 // a full bar would draw the eye to a queue in which nothing happens
	}
	for i, n := range depths {
		const least = 4
		fmt.Fprintf(&b, "M%d %dv-%dh%dV%dz", barStep*(chartBars-len(depths)+i), barHeight, least+(barHeight-least)*max(n, 0)/top, barStep-1, barHeight)
	}
	return b.String()
}
