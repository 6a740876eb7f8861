package sources

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

var ageSeed = flag.Uint64("age-seed", 0, "run TestExplain_AgeIsNoCause with this seed and every mark of age")

// orderBug is a field, and the values of it on which a consumer fails. Without values, the field is missing.
type orderBug struct {
	field  string
	values []any
}

func orderBugs() []orderBug {
	return []orderBug{
		{"currency", []any{nil}}, {"currency", []any{"CHF"}}, {"currency", []any{"eur", "usd"}}, {"currency", nil},
		{"total", []any{0}}, {"total", []any{-5, -70, -900}}, {"total", []any{"12", "340"}}, {"total", []any{70_000, 81_000, 950_000}},
		{"count", []any{1.5, 2.25}}, {"count", []any{nil}}, {"name", []any{""}}, {"name", []any{"O'Neil", "D'Arcy", "L'Abbe"}},
		{"name", []any{"Zoë", "Jürgen", "Åsa"}}, {"name", []any{strings.Repeat("long", 30)}}, {"store", []any{"s99"}},
		{"gift", []any{true}}, {"tags", []any{[]any{}}}, {"tenant", []any{"umbrella"}}, {"tenant", nil}, {"weight", []any{"2"}},
	}
}

func (b orderBug) plant(e *estate, l *letter) {
	fields := l.body
	if _, isHeader := l.headers[b.field]; isHeader {
		fields = l.headers
	}

	delete(fields, b.field)
	if b.values != nil {
		fields[b.field] = b.values[e.IntN(len(b.values))]
	}
}

// ageMark marks the ith letter of era 0, which is yesterday, or of era 1.
type ageMark func(l *letter, era, i int)

// unreportedMarks are processes, hosts and serial numbers.
func unreportedMarks() []ageMark {
	return []ageMark{
		processMark,
		func(l *letter, era, i int) { l.headers["x-from"] = fmt.Sprintf("shop-7d9f8b6c%d-x2k4%d", era, i%3) },
		func(l *letter, era, i int) { l.headers["pid"] = [][]int32{{310, 320, 330}, {315, 900, 910}}[era][i%3] },
		func(l *letter, era, _ int) { l.body["machineName"] = []string{"ares", "hermes"}[era] },
		serialMark,
		func(l *letter, era, i int) { l.headers["host"] = fmt.Sprint("web-", min(era, i/20)) }, // replaced during the copy
	}
}

func processMark(l *letter, era, _ int) { l.publisher = fmt.Sprintf("gen%d@vm", 9412+900*era) }

func serialMark(l *letter, era, i int) { l.body["order"] = fmt.Sprint("ORD-", 9000+990*era+i) }

func slotMark(l *letter, era, _ int) { l.headers["slot"] = []string{"blue", "green"}[era] }

func schemaMark(l *letter, era, _ int) { l.body["schema"] = 3 + era }

func versionMark(l *letter, era, _ int) { l.headers["app-version"] = fmt.Sprint("2.", 3+era) }

// besideLive explains 20 dead letters of yesterday beside 200 arrivals, of which some fail in the same way.
func besideLive(t *testing.T, seed uint64, bug orderBug, mark ageMark, failing int) FailureGroup {
	e := newEstate(seed, 24*time.Hour)
	order := func(era, i int, at time.Time) letter {
		l := letter{at: at, queue: "q", id: fmt.Sprint(e.Uint64()), healthy: era == 1}
		l.headers = map[string]any{"tenant": e.pick("acme", "initech", "hooli"), "weight": e.Int32N(5)}
		l.body = map[string]any{
			"currency": e.pick("EUR", "USD"), "total": 1 + e.IntN(9000), "count": 1 + e.IntN(5), "gift": false,
			"name": e.pick("Ann", "Robert", "Chiara", "Maximilian"), "store": fmt.Sprint("s", e.IntN(30)), "tags": []any{e.pick("a", "b")},
		}
		mark(&l, era, i)
		return l
	}

	for i := range 20 {
		l := order(0, i, noon.Add(time.Duration(i)*time.Minute))
		bug.plant(e, &l)
		e.letters = append(e.letters, l)
	}

	fails := e.Perm(200)[:failing]
	for i := range 200 {
		l := order(1, i, e.at(1).Add(time.Duration(i)*time.Second/10))
		if slices.Contains(fails, i) {
			bug.plant(e, &l)
			e.letters = append(e.letters, l)
			l.healthy = false
		}
		e.letters = append(e.letters, l)
	}
	return explained(t, e.sourcesOf(t, nil))["q"]
}

func TestExplain_AgeIsNoCause(t *testing.T) {
	t.Parallel()
	marks := testtier.Sample(1, []ageMark{processMark, versionMark, serialMark})
	if *ageSeed != 0 {
		marks = append(unreportedMarks(), versionMark, slotMark, schemaMark)
	}

	seed := *ageSeed << 16
	for m, mark := range marks {
		right := 0
		for _, bug := range orderBugs() {
			seed++
			failing := []int{0, 2, 30}[seed%3]
			got := besideLive(t, seed, bug, mark, failing).Explanations
			if len(got) > 0 && strings.Contains(got[0].Filter, bug.field) {
				right++
			} else {
				t.Logf("mark %d, %v, %d failing: got %q", m, bug, failing, leadFilters(got))
			}
		}

		t.Attr(fmt.Sprint("right-", m), fmt.Sprint(right))
		if right < 15 {
			t.Errorf("mark %d: %d of 20 are right, want at least 15", m, right)
		}
	}
}

func TestExplain_AnOutageBeforeARestart(t *testing.T) {
	t.Parallel()
	for m, mark := range unreportedMarks() {
		for _, failing := range []int{0, 60} {
			g := besideLive(t, 1, orderBug{}, mark, failing)
			if got := slices.Concat(g.Explanations, g.Oddities); len(got) > 0 || g.Baseline != 200-failing {
				t.Errorf("mark %d: got %q beside %d, want nothing beside %d", m, leadFilters(got), g.Baseline, 200-failing)
			}
		}
	}
}

func TestExplain_OnlyWhatHasGoneIsAChangeOverTime(t *testing.T) {
	t.Parallel()
	const gone = " (changed over time: no longer in live traffic)"
	oneHost := func(l *letter, _, _ int) { l.headers["host"] = "web-1" }
	for _, c := range []struct {
		bug     orderBug
		mark    ageMark
		failing int
		want    string
	}{
		{orderBug{}, versionMark, 0, "app-version = 2.3" + gone},
		{orderBug{"currency", []any{"CHF"}}, slotMark, 0, "$body.currency = CHF" + gone},
		{orderBug{"currency", []any{"CHF"}}, schemaMark, 0, "$body.currency = CHF" + gone},
		{orderBug{"currency", []any{"CHF"}}, versionMark, 1, "$body.currency = CHF"},
		{orderBug{"app-version", []any{"1.0"}}, versionMark, 3, "app-version = 1.0"},
		{orderBug{"host", []any{"web-2"}}, oneHost, 3, "host = web-2"},
	} {
		if got := besideLive(t, 1, c.bug, c.mark, c.failing).Explanations; len(got) != 1 || got[0].Text != c.want {
			t.Errorf("got %+v, want only %s", got, c.want)
		}
	}
}
