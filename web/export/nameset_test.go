package export

import (
	"fmt"
	"testing"
)

func TestANameIsNewOnlyOnce(t *testing.T) {
	var seen nameSet
	for _, want := range []bool{true, false} {
		for i := range 100 {
			if got := seen.add(fmt.Append(nil, i)); got != want {
				t.Fatalf("name %d: got new %t, want %t", i, got, want)
			}
		}
	}
}
