package spelled

import (
	"maps"
	"slices"
	"strings"
)

// TimePattern returns a regular expression for the forms that [Time] reads, in the syntax that Go and HTML's attribute
// pattern share. It tells where a time ends in a longer text, but does not know the lengths of the months.
func TimePattern() string {
	const (
		date    = `\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])`
		minute  = `(?:[01]?\d|2[0-3]):[0-5]\d`
		second  = `:[0-5]\d(?:\.\d+)?`
		offset  = `[+\-]\d\d(?::?\d\d)?`
		rfc3339 = `Z|[+\-]\d\d:\d\d`
		clock   = minute + `(?:` + second + `(?:Z|` + offset + `)?|` + rfc3339 + `)?`
	)

	zone := `(?:UTC)?` + offset + `|` + strings.Join(slices.Sorted(maps.Keys(minutesEast())), "|")
	return date + `(?:[ T]` + clock + `(?: (?:` + zone + `)\b)?)?`
}
