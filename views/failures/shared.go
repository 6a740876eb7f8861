package failures

import (
	"cmp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// mostSharedRows leaves room for the messages on a laptop's screen.
const mostSharedRows = 4

// sharedFold is rows that are shown on request.
type sharedFold struct {
	id, summary string
	values      []query.SharedValue
}

func (p *CausePage) sharedRows() (shown []query.SharedValue, folds []sharedFold) {
	unfolded := p.Shared.With(query.NotFolded)
	shown = unfolded[:min(len(unfolded), mostSharedRows)]

	folds = []sharedFold{
		{"shared-more", "More fields", unfolded[len(shown):]},
		{"shared-same", "Same as the other failures", p.Shared.With(query.FoldedSame)},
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

// only links to those of the cause's messages that match a filter.
func (p *CausePage) only(f *shell.Frame, filter string) string {
	return f.Links.Anytime().WithLeft(p.Gone || f.Links.State.Left).Filter(filter) + "#list"
}

// FieldName names a header by its path, and a property in words.
func FieldName(path string) string {
	name, isProperty := strings.CutPrefix(path, "$")
	if !isProperty {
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

// Telling returns the first value that the messages share, if most of them have it and the other failures mostly do not.
func (g *Group) Telling() (_ query.SharedValue, ok bool) {
	leading := g.Shared.Leading()
	if len(leading) == 0 || g.Count < 2 || g.Shared.Others == 0 {
		return query.SharedValue{}, false
	}

	v := leading[0]
	return v, 2*v.Count > g.Count && 2*v.OtherCount < g.Shared.Others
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
	if g.Shared.Others == 1 {
		s.say(". The other failure does not.")
	} else {
		s.say(". Of the ", kit.Plural(g.Shared.Others, "other failure"), ", ", others, ".")
	}
}
