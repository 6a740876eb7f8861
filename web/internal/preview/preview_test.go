package preview

import "testing"

func TestSpeaks_NumbersAndBooleansNeedTheirName(t *testing.T) {
	for value, alone := range map[string]bool{"acme": true, "N7": true, "47": false, "-1.5": false, "true": false} {
		if speaks([]byte(value)) != alone {
			t.Errorf("%s stands without its name: %v, want %v", value, !alone, alone)
		}
	}
}
