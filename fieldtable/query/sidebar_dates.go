package query

import "time"

// date returns the time of a message's timestamp, as a filter compares it with a date.
func (d *datum) date() (at time.Time, ok bool) {
	if d.class != classTime || d.scale == nanoseconds { // the latter is displayed as a date already
		return at, false
	}

	at, guessed := d.guessedTime()
	if !guessed {
		at = d.inOwnUnit()
	}

	const year1, year10000 = -62135596800, 253402300800
	return at, at.Unix() >= year1 && at.Unix() < year10000
}

// dateText is in UTC whatever the page's zone, because that is how a filter reads a date that is typed without one.
func dateText(at time.Time) string { return at.UTC().Format("2006-01-02 15:04:05.999999999 UTC") }

// dateExtent is the first and the last of some values, while all of them are timestamps.
type dateExtent struct {
	first, last         time.Time
	hasDates, hasOthers bool
}

func (e *dateExtent) isAll() bool { return e.hasDates && !e.hasOthers }

func (e *dateExtent) add(d *datum) {
	if at, isDate := d.date(); isDate {
		e.include(at)
	} else {
		e.hasOthers = true
	}
}

func (e *dateExtent) include(at time.Time) {
	if !e.hasDates || at.Before(e.first) {
		e.first = at
	}
	if !e.hasDates || at.After(e.last) {
		e.last = at
	}
	e.hasDates = true
}

func (e *dateExtent) merge(other *dateExtent) {
	e.hasOthers = e.hasOthers || other.hasOthers
	if other.hasDates {
		e.include(other.first)
		e.include(other.last)
	}
}
