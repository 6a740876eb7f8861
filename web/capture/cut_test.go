package capture

import "testing"

// Users keep files with these comments. Add a row for a new wording, and never change one.
func TestCommentsOfEveryReleaseAreRecognized(t *testing.T) {
	const all = "headerglass: every message that was kept"
	const filtered = "headerglass: messages that match a = 1"

	for _, tc := range []struct {
		since, comment string
		incomplete     bool
		missing        uint64
	}{
		{"e44430a", all, false, 0},
		{"e44430a", filtered, false, 0},
		{"e44430a", all + " (only the newest 2)", true, 0},
		{"e44430a", filtered + " (only the newest 10000)", true, 0},
		{"b182346", "headerglass: message 7", false, 0},
		{"b182346", "headerglass: cut off: 1 message was evicted before it was written", false, 1},
		{"b182346", "headerglass: cut off: 3 messages were evicted before they were written; " + all, false, 3},
		{"faf471e", all + "; incomplete (window): searched 2 of 5000 messages", true, 0},
		{"faf471e", filtered + "; incomplete (gap): searched 2 of an unknown number of messages", true, 0},
		{"faf471e", filtered + " (only the newest 2); incomplete (evicted): searched 3 of 9 messages", true, 0},
		{"2abac08", filtered + "…; incomplete (export): searched 2 of an unknown number of messages", true, 0},
	} {
		if got := saysIncomplete(tc.comment); got != tc.incomplete {
			t.Errorf("%q of release %s: got incomplete %t, want %t", tc.comment, tc.since, got, tc.incomplete)
		}
		if got := cut(tc.comment); got != tc.missing {
			t.Errorf("%q of release %s: got %d missing, want %d", tc.comment, tc.since, got, tc.missing)
		}
	}
}

func TestIncompleteLinesOfEveryReleaseAreRecognized(t *testing.T) {
	for _, line := range []string{ // since 2abac08
		`{"seq":2,"incomplete":"incomplete (limit): only the newest 2 of the matches"}`,
		`{"seq":2,"incomplete":"incomplete (window): searched 3 of 9 messages"}`,
		`{"seq":2,"incomplete":"incomplete (window): searched 3 of 9 messages; only the newest 2 of the matches"}`,
	} {
		if e, err := newLineParser().decode([]byte(line)); err != nil || !e.marksIncomplete() {
			t.Errorf("%s: got complete, want incomplete", line)
		}
	}
}
