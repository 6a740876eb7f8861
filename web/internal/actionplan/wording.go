package actionplan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// Past returns the participle of an action's verb.
func Past(verb string) string {
	if verb == "redrive" {
		return "redriven"
	}
	return verb + "d"
}

func (c Change) String() string {
	if c.Kind == DropFailureHeader {
		return "drop header " + c.Text
	}
	return c.Text
}

// IsRemark reports whether the change is only a note or a warning about a message.
func (c Change) IsRemark() bool {
	return c.Kind == Notable && (strings.HasPrefix(c.Text, "note: ") || strings.HasPrefix(c.Text, "warning: "))
}

// Lines describes the plan in full.
func (q *Queue) Lines(verb string) []string {
	if q.LeftOut != "" {
		return []string{fmt.Sprintf("Queue %q is left out: %s", q.Label, q.LeftOut)}
	}

	heading := fmt.Sprintf("Queue %q in vhost %q at %s: %s read.", q.Name, q.VHost, q.Broker, plural.Of(q.Read, "message"))
	if q.RestoredID != "" {
		heading = fmt.Sprintf("Action %s: %s of queue %q in vhost %q.", q.RestoredID, q.RestoredVerb, q.Name, q.VHost)
	}
	return append([]string{heading}, q.Details(verb)...)
}

// Details are the Lines after the heading.
func (q *Queue) Details(verb string) []string {
	return slices.Concat(q.sendLines(verb), q.dropLines(), q.changeLines(Notable, Routine), q.exceptions())
}

// Summary has the lines that matter beside the count and the targets.
func (q *Queue) Summary(verb string) (lines []string) {
	if q.LeftOut != "" {
		return q.Lines(verb)
	}

	if len(q.Targets()) > 1 {
		lines = q.targetLines(verb)
	}
	lines = slices.Concat(lines, q.changeLines(Notable), q.Refused.Lines("cannot go"), q.Skipped.Lines("skipped"), q.Risks())
	if len(q.dropLines()) > 0 {
		lines = append(lines, "The headers that record the failure are removed.")
	}
	return lines
}

// Risks are the Warnings that do not just describe a route.
func (q *Queue) Risks() []string {
	return slices.DeleteFunc(slices.Clone(q.Warnings), func(line string) bool { return slices.Contains(q.RouteRemarks, line) })
}

// Targets returns the queues that get messages.
func (q *Queue) Targets() (names []string) {
	for _, send := range q.Sends {
		if send.Target != "" {
			names = append(names, send.Target)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// targetLines has a line for each target, whatever the routes to it.
func (q *Queue) targetLines(verb string) (lines []string) {
	for _, target := range q.Targets() {
		count := 0
		for _, send := range q.Sends {
			if send.Target == target {
				count += send.Count
			}
		}
		lines = append(lines, fmt.Sprintf("%s %s to queue %q", verb, plural.Of(count, "message"), target))
	}
	return lines
}

func (q *Queue) sendLines(verb string) (lines []string) {
	for _, send := range q.Sends {
		line := verb + " " + plural.Of(send.Count, "message")
		if send.Target != "" {
			line += fmt.Sprintf(" to queue %q, %s", send.Target, send.Route)
		}
		lines = append(lines, line)
	}
	return lines
}

func (q *Queue) changeLines(kinds ...ChangeKind) (lines []string) {
	if q.Count == 0 {
		return nil
	}

	byText := func(a, b Change) int { return cmp.Compare(a.String(), b.String()) }
	for _, change := range slices.SortedFunc(maps.Keys(q.Changes), byText) {
		if slices.Contains(kinds, change.Kind) {
			lines = append(lines, fmt.Sprintf("%s (%s)", change, plural.Of(q.Changes[change], "message")))
		}
	}
	return lines
}

// dropLines has one line for all the headers that record the failure, or none. It names as many as fit.
func (q *Queue) dropLines() []string {
	const lineWidth = 80

	var names []string
	var counts []int
	for change, count := range q.Changes {
		if change.Kind == DropFailureHeader {
			names = append(names, change.Text)
			counts = append(counts, count)
		}
	}
	if len(names) <= 1 || q.Count == 0 {
		return q.changeLines(DropFailureHeader)
	}

	// Messages of different frameworks have different headers, so the counts do not tell how many have any.
	messages := plural.Of(slices.Max(counts), "message")
	if slices.Max(counts) < q.Count {
		messages = "at least " + messages
	}

	slices.Sort(names)
	for shown := len(names); ; shown-- {
		list := strings.Join(names[:shown], ", ")
		if shown < len(names) {
			list += fmt.Sprintf(" and %d more", len(names)-shown)
		}
		if line := fmt.Sprintf("drop failure headers %s (%s)", list, messages); len(line) <= lineWidth || shown == 1 {
			return []string{line}
		}
	}
}

func (q *Queue) exceptions() []string {
	return slices.Concat(q.Refused.Lines("cannot go"), q.Skipped.Lines("skipped"), q.Warnings)
}

// Lines describes the outcome. The plan has named the refused and skipped messages.
func (o *Outcome) Lines(verb string) (lines []string) {
	if o.JournalID != "" {
		lines = o.Failed.Lines("failed, and nothing was removed")
		lines = append(lines, o.DoneLine(verb))
	}

	name := func(names []string, text string) {
		if len(names) > 0 {
			lines = append(lines, text+Listed(names))
		}
	}
	name(o.Repeated, "The interrupted run may have published these too: ")
	name(o.Unconfirmed, "These were sent but not confirmed, so running it again may publish them twice: ")
	switch verb {
	case "delete":
		name(o.Unremoved, "The queue has not confirmed that these are deleted: ")
	case "restore":
		name(o.Unremoved, "These were published, but the journal does not say so, so running it again publishes them twice: ")
	default:
		name(o.Unremoved, "These were published, but may still be in the queue, so running it again may publish them twice: ")
	}
	return slices.Concat(lines, o.Remarks, o.Recounts)
}

// DoneLine is the one of Lines that counts the messages which were acted on.
func (o *Outcome) DoneLine(verb string) string {
	return fmt.Sprintf("%s %s.", plural.Of(o.Done, "message"), Past(verb))
}
