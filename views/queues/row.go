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

// user says who is subscribed, or that nobody is although messages wait. Dead letters wait for nobody, but a queue
// that may hold other messages too can have lost its worker.
func (r *Row) user() string {
	switch {
	case r.Consumers > 0:
		return kit.Plural(r.Consumers, "consumer")
	case r.HoldsDeadLetters && r.content() == "":
		return ""
	case r.LacksConsumer():
		return noConsumer
	case r.ConsumersUnknown && r.Ready > 0 && r.Type != "stream":
		return "consumers unknown"
	}
	return ""
}

const noConsumer = "no consumer"

// stuck reports whether its lack of a consumer is a warning.
func (r *Row) stuck() bool { return r.user() == noConsumer && !r.ExpiresToWorker }

// use says what is known of who takes its messages. It leaves out a warning, which is shown before it.
func (r *Row) use() string {
	var parts []string
	if !r.stuck() {
		parts = append(parts, r.user())
	}
	if r.Polled && r.Consumers == 0 {
		parts = append(parts, "polled")
	}
	if r.user() == noConsumer {
		parts = append(parts, r.expiry())
	}
	if r.Unacknowledged > 0 {
		parts = append(parts, kit.Num(r.Unacknowledged)+" unacked")
	}
	return joined(append(parts, r.hidden())...)
}

func (r *Row) expiry() string {
	switch into := fewNames(r.ExpiresInto); {
	case r.Delays && into != "":
		return "messages expire into " + into + " after " + hold(r.Delay)
	case r.Delays:
		return "messages expire after " + hold(r.Delay)
	case into != "":
		return "messages may expire into " + into
	}
	return ""
}

func (r *Row) hidden() string {
	if r.Hidden.Count() == 0 {
		return ""
	}
	return kit.Num(r.Hidden.Count()) + " more hidden by the queue"
}

// outRate is 0 where it would mislead.
func (r *Row) outRate() float64 {
	switch {
	case r.Source == "" && r.Consumers > 0: // otherwise it may have headerglass's reads, also for a while after a queue was closed
		return r.Out
	case r.Type == "stream": // there headerglass acks too
		return 0
	}
	return r.Taken
}

// perSecond is a cell below a heading that has the unit. It is empty for 0, which the broker also reports for traffic
// that it does not count.
func perSecond(rate float64) string {
	if rate <= 0 {
		return ""
	}
	return strings.TrimSuffix(kit.Rate(rate), "/s")
}

// rates is empty if nothing is known to move.
func (r *Row) rates() string {
	var parts []string
	if r.In > 0 {
		parts = append(parts, "in "+kit.Rate(r.In))
	}
	if out := r.outRate(); out > 0 {
		parts = append(parts, "out "+kit.Rate(out))
	}
	return strings.Join(parts, ", ")
}

// notes follow the name of a dead-letter queue.
func (r *Row) notes() string {
	return joined(r.content(), r.settings(), r.use(), r.rates(), r.remark())
}

func joined(parts ...string) string {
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
