package main

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

func (p *newcomer) hasSent(count string) {
	p.t.Helper()
	p.hasFigure("#sent", count)
}

func (p *newcomer) hasFigure(selector, count string) {
	p.t.Helper()
	p.awaitTrue(selector+" is "+count, fmt.Sprintf(`document.readyState === "complete" && document.querySelector(%q)?.innerText === %q`, selector+" b", count))
}

// failAgain rejects the first n messages of "orders", and returns when "dlq" has so many ready.
func (a *actingOn) failAgain(n, ready int) {
	a.t.Helper()
	for range n {
		d, ok, err := a.ch.Get("orders", false)
		if err != nil || !ok {
			a.t.Fatalf("orders has no message: %v", err)
		}
		noError(a.t, d.Reject(false))
	}
	if ready > 0 {
		a.untilWaiting(a.t, "dlq", ready)
	}
}

// parkAsSpring is the headers of a message that Spring has republished.
func parkAsSpring(m *amqp.Publishing) {
	m.Headers["x-exception-message"] = "timed out"
	m.Headers["x-exception-stacktrace"] = "java.net.SocketTimeoutException: timed out\n\tat shop.Rates.fetch(Rates.java:3)"
	m.Headers["x-original-exchange"] = ""
	m.Headers["x-original-routingKey"] = "orders"
}

func TestNodeCompatARedriveSaysWhatCameBack(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		for name, selection := range map[string]string{"by filter": "-q|i < 20", "up to a limit": "-q|i < 20|--limit|21"} {
			t.Run(kind+" "+name, func(t *testing.T) {
				t.Parallel()
				a := startActing(t, sharedNode.Node(t))
				a.deadLetters(24, amqp.Table{"x-queue-type": kind})

				code, said := a.disturbAfter(11, "orders", "redrive", "--queue|dlq|--rate|200|"+selection, func() {
					before := a.waitingIn(t, "dlq")
					a.put("", "dlq", 100, 102, parkAsSpring)
					a.untilWaiting(t, "dlq", before+2)
					a.failAgain(3, before+5)
				})

				want := "5 more than expected. So far, 3 of the 20 redriven messages came back.\n"
				readsFreely := kind == "classic" || a.node.AtLeast(4, 3)
				if !readsFreely {
					want = "5 more than expected. The arrivals may be redriven messages that came back.\n"
				}
				if code != exitOK || !strings.Contains(said, want) {
					t.Errorf("exit code %d, want 0 and %q:\n%s", code, want, said)
				}
				if last := a.expect("dlq", "20 21 22 23 100 101 0 1 2")[8]; last.Redelivered != readsFreely {
					t.Errorf("the last arrival is redelivered: %t", last.Redelivered)
				}
				a.expectOnly(map[string]int{"orders": 17})
			})
		}
	}
}

func TestNodeCompatALimitedRedriveLeavesTheRestUnmarked(t *testing.T) {
	t.Parallel()
	const all, limit = 300, 5
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			// They are published, because RabbitMQ 4.3 marks what it dead-letters after a rejection.
			a.service("orders", "dlq", amqp.Table{"x-queue-type": kind}, 0, all)

			for run := range 2 {
				code, said := a.afterThePlanOf("redrive", fmt.Sprint("--queue|dlq|--all|--limit|", limit), func() {
					before := a.waitingIn(t, "dlq")
					a.put("", "dlq", all+run, all+run+1, parkAsSpring)
					a.untilWaiting(t, "dlq", before+1)
				})
				const want = "1 more than expected. The arrivals may be redriven messages that came back.\n"
				if code != exitOK || !strings.Contains(said, want) {
					t.Errorf("run %d: exit code %d, want 0 and %q:\n%s", run, code, want, said)
				}
			}

			a.expect("orders", bodyRange(0, 2*limit))
			if marked := countMarked(a.expect("dlq", bodyRange(2*limit, all+2))); marked > 0 {
				t.Errorf("%d of the other messages are marked, want none", marked)
			}
		})
	}
}

type returnFigures struct {
	CameBack                    int `json:"came_back"`
	Doubtful, Unread, Remaining int
	Complete                    bool
}

// redrive plans and confirms through the API, and returns the job's id.
func (w *changingWorld) redrive(filter, form string) string {
	w.t.Helper()
	id := w.step("/api/actions?q="+url.QueryEscape(filter), "do=redrive&"+form).ID
	w.step("/api/actions?id="+id, "do=confirm")
	return id
}

func (w *changingWorld) awaitReturns(id string, want returnFigures) {
	w.t.Helper()
	eventually.Equal(w.t, hangTimeout, "the figures of the redrive", func() returnFigures {
		return getJSON[struct {
			Actions []struct{ Returns returnFigures }
		}](w.t, w.site+"/api/actions?id="+id).Actions[0].Returns
	}, want)
}

func TestNodeTheResultOfARedriveStaysCurrent(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(30, nil)
	w, end := a.follow(a.url, "dlq", "--management", a.management, "--redact", "raw")
	defer end()
	awaitRead(t, w.site, 30)
	user := visit(t, w.site)
	defer user.leave()

	user.open("/actions?id=" + w.redrive("i < 25", ""))
	user.reads("h1", "Redrive: 25 sent, none came back so far")
	user.hasFigure("#remaining", "5")

	a.failAgain(2, 0)
	d, _, err := a.ch.Get("orders", true)
	noError(t, err)
	parked := amqp.Publishing{Headers: d.Headers, Body: d.Body}
	parkAsSpring(&parked)
	noError(t, a.ch.Publish("dlx", "order.placed", false, false, parked))
	a.put("dlx", "order.placed", 100, 104, parkAsSpring)

	user.reads("h1", "Redrive: 3 of 25 came back")
	user.hasFigure("#remaining", "9")
	user.reads(".page-head", "last looked")
	user.reads("#return-causes", "Rejected in orders as before\t2")
	user.reads("#return-causes", "SocketTimeoutException timed out\t1")
	user.audit("came-back-result")
	result := user.currentPath()

	user.click("Show the 3")
	user.awaitRows(3)
	user.open(result)
	user.hitAmong("#return-causes a", "Rejected in orders")
	user.awaitRows(2)
	a.expectOnly(map[string]int{"orders": 22, "dlq": 12})
}

func TestNodeCompatEqualMessagesAreNotTakenForReturns(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.deadLetters(0, amqp.Table{"x-queue-type": kind})
			equal := func(m *amqp.Publishing) { *m = amqp.Publishing{Body: []byte("same")} }
			noError(t, a.ch.QueueUnbind("audit", "#", "shop", nil))
			a.put("shop", "order.placed", 0, 10, equal)
			a.take("orders", 10, true)
			a.untilWaiting(t, "dlq", 10)
			w, end := a.follow(a.url, "dlq", "--management", a.management, "--accept", "redelivery-count")
			defer end()
			awaitRead(t, w.site, 10)

			first := w.redrive("", "limit=4")
			w.awaitReturns(first, returnFigures{Remaining: 6, Complete: true})
			a.take("orders", 4, true)
			w.awaitReturns(first, returnFigures{CameBack: 4, Remaining: 6, Complete: true})

			// The four that came back now stay, and equal what this one sends. So do the strangers, but for their count.
			second := w.redrive("", "limit=3")
			a.take("orders", 3, false)
			a.put("shop", "order.placed", 0, 2, equal)
			a.take("orders", 2, true)
			w.awaitReturns(second, returnFigures{Remaining: 9, Complete: true})

			w.step("/api/actions?id="+w.step("/api/actions?id="+second, "do=restore").ID, "do=confirm")
			a.untilWaiting(t, "dlq", 12)
			eventual(t, "the restored messages are counted", func() bool {
				got := getJSON[struct {
					Actions []struct{ Returns returnFigures }
				}](t, w.site+"/api/actions?id="+second).Actions[0].Returns
				return got.CameBack+got.Doubtful == 0 && got.Remaining == 12
			})
			a.act(exitOK, "move", "--queue|dlq|--all|--to|audit", "12 messages moved.")
		})
	}
}

// With --dead-letters, a queue is read once, and then only on request.
func TestNodeCompatAResultRereadsOnlyWhereThatIsFree(t *testing.T) {
	testtier.Exhaustive(t)
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			a := startActing(t, sharedNode.Node(t))
			a.deadLetters(10, amqp.Table{"x-queue-type": kind})
			flags := []string{"--amqp", a.url, "--management", a.management, "--dead-letters"}
			costly := kind == "quorum" && !a.node.AtLeast(4, 3)
			if costly {
				flags = append(flags, "--accept", "redelivery-count")
			}
			w, end := a.follow(flags...)
			defer end()
			awaitRead(t, w.site, 10)
			user := visit(t, w.site)
			defer user.leave()

			user.open("/actions?id=" + w.redrive("i < 8", ""))
			user.hasSent("8")
			a.failAgain(2, 4)
			if costly {
				user.reads("#doubts", "The arrivals may be redriven messages that came back.")
				user.awaitTrue("the page does not read by itself", `!document.querySelector("[data-automatic]")`)
				user.audit("result-in-doubt")
				user.hit("Refresh (uses a delivery)")
			}
			user.reads("h1", "Redrive: 2 of 8 came back")
			user.hasFigure("#remaining", "2")
			a.act(exitOK, "move", "--queue|dlq|--all|--to|audit", "4 messages moved.")
			a.expect("audit", "8 9 0 1")
		})
	}
}

func TestNodeCompatLookingKeepsTheOrderOfALongQueue(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const all, sent = 2000, 1000
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.deadLetters(all, amqp.Table{"x-queue-type": kind})

			code, said := a.disturbAfter(11, "orders", "redrive", "--queue|dlq|-q|i % 2 = 0", func() { a.failAgain(3, 3) })
			want := map[string]string{"classic": "So far, 3 of the 1000 redriven messages came back.\n", "quorum": "The arrivals may be"}[kind]
			if code != exitOK || !strings.Contains(said, want) {
				t.Errorf("exit code %d, want 0 and %q:\n%s", code, want, said)
			}

			var stayed []string
			for i := range all - sent {
				stayed = append(stayed, fmt.Sprint(2*i+1))
			}
			a.expect("dlq", strings.Join(stayed, " ")+" 0 2 4")
		})
	}
}
