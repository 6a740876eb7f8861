package action

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/sources"
)

// planHinter finds the hints of a plan.
//
// A command's filter reads whole messages, so its known mistakes must be found in those too. But its hints are printed,
// and must not quote what Request.Redact hides. It therefore has a second hinter, which sees redacted copies.
type planHinter struct {
	*sources.Hinter
	printed *sources.Hinter // nil if that is the same
	censor  *censor
}

func newPlanHinter(r *Request) planHinter {
	begin := func() *sources.Hinter {
		h := sources.NewHinter(sources.Query{Filter: r.Filter, Dialect: r.Dialect})
		h.SetWritten(r.FilterText)
		return h
	}

	if r.Redact == nil {
		return planHinter{Hinter: begin()}
	}
	return planHinter{Hinter: begin(), printed: begin(), censor: newCensor(r.Redact)}
}

func (h planHinter) add(m archive.Message) {
	h.AddMessage(m)
	if h.printed != nil {
		h.printed.AddMessage(h.censor.shown(m).As(m.Seq(), m.Origin()))
	}
}

// lines returns the hints to print. partial says that the queue has messages which were not read.
func (h planHinter) lines(matched, partial bool) []string {
	of := func(hinter *sources.Hinter) []string {
		if partial {
			hinter.StopShort()
		}
		return hinter.PlanHints(matched).Lines()
	}

	all := of(h.Hinter)
	if h.printed == nil {
		return all
	}

	// A hint that only the copies give is about the redaction, and not about what the filter has selected.
	printable := of(h.printed)
	lines := slices.DeleteFunc(slices.Clone(all), func(line string) bool { return !slices.Contains(printable, line) })
	if len(lines) < len(all) {
		lines = append(lines, "A hint about the filter is not shown, because it depends on a redacted value.")
	}
	return lines
}
