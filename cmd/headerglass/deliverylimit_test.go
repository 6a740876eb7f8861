//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

func TestNodeCompatDeliveryLimits(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*actingOn){
		"batches read only their own": batchesReadOnlyTheirOwn,
		"a limit counts what can go":  limitCountsWhatCanGo,
		"a limit keeps the order":     limitKeepsTheOrder,
		"a refusal is remembered":     refusalIsRemembered,
		"the page remembers it too":   pageRemembersWithoutADisk,
		"the page outlasts it":        pageOutlastsARefusal(),
		"a peek outlasts it":          pageOutlastsARefusal("--mode", "peek"),
		"a query that drops fails":    queryThatDropsFails,
		"classic blocks under a kill": func(a *actingOn) { killedBetweenBlocks(a, nil) },
		"quorum blocks under a kill":  func(a *actingOn) { killedBetweenBlocks(a, limitedQuorum(20)) },
		"a kill without a limit":      func(a *actingOn) { killedBetweenBlocks(a, a.unlimitedQuorum()) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(startActing(t, sharedNode.Node(t)))
		})
	}
}

func limitedQuorum(limit int32) amqp.Table {
	return amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": limit}
}

func (a *actingOn) unlimitedQuorum() amqp.Table {
	if a.node.AtLeast(4, 0) {
		return limitedQuorum(-1)
	}
	return amqp.Table{"x-queue-type": "quorum"}
}

// countDLQ runs a query, and checks its exit code and its output.
func (a *actingOn) countDLQ(env environment, want int, says string, risks ...string) {
	a.t.Helper()
	args := []string{"query", "--count", byReading, "--amqp", a.url, "--management", a.management, "--queue", "dlq"}
	for _, risk := range risks {
		args = append(args, "--accept", risk)
	}
	if code, out, errs := runCLIWith(a.t, env, "", args...); code != want || !strings.Contains(out+errs, says) {
		a.t.Fatalf("exit code %d, want %d and %q: %s%s", code, want, says, out, errs)
	}
}

func batchesReadOnlyTheirOwn(a *actingOn) {
	// RabbitMQ 4.3 would mark rejected messages as redelivered from the start.
	a.filled("dlq", limitedQuorum(10), 100, func(m *amqp.Publishing) { m.Headers["NServiceBus.FailedQ"] = "orders" })
	a.queue("orders", nil)
	a.queue("empty", nil)
	for _, further := range slices.Repeat([]string{"", "|--queue|empty"}, 4) {
		a.act(exitOK, "redrive", "--all|--limit|10|--queue|dlq"+further, ": 10 messages read.", "10 messages redriven.")
	}

	a.expect("orders", bodyRange(0, 80))
	for _, d := range a.expect("dlq", bodyRange(80, 100)) {
		if d.Redelivered {
			a.t.Errorf("message %s is beyond the limit, and was delivered: %v", d.Body, d.Headers)
		}
	}
}

func limitCountsWhatCanGo(a *actingOn) {
	a.filled("dlq", limitedQuorum(20), 10)
	a.queue("full", amqp.Table{"x-max-length": int32(0)})
	a.queue("orders", nil)
	for i, origin := range []string{"gone", "full", "orders", "orders"} {
		a.put("", "dlq", 10*(i+1), 10*(i+2), func(m *amqp.Publishing) { m.Headers["NServiceBus.FailedQ"] = origin })
	}
	a.untilWaiting(a.t, "dlq", 50)

	a.act(exitFailed, "redrive", "--queue|dlq|--all|--limit|10", "10 messages redriven.")
	a.expect("orders", bodyRange(30, 40))
	a.expect("dlq", bodyRange(0, 30)+" "+bodyRange(40, 50))
}

func limitKeepsTheOrder(a *actingOn) {
	a.filled("dlq", a.unlimitedQuorum(), 40)
	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|5|--dry-run", ": 5 messages read.")
	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|3|--dry-run")
	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|5", ": 5 messages read.")
	a.expect("dlq", bodyRange(5, 40))
	a.countDLQ(nil, exitOK, "0\n") // without consent
}

func refusalIsRemembered(a *actingOn) {
	env := environment{"XDG_STATE_HOME=" + a.t.TempDir()}
	depth := 2
	query := func(want int, says string, risks ...string) {
		a.t.Helper()
		if a.node.AtLeast(4, 3) { // a requeue is no delivery there
			want, says = exitOK, ""
		}
		a.countDLQ(env, want, says, append(risks, "redelivery-count")...)
		a.untilWaiting(a.t, "dlq", depth)
	}

	a.setDeliveryLimit(10)
	a.filled("dlq", amqp.Table{"x-queue-type": "quorum"}, depth)
	for range 5 {
		query(exitOK, "2\n")
	}
	query(exitFailed, "delivery-limit -1")
	for range 12 {
		query(exitFailed, "An earlier run stopped")
	}
	query(exitOK, "2\n", "low-limit")
	query(exitFailed, "An earlier run stopped")

	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|1|--accept|low-limit")
	depth--
	query(exitFailed, "reading stops at half")

	a.setDeliveryLimit(100)
	query(exitOK, "1\n")
}

func queryThatDropsFails(a *actingOn) {
	a.filled("dlq", limitedQuorum(1), 3)
	a.countDLQ(nil, exitOK, "3\n", "redelivery-count", "low-limit")
	a.untilWaiting(a.t, "dlq", 3)

	if a.node.AtLeast(4, 3) {
		a.countDLQ(nil, exitOK, "3\n")
	} else {
		a.countDLQ(nil, exitFailed, "last delivery of 3 messages", "redelivery-count", "low-limit")
	}
}

func killedBetweenBlocks(a *actingOn, args amqp.Table) {
	var s scatter
	a.filled("dlq", args, 2400, s.mark)
	a.queue("target", nil)

	gate := a.gateAfter(len(s.chosen)/2 + 1)
	a.killWhen("dlq", func() bool { return a.waitingIn(a.t, "target") > len(s.chosen)/2 }, "move", "--q|chosen|--to|target|--rate|200")
	gate.dropAndOpen()
	a.act(exitOK, "move", "--queue|dlq|--q|chosen|--to|target")
	a.expect("dlq", strings.Join(s.others, " "))

	moved := map[string]bool{}
	for _, d := range a.take("target", a.waitingIn(a.t, "target"), false) {
		moved[string(d.Body)] = true
	}
	if len(moved) != len(s.chosen) {
		a.t.Errorf("%d different messages were moved, want %d", len(moved), len(s.chosen))
	}
}

// refusedPage is an explorer on a queue whose messages have used half of their 10 deliveries.
type refusedPage struct {
	*actingOn
	site string
}

func startRefusedPage(a *actingOn) *refusedPage {
	a.setDeliveryLimit(10)
	a.filled("dlq", amqp.Table{"x-queue-type": "quorum"}, 2)
	for range 5 {
		a.countDLQ(nil, exitOK, "2\n", "redelivery-count")
		a.untilWaiting(a.t, "dlq", 2)
	}
	return &refusedPage{actingOn: a}
}

func (a *actingOn) setDeliveryLimit(limit int) {
	policy := map[string]any{"pattern": "dlq", "definition": map[string]any{"delivery-limit": limit}}
	a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/limit", policy)
}

func (p *refusedPage) start(state string, args ...string) (end func()) {
	args = append([]string{p.url, "--management", p.management}, args...)
	p.site, end = startPickingWith(p.t, environment{"XDG_STATE_HOME=" + state}, args...)
	return end
}

// press sends a form of the page, which may be refused.
func (p *refusedPage) press(query string) {
	_, token, _ := strings.Cut(string(get(p.t, p.site+"/queues?look=dlq", http.StatusOK)), `name="token" value="`)
	form, err := url.ParseQuery(query + "&token=" + token[:strings.Index(token, `"`)])
	noError(p.t, err)
	response, err := http.PostForm(p.site+"/queues", form)
	noError(p.t, err)
	noError(p.t, response.Body.Close())
}

func (p *refusedPage) await(words string) {
	p.t.Helper()
	eventually.Contains(p.t, hangTimeout, "the source says so", func() string {
		var sources any
		noError(p.t, json.Unmarshal(get(p.t, p.site+"/api/sources", http.StatusOK), &sources))
		return fmt.Sprint(sources)
	}, words)
}

func (p *refusedPage) expectRequeues(want int64) {
	p.t.Helper()
	p.untilWaiting(p.t, "dlq", 2)
	var got int64
	for _, d := range p.take("dlq", 2, false) {
		count, _ := d.Headers["x-delivery-count"].(int64)
		got += count
	}
	if got != want {
		p.t.Errorf("the two messages were requeued %d times in all, want %d", got, want)
	}
}

func pageRemembersWithoutADisk(a *actingOn) {
	if a.node.AtLeast(4, 3) { // a requeue is no delivery there, which refusalIsRemembered checks
		return
	}
	p := startRefusedPage(a)
	defer p.start(writeFile(a.t, filepath.Join(a.t.TempDir(), "no-directory"), ""))()

	const readOnce = "do=look&queue=dlq&accept=redelivery-count"
	p.press(readOnce)
	p.await("half of")
	for range 6 {
		for _, form := range []string{"do=refresh&source=dlq", "do=read&source=dlq", "do=sample&source=dlq", "do=end&source=dlq", readOnce} {
			p.press(form)
		}
	}
	p.expectRequeues(2*5 + 1)
}

func pageOutlastsARefusal(mode ...string) func(*actingOn) {
	return func(a *actingOn) {
		if a.node.AtLeast(4, 3) {
			return
		}
		p := startRefusedPage(a)
		noError(a.t, a.ch.QueueBind("dlq", "", "amq.fanout", false, nil))
		state := a.t.TempDir()
		args := append([]string{"dlq", "--accept", "redelivery-count"}, mode...)

		end := p.start(state, args...)
		p.await("half of")
		end()
		a.untilWaiting(a.t, "dlq", 2)

		defer p.start(state, args...)()
		p.await("An earlier run stopped")
		a.setDeliveryLimit(100)
		awaitRead(a.t, p.site, 2)
		p.press("do=release&source=dlq")
		p.expectRequeues(2*6 + 1)
	}
}
