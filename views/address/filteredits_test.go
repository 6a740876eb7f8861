package address

import (
	"strings"
	"testing"
)

func TestALinkHasOnlyTheChangeOfALongFilter(t *testing.T) {
	long := "a = '" + strings.Repeat("é", 200) + "'"
	current := long + " AND b = 'ä' AND " + long
	cached := func(key string) (string, bool) { return current, key == FilterKey(current) }
	edit := Links{State: State{Q: current}.Keyed()}.Edits()

	for _, want := range []string{current, long, current + " AND c = 1.5", strings.Replace(current, "ä", "ö", 1), strings.Replace(current, "ä", "Ĥ", 1)} {
		link := edit(want)
		state, bad := Parse(mustQuery(t, strings.TrimPrefix(link, "/?")))
		if got, _ := state.FilterOfKey(cached); got != want || bad != nil || len(link) > 100 {
			t.Errorf("%s: got %q, want %q", link, got, want)
		}
	}

	for _, wrong := range []string{".", ".2.1.x", ".-1.1.x", ".0.9999.x", ".6.6.x"} {
		if got, ok := (State{Key: FilterKey(current) + wrong}).FilterOfKey(cached); ok {
			t.Errorf("%s: got %q, want no filter", wrong, got)
		}
	}
}
