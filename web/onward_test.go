package web

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// A search that takes longer than a page may says how far it has come and goes on: its pieces
// together are what one long look finds.
func TestSearchGoesOn(t *testing.T) {
	var ticks atomic.Int64
	f := newFixture(t, func(c *Config, a *archive.Config) {
		c.QueryBudget = 5 * time.Millisecond
		c.Now = func() time.Time { return noon.Add(time.Hour + time.Duration(ticks.Add(1))*time.Millisecond) }
	})
	want := []string{}
	for i := range 3000 {
		tenant := "other"
		if i%700 == 10 {
			tenant = "wanted"
			want = append(want, strconv.Itoa(i+1))
		}
		f.add(message{headers: table("tenant", tenant, "i", strconv.Itoa(i))})
	}
	slices.Reverse(want)
	value := func(n *html.Node, name string) string {
		v, _ := attr(n, name)
		return v
	}
	for _, c := range []struct {
		filter string
		want   []string
	}{
		{"tenant+%3D+wanted", want},
		{"i+%3D+%27nowhere%27", nil},
	} {
		page := f.get("/?q=" + c.filter).want(http.StatusOK).html()
		var got []string
		collect := func(root *html.Node) {
			for n := range root.Descendants() {
				if seq := value(n, "data-seq"); n.Data == "tr" && seq != "" {
					got = append(got, seq)
				}
			}
		}
		collect(page)
		steps, looked := 0, 0
		for search := find(page, "id", "search"); search != nil; steps++ {
			now, _ := strconv.Atoi(value(find(search, "aria-label", "Searched"), "value"))
			if now <= looked || now >= 3000 || !strings.Contains(text(search), "of 3,000 messages") {
				t.Fatalf("%s: %d looked at after %d: %q", c.filter, now, looked, text(search))
			}
			looked = now
			answer := f.get(value(search, "data-onward")).want(http.StatusOK).json()
			root, err := html.Parse(strings.NewReader(fmt.Sprint("<table>", answer["rows"], "</table>", answer["older"])))
			if err != nil {
				t.Fatal(err)
			}
			collect(root)
			search = find(root, "id", "search")
			empty, _ := answer["empty"].(string)
			if over := search == nil && len(got) == 0; strings.Contains(empty, "Nothing matches") != over {
				t.Errorf("%s: after %d steps it says %q", c.filter, steps, empty)
			}
		}
		if steps < 3 || !slices.Equal(got, c.want) {
			t.Errorf("%s: after %d steps found %v, want %v", c.filter, steps, got, c.want)
		}
	}

	f = newFixture(t, func(c *Config, a *archive.Config) { c.QueryBudget = time.Nanosecond })
	for _, n := range []string{"2", "3", "1"} {
		f.add(message{headers: table("n", n)})
	}
	search := find(f.get("/?sort=n").want(http.StatusOK).html(), "id", "search")
	if search == nil {
		t.Fatal("what could not be put in order in time does not go on")
	}
	answer := f.get(value(search, "data-onward")).want(http.StatusOK).json()
	rows := fmt.Sprint(answer["rows"])
	if a, b, c := strings.Index(rows, `data-seq="3"`), strings.Index(rows, `data-seq="1"`), strings.Index(rows, `data-seq="2"`); a < 0 ||
		b < a || c < b || answer["anew"] != true || strings.TrimSpace(fmt.Sprint(answer["older"])) != "" {
		t.Errorf("in order: %v", answer)
	}
	f.get("/onward?have=x").want(http.StatusBadRequest)
}

func TestASortThatRunsOutOfTimeSaysSo(t *testing.T) {
	f := newFixture(t)
	f.api.WholeScan = time.Nanosecond
	for i := range 3000 {
		f.add(message{headers: table("n", strconv.Itoa(i))})
	}
	covered, _ := f.get("/api/messages?sort=n&limit=3").want(http.StatusOK).json()["coverage"].(map[string]any)
	if covered["complete"] != false || covered["why"] != "time" || fmt.Sprint(covered["total"]) != "3000" || covered["searched"] == covered["total"] {
		t.Error(covered)
	}
}
