package kit

import (
	"regexp"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

func TestZonedTimeIsReadBack(t *testing.T) {
	pattern := regexp.MustCompile("^" + spelled.TimePattern() + "$")
	repeatedHour := time.Date(2026, 11, 1, 8, 30, 0, 0, time.UTC) // in Los Angeles
	times := []time.Time{
		repeatedHour, repeatedHour.Add(time.Hour), repeatedHour.AddDate(0, -4, 0),
		{}, time.Unix(0, 0), time.Date(9999, 12, 31, 23, 59, 0, 0, time.UTC),
	}

	for _, name := range []string{
		"UTC", "America/Los_Angeles", "America/St_Johns", "Asia/Shanghai", "Asia/Kolkata", "Asia/Kathmandu",
		"Europe/Dublin", "Australia/Lord_Howe", "Pacific/Kiritimati", "Africa/Monrovia",
	} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}

		for _, want := range times {
			for _, layout := range []string{ToMinute, ToSecond, ToMillisecond, AllDigits} {
				text := ZonedTime(want, zone, layout)
				if got, ok := spelled.Time(text, zone); !ok || !got.Equal(want) || !pattern.MatchString(text) {
					t.Errorf("%s: %q is read as %s (%t), want %s and a match of the pattern", name, text, got, ok, want)
				}
				if _, err := query.Compile("$sent BETWEEN " + text + " AND " + text + " OR at >= " + text); err != nil {
					t.Errorf("%s: %q in a filter: %v", name, text, err)
				}
			}
		}
	}
}
