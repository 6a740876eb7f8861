package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/eventually"
)

const outage = "java.net.ConnectException"

func countTo(n int) string {
	var numbers []string
	for i := range n {
		numbers = append(numbers, fmt.Sprint(i))
	}
	return strings.Join(numbers, " ")
}

func TestNodeCompatSeveralQueuesInATerminal(t *testing.T) {
	testtier.Journey(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	for i := range 18 { // only its binding says that a queue of this name holds dead letters
		a.service(fmt.Sprint("s", i), fmt.Sprint("grave", i), nil, 3, i%2)
	}
	a.service("big", "big.dlq", nil, 1500, 1)
	a.service("idle", "idle.dlq", nil, 0, 0)
	a.service("busy", "busy.dlq", nil, 2, 0)
	noError(t, a.ch.Qos(1, 0, false))
	_, err := a.ch.Consume("busy.dlq", "logger", false, false, false, false, nil)
	noError(t, err)
	for range 2 { // the second run must not take the first one's consumer for another
		if out, errs := a.ask(exitOK, "query", "--dead-letters", "--count"); out != "1564\n" || strings.Count(errs, `"busy.dlq" has a consumer`) != 1 {
			t.Errorf("got %s%s, want 1564 and busy.dlq named once", out, errs)
		}
	}
	for flags, want := range map[string]string{
		"--queue grave0 --queue grave1 --queue grave0": "7\n", "--queue grave1? --queue grave10": "28\n",
	} {
		if out, _ := a.ask(exitOK, append([]string{"query", "--count"}, strings.Fields(flags)...)...); out != want {
			t.Errorf("%s counts %s, want %s", flags, out, want)
		}
	}
	if out, errs := a.ask(exitIncomplete, "query", "--count", "--queue", "missing", "--queue", "grave1"); out != "4\n" || strings.Count(errs, "was not read") != 2 {
		t.Errorf("with a missing queue: %s%s", out, errs)
	}
	file := filepath.Join(t.TempDir(), "two.zip")
	a.ask(exitOK, "export", "--queue", "grave0", "--queue", "grave1", "--out", file)
	if got := asked(t, "", "query", file, "--count"); got != "7\n" {
		t.Errorf("the export has %s", got)
	}
	if _, out, errs := runCLIWith(t, environment{"HEADERGLASS_QUEUE=big.dlq"}, "", "query", "--amqp", a.url, "--queue", "grave0", "--count",
		"--limit", "1", "--limit", "2"); out != "3\n" || !strings.Contains(errs, "--limit is given more than once") {
		t.Errorf("with a queue in the environment: %s%s", out, errs)
	}
	a.act(exitUsage, "move", "--all|--to|q|--queue|grave0|--queue|grave1", "one --queue")
	a.act(exitUsage, "delete", "--all|--queue|grave0|--queue|grave1", "one --queue")
	a.act(exitUsage, "redrive", "--all|--dead-letters|--to|q", "excludes")
	if code, _, errs := runCLI(t, "", "query", "--amqp", a.url, "--queue", "grave*", "--management", "off"); code != exitUsage || !strings.Contains(errs, "is a pattern") {
		t.Errorf("a pattern without the API: exit code %d: %s", code, errs)
	}

	report := a.act(exitOK, "redrive", "--dead-letters|--q|$failure.root_type = '"+outage+"'", "In all: 10 messages redriven.", "Journal id: plan-")
	if strings.Count(report, `Queue "big.dlq" has`) != 1 || !strings.Contains(report, `Queue "big.dlq" has 1500 messages ready, as expected.`) {
		t.Errorf("got\n%s\nwant only the final count of big.dlq, which is 1500", report)
	}
	a.expect("s1", "3")
	if entries := asked(t, "", "journal", "--journal", a.journal); strings.Count(entries, "1 of 1 done") != 10 {
		t.Errorf("the journal has\n%s", entries)
	}
	a.untilWaiting(t, "big.dlq", 1500)
	a.act(exitOK, "restore", "last", "In all: 10 messages restored.")
	a.act(exitOK, "redrive", "--queue|grave2|--queue|grave4|--q|i = 1", "In all: 2 messages redriven.")
	a.expect("big.dlq", countTo(1501))
	a.expect("grave0", countTo(3))
	a.expect("grave1", countTo(4))
	a.expect("grave2", "0 2")
}

func TestNodeATrialIsNotSkippedWhenItsQueueHasEmptied(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.service("large", "large.dlq", nil, 9, 0)
	a.service("small", "small.dlq", nil, 5, 0)
	cfg := broker.Config{URL: a.url}
	parts := []action.Part{{Name: "large.dlq", Open: opener(cfg, "large.dlq")}, {Name: "small.dlq", Open: opener(cfg, "small.dlq")}}
	report, err := action.RunAll(t.Context(), action.Request{
		Verb: action.Redrive, Journal: a.journal, Trial: 2, TrialWait: time.Second,
		Confirm: func(context.Context, *action.Plan) error {
			a.untilWaiting(t, "large.dlq", 9)
			_, err := a.ch.QueuePurge("large.dlq", false)
			return err
		},
	}, parts)
	if err != nil || !report.Partial || report.Done != 2 { // nobody consumes, so the trial cannot pass
		t.Errorf("%d were sent, want the 2 of a failed trial: %v: %q", report.Done, err, report.Lines)
	}
	a.expect("small.dlq", "0 2 4") // a trial is spread over the selection
}

func TestNodeARefusedQueueLeavesTheOthers(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.service("a", "a.dlq", nil, 2, 0)
	a.service("z", "z.dlq", nil, 3, 0)
	// A read costs a delivery before RabbitMQ 4.3, and from then on starts the delay.
	a.fill(t, "fragile.dlq", false, amqp.Table{
		"x-queue-type": "quorum", "x-delivery-limit": int32(20), "x-delayed-retry-type": "all", "x-delayed-retry-min": int32(60_000),
	}, 4)
	out, errs := a.ask(exitIncomplete, "query", "--dead-letters", "--count")
	if out != "5\n" || strings.Count(errs, `queue "fragile.dlq" was not read`) != 1 || !strings.Contains(errs, "searched 5 of") {
		t.Errorf("got %s%s", out, errs)
	}
	site, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--dead-letters")
	defer end()
	var page string
	eventual(t, "two of three are read", func() bool {
		page = string(get(t, site+"/failures", http.StatusOK))
		return strings.Contains(page, "2 of 3 queues") && !strings.Contains(page, "data-reload")
	})
	namesCost := strings.Contains(page, "fragile.dlq (limit 20)") || strings.Contains(page, "fragile.dlq&#34; uses delayed retry")
	if !strings.Contains(page, "5 failed messages in what was read") || !namesCost {
		t.Errorf("the page says %s", page)
	}
	a.untilWaiting(t, "fragile.dlq", 4)
}

// estateOfServices has 200 queues in two virtual hosts. Twelve of its 30 dead-letter queues have the outage.
func estateOfServices(t *testing.T) (hosts [2]*actingOn, address string) {
	node := sharedNode.Node(t)
	hosts[0] = startActing(t, node)
	second := hosts[0].vhost + "-2"
	all := map[string]string{"configure": ".*", "write": ".*", "read": ".*"}
	node.Do(t, http.MethodPut, "vhosts/"+second, struct{}{})
	t.Cleanup(func() { _ = node.API(http.MethodDelete, "vhosts/"+second, nil, nil) })
	node.Do(t, http.MethodPut, "users/estate", map[string]string{"password": "pw", "tags": "management"})
	t.Cleanup(func() { _ = node.API(http.MethodDelete, "users/estate", nil, nil) })
	for _, vhost := range []string{hosts[0].vhost, second} {
		node.Do(t, http.MethodPut, "permissions/"+vhost+"/estate", all)
	}
	address = "amqp://estate:pw@" + node.Addr()
	conn, err := amqp.Dial(address + "/" + second)
	noError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	p := *hosts[0].publishing
	p.url = address + "/" + second
	p.ch, err = conn.Channel()
	noError(t, err)
	hosts[1] = &actingOn{&p, t, node, second, hosts[0].journal}
	for i := range 30 {
		var args amqp.Table
		if i >= 27 {
			args = amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}
		}
		hosts[i%2].service(fmt.Sprint("s", i), fmt.Sprint("s", i, ".dlq"), args, estateOld(i), estateRecent(i))
	}
	for i := range 139 {
		hosts[i%2].queue(fmt.Sprint("other", i), nil)
	}
	return hosts, address
}

func estateOld(i int) int {
	switch i {
	case 0:
		return 1230
	case 20, 21:
		return 0
	}
	return 30
}

func estateRecent(i int) int {
	if i < 12 {
		return 10
	}
	return 0
}

func TestNodeCompatAllDeadLetterQueuesOnThePage(t *testing.T) {
	testtier.Exhaustive(t)
	hosts, address := estateOfServices(t)
	a := hosts[0]
	site, end := startPicking(t, address, "--management", a.management, "--allow-actions", "--journal", a.journal)
	defer end()
	untilOverviewSays(t, site, "2,160 messages")
	user := visit(t, site)
	defer user.leave()
	user.reads("#summary", "2,160 messages in 28 of 30 dead-letter queues, in 2 virtual hosts.")
	user.reads("#dead-letters tbody tr", "s0.dlq")
	user.reads(".aside", "2 empty dead-letter queues")
	user.audit("overview")
	user.find("S2")
	user.reads("#counted", "Show all")
	for _, queue := range []string{"s20", "s21"} { // one in each virtual host
		user.reads("#dead-letters", queue+".dlq")
		user.reads("#other-queues", queue)
	}
	user.open("/")
	user.click("Read all 28")
	if !a.freeRequeue {
		user.reads("#situation", "s29.dlq")
		user.reads(".picker", "25 of 28 queues")
		user.audit("question")
		user.hit("Show messages")
		user.steps--
	}
	user.reads(".page-head", "2,160 failed messages, ")
	user.reads("#cause-list tbody tr", "ConnectException")
	user.audit("causes")
	user.click("ConnectException")
	user.within(2)
	var groups []string
	for _, host := range hosts {
		out, _ := host.ask(exitOK, "query", "--dead-letters", "--failures", "--accept", "redelivery-count")
		for line := range strings.Lines(out) {
			var g printedGroup
			noError(t, json.Unmarshal([]byte(line), &g))
			groups = append(groups, fmt.Sprint(g.Filter, g.Count))
		}
	}
	for _, g := range getJSON[struct{ Groups []printedGroup }](t, site+"/api/failures").Groups {
		if i := slices.Index(groups, fmt.Sprint(g.Filter, g.Count)); i < 0 {
			t.Errorf("query lacks %+v", g)
		} else {
			groups = slices.Delete(groups, i, i+1)
		}
	}
	if len(groups) > 0 {
		t.Errorf("the page lacks %q", groups)
	}

	user.audit("cause")
	user.click("Redrive…")
	if !a.freeRequeue { // planning may read a quorum queue
		user.click("Plan a redrive")
		user.steps--
	}
	user.reads("h1", "Redrive 120 messages from 12 queues to 12 queues")
	user.audit("plan")
	user.hit("Send all 120 without a trial")
	user.hasSent("120")
	user.within(4)
	user.audit("result")
	user.open("/failures")
	user.reads(".page-head", "2,040 failed messages")
	for i := range 30 {
		hosts[i%2].untilWaiting(t, fmt.Sprint("s", i), estateRecent(i))
		hosts[i%2].expect(fmt.Sprint("s", i, ".dlq"), countTo(estateOld(i)))
	}
}

func TestNodeAnExplicitPickStaysInItsVHost(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.service("a", "a.dlq", nil, 2, 0)
	parsed, err := url.Parse(a.url)
	noError(t, err)
	parsed.Path = ""
	for _, args := range [][]string{{parsed.String(), "--pick"}, {parsed.String() + "/%2F"}} {
		site, end := startPicking(t, append(args, "--management", a.management)...)
		if page := string(get(t, site+"/dead-letters", http.StatusOK)); strings.Contains(page, "a.dlq") {
			t.Errorf("%q shows another virtual host", args[1:])
		}
		if page := string(get(t, site+"/queues?vhost="+a.vhost, http.StatusConflict)); strings.Contains(page, "a.dlq") {
			t.Errorf("%q lists another virtual host", args[1:])
		}
		end()
	}
}

func TestNodeANewCauseIsAnnouncedOnce(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.service("a", "a.dlq", nil, 2, 0)
	calls := make(chan string, 8)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		calls <- string(body)
	}))
	defer hook.Close()

	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	noError(t, err)
	t.Cleanup(func() { noError(t, log.Close()) })
	site := startChildWith(t, func(cmd *exec.Cmd) { cmd.Stderr = log },
		"--amqp", a.url, "--queue", "a.dlq", "--notify", hook.URL, "--log-level", "debug", "--listen", "127.0.0.1:0").site
	eventually.Contains(t, hangTimeout, "the backlog is read", func() string { return read(t, log.Name()) }, "watching for new causes")

	// Of several messages, the watcher could announce the first before the others arrive.
	a.put("", "a.dlq", 0, 1, func(m *amqp.Publishing) {
		m.Headers["x-exception-message"], m.Headers["x-exception-stacktrace"] = "secret", outage+": secret\n\tat shop.Database.open(Database.java:7)"
	})
	call := <-calls
	want := `"root_type":"` + outage + `","reason":"exception","site":"shop.Database.open","queues":["a.dlq"],"count":1,"url":"` + site + `/?cause=c`
	if !strings.Contains(call, want) || strings.Contains(call, "secret") || strings.Contains(call, "IllegalState") {
		t.Errorf("got %s, want %s", call, want)
	}
}
