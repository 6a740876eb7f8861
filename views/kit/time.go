package kit

import (
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// Clock is the time of day to the millisecond.
func Clock(t time.Time, loc *time.Location) string { return t.In(loc).Format("15:04:05.000") }

// ISO is a moment as <time datetime> takes it.
func ISO(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// ZoneName is a zone as people and addresses name it.
func ZoneName(loc *time.Location) string {
	if loc == time.UTC {
		return "UTC"
	}
	return loc.String()
}

// ZoneOffset names a zone by its offset at t, such as UTC-08, or by its name if t is not known.
func ZoneOffset(loc *time.Location, t time.Time) string {
	if t.IsZero() {
		return ZoneName(loc)
	}
	return spelled.Offset(t.In(loc))
}

// The layouts for [ZonedTime].
const (
	ToMinute      = "2006-01-02 15:04"
	ToSecond      = time.DateTime
	ToMillisecond = ToSecond + ".000"
	AllDigits     = ToSecond + ".999999999"
)

// ZonedTime writes a date and time so that filters and time ranges read it back. It ends with an offset, because an
// abbreviation such as CST stands for several zones.
func ZonedTime(t time.Time, loc *time.Location, layout string) string {
	const lastYear = 9999

	// Placeholders such as the years 1 and 9999 are common. In a zone they get an offset with seconds, or a fifth digit.
	t = t.In(loc)
	if _, offset := t.Zone(); offset%60 != 0 || t.Year() > lastYear {
		t = t.UTC()
	}
	return t.Format(layout) + " " + spelled.Offset(t)
}

// InputTime is a moment as <input type="datetime-local"> takes it.
func InputTime(t time.Time, loc *time.Location) string {
	if t.IsZero() {
		return ""
	}
	return t.In(loc).Format("2006-01-02T15:04:05")
}

// BarWidth says how long the interval of a chart's bar is.
func BarWidth(d time.Duration) string {
	switch {
	case d >= 24*time.Hour && d%(24*time.Hour) == 0:
		return Plural(int64(d/(24*time.Hour)), "day")
	case d >= time.Hour && d%time.Hour == 0:
		return Num(int64(d/time.Hour)) + " h"
	case d >= time.Minute && d%time.Minute == 0:
		return Num(int64(d/time.Minute)) + " min"
	}
	return Num(int64(d/time.Second)) + " s"
}

// Relative says how far t is from now: "3 min ago", "in 2 d". It is empty when now is not known.
func Relative(t, now time.Time) string {
	if now.IsZero() {
		return ""
	}
	d := now.Unix() - t.Unix() // time.Sub stops at 292 years
	future := t.After(now)
	if future {
		d = -d
	}
	var s string
	switch {
	case d < 2 && future:
		return "now"
	case d < 2:
		return "just now"
	case d < 2*60:
		s = strconv.FormatInt(d, 10) + " s"
	case d < 2*3600:
		s = strconv.FormatInt(d/60, 10) + " min"
	case d < 2*86400:
		s = strconv.FormatInt(d/3600, 10) + " h"
	case d < 2*365*86400:
		s = strconv.FormatInt(d/86400, 10) + " d"
	default:
		s = strconv.FormatInt(d/(365*86400+86400/4), 10) + " years"
	}
	if future {
		return "in " + s
	}
	return s + " ago"
}
