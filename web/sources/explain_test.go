package sources

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

const (
	threeDays = 72 * time.Hour
	noRise    = -1
)

func TestExplain_EverySpan(t *testing.T) {
	for _, span := range testtier.Sample(1, []time.Duration{10 * time.Minute, 5 * time.Hour, 30 * time.Hour, threeDays, 10 * 7 * 24 * time.Hour}) {
		t.Run(span.String(), func(t *testing.T) {
			t.Parallel()
			e := newEstate(1, span)
			for _, queue := range []string{"steady", "value", "type", "burst", "outage"} {
				e.add(queue, 500, 0, 1)
			}
			e.add("value", 600, 0.7, 1, header("tenant", "globex"))
			e.add("type", 600, 0.8, 1, header("retries", "3"))
			e.add("burst", 400, 0.4, 0.45, header("tenant", nil))
			e.add("outage", 900, 0.85, 1)
			e.each(0.85, header("mesh", "1.22")) // a roll-out that reaches every queue
			groups := explained(t, e.sourcesOf(t, nil))
			e.expect(t, groups["steady"], noRise)
			e.expect(t, groups["value"], 0.7, "tenant = 'globex'")
			e.expect(t, groups["type"], 0.8, "type(retries) = longstr")
			e.expect(t, groups["burst"], 0.4, "NOT EXISTS(tenant)")
			e.expect(t, groups["outage"], 0.85)
			if until := groups["burst"].Until; until.Sub(e.at(0.45)).Abs() > span/50 || !groups["value"].Until.IsZero() {
				t.Errorf("the burst ends at %v and the rise at %v, want %v and never", until, groups["value"].Until, e.at(0.45))
			}
			if got := groups["type"].Explanations[0]; got.Text != "retries is a string, was int32" || got.Clauses[0].Restore != "int32" {
				t.Errorf("the change of type reads %+v", got)
			}
		})
	}
}

func TestExplain_KindsOfCauses(t *testing.T) {
	inBody := func(name string, value any) func(*letter) { return func(l *letter) { l.body[name] = value } }
	cases := map[string]struct {
		changes []func(*letter) // one for each incident
		gzipped bool
		want    []string
	}{
		"nested header": {changes: []func(*letter){func(l *letter) { l.headers["ctx"].(map[string]any)["plan"] = "trial" }}, want: []string{`"ctx".plan = 'trial'`}},
		"new header":    {changes: []func(*letter){header("x-zip", "1")}, want: []string{"EXISTS(x-zip)"}},
		"publisher":     {changes: []func(*letter){func(l *letter) { l.publisher, l.headers["client"] = "importer", "pika" }}, want: []string{"$publisher = importer"}},
		"compressed":    {changes: []func(*letter){inBody("total", "12")}, gzipped: true, want: []string{"type($body.total) = string"}},
		"null":          {changes: []func(*letter){inBody("total", nil)}, want: []string{"type($body.total) = null"}},
		"in an array": {
			changes: []func(*letter){inBody("items", []any{map[string]any{"unit": "litre"}})}, want: []string{"$body.items[*].unit = 'litre'"},
		},
		"range": {changes: []func(*letter){func(l *letter) { l.body["total"] = 10_001 + l.body["total"].(int) }}, want: []string{"$body.total > 10000"}},
		"pair": {
			changes: []func(*letter){func(l *letter) { l.headers["tenant"], l.headers["retries"] = "acme", int32(2) }},
			want:    []string{"tenant = 'acme' AND retries = 2"},
		},
		"two causes": {changes: []func(*letter){header("tenant", "wayne"), header("retries", "1")}, want: []string{"tenant = 'wayne'", "type(retries) = longstr"}},
	}
	for _, name := range testtier.Sample(3, slices.Sorted(maps.Keys(cases))) {
		c := cases[name]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newEstate(2, threeDays)
			e.add("orders", 800, 0, 1)
			for i, change := range c.changes {
				e.add("orders", 600, 0.6+0.25*float64(i), 1, change)
			}
			e.each(0, func(l *letter) { l.gzipped = c.gzipped })
			e.expect(t, explained(t, e.sourcesOf(t, nil))["orders"], 0.6, c.want...)
		})
	}
}

func TestExplain_OneCauseInManyGroups(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	e := newEstate(3, threeDays)
	for i := range 8 {
		e.add(fmt.Sprint(i), 300, 0, 1)
		if i < 7 {
			e.add(fmt.Sprint(i), 200, 0.75, 1, header("tenant", "stark"))
		}
	}
	for queue, g := range explained(t, e.sourcesOf(t, nil)) {
		if queue == "7" {
			e.expect(t, g, noRise)
		} else {
			e.expect(t, g, 0.75, "tenant = 'stark'")
		}
	}
}

func TestExplain_TheSameMessagesAreShownTogether(t *testing.T) {
	t.Parallel()
	e := newEstate(4, threeDays)
	e.add("orders", 500, 0, 1, header("version", "4.11"))
	e.add("orders", 500, 0.9, 1)
	e.each(0.9, header("version", "4.12"))
	e.each(0.9, header("retries", "0"))
	got := explained(t, e.sourcesOf(t, nil))["orders"].Explanations
	if len(got) != 2 || got[0].Filter != "type(retries) = longstr" || got[1].Filter != "version = '4.12'" || !got[1].Repeats {
		t.Errorf("got %+v, want the type and then the version", got)
	}
}

func TestExplain_Silence(t *testing.T) {
	redact, err := archive.ParseRedaction("tenant")
	if err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		plant func(*estate)
		since float64
	}{
		"an outage, with no other group": {func(e *estate) { e.add("q", 1500, 0.93, 1) }, 0.93},
		"a redacted value":               {func(e *estate) { e.add("q", 600, 0.8, 1, header("tenant", "a much longer name")) }, 0.8},
		"an echo of the failure":         {func(e *estate) { e.add("q", 600, 0.8, 1, header("x-errorHost", "worker-a")) }, 0.8},
		"a roll-out without a rise":      {func(e *estate) { e.each(0.5, header("version", "2")) }, noRise},
		"a rate that fell":               {func(e *estate) { e.add("q", 900, 0, 0.3) }, noRise},
		"a wrong clock":                  {func(e *estate) { e.add("q", 1, -2000, -1999); e.add("q", 1, 900, 901) }, noRise},
		"a nightly batch that starts at varying times": {func(e *estate) {
			for night, late := range []float64{0, 0.008, 0.003} {
				start := 0.2 + float64(night)/3 + late
				e.add("q", 200, start, start+0.004, header("tenant", "acme"))
			}
		}, noRise},
	}
	for _, name := range testtier.Sample(2, slices.Sorted(maps.Keys(cases))) {
		c := cases[name]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newEstate(5, threeDays)
			e.add("q", 900, 0, 1)
			c.plant(e)
			e.expect(t, explained(t, e.sourcesOf(t, redact))["q"], c.since)
		})
	}
}

func TestExplain_WithoutAPast(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	e := newEstate(6, threeDays)
	e.add("q", 600, 0, 1, thrown("old"))
	e.add("other", 600, 0, 1, header("retries", "0"), header("tenant", "wayne"))
	e.add("q", 200, 0.9, 1, thrown("typed"), header("retries", "0"))
	e.add("q", 200, 0.8, 0.82, thrown("valued"), header("tenant", "wayne"))
	groups := explained(t, e.sourcesOf(t, nil))
	e.expect(t, groups["qtyped"], noRise, "type(retries) = longstr")
	e.expect(t, groups["qvalued"], noRise)
	if got := leadFilters(groups["qvalued"].InCommon()); !slices.Contains(got, "tenant = 'wayne'") {
		t.Errorf("in common are %q, want the tenant", got)
	}
	for name, want := range map[string][2]bool{"qold": {false, false}, "qtyped": {true, false}, "qvalued": {true, true}} {
		if g := groups[name]; [2]bool{g.New, g.Ended} != want {
			t.Errorf("%s is new: %t, ended: %t; want %v", name, g.New, g.Ended, want)
		}
	}

	healthy := func(l *letter) { l.healthy = true }
	e.add("q", 6000, 0, 1, healthy)
	e.add("elsewhere", 3000, 0, 1, healthy, header("tenant", "wayne"))
	groups = explained(t, e.sourcesOf(t, nil))
	e.expect(t, groups["qvalued"], noRise, "tenant = 'wayne'")
	e.expect(t, groups["qold"], noRise)
}

func TestExplain_ASampleGivesTheSameAnswerEachTime(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	e := newEstate(7, threeDays)
	e.add("q", 9000, 0, 1)
	e.add("q", 6000, 0.8, 1, header("tenant", "hooli"))
	set := e.sourcesOf(t, nil)
	first := explained(t, set)["q"]
	e.expect(t, first, 0.8, "tenant = 'hooli'")
	set.insights.Purge()
	if again := explained(t, set)["q"]; !reflect.DeepEqual(first, again) {
		t.Errorf("got %+v and then %+v", first.Insight, again.Insight)
	}
	q, _ := QueryText{Clock: "$time"}.Compile()
	if at := set.View().RiseOf(t.Context(), q, time.Hour); at.Sub(e.at(0.8)).Abs() > 2*time.Hour {
		t.Errorf("the histogram rises at %v, want %v", at, e.at(0.8))
	}
}
