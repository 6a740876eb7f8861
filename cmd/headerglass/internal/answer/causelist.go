package answer

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rivo/uniseg"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/failures"
	"github.com/headerglass/headerglass/web/sources"
)

const detailGap = " · "

// writeCauses prints each group as the Failures page does, since no terminal is wide enough for a table of them:
// what failed, what sets it apart if that is known, what its messages share, and its id, place and time.
func (p *Printer) writeCauses(a *Answer) error {
	groups := firstRows(a.groups, a.Rows)

	digits := 0
	for i := range groups {
		digits = max(digits, len(strconv.FormatUint(groups[i].Count, 10)))
	}
	indent := strings.Repeat(" ", digits) + columnGap
	width := max(cmp.Or(p.Width, math.MaxInt)-len(indent), narrowest)

	var out strings.Builder
	for i := range groups {
		lines := causeLines(&groups[i], width)
		if p.Bold {
			lines[0] = "\x1b[1m" + lines[0] + "\x1b[0m"
		}
		if i > 0 {
			out.WriteByte('\n')
		}
		fmt.Fprintf(&out, "%*d%s%s\n", digits, groups[i].Count, columnGap, strings.Join(lines, "\n"+indent))
	}

	_, err := io.WriteString(p.W, out.String())
	return err
}

func causeLines(g *sources.FailureGroup, width int) []string {
	shown := failures.Group{Cause: g.Cause, Text: g.Text}
	title := printable(joinKnown(": ", cmp.Or(shown.Name(), `""`), shown.Message()))
	if g.ValueType != "" {
		title += " (" + printable(g.ValueType) + ")"
	}

	second := printable(explanations(g.Explanations).text)
	if common := explanations(g.Oddities).text; second == "" && common != "" {
		second = "in common: " + printable(common)
	}
	if second == "" {
		title, second = breakLine(title, width)
	}

	lines := []string{truncate(title, width)}
	if second != "" {
		lines = append(lines, truncate(second, width))
	}
	for _, v := range g.FurtherValues() {
		lines = append(lines, sharedLine(g, &v, width))
	}
	return append(lines, detailLine(g, shown.Place(), width))
}

// sharedLine shortens the value, and never the counts.
func sharedLine(g *sources.FailureGroup, v *query.SharedValue, width int) string {
	counts := fmt.Sprintf(": %d of %d", v.Count, g.Count)
	if g.Shared.Others > 0 {
		counts += fmt.Sprintf(", other failures %d of %d", v.OtherCount, g.Shared.Others)
	}

	value := printable(v.Path + " " + v.Says())
	return truncate(truncate(value, max(width-len(counts), narrowest))+counts, width)
}

// breakLine splits a text that is too wide at the last space that fits.
func breakLine(text string, width int) (first, rest string) {
	fitting := truncate(text, width)
	space := strings.LastIndexByte(fitting, ' ')
	if fitting == text || space <= 0 {
		return text, ""
	}
	return text[:space], text[space+1:]
}

// detailLine never shortens the id, which other commands take. If the line is too wide, the site goes first: the
// queue is what tells two groups of one cause apart.
func detailLine(g *sources.FailureGroup, place string, width int) string {
	id := printable(g.ID)
	when := joinKnown(detailGap, period(g), g.Retried.Attempts())
	line := joinKnown(detailGap, id, printable(place), when)
	if uniseg.StringWidth(line) > width && place != "" {
		line = joinKnown(detailGap, id, printable(g.Queue), when)
	}

	if width <= len(id) {
		return id
	}
	return truncate(line, width)
}

// period is in UTC, as are the other times that query prints.
func period(g *sources.FailureGroup) string {
	at := func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04Z") }

	switch sent := g.TimesOf == query.TimesOfSending; {
	case sent && g.New:
		return "new, first sent at " + at(g.First)
	case sent && g.Since.IsZero():
		return "last sent at " + at(g.Last)
	case sent:
		return "sent " + rise(g, at)
	case g.New:
		return "new since " + at(g.First)
	case !g.Since.IsZero():
		return rise(g, at)
	case g.Retried.Count > 0:
		return "first " + at(g.First)
	}
	return "last " + at(g.Last)
}

func rise(g *sources.FailureGroup, at func(time.Time) string) string {
	if g.Until.IsZero() {
		return "since " + at(g.Since)
	}
	sameDay := g.Since.UTC().Format(time.DateOnly) + " "
	return at(g.Since) + " to " + strings.TrimPrefix(at(g.Until), sameDay)
}

func joinKnown(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}
