package spelled

import (
	"math"
	"strings"
	"time"
)

// Duration reads what [time.ParseDuration] does, after an optional number of days of 24 hours: 90s, 7d, 7D,
// 1.5d or 1d12h. A number other than 0 needs a unit.
func Duration(text string) (_ time.Duration, ok bool) {
	number, rest, hasDays := strings.Cut(strings.Replace(text, "D", "d", 1), "d")
	if !hasDays {
		d, err := time.ParseDuration(text)
		return d, err == nil
	}
	hours, err := time.ParseDuration(number + "h")
	if err != nil || strings.Trim(number, "0123456789.") != "" || hours > math.MaxInt64/24 {
		return 0, false
	}
	var more time.Duration
	if rest != "" {
		more, err = time.ParseDuration(rest)
	}
	if sum := 24*hours + more; err == nil && sum >= 24*hours { // it is neither negative nor an overflow
		return sum, true
	}
	return 0, false
}

// Time reads RFC 3339, also with a space for the T, with a zone such as +0100 or +01, and without its
// seconds, its zone or its time of day. A zone may also follow a space, as the pages write it: UTC, UTC-03 or CET.
func Time(text string, zone *time.Location) (_ time.Time, ok bool) {
	const date = len(time.DateOnly)
	if len(text) < date || text[4] != '-' {
		return time.Time{}, false
	}
	if len(text) > date && text[date] == ' ' {
		text = text[:date] + "T" + text[date+1:]
	}
	if local, name, hasZone := strings.Cut(text, " "); hasZone {
		if zone, ok = zoneNamed(name); !ok {
			return time.Time{}, false
		}
		text = local
	}
	const seconds, minutes = "2006-01-02T15:04:05", "2006-01-02T15:04"
	for _, layout := range [...]string{
		time.RFC3339Nano, seconds, minutes + "Z07:00", minutes, time.DateOnly, seconds + "Z0700", seconds + "Z07",
	} {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}
