package address

import (
	"regexp"
	"strconv"
	"time"
)

// unixTime reads a timestamp as a message shows it: ten digits of seconds since 1970, and then either decimals or the
// digits of milli-, micro- or nanoseconds. Other lengths are refused, so that 20260331 is not a day in 1970.
func unixTime(text string) (_ time.Time, ok bool) {
	parts := regexp.MustCompile(`^([1-9]\d{9})(?:\.(\d{1,9})|((?:\d{3}){0,3}))$`).FindStringSubmatch(text)
	if parts == nil {
		return time.Time{}, false
	}

	const zeros = "000000000"
	fraction := parts[2] + parts[3] + zeros
	seconds, _ := strconv.ParseInt(parts[1], 10, 64) // both are digits
	nanoseconds, _ := strconv.ParseInt(fraction[:len(zeros)], 10, 64)
	return time.Unix(seconds, nanoseconds), true
}
