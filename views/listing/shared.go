package listing

import (
	"slices"
	"time"
)

// timeColumn stands for the first column where the index of a cell is expected.
const timeColumn = -1

// sharedByRows is what all rows of a page have, and therefore hide. The script alike.js reveals it when another row arrives.
type sharedByRows struct {
	days        []int // the columns whose times have one date
	redelivered bool
}

func (l *List) findShared(zone *time.Location) {
	l.shared = sharedByRows{redelivered: l.allRedelivered()}
	for column := timeColumn; column < len(l.Columns); column++ {
		if !l.commonDay(column, zone).IsZero() {
			l.shared.days = append(l.shared.days, column)
		}
	}
}

func (l *List) hidesDay(column int) bool { return slices.Contains(l.shared.days, column) }

func (l *List) allRedelivered() bool {
	return len(l.Rows) > 1 && !slices.ContainsFunc(l.Rows, func(r Row) bool { return !r.Redelivered })
}

// commonDay returns a time of the date that all times in a column have, or the zero time.
func (l *List) commonDay(column int, zone *time.Location) (day time.Time) {
	for i := range l.Rows {
		t := l.Rows[i].timeIn(column).In(zone)
		switch {
		case t.IsZero():
		case day.IsZero():
			day = t
		case t.Year() != day.Year() || t.YearDay() != day.YearDay():
			return time.Time{}
		}
	}
	return day
}

func (r *Row) timeIn(column int) time.Time {
	switch {
	case column != timeColumn:
		return r.moment(column)
	case r.Said != nil:
		return *r.Said
	}
	return time.Time{}
}
