package listing

import (
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/views/kit"
)

// zoneHeading has the offsets of the rows' times, which daylight saving time can make differ from today's: UTC-08, or
// UTC-08/-07 across a change.
func (l *List) zoneHeading(zone *time.Location, now time.Time) string {
	var offsets []string
	for i := range l.Rows {
		at := l.Rows[i].Received
		if said := l.Rows[i].Said; said != nil {
			at = *said
		}
		if offset := kit.ZoneOffset(zone, at); !at.IsZero() && !slices.Contains(offsets, offset) {
			offsets = append(offsets, offset)
		}
	}

	if offsets == nil {
		return kit.ZoneOffset(zone, now)
	}
	return strings.NewReplacer("/UTC+", "/+", "/UTC-", "/-").Replace(strings.Join(offsets, "/"))
}
