package main

import (
	"fmt"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
)

const (
	timeMenu = ".bar > .range:has(.presets) "
	sortHead = ".rows thead a[href*='sort=']"
)

// forgetOldLists does what has once left a part of one list in the next.
func (j *listJourney) forgetOldLists() {
	j.step("abandon typed text", j.abandonDrafts)
	j.step("dismiss the time range", j.dismissTimeRange)
	j.step("choose a range of rows in another list", j.chooseRangeInOtherList)
	j.step("empty a search, and mistype a filter", j.emptySearch)
	j.step("change the zone in another tab", j.changeZoneElsewhere)
	j.step("keep the chosen columns", j.keepChosenColumns)

	j.Resize(1366, 650)
	j.step("open the lowest name", j.openLowestName)
	j.Resize(800, 800)
	j.step("close the sidebar of a narrow window", j.closeNarrowSidebar)
	j.step("go back and forward in a narrow window", j.returnToScrolledLists)
	j.Resize(1440, 1000)
}

func (j *listJourney) typeInto(field, keys string) {
	j.t.Helper()
	j.Click(field, "")
	j.Type(keys)
}

func (j *listJourney) abandonDrafts() {
	j.load("/?facet=amount&q=tenant")
	j.typeInto(".between [name=min]", "100")
	j.Click("#q-clear", "")
	j.awaitParameter("q", "")
	j.Await("the minimum is gone", `$(".between [name=min]").value`, "")

	j.typeInto("#q", "area =")
	j.Click(sortHead, "")
	j.Await("the text is gone", `$("#q").value`, "")
	j.Click(timeMenu+"summary", "")
	j.Click(timeMenu+"button", "7 d")
	j.Await("the range is applied", `$(".bar > .range summary").innerText.startsWith("since")`, true)
	j.awaitParameter("q", "")
}

func (j *listJourney) dismissTimeRange() {
	for _, from := range []string{"2026-0", "2036-01-01 10:00"} {
		j.load("/?view=list")
		j.Click(timeMenu+"summary", "")
		webdriver.Eval[string](j.Browser, `$("[name=time]:not([type=hidden])").value = "died"`) // its menu is not the page's
		j.typeInto(timeMenu+"[name=from]", from+webdriver.Escape)
		j.typeInto("#q", "region = eu-west-1"+webdriver.Enter)
		j.awaitList(j.countWith("region", "eu-west-1"))
		j.awaitParameter("from", "")
		j.Await("the clock stays", `location.search.includes("died")`, false)
	}
}

func (j *listJourney) chooseRangeInOtherList() {
	j.load("/?view=list")
	j.Click("#rows .pick input", "")
	j.Await("a row is chosen", `$("#chosen").innerText`, "1 chosen")
	j.typeInto("#q", "tenant IS NOT NULL"+webdriver.Enter)
	j.awaitParameter("q", "tenant IS NOT NULL")

	j.ClickWith(webdriver.Shift, "#rows tr:nth-child(10) .pick input")
	j.Await("only the tenth is chosen", `$$("#rows .pick :checked").map((box) => box.closest("tr").sectionRowIndex)`, 9)
	j.Click("#choice button", "Clear")
}

func (j *listJourney) emptySearch() {
	const search = ".among [name=contain]"

	j.load("/?facet=tenant")
	j.typeInto(search, "ac"+webdriver.Enter)
	j.awaitParameter("contain", "ac")
	j.Type(webdriver.Backspace + webdriver.Backspace)
	j.awaitParameter("contain", "")
	j.Await("the field keeps the focus", `document.activeElement.name`, "contain")
	j.Reload()
	j.awaitLoad()
	j.Await("the search stays empty", fmt.Sprintf(`$(%q).value`, search), "")

	j.typeInto("#q", "tenant = ("+webdriver.Enter)
	j.Await("the box has the focus", `!!$("#q-error") && document.activeElement.id`, "q")
	j.Type("x")
	j.Await("the user types on", `$("#q").value`, "tenant = (x")
}

func (j *listJourney) chooseZone(label string) {
	j.t.Helper()
	j.load("/?view=list")
	j.Click("#more summary", "")
	j.Click("#more [popovertarget=display]", "")
	j.Click("#display label", label)
	j.awaitLoad()
}

func (j *listJourney) changeZoneElsewhere() {
	j.chooseZone("Local time zone")
	j.InOtherTab(func() { j.chooseZone("UTC") })
	j.Click(sortHead, "")
	j.Await("the page has the other zone", `document.readyState === "complete" && $(".range p.m").textContent.startsWith("In UTC,")`, true)

	j.Click(timeMenu+"summary", "")
	j.typeInto(timeMenu+"[name=from]", "2026-01-02 09:00")
	j.Click(timeMenu+"button", "Show")
	j.Await("the time is read as it says", `new Date(new URL($("#live").dataset.page, location).searchParams.get("from")).toISOString()`,
		"2026-01-02T09:00:00.000Z")
}

func (j *listJourney) keepChosenColumns() {
	const columns = `new URL(location).searchParams.getAll("cols")`

	j.load("/?view=list")
	j.Click("#rows [data-seq] .time a", "")
	j.clickTool(headerRow("traceparent"), ".col")
	j.Await("the column is added", columns+`.includes("traceparent")`, true)
	chosen := webdriver.Eval[string](j.Browser, columns+".join()")

	j.clickTool(headerRow("tenant"), "summary")
	j.Click(headerRow("tenant")+".follow", "")
	j.Await("the steps are shown", `location.search.includes("steps=") && !$("html[data-updating]") && document.readyState`, "complete")
	j.Click("#q-clear", "")
	j.Await("the chosen columns are back", `!$("#q").value && `+columns, chosen)

	j.Click("#reset-columns", "")
	j.Await("they are forgotten", columns, "")
}

func (j *listJourney) openLowestName() {
	j.load("/?view=list")
	lowest := webdriver.Eval[string](j.Browser, `$$("#names li[data-name]").findLast((line) =>
		line.offsetHeight && line.getBoundingClientRect().bottom <= innerHeight).dataset.name`)
	line := fmt.Sprintf("#names li[data-name='%s'] ", lowest)
	j.Click(line+".has > bdi", "")
	j.Await("a value of "+lowest+" is in sight", fmt.Sprintf(`$(%q).getBoundingClientRect().bottom <= innerHeight + 1`, line+".values li"), true)
	j.picture("lowest-name")
}

func (j *listJourney) closeNarrowSidebar() {
	j.load("/?view=list")
	j.Click("#sidebar-toggle", "")
	j.openName("region")
	j.Reload()
	j.awaitLoad()

	j.tick("eu-west-1")
	j.awaitList(j.countWith("region", "eu-west-1"))
	j.Click("#sidebar-toggle", "")
	j.Await("the sidebar closes", `$("#keys").offsetWidth`, 0)
}

func (j *listJourney) returnToScrolledLists() {
	const (
		place = `[location.search.includes("before="), !$("html[data-updating]") && Math.round(scrollY)]`
		// The browser may scroll a few frames after the page has.
		rests = `(window.rested = window.restsAt === scrollY ? window.rested + 1 : 0, window.restsAt = scrollY, window.rested > 2)`
	)
	isAt := func(what string, want string) {
		j.t.Helper()
		j.Await(what, rests+" && "+place, want)
	}

	j.load("/?view=list")
	j.PointAt(".pager [rel=next]", "")
	bottom := webdriver.Eval[string](j.Browser, "String("+place+")")
	j.Click(".pager [rel=next]", "")
	isAt("the older page begins at its top", "true,0")
	webdriver.Eval[bool](j.Browser, `!scrollTo(0, 120)`)
	isAt("it is scrolled", "true,120")

	for range 2 {
		j.Back()
		isAt("the newest page is where it was left", bottom)
		j.Forward()
		isAt("the older page is where it was left", "true,120")
	}
}
