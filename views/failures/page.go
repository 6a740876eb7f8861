// Package failures renders the causes of failed messages, and the top of the page of one cause.
package failures

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// Page is the causes of the failed messages under a filter.
type Page struct {
	shell.Frame
	Groups []Group
	// Matched counts the messages that match, Failed those that record a failure, and Other those whose
	// cause is not shown.
	Matched, Failed, Other uint64
	// Truncated and Unrecorded are those of [query.Causes].
	Truncated, Unrecorded uint64
	// NoTime counts the failures that have no time.
	NoTime query.Count
	// Hints are about the filter and the time range.
	Hints []query.Note
	// TimedOut says that some stored messages were not searched.
	TimedOut bool
	// Axis is the time that the bars of the groups cover.
	Axis query.Axis
	// Unexplained is set while the groups lack their trends and explanations, and Complete if every message was read.
	Unexplained, Complete bool
}

// Failed is the condition for the messages that record a failure.
const Failed = "$failure.reason IS NOT NULL"

// Group is the messages of one cause.
type Group struct {
	query.Cause
	query.Timeline
	Publishers []string
	// Text is the template with the values that all of its messages share.
	Text string
	// folded has the causes of a row that stands for several.
	folded []Group

	// Queues has where they failed, the most frequent first.
	Queues []QueueCount
	Trend
	// Explanations are about the messages of Explained. With Common they are only oddities that all of those have.
	Explanations []Explanation
	Explained    Part
	Common       bool
	// Baseline is how many messages that had not failed they were compared with.
	Baseline int
	// Shared is the most frequent value of each header, property and field of the body.
	Shared  query.Shared
	TimesOf query.TimesOf
}

// QueueCount is the messages of a cause that failed in one queue.
type QueueCount struct {
	Name, Filter string
	Count        uint64
}

// Trend says when a cause was more frequent than before.
type Trend struct {
	// Since is zero without a rise, and Until while it lasts. Factor is the size of the rise, or 0.
	Since, Until time.Time
	Factor       float64
	// New is set if the cause has no past, and Ended if it has stopped.
	New, Ended bool
}

// Part is the messages of a cause in some queues, or in all if Queues is empty. During counts those in the rise.
type Part struct {
	Queues        []string
	Count, During uint64
}

// Explanation is what sets some messages of a cause apart.
type Explanation struct {
	Filter        string
	Clauses       []Clause
	Count, During uint64
	// Repeats is set if it selects about the same messages as the one before it.
	Repeats bool
	// Blank is set for an oddity that is a null, an empty text or an empty array.
	Blank bool
}

// Clause is one condition of an explanation in words. Restore is a type to convert the header to, or "".
type Clause struct{ Path, Says, Restore string }

// Title names a cause: by its exception, else by where it failed.
func Title(c query.Cause) string {
	switch {
	case c.HasValue:
		return c.Value
	case c.Condition != "":
		return "No value"
	case c.Type != "":
		return c.Type[strings.LastIndexAny(c.Type[:len(c.Type)-1], `.\:`)+1:]
	case c.Template != "":
		return c.Template
	}
	title := strings.ReplaceAll(c.Reason, "_", " ")
	if title != "" && title[0] >= 'a' && title[0] <= 'z' {
		title = strings.ToUpper(title[:1]) + title[1:]
	}
	if c.Queue != "" {
		title += " in " + c.Queue
	}
	if c.Task != "" {
		title += ": " + c.Task
	}
	return title
}

// Name is the title of the cause, with the values that all of its messages share.
func (g *Group) Name() string {
	c := g.Cause
	c.Template = g.text()
	return Title(c)
}

func (g *Group) text() string { return cmp.Or(g.Text, g.Template) }

// Message is what goes after the title.
func (g *Group) Message() string {
	if g.Type == "" {
		return ""
	}
	return g.text()
}

func (g *Group) hasException() bool { return g.Type != "" || g.Template != "" || g.Site != "" }

// Place is where an exception was thrown, such as "Orders.save · orders and 2 more queues".
func (g *Group) Place() string {
	if !g.hasException() {
		return ""
	}
	parts := []string{shortSite(g.Site), g.Queue}
	if len(g.Queues) > 1 {
		parts[1] = namesOf(g.Queues)
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " · ")
}

// shortSite leaves out the package of a method.
func shortSite(site string) string {
	if names := strings.Split(site, "."); len(names) > 2 && !strings.ContainsAny(site, `/:\`) {
		return strings.Join(names[len(names)-2:], ".")
	}
	return site
}

func namesOf(queues []QueueCount) string {
	const most = 3
	var names []string
	for _, q := range queues[:min(len(queues), most)] {
		names = append(names, q.name())
	}
	if more := len(queues) - most; more > 0 {
		return strings.Join(names, ", ") + " and " + kit.Plural(more, "more queue")
	}
	return strings.Join(names, ", ")
}

func (q QueueCount) name() string {
	if q.Name == "" {
		return "an unknown queue"
	}
	return q.Name
}

// link is the page of a cause, or the list of the messages with a value.
func (g *Group) link(links address.Links) string {
	if g.ID == "" {
		return links.And(g.Filter())
	}
	return links.Cause(g.ID)
}

// hot returns when the cause is or was news. until is zero while that lasts.
func (g *Group) hot() (since, until time.Time) {
	switch {
	case !g.New:
		return g.Since, g.Until
	case g.Ended:
		return g.First, g.Last
	}
	return g.First, time.Time{}
}

// tag is "new", "rising" or "".
func (g *Group) tag() string {
	switch since, until := g.hot(); {
	case since.IsZero() || !until.IsZero():
		return ""
	case g.New:
		return "new"
	}
	return "rising"
}

// nothingRead reports whether the queue may have failures although no message is stored.
func (p *Page) nothingRead() bool {
	return p.Matched == 0 && p.Broker.Kept.Messages == 0 && (p.Broker.Loading() || p.Broker.Unread > 0)
}

func (p *Page) title() string {
	switch {
	case p.nothingRead():
		return "Nothing was read yet"
	case len(p.Groups) == 0 && p.Failed+p.Truncated > 0:
		return "No known cause"
	case len(p.Groups) == 0 && p.Unrecorded > 0:
		return p.unrecorded()
	case len(p.Groups) == 0:
		return "No failures"
	case p.Links.State.By != "":
		return kit.Plural(len(p.Groups), "value") + " of " + p.Links.State.By
	}

	causes := 0
	for i := range p.Groups {
		causes += max(len(p.Groups[i].folded), 1)
	}
	return kit.Plural(causes, "cause")
}

func (p *Page) unrecorded() string {
	return kit.Plural(p.Unrecorded, "message") + " without a recorded failure"
}

// note says what the causes are of.
func (p *Page) note() string {
	if p.nothingRead() {
		return "Causes appear here once messages are read."
	}

	text := kit.Plural(p.Failed, "failed message")
	if p.Failed < p.Matched || p.Failed == 0 {
		text = kit.Num(p.Failed) + " of " + kit.Plural(p.Matched, "message") + " failed"
	}
	if p.Failed == 0 && p.Matched > 0 {
		text = "No failure was recognized in a header or a body"
	}
	if p.Links.State.Q != "" {
		text += " under the filter"
	}
	switch {
	case p.Broker.Loading():
		return text + " so far. More are being read."
	case !p.Complete:
		text += " in what was read"
	}
	var all query.Timeline
	for i := range p.Groups {
		if g := &p.Groups[i]; g.HasTimes() {
			all.Add(query.Timeline{Count: 1, First: g.First, Last: g.Last})
		}
	}
	if all.Count > 0 && p.NoTime.Matched == 0 { // the days of a few would stand for all
		text += ", " + newClock(&p.Frame).days(all.First, all.Last)
	}
	return text + "."
}
