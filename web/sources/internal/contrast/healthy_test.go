package contrast

import (
	"fmt"
	"math"
	"testing"
)

// oneIn gives every nth row, at random, the value x.
func oneIn(n int) func(int) fields {
	return func(i int) fields { return fields{"a": []string{"x", "y"}[min(scatter(i, n), 1)]} }
}

func TestBesideLaterTraffic(t *testing.T) {
	x := always(fields{"a": "x"})
	for name, c := range map[string]struct {
		n               int
		failed, healthy func(int) fields
		want            string
	}{
		"three with a rare value":      {3, distinct(x), oneIn(100), "a"},
		"three with a common value":    {3, distinct(x), oneIn(4), ""},
		"twenty with a common value":   {20, distinct(x), oneIn(4), "a"},
		"one message, retried":         {3, always(fields{"a": "x", "id": "n000000"}), oneIn(100), ""},
		"only somewhat more frequent":  {200, distinct(x), func(i int) fields { return fields{"a": []string{"x", "x", "y"}[scatter(i, 3)]} }, ""},
		"a minority of the failures":   {200, distinct(oneIn(3)), oneIn(100), ""},
		"a counter of retries":         {20, distinct(always(fields{"x-retry-count": 3})), always(nil), ""},
		"a route that is not recorded": {20, distinct(always(nil)), always(fields{"$failure.routing_key": "k"}), ""},
		"the day of the month":         {20, distinct(always(fields{"d": 15})), always(fields{"d": 16}), ""},
		"all bodies are malformed":     {20, distinct(always(fields{MalformedPath: ""})), always(fields{MalformedPath: ""}), ""},
		"one body is malformed":        {1, always(fields{MalformedPath: ""}), always(nil), MalformedPath},
		"a pair": {
			100, distinct(always(fields{"a": true, "b": true})),
			func(i int) fields { return fields{"a": scatter(i, 3) == 0, "b": scatter(i, 3) == 1} }, "a b",
		},
		"two defects": {
			40, distinct(func(i int) fields { return []fields{{"a": 1}, {"b": 1}}[i%2] }), always(fields{"a": 1, "b": 1}), "a b",
		},
	} {
		got := resultOf(t, rowsAt(day, 1, 400, distinct(c.healthy)), rowsAt(0, 1, c.n, c.failed))
		expectPaths(t, name, got.Findings, c.want)
	}
}

func temperature(i int) fields { return fields{"t": int(100 * math.Sin(float64(i)/25))} }

func TestADriftingValueCountsByEpisode(t *testing.T) {
	healthy := rowsAt(0, 10, 400, distinct(temperature))
	hot := distinct(func(i int) fields { return fields{"t": 99 + scatter(i, 9)} })

	expectPaths(t, "an outage", resultOf(t, healthy, rowsAt(4000, 1, 20, hot)).Findings, "")
	expectPaths(t, "among healthy rows", resultOf(t, healthy, rowsAt(5, 200, 20, hot)).Findings, "t")
}

func TestWhatOtherCausesShareIsNoExplanation(t *testing.T) {
	old := rowsAt(0, 60, 30, always(fields{"version": "2.3"}))
	healthy := rowsAt(hour, 1, 100, always(fields{"version": "2.4"}))

	expectPaths(t, "alone", resultOf(t, healthy, old).Findings, "version")
	expectPaths(t, "beside another cause", resultOf(t, healthy, old, old).Findings, "")
}

func TestRowsThatCannotBeCompared(t *testing.T) {
	failed := rowsAt(0, 1, 30, always(nil))
	healthy := rowsAt(hour, 1, 100, func(i int) fields { return []fields{{"$body.id": 1}, nil}[min(i%10, 1)] })
	for i := range healthy {
		healthy[i].Partial[Body] = i%10 > 1
	}
	expectPaths(t, "cut short", resultOf(t, healthy, failed[:5]).Findings, "")

	healthy = rowsAt(hour, 1, 100, always(fields{"$body.id": 1}))
	expectPaths(t, "whole", resultOf(t, healthy, failed).Findings, "$body.id")
	expectPaths(t, "too few", resultOf(t, healthy[:FewestBaselineRows-1], failed).Findings, "")

	for i := range failed {
		failed[i].Wrapped = true
	}
	expectPaths(t, "wrapped", resultOf(t, healthy, failed).Findings, "")
}

func TestDeepFieldsDoNotDrownThoseAtTheTop(t *testing.T) {
	withNoise := func(of func(int) fields) func(int) fields {
		return func(i int) fields {
			f := distinct(of)(i)
			for j := range 300 {
				f[fmt.Sprint("$body.x.y.f", j)] = i < 3 || scatter(300*i+j, 2) == 0
			}
			return f
		}
	}

	failed := rowsAt(0, 1, 3, withNoise(always(fields{"a": "x"})))
	expectPaths(t, "three failures", resultOf(t, rowsAt(day, 1, 200, withNoise(func(i int) fields { return fields{"a": []string{"x", "y"}[min(i%15, 1)]} })), failed).Findings, "a")
}

func TestAValueGoesBeforeATextThatReflectsIt(t *testing.T) {
	failed := rowsAt(0, 1, 100, func(i int) fields { return fields{"a": "x", "note": fmt.Sprint("!", scatter(i, 1000))} })
	healthy := rowsAt(day, 1, 400, func(i int) fields {
		return fields{"a": []string{"x", "y"}[min(i%150, 1)], "note": fmt.Sprint("n", scatter(i, 1000))}
	})
	expectPaths(t, "nearly as good", resultOf(t, healthy, failed).Findings, "a")
}

func TestBesideOlderFailuresAndHealthyRows(t *testing.T) {
	older := rowsAt(0, 60, 100, always(fields{"n": 1, "version": "2.3"}))
	typed := rowsAt(6000, 5, 30, always(fields{"n": "1", "version": "2.4"}))
	bare := rowsAt(6000, 5, 30, always(nil))

	expectPaths(t, "a changed type", resultOf(t, rowsAt(6000, 1, 99, always(fields{"version": "2.3"})), typed, older).Findings, "n")
	expectPaths(t, "the good release", resultOf(t, bare, older, typed).Findings, "")
	expectPaths(t, "what healthy rows lack too", resultOf(t, bare, bare, older).Findings, "")
}

func TestADefectGoesBeforeAValueThatHealthyRowsShare(t *testing.T) {
	healthy := rowsAt(day, 1, 400, distinct(func(i int) fields {
		return fields{"tenant": []string{"acme", "globex", "hooli", "initech"}[scatter(i, 4)], "qty": 1 + i%5, "$body.sku": 7}
	}))

	retyped := func(i int) fields { return fields{"tenant": "acme", "qty": fmt.Sprint(1 + i%5), "$body.sku": 7} }
	noField := func(i int) fields { return fields{"tenant": "acme", "qty": 1 + i%5} }
	for name, c := range map[string]struct {
		failed func(int) fields
		want   string
	}{
		"a changed type":   {retyped, "qty"},
		"a missing field":  {noField, "$body.sku"},
		"a missing header": {always(fields{"tenant": "acme", "$body.sku": 7}), "qty"},
		"both":             {func(i int) fields { return []fields{retyped(i), noField(i)}[i%2] }, "$body.sku qty"},
		"no defect":        {func(i int) fields { return fields{"tenant": "acme", "qty": 1 + i%5, "$body.sku": 7} }, "tenant"},
	} {
		expectPaths(t, name, resultOf(t, healthy, rowsAt(0, 1, 40, distinct(c.failed))).Findings, c.want)
	}
}

func TestAPastReleaseHidesNothingInCommon(t *testing.T) {
	failed := rowsAt(0, 1, 3, distinct(always(fields{"ver": "2.3", "a": ""})))
	healthy := rowsAt(day, 1, 200, distinct(func(i int) fields { return fields{"ver": "2.4", "a": []string{"", "y"}[i%2]} }))

	got := resultOf(t, healthy, failed)
	expectPaths(t, "explanations", got.Findings, "")
	expectPaths(t, "in common", got.Common, "a ver")
}
