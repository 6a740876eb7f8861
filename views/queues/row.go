package queues

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// Row is a queue, with the name of the source that reads it, if any does.
type Row struct {
	source.DeadLetterQueue
	Source string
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
		return "(receives twins of the dead letters in " + fewNames(r.CopiesOf) + ")"
	case r.Ambiguous:
		return "(only recorded failures count)"
	}
	return ""
}

// remark says what to know before reading it.
func (r *Row) remark() string {
	switch {
	case r.Consumers > 0 && r.Source == "" && r.Type != "stream":
		return "Read all skips it"
	case r.ReadCounts:
		return "a read counts as a delivery"
	}
	return ""
}

// settings are what is set for the queue beyond the defaults.
func (r *Row) settings() string {
	var parts []string
	if r.Type != "classic" && r.Type != "" {
		parts = append(parts, r.Type)
	}
	if r.State != "" && r.State != "running" && r.State != "idle" {
		parts = append(parts, r.State)
	}
	if r.Exclusive {
		parts = append(parts, "exclusive")
	}
	if r.Policy != "" || r.PolicyUnknown {
		parts = append(parts, "policy "+told(r.Policy, r.PolicyUnknown))
	}
	if r.Counts() {
		parts = append(parts, "delivery limit "+limit(r.Queue))
	}
	if r.Dead {
		parts = append(parts, "dead letters to "+target(r.Queue))
	}
	return strings.Join(parts, " · ")
}

// activity is empty for a queue in which nothing waits or moves.
func (r *Row) activity() string {
	var parts []string
	if r.Consumers > 0 {
		parts = append(parts, kit.Plural(r.Consumers, "consumer"))
	} else if r.Depth() > 0 && !r.HoldsDeadLetters && !r.Delays && r.Type != "stream" && r.Source == "" {
		parts = append(parts, r.lackOfConsumers())
	}
	if r.Unacknowledged > 0 {
		parts = append(parts, kit.Num(r.Unacknowledged)+" unacked")
	}
	if rates := r.rates(); rates != "" {
		parts = append(parts, rates)
	}
	return strings.Join(parts, " · ")
}

// rates leaves out a rate that would mislead. It is empty if nothing moves.
func (r *Row) rates() string {
	// The broker counts headerglass's reads as deliveries, also for a while after a queue was closed.
	out := r.Out
	if r.Source != "" || r.Consumers == 0 {
		out = r.Taken
	}
	// In a stream, headerglass acks too.
	ownAcks := r.Type == "stream" && (r.Source != "" || r.Consumers == 0)

	switch {
	case r.In == 0 && (out == 0 || ownAcks):
		return ""
	case ownAcks:
		return "in " + kit.Rate(r.In)
	case r.In == 0 && r.HoldsDeadLetters: // the broker does not count dead letters as published
		return "out " + kit.Rate(out)
	}
	return "in " + kit.Rate(r.In) + ", out " + kit.Rate(out)
}

func (r *Row) lackOfConsumers() string {
	if r.ConsumersUnknown {
		return "consumers unknown"
	}
	return "no consumer"
}

// notes follow the name of a dead-letter queue.
func (r *Row) notes() string {
	parts := []string{r.content(), r.settings(), r.activity(), r.remark()}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

func (r *Row) empty() bool { return r.Depth() == 0 && !r.DepthUnknown }

// OpenIfFree is the step of the page's form that opens a queue unless an application would notice. Then the page
// asks first.
const OpenIfFree = "open-if-free"

// openFields are those of the form that opens the queue.
func (r *Row) openFields(token string) [][2]string {
	fields := [][2]string{{"token", token}, {"vhost", r.VHost}, {"queue", r.Name}}
	if r.HoldsDeadLetters {
		return append(fields, [2]string{"do", "open"}, [2]string{"back", string(shell.SectionFailures)})
	}
	return append(fields, [2]string{"do", OpenIfFree})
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
