package kinds

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestAMomentOfAnOldBacklogHasItsDate(t *testing.T) {
	start := time.Date(2027, 1, 3, 0, 0, 0, 0, time.UTC)
	p := Page{Oldest: start, Newest: start.Add(2 * time.Hour), NoTime: query.Count{Matched: 100}}
	p.Links.State.Since = start.Add(time.Hour)

	for age, want := range map[time.Duration]string{3 * time.Hour: "01:00", 40 * time.Hour: "2027-01-03 01:00 UTC"} {
		p.Now = start.Add(age)
		if got := p.since(); got != want {
			t.Errorf("after %v: got %q, want %q", age, got, want)
		}
	}
}
