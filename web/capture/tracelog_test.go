package capture

import (
	"slices"
	"testing"
	"time"
)

func TestTraceLog_TimesOfEveryRelease(t *testing.T) {
	want := time.Date(2026, 12, 25, 9, 5, 1, 123e6, time.UTC)
	for written, warns := range map[string]bool{
		"2026-12-25T10:05:01.123+01:00": false,
		"2026-12-25 09:05:01:123":       true,
		"2026-12-25 9:05:01:123":        true,
	} {
		m, report, err := readText(t, `{"timestamp":"`+written+`","type":"published","routing_keys":["k"],"payload":""}`)
		if err != nil {
			t.Fatal(err)
		}
		if !m.Received().Equal(want) || report.Published != 1 || slices.Equal(report.Notes(), nil) == warns {
			t.Errorf("%s: got %v, %s and %q, want %v", written, m.Received(), report, report.Notes(), want)
		}
	}
}
