package sources

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

const (
	// LayoutsSince is how long a header layout counts as new.
	LayoutsSince = 10 * time.Minute
	// sparkBars and sparkTime are the bars of a source's arrivals, and what they cover.
	sparkBars = 30
	sparkTime = 5 * time.Minute
)

// Line is what an overview says of one source.
type Line struct {
	Name string
	source.Status
	// OfQueue is false for an exchange. The status of a copy tells that only while it is bound.
	OfQueue bool
	// Arrivals are the messages received in equal parts of the last minutes, the oldest first.
	Arrivals []uint64
	// Damaged is how many of the messages kept are.
	Damaged uint64
	// Layouts is how many header layouts were not there before the last ten minutes; negative:
	// nothing older is kept, so that this is not known.
	Layouts int
}

// Overview is a line for each of all sources, whatever v is about. Its counts are as of now or up
// to a second before.
func (s *Set) Overview() []Line {
	v := s.View()
	lines := make([]Line, len(v.members))
	now := s.Now()
	const width = sparkTime / sparkBars
	axis := query.Axis{Start: now.Add(-sparkTime).Truncate(width), Width: width, Bars: sparkBars}
	for i, m := range v.members {
		snap := v.snaps[i]
		damaged := v.alone(i).AllNames().Damaged
		l := Line{Name: m.Name, Status: v.status(i), OfQueue: m.OfQueue, Damaged: damaged, Layouts: -1}
		l.Arrivals = make([]uint64, sparkBars)
		addArrivals(l.Arrivals, axis, snap.Histogram(axis.Start, axis.End(), axis.Bars))
		if n, ok := snap.NewShapes(now.Add(-LayoutsSince)); ok {
			l.Layouts = n
		}
		lines[i] = l
	}
	return lines
}
