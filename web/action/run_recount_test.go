package action

import (
	"slices"
	"testing"
)

func TestASecondCountReplacesTheFirstUnlessThatWasWrong(t *testing.T) {
	before := difference("dlq", 10, 10)
	short := difference("dlq", 9, 10)
	after := difference("dlq", 0, 0)

	for name, tt := range map[string]struct{ earlier, now, want []string }{
		"both as expected":  {[]string{before}, []string{after}, []string{after}},
		"the first short":   {[]string{short}, []string{after}, []string{short, after}},
		"no second count":   {[]string{before}, nil, []string{before}},
		"only a single one": {nil, []string{after}, []string{after}},
	} {
		count := recount{lines: tt.now}
		if got := count.addTo(tt.earlier); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
