package failures

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// CausePage is what the page of one cause has above its messages.
type CausePage struct {
	Group
	Axis query.Axis
	// Stack is that of the latest message.
	Stack []query.StackPart
	// Sources names those that have its messages.
	Sources []string
	// Actions are those that were taken on its messages, the latest first.
	Actions []Action
	// Acts is set if its queues can be acted on, and Plans if this user may do that on the page.
	Acts, Plans bool
	// Gone says that all its messages have left the queue, and that Group describes those.
	Gone bool
	Live LiveComparison
}

// Action is an entry of the journal.
type Action struct {
	ID, Verb, User string
	Started        time.Time
	Done           int
	// Remarks are its changes to headers, and how it has ended if not as planned.
	Remarks []string
}

func (p *CausePage) heading(f *shell.Frame) shell.Heading {
	h := shell.Heading{Title: p.Name(), Back: shell.WayBack{Title: "Failures", URL: f.Links.Unfiltered().Failures(), Shared: true}}
	if h.Title == "" {
		h.Title = "Cause " + f.Links.State.Cause
	}
	if message := p.Message(); message != "" {
		h.Title += ": " + message
	}
	if p.Count == 0 {
		return h
	}
	h.Note = kit.Plural(p.Count, "message")
	if p.Gone {
		h.Note = "Had " + h.Note
	}
	if n := len(p.Publishers); n > 3 {
		h.Note += " from " + strings.Join(p.Publishers[:3], ", ") + " and others"
	} else if n > 0 {
		h.Note += " from " + strings.Join(p.Publishers, ", ")
	}
	if p.Site != "" {
		h.Note += " · " + p.Site
	}
	if len(p.Queues) == 1 && p.hasException() && p.Queue != "" {
		h.Note += " · " + p.Queue
	}
	return h
}

// howOften says a factor as "15 times as often".
func howOften(factor float64) string {
	switch {
	case factor < 1.15:
		return "more often"
	case factor < 1.95:
		return kit.Num(int(math.Round(10*(factor-1)))*10) + "% more often"
	case factor < 2.5:
		return "twice as often"
	case factor < 200:
		return strconv.Itoa(int(math.Round(factor))) + " times as often"
	}
	return "far more often"
}

// repair returns the redrive that gives a header its old type back.
func (e *Explanation) repair(f *shell.Frame) (_ shell.Redrive, ok bool) {
	c := e.Clauses[0]
	change := c.Path + ":" + c.Restore
	which := "them"
	if f.Links.State.Narrowed() {
		which = kit.Num(e.Count)
	}

	return shell.Redrive{
		Label: "Redrive " + which + " as " + c.Restore + "…", Class: "convert",
		URL: f.Links.Anytime().Converting(e.Filter, change), Set: change, Trial: true,
	}, len(e.Clauses) == 1 && c.Restore != ""
}

// narrows reports whether the filter of an explanation would change the list below it.
func (p *CausePage) narrows(f *shell.Frame, e *Explanation) bool {
	return e.Count < p.Count && e.Filter != f.Links.State.Q
}

// firstRepair returns the index of the first explanation that has one, or -1.
func (p *CausePage) firstRepair(f *shell.Frame) int {
	return slices.IndexFunc(p.Explanations, func(e Explanation) bool {
		_, ok := e.repair(f)
		return ok
	})
}

// redrives returns the buttons beside the title. A repair is the main one: without it the messages would fail again.
// Both ignore the list's filter and time range. Under those, each label therefore has its count.
func (p *CausePage) redrives(f *shell.Frame) []shell.Redrive {
	const trialSize = 5
	buttons := []shell.Redrive{
		{ID: "redrive", Label: "Redrive…", URL: f.Links.Unfiltered().Anytime().Actions(), Trial: p.Count > trialSize},
	}
	if f.Links.State.Narrowed() {
		buttons[0].Label = "Redrive all " + kit.Num(p.Count) + "…"
	}
	if at := p.firstRepair(f); at >= 0 {
		repair, _ := p.Explanations[at].repair(f)
		buttons = slices.Insert(buttons, 0, repair)
	}

	buttons[0].Class += " go"
	return buttons
}

// shares returns the counts of an explanation in the rise and outside it, each with its total.
func (p *CausePage) shares(e *Explanation) (during, before [2]uint64) {
	if p.Since.IsZero() {
		return [2]uint64{e.Count, p.Explained.Count}, before
	}
	return [2]uint64{e.During, p.Explained.During}, [2]uint64{e.Count - e.During, p.Explained.Count - p.Explained.During}
}

// Columns returns the fields that tell the messages of a cause apart, for its list.
func (p *CausePage) Columns() (paths []string) {
	const most = 3
	for _, e := range p.Explanations {
		for _, c := range e.Clauses {
			if len(paths) < most && !slices.Contains(paths, c.Path) {
				paths = append(paths, c.Path)
			}
		}
	}

	for _, v := range p.Shared.Leading() {
		if !slices.Contains(paths, v.Path) && !query.IsBodyField(v.Path) { // which would replace the preview of the body
			paths = append(paths, v.Path)
		}
	}
	return paths
}

// stackLine makes a line of a stack fit for the page.
func stackLine(line string) []byte {
	return kit.Clip([]byte(strings.ReplaceAll(line, "\t", "    ")), 300)
}
