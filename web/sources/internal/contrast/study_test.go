package contrast

import (
	"slices"
	"testing"
)

func TestASmallRise(t *testing.T) {
	past := rowsAt(0, 60, 30, distinct(always(fields{"a": 1})))
	changed := distinct(always(fields{"a": "one"}))

	got := resultOf(t, nil, slices.Concat(past, rowsAt(1800, 15, 12, changed)))
	expectPaths(t, "steep", got.Findings, "a")
	if got.Rise == nil || got.Rise.From != midnight+1800 {
		t.Errorf("the rise is %+v, want it from the first changed row", got.Rise)
	}

	past = rowsAt(0, 3, 30, distinct(always(fields{"a": 1})))
	expectPaths(t, "at less than twice the rate", resultOf(t, nil, slices.Concat(past, rowsAt(90, 2, 10, changed))).Findings, "")
}

func TestControls(t *testing.T) {
	const change = 2000

	group := func(step int64, after string) []Row {
		return slices.Concat(rowsAt(0, 10, 200, always(fields{"a": "old"})), rowsAt(change, step, int(500/step), always(fields{"a": after})))
	}

	expectPaths(t, "only here", resultOf(t, nil, group(2, "new"), group(10, "old")).Findings, "a")
	expectPaths(t, "in a steady group too", resultOf(t, nil, group(2, "new"), group(10, "new")).Findings, "")
	expectPaths(t, "in a rising group too", resultOf(t, nil, group(2, "new"), group(2, "new")).Findings, "a")
}

func TestBesideOlderFailures(t *testing.T) {
	older := rowsAt(0, 60, 100, always(fields{"$body.a": 1, "$body.b": 1, "$body.c": 1}))
	for name, c := range map[string]struct {
		has  fields
		want string
	}{
		"a missing field": {fields{"$body.a": 1, "$body.b": 1}, "$body.c"},
		"another value":   {fields{"$body.a": 1, "$body.b": 1, "$body.c": 2}, ""},
		"another schema":  {fields{"$body.x": 1, "$body.y": 1}, ""},
	} {
		expectPaths(t, name, resultOf(t, nil, rowsAt(6000, 5, 30, always(c.has)), older).Findings, c.want)
	}
}

func TestWhatIsARise(t *testing.T) {
	every := func(step, from, to int64) []Row { return rowsAt(from, step, int((to-from)/step), always(nil)) }
	for name, c := range map[string]struct {
		rows  [][]Row
		rises bool
	}{
		"a step":             {[][]Row{every(10, 0, 2000), every(2, 2000, 2500)}, true},
		"a few retries":      {[][]Row{every(60, 0, 3000), every(1, 3000, 3012)}, false},
		"one of many clumps": {[][]Row{every(20, 0, 3000), every(1, 300, 340), every(1, 900, 940), every(1, 1500, 1540), every(1, 2100, 2140), every(1, 2600, 2650)}, false},
		"a fall":             {[][]Row{every(2, 0, 500), every(10, 500, 2500)}, false},
		"one wrong clock":    {[][]Row{every(1, -week, 1-week), every(10, 0, 2000)}, false},
		"a batch":            {[][]Row{every(300, 0, 30*hour), every(5, 26*hour, 26*hour+900)}, true},
		"a batch each night": {[][]Row{every(300, 0, 30*hour), every(5, 26*hour, 26*hour+900), every(7, 2*hour, 2*hour+900)}, false},
	} {
		if got := resultOf(t, nil, slices.Concat(c.rows...)).Rise; (got != nil) != c.rises {
			t.Errorf("%s: got %+v, want a rise: %t", name, got, c.rises)
		}
	}
}

func TestACauseMustAddFailures(t *testing.T) {
	steady := Rise{Factor: 1}
	replaced := Rise{Factor: 0.1, score: certainScore}
	weak := Rise{Factor: 1.2, score: 2 * hintScore, dispersion: 1}
	plain := Rise{Factor: 3, score: certainScore, dispersion: 1}

	for name, c := range map[string]struct {
		in         float64
		rise, rest Rise
		want       bool
	}{
		"on top of the others":         {80, weak, steady, true},
		"hardly more frequent":         {15, plain, steady, false},
		"a roll-out":                   {80, weak, replaced, false},
		"a roll-out with a plain rise": {80, plain, replaced, true},
	} {
		found := cause{choice: choice{shares: Shares{c.in, 100, 10, 100}}, rise: c.rise}
		if got := accountsFor(&found, c.rest, c.rise, false); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestTheStartOfARise(t *testing.T) {
	for name, c := range map[string]struct {
		rows []Row
		want int64
	}{
		"by its first failure": {slices.Concat(rowsAt(0, 100, 100, always(nil)), rowsAt(10_007, 1, 300, always(nil))), 10_007},
		"by its condition": {slices.Concat(
			rowsAt(0, 10, 200, always(fields{"a": 1})), rowsAt(2000, 10, 20, always(nil)), rowsAt(2200, 2, 200, always(nil)),
		), 2000},
	} {
		if got := resultOf(t, nil, c.rows).Rise; got == nil || got.From != midnight+c.want {
			t.Errorf("%s: got %+v, want it from %d", name, got, midnight+c.want)
		}
	}
}

func TestANewCauseMayStartSlowly(t *testing.T) {
	rows := slices.Concat(rowsAt(3000, 10, 20, always(nil)), rowsAt(3200, 1, 400, always(nil)))
	if got := resultOf(t, nil, rows, rowsAt(0, 10, 360, always(nil))); !got.New || got.Rise != nil {
		t.Errorf("got %+v, want it new and without a rise", got)
	}
}

func TestRisesThatNoFieldExplains(t *testing.T) {
	past := rowsAt(0, 5, 500, oneIn(5))
	expectPaths(t, "an outage with another mix", resultOf(t, nil, slices.Concat(past, rowsAt(2500, 1, 500, oneIn(2)))).Findings, "")

	past = rowsAt(0, 30, 100, oneIn(5))
	retries := rowsAt(3000, 1, 9, always(fields{"a": "z"}))
	expectPaths(t, "one client that retries", resultOf(t, nil, slices.Concat(past, retries)).Findings, "")

	past = rowsAt(0, 10, 300, func(i int) fields { return temperature(i + 39) })
	hot := rowsAt(3000, 1, 100, func(i int) fields { return fields{"t": 101 + scatter(i, 9)} })
	expectPaths(t, "an outage on a hot day", resultOf(t, nil, slices.Concat(past, hot)).Findings, "")
}

func TestOlderFailuresOfTheSamePublisherComeFirst(t *testing.T) {
	own := fields{PublisherPath: "shop"}
	older := slices.Concat(rowsAt(0, 300, 15, always(own)), rowsAt(0, 20, 300, always(fields{PublisherPath: "erp", "a": 1})))
	expectPaths(t, "a header of the other", resultOf(t, nil, rowsAt(6000, 5, 30, always(own)), older).Findings, "")
}
