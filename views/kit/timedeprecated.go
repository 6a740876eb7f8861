package kit

import (
	"strings"
	"time"
)

// DayAndClock is a moment with its day and its zone.
//
// Deprecated: use [ZonedTime], whose result a filter can read.
func DayAndClock(t time.Time, loc *time.Location) string {
	return t.In(loc).Format("2006-01-02 15:04:05.000 MST")
}

// ZoneShort names a zone as its clocks do at t: CET, UTC-03.
//
// Deprecated: use [ZoneOffset], whose result a filter can read.
func ZoneShort(loc *time.Location, t time.Time) string {
	if t.IsZero() {
		return ZoneName(loc)
	}
	name, _ := t.In(loc).Zone()
	if strings.HasPrefix(name, "+") || strings.HasPrefix(name, "-") {
		return "UTC" + name
	}
	return name
}

// StampIn is Stamp in another zone.
//
// Deprecated: use [ZonedTime], whose result a filter can read.
func StampIn(t time.Time, loc *time.Location) string {
	return t.In(loc).Format("2006-01-02 15:04:05.999999999 ") + ZoneShort(loc, t)
}
