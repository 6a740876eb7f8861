package query

import (
	"strings"
	"testing"
	"time"
)

func TestAMisplacedDurationIsRefusedWithAnOffer(t *testing.T) {
	for filter, want := range map[string]string{
		"$timestamp > 7d":                  "$timestamp > NOW() - 7d",
		"$timestamp > -7d":                 "$timestamp > NOW() - 7d",
		"$timestamp > (7d)":                "$timestamp > NOW() - 7d",
		"$failure.time < 2h":               "$failure.time < NOW() - 2h",
		"$time < '2weeks'":                 "$time < NOW() - 14d",
		"7D < $received":                   "NOW() - 7D < ($received)",
		"JMSTimestamp > 7d":                "JMSTimestamp > UTC() - 7d",
		"instant(eta) > 7d":                "instant(eta) > NOW() - 7d",
		"NOT $sent > 1d AND $sent > 7d":    "NOT $sent > NOW() - 1d AND $sent > NOW() - 7d",
		"$sent BETWEEN 7d AND 1d":          "$sent >= NOW() - 7d AND $sent <= NOW() - 1d",
		"$sent BETWEEN 1d AND 7d":          "$sent >= NOW() - 7d AND $sent <= NOW() - 1d",
		"$sent BETWEEN 7d AND NOW()":       "$sent >= NOW() - 7d AND $sent <= NOW()",
		"$sent < UTC() - 1d":               "$sent < NOW() - 1d",
		"now() - JMSTimestamp > 1d + 2h":   "UTC() - JMSTimestamp > 1d + 2h",
		"$sent < NOW() - 1w":               "$sent < NOW() - 7d",
		"$sent < NOW()-30days":             "$sent < NOW() - 30d",
		"a = 1 OR NOW() - $timestamp > 2H": "a = 1 OR NOW() - $timestamp > 2h",
	} {
		if _, err := Compile(filter); err == nil {
			t.Errorf("%s is accepted", filter)
		}
		if got := Corrections(filter); len(got) != 1 || got[0].Readings[0] != want {
			t.Errorf("%s: got %v, want %s", filter, got, want)
		}
	}
}

func TestADurationWithSeveralMeaningsIsRefusedWithAdvice(t *testing.T) {
	for filter, want := range map[string]string{
		"$sent < NOW() - 3M":                   "m (minutes)",
		"$sent > 1d + 12h":                     "$sent > NOW() - 1d",
		"JMSTimestamp / 1000 > 7d":             "$sent > NOW() - 7d",
		"(UTC() - JMSTimestamp) / 1000d > 60d": "write 60 for that number, or 5184000 for 60 days",
		"$timestamp / 1000 + 1d < due / 1000":  "$timestamp < NOW() - 1d",
		"$timestamp / 1000 + 1d < due":         "$timestamp < NOW() - 1d",
		"JMSTimestamp - $sent > 1h":            "milliseconds",
	} {
		if _, err := Compile(filter); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", filter, err, want)
		}
	}
}

func TestASavedFilterKeepsARefusedDurationAsANumber(t *testing.T) {
	for text, want := range map[string]Verdict{
		"$timestamp > 7d":                         Yes,
		"$sent < UTC() - 30d":                     Yes,
		"$timestamp > 7d AND $sent < NOW() - 30d": No,
	} {
		filter, err := CompileSaved(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := filter.Match(tenDaysOld(time.Second), nil, new(Scratch)); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}

	for _, neverValid := range []string{"$timestamp > 2h", "$timestamp > 7d AND"} {
		if _, err := CompileSaved(neverValid); err == nil {
			t.Errorf("%s is accepted", neverValid)
		}
	}
}
