package journal

import (
	"testing"
	"testing/cryptotest"
	"testing/synctest"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// The clock stands still and the random numbers repeat, so every plan first draws the same id.
func TestPlansOfOneSecondGetDifferentIDs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := At(durable.OS{}, t.TempDir())
		seen := map[string]bool{}
		stage := func() *Entry {
			cryptotest.SetGlobalRandom(t, 1)
			e, err := j.Stage()
			if err != nil {
				t.Fatal(err)
			}
			if seen[e.ID()] {
				t.Errorf("got the id %s twice", e.ID())
			}
			seen[e.ID()] = true
			return e
		}

		ended := stage()
		if err := ended.Begin(struct{}{}); err != nil {
			t.Fatal(err)
		}
		ended.Close()

		waiting := stage()
		defer waiting.Close()
		stage().Close()
	})
}
