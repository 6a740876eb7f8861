package sources

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestMostSimilarHealthyIsAmongTheNewest(t *testing.T) {
	t.Parallel()
	const (
		messages = 9000
		failing  = messages - 1
		twin     = messages - 500
		oldTwin  = 10
	)

	e := newEstate(13, time.Hour)
	e.stream(messages, true, func(i int) (string, bool) {
		switch i {
		case failing, oldTwin:
			return `{"sku":"a","qty":0}`, i == failing
		case twin:
			return `{"sku":"a","qty":1}`, false
		}
		return fmt.Sprintf(`{"sku":"s%d","qty":2}`, i), false
	})
	set := e.sourcesOf(t, nil)

	g := explained(t, set)["q"]
	got, err := set.View().MostSimilarHealthy(t.Context(), Query{}, &g, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if body := string(got.Body()); !strings.Contains(body, `"a","qty":1`) {
		t.Errorf("got %s, want the recent twin, and neither the original nor the old twin", body)
	}
}
