package actionplan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// Limits on what is kept by name, so that a publisher cannot make a plan of any size.
const (
	MaxExamples = 20
	MaxNames    = 1000
	maxReasons  = 100
)

// Groups are messages by a reason, in the order in which the reasons appeared.
type Groups struct {
	Total int
	List  []Group
}

// Group is the messages with one reason.
type Group struct {
	Reason   string
	Count    int
	Examples []string
}

// Add counts the named message.
func (g *Groups) Add(name, reason string) {
	group := g.find(reason)
	g.Total++
	group.Count++
	if group.Count <= MaxExamples {
		group.Examples = append(group.Examples, name)
	}
}

func (g *Groups) find(reason string) *Group {
	if at := slices.IndexFunc(g.List, func(one Group) bool { return one.Reason == reason }); at >= 0 {
		return &g.List[at]
	}

	if len(g.List) == maxReasons {
		reason = "other reasons"
	}
	if len(g.List) <= maxReasons {
		g.List = append(g.List, Group{Reason: reason})
	}
	return &g.List[len(g.List)-1]
}

// Lines returns a line for each reason, such as "2 messages WHAT: the reason (#1, #2)".
func (g *Groups) Lines(what string) (lines []string) {
	for _, one := range g.List {
		examples := joinNames(one.Examples, one.Count)
		lines = append(lines, fmt.Sprintf("%s %s: %s (%s)", plural.Of(one.Count, "message"), what, one.Reason, examples))
	}
	return lines
}

// Listed joins up to MaxNames names.
func Listed(names []string) string { return joinNames(names[:min(len(names), MaxNames)], len(names)) }

func joinNames(names []string, total int) string {
	text := strings.Join(names, ", ")
	if more := total - len(names); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
