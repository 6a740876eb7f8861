package searchbox

import (
	"context"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// TimeOffers returns other readings of the times in a filter, for a page that shows the operand clock in a zone.
func (b Box) TimeOffers(ctx context.Context, filter, clock string, zone *time.Location, matched bool) []query.Note {
	typed := query.InputOf(filter)
	if at, isTime := spelled.Time(typed, zone); isTime && strings.Contains(typed, ":") {
		return loneTimeOffers(typed, at, clock, matched)
	}
	if zone == time.UTC {
		return nil
	}

	compiled, err := query.Compile(filter)
	if err != nil {
		return nil
	}
	return compiled.ZoneNotes(zone, func(operand string) bool {
		return b.firstFound(ctx, []string{"type(" + operand + ") = timestamp"}) != ""
	})
}

// loneTimeOffers is for a time that was pasted by itself. A search finds timestamps, but not when a message was read.
func loneTimeOffers(typed string, at time.Time, clock string, matched bool) []query.Note {
	text := "This time was searched for as a value."
	if inUTC, _ := spelled.Time(typed, time.UTC); !inUTC.Equal(at) {
		text = "In a search, a time without a zone is UTC, but this page shows times in " + at.Location().String() + "."
	} else if matched {
		return nil
	}

	second := query.Text(at.Format(time.DateTime) + " " + spelled.Offset(at))
	return []query.Note{{Text: text, Readings: []string{clock + " = " + second, clock + " >= " + second}}}
}
