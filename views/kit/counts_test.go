package kit

import "testing"

func TestCounts(t *testing.T) {
	for sentence, want := range map[string]string{
		"4195 messages redriven.":                     "4,195 messages redriven.",
		"drop header a (1234567 messages)":            "drop header a (1,234,567 messages)",
		"Only 1000 of the queue's 20000 messages":     "Only 1,000 of the queue's 20,000 messages",
		`order 4711 not found in "the 2026 messages"`: `order 4711 not found in "the 2026 messages"`,
		"999 messages": "999 messages",
	} {
		if got := Counts(sentence); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
