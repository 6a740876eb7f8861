package answer

import (
	"strings"
	"testing"
	"time"

	"github.com/rivo/uniseg"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources"
)

func TestCausesFitATerminal(t *testing.T) {
	const id = "chxe5zxxabcd"
	a := &Answer{Question: Question{Failures: true}, groups: []sources.FailureGroup{{
		Cause:    query.Cause{ID: id, Type: "com.shop.RateError", Template: "status #", Queue: "orders", Site: "com.shop.Rates.find"},
		Timeline: query.Timeline{Count: 849, Last: time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC)},
		Text:     "status 503\x1b",
		Insight:  sources.Insight{Explanations: []sources.Explanation{{Text: "city = 東京", Count: 800}}},
	}}}
	const whole = "849  RateError: status 503\\x1b\n     city = 東京 (800)\n     " + id + " · Rates.find · orders · last 2026-12-01 09:00Z\n"

	for width := range 111 {
		var out strings.Builder
		p := Printer{W: &out, Format: Table, Width: width}
		if err := p.Finish(a); err != nil {
			t.Fatal(err)
		}

		got := out.String()
		if !strings.Contains(got, id) || ((width == 0 || width >= 80) && got != whole) {
			t.Errorf("at %d columns:\n%swant the id whole, as in\n%s", width, got, whole)
		}
		for line := range strings.Lines(got) {
			if width >= 20 && uniseg.StringWidth(line) > width {
				t.Errorf("%q is wider than %d columns", line, width)
			}
		}
	}
}
