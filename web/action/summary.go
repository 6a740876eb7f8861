package action

import (
	"fmt"
	"slices"
	"strings"
)

// summarize sets Targets and Summary from the finished Lines. A redrive removes several headers of every dead
// letter, and a list of those would hide the lines that matter.
func (p *Plan) summarize(edits *Edits) {
	for _, t := range p.targets {
		if len(t.items) > 0 && t.queue != "" {
			p.Targets = append(p.Targets, t.queue)
		}
	}
	slices.Sort(p.Targets)
	dropped := 0
	for i, line := range p.Lines {
		change, _, _ := strings.Cut(line, " (")
		asked := slices.ContainsFunc(edits.list, func(e edit) bool { return e.describe() == change })
		switch {
		case asked:
			p.Summary = append(p.Summary, line)
		case strings.HasPrefix(line, dropHeader):
			dropped++
		case i == 0, strings.HasPrefix(line, countRedrive), len(p.Targets) == 1 && strings.HasPrefix(line, fmt.Sprint(p.Verb, " ")):
		default:
			p.Summary = append(p.Summary, line)
		}
	}
	if dropped > 0 {
		p.Summary = append(p.Summary, "The headers that record the failure are removed.")
	}
}

// say adds sentences that matter.
func (p *Plan) say(sentences ...string) {
	p.Lines, p.Summary = append(p.Lines, sentences...), append(p.Summary, sentences...)
}
