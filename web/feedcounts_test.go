package web

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/live"
)

// costlyPages are live pages in virtual time. Their counts are real, and take as long as the test says.
type costlyPages struct {
	*fixture

	mu            sync.Mutex
	costs         map[livePart]time.Duration
	splitCost     time.Duration // added for a chart in colours
	spent         time.Duration
	running, most int // counts in the background
}

func newCostlyPages(t *testing.T, costs map[livePart]time.Duration) *costlyPages {
	time.Sleep(time.Until(noon.Add(time.Hour))) // after the times of the fixture's messages

	c := &costlyPages{fixture: newFixture(t, func(c *Config, _ *archiveConfig) { c.Now = time.Now }), costs: costs}
	for range 100 {
		c.arrive()
	}
	return c
}

func (c *costlyPages) arrive() {
	c.add(message{headers: encode.Table(func(e *encode.Encoder) {
		e.Str("region", "eu")
		e.Int64("amount", int64(c.stored))
	})})
}

func (c *costlyPages) open(rawQuery string) *livePage {
	req, err := c.params.Parse(requestFor(c.t, "/live?"+rawQuery))
	noError(c.t, err)

	page := c.parts.open(c.Server, req, "a", feedState{})
	page.counts.count = c.count
	c.t.Cleanup(func() { c.parts.close(page) })
	return page
}

func (c *costlyPages) count(ctx context.Context, req params.Request, job countJob) (summary, error) {
	sum, err := countPart(ctx, req, job)
	inBackground := 0
	if job.limit == summaryTime {
		inBackground = 1
	}

	c.mu.Lock()
	cost := c.costs[job.part]
	if job.splits && sum.hasHistogram() {
		cost += c.splitCost
	}
	c.spent += min(cost, job.limit)
	c.running += inBackground
	c.most = max(c.most, c.running)
	c.mu.Unlock()

	select {
	case <-time.After(min(cost, job.limit)):
	case <-ctx.Done():
		err = ctx.Err()
	}

	c.mu.Lock()
	c.running -= inBackground
	c.mu.Unlock()

	if cost > job.limit {
		sum.Histogram.Complete = false
		sum.Total = &query.Count{}
		for _, facet := range sum.facets {
			facet.Complete = false
		}
	}
	return sum, err
}

// next returns a page's status a second later, when one more message has arrived.
func (c *costlyPages) next(page *livePage) live.Fragments {
	time.Sleep(time.Second)
	c.arrive()
	return c.status(page)
}

func (c *costlyPages) status(page *livePage) live.Fragments {
	status, err := c.liveStatus(c.t.Context(), page)
	noError(c.t, err)
	return status
}

func (c *costlyPages) expectShare(since time.Time, share time.Duration) {
	c.t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()

	if elapsed := time.Since(since); c.spent > elapsed/share {
		c.t.Errorf("counting took %v of %v, want at most 1/%d", c.spent, elapsed, share)
	}
}

// agesIn returns the notice of each open header, in the sidebar's order.
func agesIn(sidebar string) (ages []string) {
	for _, found := range regexp.MustCompile(`<p class="age">([^<]*)</p>`).FindAllStringSubmatch(sidebar, -1) {
		ages = append(ages, found[1])
	}
	return ages
}

func TestASlowRangeStopsNothingElse(t *testing.T) {
	for _, rawQuery := range []string{"facet=region&facet=amount", "facet=region&facet=amount&q=amount>%3D0"} {
		synctest.Test(t, func(t *testing.T) {
			c := newCostlyPages(t, map[livePart]time.Duration{
				matchesPart(): 10 * time.Millisecond, headerPart("region"): 5 * time.Millisecond, headerPart("amount"): 300 * time.Millisecond,
			})
			page, start := c.open(rawQuery), time.Now()
			notices := map[string]bool{}

			for second := range 200 {
				chart := page.status.Chart
				status := c.next(page)
				if want := fmt.Sprint(c.stored, " messages"); !strings.HasSuffix(strings.TrimSpace(status.Total), want) {
					t.Fatalf("second %d: got the total %q, want %q", second, status.Total, want)
				}
				if second < 10 { // the page still has its own count of the range
					continue
				}

				if want := fmt.Sprintf(`<span class="n">%d</span>`, c.stored); !strings.Contains(status.Keys, want) || status.Chart == chart {
					t.Fatalf("second %d: the chart stands still, or the sidebar lacks %s", second, want)
				}
				ages := agesIn(status.Keys)
				if len(ages) != 2 || (ages[0] == "") == (ages[1] == "") {
					t.Fatalf("second %d: got the notices %q, want one for the range alone", second, ages)
				}
				notices[ages[0]+ages[1]] = true
			}

			if len(notices) < 15 {
				t.Errorf("the range was counted %d times, want at least 15", len(notices))
			}
			if strings.Contains(page.status.Keys, `placeholder="99"`) {
				t.Error("the range still ends at the first largest amount")
			}
			c.expectShare(start, liveShare)
		})
	}
}

func TestCountsAreNotOldWhileNothingArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCostlyPages(t, map[livePart]time.Duration{headerPart("amount"): time.Second})
		page := c.open("facet=amount&tz=UTC")
		for range 20 {
			time.Sleep(time.Second)
			c.status(page)
		}
		if got := agesIn(page.status.Keys); len(got) != 1 || got[0] != "" {
			t.Errorf("got the notices %q, want an empty one", got)
		}

		// The first round, at second 1, has spent 0.1 s on it, which takes 4 s to pay for.
		if got := agesIn(c.next(page).Keys); len(got) != 1 || got[0] != "counted at 13:00:05" {
			t.Errorf("after an arrival, got the notices %q, want counted at 13:00:05", got)
		}
	})
}

func TestASlowFilterSaysWhatIsOld(t *testing.T) {
	for totalCost, want := range map[time.Duration]string{
		time.Millisecond:       `<strong>\s*700\s*</strong>.*<span>chart and names counted at`,
		200 * time.Millisecond: `<strong>\s*6\d\d\s*</strong>.*<span>counted at`,
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCostlyPages(t, map[livePart]time.Duration{matchesPart(): 400 * time.Millisecond, totalPart(): totalCost})
			page, start := c.open("q=region%3Deu"), time.Now()
			for range 600 {
				c.next(page)
			}

			if got := page.status; !regexp.MustCompile(want).MatchString(got.Total) || got.Keys == "" || got.Chart == "" {
				t.Errorf("got the total %q, want %s, a sidebar and a chart", got.Total, want)
			}
			c.expectShare(start, liveShare)
		})
	}
}

func TestASlowChartKeepsItsColours(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCostlyPages(t, nil)
		c.splitCost = 200 * time.Millisecond
		page := c.open("facet=region")

		for second := range 60 {
			status := c.next(page)
			if want := fmt.Sprint(c.stored, " messages"); status.Total != want {
				t.Fatalf("second %d: got the total %q, want %q", second, status.Total, want)
			}
		}
		if keys := page.status.Keys; !strings.Contains(keys, "Its colour in the chart") || agesIn(keys)[0] == "" {
			t.Errorf("got %s, want a colour and a notice", keys)
		}
	})
}

func TestAHeaderThatWasSlowOnceIsLiveAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCostlyPages(t, map[livePart]time.Duration{headerPart("region"): time.Second})
		page := c.open("facet=region")
		c.next(page)
		clear(c.costs)

		for range 10 {
			c.next(page)
		}
		if ages := agesIn(page.status.Keys); len(page.counts.slow) > 0 || len(ages) != 1 || ages[0] != "" {
			t.Errorf("got the slow parts %v and the notices %q, want none", page.counts.slow, ages)
		}
	})
}

func TestManyPagesShareTheirSlowCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCostlyPages(t, map[livePart]time.Duration{headerPart("amount"): 500 * time.Millisecond})
		start := time.Now()
		var pages []*livePage
		for i := range 10 {
			pages = append(pages, c.open(fmt.Sprint("facet=amount&q=amount>", i)))
		}

		for range 120 {
			time.Sleep(time.Second)
			for _, page := range pages {
				c.status(page)
			}
		}

		for i, page := range pages {
			if page.status.Keys == "" {
				t.Errorf("page %d never got its sidebar", i)
			}
		}
		c.expectShare(start, liveShares)
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.most != 1 {
			t.Errorf("%d slow counts ran at once, want 1", c.most)
		}
	})
}

func TestASlowCountEndsWithItsPage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCostlyPages(t, map[livePart]time.Duration{headerPart("amount"): 15 * time.Second})
		req, err := c.params.Parse(requestFor(t, "/live?facet=amount"))
		noError(t, err)
		page := c.parts.open(c.Server, req, "a", feedState{})
		page.counts.count = c.count
		for !c.parts.countsSlowly.Load() {
			c.next(page)
		}

		start := time.Now()
		c.parts.close(page)
		if waited := time.Since(start); waited > 0 || c.parts.countsSlowly.Load() {
			t.Errorf("closing took %v of virtual time, or left the count running", waited)
		}
	})
}
