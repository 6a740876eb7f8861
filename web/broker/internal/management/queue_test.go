package management

import (
	"encoding/json"
	"testing"
)

func TestQueue_IsPrivate(t *testing.T) {
	const bounded = `"arguments": {"x-max-length": 1, "x-max-length-bytes": 1, "x-overflow": "drop-head"}`
	for listed, want := range map[string]bool{
		`{"name": "amq.gen-a", "exclusive": true, ` + bounded + `}`: true,
		`{"name": "headerglass.copy.A", ` + bounded + `}`:           true,
		`{"name": "amq.gen-a", ` + bounded + `}`:                    false,
		`{"name": "orders", "exclusive": true, ` + bounded + `}`:    false,
		`{"name": "headerglass.copy.orders"}`:                       false,
	} {
		var q Queue
		if err := json.Unmarshal([]byte(listed), &q); err != nil {
			t.Fatal(err)
		}
		if private, routedAsCopy := q.IsPrivate(), new(Listing).queue(&q).Copy; private != want || routedAsCopy != want {
			t.Errorf("%s: got private %t and copy %t, want %t", listed, private, routedAsCopy, want)
		}
	}
}
