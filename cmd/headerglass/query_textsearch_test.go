package main

import (
	"bufio"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/creack/pty"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/demoserver"
)

func TestATypedSearchFindsArrivalsInTheirBodies(t *testing.T) {
	testtier.Exhaustive(t)
	endpoint, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{})
	noError(t, err)
	defer func() { noError(t, endpoint.Close()) }()
	endpoint.Declare("work")
	site, end := startPicking(t, "serve", "--amqp", endpoint.URL(), "--queue", "work", "--mode", "peek", "--management", "off")
	defer end()
	user := visit(t, site)
	defer user.leave()

	for _, typed := range []string{"ORD-4711", "order not found"} {
		user.open("/?view=list")
		do(t, user.ctx, "search", browsertest.Click("#q"), chromedp.KeyEvent(typed+kb.Enter))
		until(t, user.ctx, "the result", `location.search.includes("q=") && document.readyState === "complete"`)

		for _, body := range []string{"another", "about " + strings.ToUpper(typed)} {
			noError(t, endpoint.Publish(t.Context(), "work", demoserver.Message{Body: []byte(body)}))
		}
		until(t, user.ctx, "one match of "+typed, `document.querySelectorAll("#rows tr[data-seq]").length === 1 &&
			document.querySelector("#q").value === "`+typed+`"`)
	}

	for typed, stays := range map[string]string{"about": "true", "another": "false"} {
		user.open("/m/2?tab=body")
		do(t, user.ctx, "search beside a message", browsertest.Click("#q"), chromedp.KeyEvent(typed+kb.Enter))
		until(t, user.ctx, "the message stays open only if it has "+typed, `document.querySelectorAll("#rows tr[data-seq]").length === 2 &&
			Boolean(document.querySelector("#inspector [data-shows=body]")) === `+stays)
	}
	get(t, site+"/api/messages?q="+url.QueryEscape("order not found"), http.StatusBadRequest)
}

func TestQueryOffersToSearchForPlainText(t *testing.T) {
	t.Parallel()
	const file = "testdata/dotnet/rebus.jsonl"

	code, _, said := runCLI(t, "", "query", file, "-q", "Connection refused", "--count")
	if code != exitUsage {
		t.Errorf("got exit code %d, want %d", code, exitUsage)
	}
	wantSaid(t, said, "Did you mean: search('Connection refused')")
	wantSaid(t, asked(t, "", "query", file, "-q", "search('Connection refused')", "--count"), "1\n")
}

func TestDemoPrintsOnlyItsURLOnATerminal(t *testing.T) {
	t.Parallel()
	cmd := childCommand(t.Context(), "demo", "--listen", "127.0.0.1:0")
	terminal, err := pty.Start(cmd)
	noError(t, err)
	defer func() { noError(t, terminal.Close()) }()
	defer time.AfterFunc(hangTimeout, func() { _ = cmd.Process.Kill() }).Stop()

	lines := bufio.NewScanner(terminal)
	lines.Scan()
	site, found := strings.CutPrefix(lines.Text(), "headerglass: ")
	if !found {
		t.Fatalf("the first line is %q, want the URL", lines.Text())
	}
	awaitStored(t, strings.TrimSuffix(site, "/"), 100)

	noError(t, cmd.Process.Kill())
	for lines.Scan() {
		t.Errorf("got %q after the URL, want nothing", lines.Text())
	}
	_ = cmd.Wait()
}
