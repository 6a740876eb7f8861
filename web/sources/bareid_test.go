package sources

import "testing"

func TestFilterOrSearch(t *testing.T) {
	for typed, want := range map[string]string{
		"4711":         "search('4711')",
		"ORD-1":        "ORD-1 OR search(ORD-1)",
		"tenant":       "tenant",
		"retries > 10": "retries > 10",
	} {
		if got := FilterOrSearch(typed); got != want {
			t.Errorf("%s: got %s, want %s", typed, got, want)
		}
	}
}
