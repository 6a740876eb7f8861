package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestNodeEveryEngineKeepsWhatWasEntered(t *testing.T) {
	testtier.Exhaustive(t)

	for _, engine := range []webdriver.Engine{webdriver.Chromium, webdriver.Firefox, webdriver.WebKit} {
		t.Run(string(engine), func(t *testing.T) {
			j := startEngineJourney(t, engine, "127.0.0.1")
			awaitRead(t, j.site, len(j.sent))
			j.step("replace a time that is not valid", j.replaceBadTime)
			j.step("go back to an inspected export", j.backToInspectedExport)
		})
	}
}

func (j *engineJourney) replaceBadTime() {
	j.Open(j.site + "/?view=list")
	j.Await("the page is in the browser's zone", `!!(document.cookie = "headerglass-zone=" + Intl.DateTimeFormat().resolvedOptions().timeZone)`, true)
	j.Reload()
	j.Await("its scripts are loaded", `document.documentElement.dataset.zone`, "local")

	j.Click(".range:has([name=to]) summary", "")
	j.Click(".range [name=from]", "")
	j.Type("2026-02-30 12:00" + webdriver.Enter)
	j.Await("the date is refused", `$("#bad-time")?.textContent`, "February 2026 has 28 days.")

	j.TypeWith(webdriver.Control, "a")
	j.Type("yesterday")
	j.Click(".range .presets button", "1 h")
	j.Await("the preset applies", `$(".range:has([name=to]) summary").textContent.trim().split(" ")[0]`, "since")
}

// The export is too large for a URL, so its list is the answer to a POST.
func (j *engineJourney) backToInspectedExport() {
	const lines = 60
	export, err := json.Marshal(string(get(j.t, fmt.Sprint(j.site, "/export.jsonl?q=%24seq+%3C%3D+", lines), http.StatusOK)))
	noError(j.t, err)

	j.Open(j.site + "/inspect")
	j.Await("the export is pasted", fmt.Sprintf(`!!($("#bytes").value = %s)`, export), true)
	j.Click("form.paste button", "Inspect")
	j.Await("its messages are listed", `location.search + $$(".found tbody tr").length`, lines)

	j.Await("the page is loaded", `document.readyState`, "complete")
	j.Click(".found tbody a", "2")
	j.Await("one is open", `$("#inspector .summary")?.textContent.includes("headerglass replay")`, true)
	j.Await("the page is loaded", `document.readyState`, "complete")
	j.Back()
	j.Await("the list is back", `$$(".found tbody tr").length`, lines)
}
