package main

import (
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestNodeEveryEngineCopiesSummariesOverPlainHTTP(t *testing.T) {
	testtier.Exhaustive(t)
	for _, engine := range []webdriver.Engine{webdriver.Chromium, webdriver.Firefox, webdriver.WebKit} {
		t.Run(string(engine), func(t *testing.T) { copySummaries(t, engine) })
	}
}

func copySummaries(t *testing.T, engine webdriver.Engine) {
	const secret = "made-up-card-4711" // #nosec G101 -- test data

	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(0, nil)
	a.put("shop", "order.placed", 0, 4, func(m *amqp.Publishing) { m.Headers = amqp.Table{"card": secret, "tenant": "hooli"} })
	a.take("orders", 4, true)
	a.untilWaiting(t, "dlq", 4)

	hash, err := bcrypt.GenerateFromPassword([]byte("correct-horse"), bcrypt.MinCost)
	noError(t, err)
	users := writeFile(t, filepath.Join(t.TempDir(), "users"), "ann:"+string(hash)+"\n")
	j := &engineJourney{t: t, engine: engine, broker: a, Browser: webdriver.Start(t, engine)}
	j.site = j.explore(engine.UntrustedHost(), "dlq",
		"--auth-file", users, "--operator", "ann", "--allow-actions", "--journal", a.journal, "--redact", "card")
	j.Open(strings.Replace(j.site, "//", "//ann:correct-horse@", 1) + "/help")
	j.Await("the browser does not trust the page", `isSecureContext`, false)

	copies := func(parts ...string) {
		t.Helper()
		j.Await("the page is loaded", `document.readyState`, "complete")
		j.Click("#copy-summary", "")
		got := j.copied("Summary")
		t.Log(got)
		for _, want := range parts {
			if !strings.Contains(got, want) || strings.Contains(got, secret) {
				t.Errorf("got\n%s\nwant %q, and no redacted value", got, want)
			}
		}
	}

	j.Open(j.site + "/failures")
	j.Await("all are read", `$("#cause-list td.n")?.innerText`, "4")
	j.Click("a.cause", "Rejected in orders")
	j.Await("the cause is shown", `!!$("#cause")`, true)
	cause := webdriver.Eval[string](j.Browser, `new URL(location).searchParams.get("cause")`)
	copies("Rejected in orders\n4 messages", "tenant = hooli (100%)", "\nFilter: $failure.cause = ", "\n"+j.site+"/?cause="+cause)

	j.Open(j.site + "/actions?cause=" + cause + "&q=tenant+%3C%3E+%27" + secret + "%27")
	j.Click("button[value=redrive]", "")
	j.Click("button.go", "Redrive 4 messages")
	j.Await("all are sent", `$("#sent b")?.innerText`, "4")
	a.failAgain(1, 1)
	j.Await("one has come back", `$("#came-back b").innerText`, "1")
	copies("Redrive: 4 sent from dlq to orders", "1 of 4 came back", "1 came back with Rejected in orders, as before", cause, "\n"+j.site+"/actions?id=")

	j.Open(j.site + "/actions")
	j.Click("button[value=delete]", "")
	j.Await("confirming a delete is red",
		`$("button[value=confirm]") && ((r, g, b) => r > 1.5 * g && r > 1.5 * b)(...getComputedStyle($("button[value=confirm]")).backgroundColor.match(/[\d.]+/g))`, true)
	j.CheckErrors()
}
