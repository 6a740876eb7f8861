package query

import "testing"

func TestRenameSources(t *testing.T) {
	swapped := map[string]string{"q": "q-1", "q-1": "q"}
	for filter, want := range map[string]string{
		"$source = 'q' AND tenant = 'q'":   "$source = 'q-1' AND tenant = 'q'",
		"$source NOT IN ('q-1', 'r', 'q')": "$source NOT IN ('q', 'r', 'q-1')",
		"$source<>'q-1' OR a IN ('q')":     "$source<>'q' OR a IN ('q')",
		"$source = q OR $source: q-1":      "$source = 'q-1' OR $source: 'q'",
		`$SOURCE != "q" /* q */`:           "$SOURCE != 'q-1' /* q */",
		`note = "$source = 'q'"`:           `note = "$source = 'q'"`,
		"$source LIKE 'q%'":                "$source LIKE 'q%'",
	} {
		if got := RenameSources(filter, swapped); got != want {
			t.Errorf("%s: got %s, want %s", filter, got, want)
		}
	}
}
