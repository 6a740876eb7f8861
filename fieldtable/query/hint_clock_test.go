package query

import (
	"regexp"
	"testing"
)

func TestLiveNotesOfferAFixedTime(t *testing.T) {
	for text, want := range map[string]string{
		"$timestamp > NOW()":       `^\$timestamp >= '20.*Z'$`,
		"a = 1 AND NOW() <= $sent": `^a = 1 AND \$sent >= '20.*Z'$`,
		"JMSTimestamp > UTC()":     `^JMSTimestamp >= \d{10}000$`,
		"$timestamp > NOW() - 1m":  `^$`,
		"$timestamp > NOW() + 1h":  `^$`,
		"deadline > NOW()":         `^$`,
	} {
		filter, err := Compile(text)
		if err != nil {
			t.Fatal(err)
		}

		got := ""
		for _, note := range filter.LiveNotes() {
			got += note.Readings[0]
		}
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", text, got, want)
		}
	}
}
