package views

import (
	"strings"
	"testing"
	"time"

	"github.com/a-h/templ"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/compare"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/views/viewtest"
	"github.com/headerglass/headerglass/web/browsertest"
)

// What is pointed at stays where it is and in sight, and what is narrow gives way in the right
// order.
func TestLayout(t *testing.T) {
	testtier.Exhaustive(t)
	b := newTab(t, 1440, 900)
	server := fixtureServer(t, silent, nil)
	size := func(width, height int64) {
		t.Helper()
		if err := browsertest.Viewport(b.ctx, width, height, "light"); err != nil {
			t.Fatal(err)
		}
	}
	is := func(what, expression, want string) {
		t.Helper()
		if got := b.text(expression); got != want {
			t.Errorf("%s: %s, want %s", what, got, want)
		}
	}
	point := func(selector string) {
		t.Helper()
		at, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]float64](`(() => {
			const box = document.querySelector("`+selector+`").getBoundingClientRect();
			return [box.left + 12, (box.top + box.bottom) / 2];
		})()`))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := chromedp.Call(b.ctx, input.DispatchMouseEvent, input.DispatchMouseEventParams{
			Type: input.DispatchMouseEventTypeMouseMoved,
			X:    at[0],
			Y:    at[1],
		}); err != nil {
			t.Fatal(err)
		}
	}

	size(1440, 900)
	b.do(chromedp.Navigate(server.URL+"/m/12338?tab=raw"), chromedp.WaitReady("#tree tr[tabindex='0']"))
	point("#tree tr[data-path='x-death[0].reason'] .value")
	b.wait(`document.querySelector("#where").textContent.endsWith("x-death[0].reason")`)
	is(
		"a field's ancestors",
		`[...document.querySelectorAll("#tree tr.near")].map(e => e.dataset.path + " " + getComputedStyle(e).display).join()`,
		"x-death grid,x-death[0] grid",
	)
	is(
		"bytes around a field",
		`new Set([...document.querySelectorAll("#hex .near")].map(e => getComputedStyle(e).display)).values().toArray().join()`,
		"inline",
	)
	is(
		"where the pointer is",
		`(() => { const e = document.querySelector("#where"); return e.scrollWidth <= e.clientWidth && e.textContent; })()`,
		"byte 37 (0x25), length of x-death[0].reason",
	)
	b.do(browsertest.Click("[data-pane=headers]"), chromedp.WaitReady("[data-shows=headers] tr[tabindex='0']"))
	is("a tag's name", `document.querySelector("#tree .kind").offsetWidth > 20`, "true")

	is(
		"a zone in the head of the list",
		`(() => { const zone = document.querySelector(".rows .zone"); zone.textContent = "UTC+12:45"; return zone.parentNode.scrollWidth <= zone.parentNode.clientWidth; })()`,
		"true",
	)

	long := func(clock string) {
		t.Helper()
		is(
			"room for "+clock,
			`(() => { const a = document.querySelector("#rows th.time a"); a.textContent = "`+clock+`"; return a.parentNode.scrollWidth <= a.parentNode.clientWidth; })()`,
			"true",
		)
	}
	long("88:88:88.888")

	// Dumps in a narrow column are whole lines.
	b.do(browsertest.Click("#tree tr[data-path=digest] .name"))
	lines := `Math.round(document.querySelector("#tree tr[data-path='digest'] .dump").offsetHeight / 24)`
	size(1920, 900)
	is("lines of a dump", lines, "2")
	size(375, 900)
	is("lines of a narrow dump", lines, "4") // the bytes, and the characters under them
	size(1440, 900)

	b.do(chromedp.Navigate(server.URL+"/damaged"), chromedp.WaitReady("#hex b"))
	forced := []*emulation.MediaFeature{{Name: "forced-colors", Value: "active"}}
	media := emulation.SetEmulatedMediaParams{Features: forced}
	if _, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, media); err != nil {
		t.Fatal(err)
	}
	is(
		"a tab in forced colours",
		`[...document.querySelectorAll(".panetabs a")].map(e => getComputedStyle(e).borderBottomColor === "rgb(255, 255, 255)").join()`,
		"false,true,true,true,true",
	)
	is(
		"damage in forced colours",
		`getComputedStyle(document.querySelector("#hex .r")).textDecorationLine`,
		"line-through",
	)

	size(1440, 900)
	b.do(chromedp.Navigate(server.URL+"/range"), chromedp.WaitReady(".range:not(.menu) summary"), browsertest.Click(".range:not(.menu) summary"))
	is(
		"the sheet of times",
		`(() => { const e = document.querySelector(".range:not(.menu) .sheet"); return e.scrollWidth <= e.clientWidth && getComputedStyle(e.querySelector("button")).justifyContent; })()`,
		"center",
	)
	b.do(chromedp.Navigate(server.URL+"/nomatch"), chromedp.WaitReady("#empty"))
	is("a pager without pages", `document.querySelector(".pager").offsetHeight`, "0")
	is(
		"close names",
		`[...document.querySelectorAll(".near a")].map(e => e.textContent.trim() + " " + e.getAttribute("href")).join()`,
		"tenant = 'acme' /?q=tenant+%3D+%27acme%27,tenant-id = 'acme' /?q=tenant-id+%3D+%27acme%27",
	)
	b.do(chromedp.Navigate(server.URL+"/down"), chromedp.WaitReady("#live"))
	is(
		"live without a broker",
		`getComputedStyle(document.querySelector("#live")).borderColor === getComputedStyle(document.querySelector("#q")).borderColor`,
		"true",
	)

	size(375, 760)
	b.do(chromedp.Navigate(server.URL+"/filtered"), chromedp.WaitReady("#rows a"))
	is(
		"columns in a narrow list",
		`[...document.querySelectorAll("thead th")].filter(e => e.offsetWidth > 1).map(e => e.classList[0]).join()`,
		"time,col,col,marks",
	)
	long("88:88:88.888")
}

func zoned(zone string, now time.Time) Page {
	return Page{Page: listing.Page{Frame: shell.Frame{
		Links: address.Links{State: address.State{Zone: zone}},
		Now:   now,
	}}}
}

// Sentences have spaces between their words and say what is meant.
func TestWords(t *testing.T) {
	d := compare.Build([]facts.Message{{
		Seq:        12338,
		HasHeaders: true,
		Headers:    encode.Table(func(*encode.Encoder) {}),
	}}, nil, address.Links{})
	for _, tt := range []struct {
		name string
		page templ.Component
		want string
	}{
		{"one to compare", compare.Page(shell.Frame{}, d), "Message 12,338 is selected for comparison. Add a second one."},
		{"zone with a name", Document(zoned("Asia/Kolkata", viewtest.Now)), "Read UTC+05:30"},
		{"zone without one", Document(zoned("America/Sao_Paulo", viewtest.Now)), "Read UTC-03"},
		{"zone, no time", Document(zoned("Asia/Kolkata", time.Time{})), "Times Asia/KolkataLocal time zone"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := viewtest.Words(viewtest.Render(t, tt.page)); !strings.Contains(got, tt.want) {
				t.Errorf("no %q in %s", tt.want, got)
			}
		})
	}
}
