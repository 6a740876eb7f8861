package rabbittest

import "testing"

func TestQualifiesAsNewest(t *testing.T) {
	for release, want := range map[string]bool{
		"": false, "3.13.7": false, "4.2.5": false, "4.3.0": true, "4.3.6-1": true, "4.10.1": true, "5.0.0": true,
	} {
		if got := QualifiesAsNewest(release); got != want {
			t.Errorf("QualifiesAsNewest(%q) = %v, want %v", release, got, want)
		}
	}
}
