// Package failures renders failed messages grouped by their cause.
package failures

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
)

// Page is the causes of the failed messages under a filter.
type Page struct {
	shell.Frame
	// Peeking has the sources whose queues can be acted on, as keys of messages name them.
	Peeking []string
	Groups  []Group
	// Matched counts the messages that match, Failed those that record a failure, and Other those whose
	// cause is not shown.
	Matched, Failed, Other uint64
	// TimedOut says that some stored messages were not searched.
	TimedOut bool
}

// Group is the messages of one cause.
type Group struct {
	query.Cause
	query.Timeline
	Publishers []string
	Example    address.Key
	// Traits are header values that these messages have much more often than the others.
	Traits []query.Trait
}

// maxPublishers is how many publishers a row names.
const maxPublishers = 3

// list is the URL of the group's messages, with columns for what differs within one cause.
func (g *Group) list(links address.Links) string {
	links.State.Columns = []string{"$message_id", "$publisher", "$failure.attempts"}
	if g.Template != "" {
		links.State.Columns = append(links.State.Columns, "$failure.root_message")
	}
	return links.And(g.Filter())
}

// where is the reason and the queue, such as "rejected in orders".
func (g *Group) where() string {
	switch {
	case g.HasValue:
		return g.Value
	case g.Condition != "":
		return "no value"
	case g.Queue == "":
		return g.Reason
	}
	return g.Reason + " in " + g.Queue
}

// exception is the type and the masked message.
func (g *Group) exception() string {
	if g.Type == "" || g.Template == "" {
		return g.Type + g.Template
	}
	return g.Type + ": " + g.Template
}

// bars is an SVG path with a bar for each interval, 4 units apart and at most 16 high.
func (g *Group) bars() string {
	var b strings.Builder
	top := slices.Max(append(slices.Clip(g.Bars), 1))
	for i, n := range g.Bars {
		if n > 0 {
			fmt.Fprintf(&b, "M%d 16v-%dh3V16z", 4*i, 2+14*n/top)
		}
	}
	return b.String()
}

// actions leads to the actions on the group's messages in the source of its example.
func (g *Group) actions(links address.Links) string {
	links.Source, links.State.And = g.Example.Source, g.Filter()
	return links.Actions()
}
