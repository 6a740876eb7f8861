// Package regular writes the counts in the messages of fieldtable and wire. They keep to the standard library, and so
// cannot use package plural.
package regular

import "fmt"

// Count writes a count with a noun whose plural only adds an s.
func Count[N ~int | ~int64 | ~uint8 | ~uint32 | ~uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Was returns "was" or "were".
func Was(n uint64) string {
	if n == 1 {
		return "was"
	}
	return "were"
}
