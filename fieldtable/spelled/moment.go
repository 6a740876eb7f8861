package spelled

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Moment reads an end of a time range: what [Time] does, or a timestamp's number.
func Moment(text string, zone *time.Location) (_ time.Time, ok bool) {
	text = strings.TrimSpace(text)
	if at, ok := Time(text, zone); ok {
		return at, true
	}
	return unixTime(text)
}

// Impossible says in a few words why a text that is written as a time is in no calendar, or returns "".
func Impossible(text string) string {
	const hours, minutes = 24, 60

	parts := regexp.MustCompile(`^\s*(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):(\d\d))?`).FindStringSubmatch(text)
	if parts == nil {
		return ""
	}
	number := func(i int) int {
		n, _ := strconv.Atoi(parts[i]) // 0 without a time of day
		return n
	}

	year, month := number(1), time.Month(number(2))
	days := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
	switch day := number(3); {
	case month < time.January || month > time.December:
		return "there is no month " + parts[2]
	case day < 1 || day > days:
		return fmt.Sprintf("%s %d has %d days", month, year, days)
	case number(4) >= hours || number(5) >= minutes:
		return "a day has no " + parts[4] + ":" + parts[5]
	}
	return ""
}

// EmptyRange says why no time lies from one moment up to another, and what to ask for instead. It returns "" if some
// time does, or if an end is zero. The result has no capital and no stop, and its times are in zone.
func EmptyRange(from, to time.Time, zone *time.Location) string {
	if from.IsZero() || to.IsZero() || from.Before(to) {
		return ""
	}

	from, to = from.In(zone), to.In(zone)
	why := "its start, " + shortest(from) + ", is after its end, " + shortest(to) + "; swap them"
	if from.Equal(to) {
		why = "it starts and ends at " + shortest(from) + ", and its end is excluded"
	}

	subject := "Those whole days are"
	if from.Format(time.DateOnly) == to.Format(time.DateOnly) {
		subject = "The whole day is"
	}
	start, end := WholeDays(to, from, zone)
	return fmt.Sprintf("the time range is empty, because %s. %s from %s to %s", why, subject, start, end)
}

// WholeDays returns the dates of the range that has the days of first and last, and all between them.
func WholeDays(first, last time.Time, zone *time.Location) (start, end string) {
	return first.In(zone).Format(time.DateOnly), last.In(zone).AddDate(0, 0, 1).Format(time.DateOnly)
}

func shortest(at time.Time) string {
	return strings.TrimSuffix(strings.TrimSuffix(at.Format(time.DateTime), ":00"), " 00:00")
}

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
