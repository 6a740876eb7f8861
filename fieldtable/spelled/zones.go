package spelled

import (
	"strings"
	"time"
)

// Offset writes the zone of t so that [Time] reads it back: UTC, UTC-08 or UTC+05:30. It leaves out an offset's seconds.
func Offset(t time.Time) string {
	offset := strings.TrimSuffix(t.Format("-07:00"), ":00")
	if offset == "+00" {
		return "UTC"
	}
	return "UTC" + offset
}

// zoneNamed reads a zone that follows a time: UTC, UTC-03, +0530 or CET. It does not know the
// abbreviations that stand for several zones, such as CST, IST and PST.
func zoneNamed(name string) (_ *time.Location, ok bool) {
	if minutes, ok := minutesEast()[name]; ok {
		return time.FixedZone(name, 60*minutes), true
	}

	for _, layout := range [...]string{"-07", "-0700", "-07:00"} {
		if t, err := time.Parse(layout, strings.TrimPrefix(name, "UTC")); err == nil {
			_, seconds := t.Zone()
			return time.FixedZone(name, seconds), true
		}
	}
	return nil, false
}

func minutesEast() map[string]int {
	const hour = 60

	return map[string]int{
		"UTC": 0, "GMT": 0, "WET": 0,
		"WEST": hour, "BST": hour, "CET": hour, "WAT": hour,
		"CEST": 2 * hour, "EET": 2 * hour, "CAT": 2 * hour, "SAST": 2 * hour,
		"EEST": 3 * hour, "MSK": 3 * hour, "EAT": 3 * hour, "IDT": 3 * hour,
		"PKT": 5 * hour, "WIB": 7 * hour, "HKT": 8 * hour, "AWST": 8 * hour, "JST": 9 * hour, "KST": 9 * hour,
		"ACST": 9*hour + 30, "AEST": 10 * hour, "ACDT": 10*hour + 30, "AEDT": 11 * hour,
		"NZST": 12 * hour, "NZDT": 13 * hour,
		"ADT": -3 * hour, "AST": -4 * hour, "EDT": -4 * hour, "EST": -5 * hour, "MDT": -6 * hour,
		"MST": -7 * hour, "PDT": -7 * hour, "AKDT": -8 * hour, "AKST": -9 * hour, "HST": -10 * hour,
	}
}
