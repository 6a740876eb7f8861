package failures

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// clock says times as people do, in the zone of a page.
type clock struct {
	now  time.Time
	zone *time.Location
}

func newClock(f *shell.Frame) clock {
	zone := f.Links.State.Location()
	return clock{f.Now.In(zone), zone}
}

func sameDay(a, b time.Time) bool { return a.Year() == b.Year() && a.YearDay() == b.YearDay() }

// day returns "today", "yesterday" or a date.
func (c clock) day(t time.Time) (name string, isDate bool) {
	switch t = t.In(c.zone); {
	case sameDay(t, c.now):
		return "today", false
	case sameDay(t.AddDate(0, 0, 1), c.now):
		return "yesterday", false
	case t.Year() != c.now.Year():
		return t.Format("Jan 2, 2006"), true
	}
	return t.Format("Jan 2"), true
}

func (c clock) hour(t time.Time) string { return t.In(c.zone).Format("15:04") }

// at writes a time that stands outside the table, whose heading names the zone.
func (c clock) at(t time.Time) string { return kit.ZonedTime(t, c.zone, kit.ToMinute) }

func (c clock) between(from, to time.Time) string {
	if c.at(from) == c.at(to) {
		return c.at(from)
	}
	return c.at(from) + " to " + c.at(to)
}

// fitsHeading is false for a time before the last change to or from daylight saving time.
func (c clock) fitsHeading(t time.Time) bool { return kit.ZoneOffset(c.zone, t) == zoneName(c) }

// cellAt returns "03:42 today" or "2026-12-25 16:42".
func (c clock) cellAt(t time.Time) string {
	switch day, isDate := c.day(t); {
	case !c.fitsHeading(t):
		return c.at(t)
	case isDate:
		return t.In(c.zone).Format(kit.ToMinute)
	default:
		return c.hour(t) + " " + day
	}
}

// cellBetween returns "2026-12-26 01:42 to 03:41".
func (c clock) cellBetween(from, to time.Time) string {
	switch day, isDate := c.day(from); {
	case c.at(from) == c.at(to):
		return c.cellAt(from)
	case !sameDay(from.In(c.zone), to.In(c.zone)) || !c.fitsHeading(from) || !c.fitsHeading(to):
		return c.cellAt(from) + " to " + c.cellAt(to)
	case isDate:
		return c.cellAt(from) + " to " + c.hour(to)
	default:
		return c.hour(from) + " to " + c.hour(to) + " " + day
	}
}

// days returns "Dec 24 to today".
func (c clock) days(from, to time.Time) string {
	first, _ := c.day(from)
	if last, _ := c.day(to); last != first {
		return first + " to " + last
	}
	return first
}

// Less than this may be a fresh flood, or too little to show a trend.
const (
	shortestSteady = 3 * time.Hour
	fewestSteady   = 30
)

// when says the trend of a cause in a few words.
func (c clock) when(g *Group, explained bool) string {
	text := c.trend(g, explained)
	if g.TimesOf == query.TimesOfSending && text != steady {
		text += " (sent)"
	}
	if g.Retried.Count > 0 {
		text += ", " + g.Retried.Attempts()
	}
	return text
}

const steady = "steady"

func (c clock) trend(g *Group, explained bool) string {
	first := ""
	if g.Retried.Count > 0 {
		first = "first "
	}

	switch since, until := g.hot(); {
	case !g.HasTimes() && g.Count > 0:
		return "no time"
	case !until.IsZero():
		return first + c.cellBetween(since, until)
	case g.New:
		return "new since " + c.cellAt(since)
	case !since.IsZero():
		return "since " + c.cellAt(since)
	case g.Retried.Count > 0 && (!explained || !g.isSteady()):
		return first + c.cellBetween(g.First, g.Last)
	case !explained || g.Ended || g.Count == 1 || g.NoTime.Count > 0:
		return "last " + c.cellAt(g.Last)
	case !g.isSteady():
		return c.cellBetween(g.First, g.Last)
	}
	return steady
}

func (g *Group) isSteady() bool {
	return !g.Ended && g.NoTime.Count == 0 && g.Last.Sub(g.First) >= shortestSteady && g.Count >= fewestSteady
}
