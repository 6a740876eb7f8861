package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// countWith returns how many of the published messages have one of these values in a header.
func (j *engineJourney) countWith(header string, values ...string) (n int) {
	for _, m := range j.sent {
		if value, ok := m.headers[header].(string); ok && slices.Contains(values, value) {
			n++
		}
	}
	return n
}

// sidebarName returns the selector of a name's item in the sidebar.
func sidebarName(header string) string { return fmt.Sprintf(`#names li[data-name*="%s"] `, header) }

func (j *engineJourney) openName(header string) {
	j.t.Helper()
	j.Click(sidebarName(header)+"> .has > bdi", "")
	j.Await("the values of "+header+" are shown", fmt.Sprintf(`!$("html[data-updating]") && $(%q).offsetWidth > 0`, sidebarName(header)+".check"), true)
}

// tickedValues returns the expression for the ticked values of a name, in alphabetical order.
func tickedValues(header string) string {
	return fmt.Sprintf(`$$(%q).map((box) => box.ariaLabel).sort()`, sidebarName(header)+".check[aria-checked=true]")
}

// tickPace is how long a hand rests between two ticks.
type tickPace struct{ least, most time.Duration }

func (j *engineJourney) tickValues() {
	paces := testtier.Pick(
		[]tickPace{{0, time.Second}},
		[]tickPace{{0, time.Second}, {0, 0}, {50 * time.Millisecond, 250 * time.Millisecond}, {500 * time.Millisecond, 1200 * time.Millisecond}},
	)
	for seed := range testtier.Pick[uint64](1, 2) {
		for _, pace := range paces {
			j.t.Logf("seed %d, %v to %v apart", seed, pace.least, pace.most)
			j.tickAtPace(pace, rand.New(rand.NewPCG(seed, 0))) // #nosec G404 -- test data
		}
	}
}

// tickAtPace ticks by position and waits for no result, while messages arrive. The pointer stays in the sidebar.
func (j *engineJourney) tickAtPace(pace tickPace, random *rand.Rand) {
	const ticks = 8

	j.openList()
	j.openName("tenant")
	j.PointAt(sidebarName("tenant")+"[data-is]:nth-child(9) .check", "") // scrolls all of them into view

	type checkbox struct {
		webdriver.Point
		Label string
	}
	boxes := webdriver.Eval[[]checkbox](j.Browser, fmt.Sprintf(`$$(%q).slice(0, %d).map((box) => {
		const { x, y } = box.getBoundingClientRect();
		return { x: Math.round(x + 12), y: Math.round(y + 12), label: box.ariaLabel };
	})`, sidebarName("tenant")+"[data-is]:has(.mono) .check", ticks))
	random.Shuffle(len(boxes), func(a, b int) { boxes[a], boxes[b] = boxes[b], boxes[a] })

	// The first is ticked twice, which takes it back.
	for i, box := range append(slices.Clone(boxes), boxes[0]) {
		if i%3 == 0 {
			j.publishOrders(1, map[string]any{"tenant": box.Label})
		}
		j.ClickAt(box.Point)
		time.Sleep(pace.least + time.Duration(random.Int64N(int64(pace.most-pace.least)+1)))
	}

	var want []string
	for _, box := range boxes[1:] {
		want = append(want, box.Label)
	}
	slices.Sort(want)
	if len(want) != ticks-1 {
		j.t.Fatalf("got the checkboxes %v, want %d", boxes, ticks)
	}

	j.awaitList(j.countWith("tenant", want...))
	j.Await("every tick is kept", tickedValues("tenant"), strings.Join(want, ","))
	j.picture("ticks")

	j.Open(webdriver.Eval[string](j.Browser, `location.href`))
	j.Await("the address has every tick", tickedValues("tenant"), strings.Join(want, ","))
}

func (j *engineJourney) goBack() {
	regions := []string{"eu-west-1", "us-east-1"}

	j.openList()
	j.openName("region")
	for i, region := range regions {
		j.Click(sidebarName("region")+fmt.Sprintf(".check[aria-label=%q]", region), "")
		j.awaitList(j.countWith("region", regions[:i+1]...))
	}

	j.Back()
	j.awaitList(j.countWith("region", regions[0]))
	j.Await("Back takes the last tick back", tickedValues("region"), regions[0])

	j.Back()
	j.awaitList(len(j.sent))
	j.Await("Back takes the first tick back", tickedValues("region")+`.length + $("#q").value`, 0)
}

func (j *engineJourney) seeNewValue() {
	const last = `[data-is*="2.4.0"]`
	versions := sidebarName("app-version")
	lineUnderPointer := fmt.Sprintf(`$(%q).getBoundingClientRect().top`, versions+last+":hover")

	j.openList()
	j.openName("region")
	j.openName("app-version")
	j.PointAt(versions+last+" .has", "")
	j.PointAt(versions+last+" .not", "")
	top := webdriver.Eval[float64](j.Browser, lineUnderPointer)

	// The new value belongs above that line.
	const arrivals = 5
	j.publishOrders(arrivals, map[string]any{"app-version": "2.11.0"})
	j.Await("the new value is listed", fmt.Sprintf(`$(%q).innerText`, versions+`[data-is*="2.11.0"] .n`), arrivals)
	j.awaitList(len(j.sent))
	if got := webdriver.Eval[float64](j.Browser, lineUnderPointer); math.Abs(got-top) >= 1 {
		j.t.Errorf("the line under the pointer has moved from %v to %v", top, got)
	}
	j.picture("sidebar")
}
