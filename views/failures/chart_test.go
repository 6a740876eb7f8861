package failures

import (
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/viewtest"
)

func TestAChartHasAScaleAndSeveralBars(t *testing.T) {
	now := time.Date(2027, 1, 4, 16, 0, 0, 0, time.UTC)
	chart := func(bars ...uint64) string {
		g := Group{Timeline: query.Timeline{Bars: bars}, TimesOf: query.TimesOfSending}
		axis := query.Axis{Start: now, Width: 5 * time.Minute, Bars: len(bars)}
		return viewtest.Render(t, timeline(&g, axis, clock{now, time.UTC}))
	}

	if got := chart(0, 29, 0); got != "" {
		t.Errorf("got %s for one bar, want nothing", got)
	}
	for _, want := range []string{"The highest bar: 1,200", "messages sent in 5 min"} {
		if got := viewtest.Words(chart(3, 1200, 0)); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
