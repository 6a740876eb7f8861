package failures

import (
	"cmp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// mostSharedRows leaves room for the messages on a laptop's screen. Up to mostTiedRows are shown if the further ones
// differ from the other failures just as much, since only their names would decide which of them is hidden.
const (
	mostSharedRows = 4
	mostTiedRows   = 12
)

// sharedFold is rows that are shown on request.
type sharedFold struct {
	id, summary string
	values      []query.SharedValue
}

// sharedRows leaves the rows that repeat an explanation to the first fold, where they still have their counts.
func (p *CausePage) sharedRows() (shown []query.SharedValue, folds []sharedFold) {
	explained := p.explainedFilters()

	var more []query.SharedValue
	for _, v := range p.Shared.With(query.NotFolded) {
		if p.hasRoomFor(&v, shown) && !slices.Contains(explained, v.Filter) {
			shown = append(shown, v)
		} else {
			more = append(more, v)
		}
	}

	folds = []sharedFold{
		{"shared-more", "More fields", append(more, p.Shared.With(query.FoldedOthersDefect)...)},
		{"shared-same", "As frequent in the other failures", p.Shared.With(query.FoldedSame)},
		{"shared-incidental", "Ids, times and the failure’s headers", p.Shared.With(query.FoldedIncidental)},
	}
	for i := range folds {
		var names []string
		for _, v := range folds[i].values {
			names = append(names, FieldName(v.Path))
		}
		folds[i].summary += ": " + strings.Join(names, ", ")
	}
	return shown, slices.DeleteFunc(folds, func(fold sharedFold) bool { return len(fold.values) == 0 })
}

func (p *CausePage) hasRoomFor(v *query.SharedValue, shown []query.SharedValue) bool {
	if len(shown) < mostSharedRows {
		return true
	}

	last := shown[len(shown)-1]
	return len(shown) < mostTiedRows && p.Shared.Others > 0 && v.Count == last.Count && v.OtherCount == last.OtherCount
}

// only links to those of the cause's messages that match a filter.
func (p *CausePage) only(f *shell.Frame, filter string) string {
	return f.Links.Anytime().WithLeft(p.Gone || f.Links.State.Left).Filter(filter) + "#list"
}

// FieldName names a header or a field of the body by its path, and a property in words.
func FieldName(path string) string {
	name, isProperty := strings.CutPrefix(path, "$")
	if !isProperty || query.IsBodyField(path) {
		return path
	}

	name = strings.ReplaceAll(strings.TrimPrefix(name, "failure."), "_", " ")
	return strings.ToUpper(name[:1]) + name[1:]
}

func valueText(v *query.SharedValue) string {
	text := cmp.Or(v.Value, `""`)
	if v.Type != "" {
		text += " (" + v.Type + ")"
	}
	return text
}

// percent never rounds a part to all, or to none.
func percent(part, whole uint64) string {
	rounded := (200*part + whole) / (2 * whole)
	switch {
	case rounded == 0 && part > 0:
		return "<1%"
	case rounded == 100 && part < whole:
		return ">99%"
	}
	return kit.Itoa(rounded) + "%"
}

func (g *Group) explainedFilters() (filters []string) {
	for i := range g.Explanations {
		filters = append(filters, g.Explanations[i].Filter)
	}
	return filters
}

// telling returns the first value that the messages share, if it sets them apart from the other failures, and nothing
// explains them.
func (g *Group) telling() (_ query.SharedValue, ok bool) {
	leading := g.Shared.Leading(g.explainedFilters()...)
	if len(leading) == 0 || (len(g.Explanations) > 0 && !g.Common) {
		return query.SharedValue{}, false
	}
	return leading[0], leading[0].SetsApart
}

// sayShared says, for example: All 29 have tenant = hooli. Of the 123 other failures, 4 do.
func (s *sentence) sayShared(g *Group, v *query.SharedValue) {
	if v.Count == g.Count {
		s.say(" All ", kit.Num(g.Count), " have ")
	} else {
		s.say(" ", kit.Num(v.Count), " of the ", kit.Num(g.Count), " have ")
	}
	s.mark("code", v.Path+" "+v.Says())

	others := kit.Num(v.OtherCount) + " do"
	switch v.OtherCount {
	case 0:
		others = "none does"
	case 1:
		others = "1 does"
	}
	s.say(". Of the ", kit.Plural(g.Shared.Others, "other failure"), ", ", others, ".")
}
