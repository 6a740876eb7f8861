package listing

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// gapWords say when an exchange copy was not connected.
func gapWords(g source.Gap, loc *time.Location) string {
	return "not connected from " + kit.ZonedTime(g.From, loc, kit.ToMillisecond) +
		" to " + kit.ZonedTime(g.To, loc, kit.ToMillisecond) + ": not copied"
}
