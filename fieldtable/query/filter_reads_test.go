package query

import "testing"

func TestRepeatable(t *testing.T) {
	for filter, want := range map[string]bool{"a = 1": true, "$time > now() - 5": false, "a > UTC()": false, "$left = false": false} {
		if q, err := Compile(filter); err != nil || q.Repeatable() != want {
			t.Errorf("%s: want %t: %v", filter, want, err)
		}
	}
}
