package main

import (
	"fmt"
	"html"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// restricted is a user who may neither configure a queue nor use the management API, so that classic queues are read
// with basic.get. Its commands have no state directory, as if each ran in a container of its own.
type restricted struct {
	*actingOn
	login []string
}

func startRestricted(t *testing.T, write string) *restricted {
	a := startActing(t, sharedNode.Node(t))
	_, flags := a.limitedUser("^$", write)
	return &restricted{a, strings.Split(flags, "|")[1:]}
}

func (r *restricted) run(want int, args ...string) (out, errs string) {
	r.t.Helper()
	code, out, errs := runCLI(r.t, "", slices.Concat(args, []string{"--amqp", r.url}, r.login)...)
	if code != want {
		r.t.Fatalf("%q: exit code %d, want %d:\n%s%s", args, code, want, out, errs)
	}
	return out, errs
}

func (r *restricted) openPage(args ...string) (site string, end func()) {
	return startPicking(r.t, slices.Concat(args, []string{"--amqp", r.url}, r.login)...)
}

// expectWholeAtOnce fails if the queue takes its messages back one by one, which is what takes minutes.
func (r *restricted) expectWholeAtOnce(queue string, n int) {
	r.t.Helper()
	eventual(r.t, "the queue is whole", func() bool {
		ready := r.waitingIn(r.t, queue)
		if ready != 0 && ready != n {
			r.t.Fatalf("%s has %d messages ready, want all %d at once", queue, ready, n)
		}
		return ready == n
	})
}

func withQuarter(m *amqp.Publishing) { m.Headers["quarter"] = m.Headers["i"].(int32) % 4 }

// bodiesUpTo lists the numbers below n that keep returns true for.
func bodiesUpTo(n int, keep func(i int) bool) string {
	var bodies []string
	for i := range n {
		if keep(i) {
			bodies = append(bodies, fmt.Sprint(i))
		}
	}
	return strings.Join(bodies, " ")
}

func TestNodeCompatARestrictedUserLeavesTheQueueWhole(t *testing.T) {
	t.Parallel()
	const n = 3000
	r := startRestricted(t, ".*")
	r.filled("orders.dlq", nil, n, withQuarter)
	r.queue("orders", nil)
	queue := "--queue=orders.dlq"

	if out, _ := r.run(exitOK, "query", queue, "--count", "--q=quarter = 1"); out != fmt.Sprintln(n/4) {
		t.Errorf("the count is %q, want %d", out, n/4)
	}
	r.expectWholeAtOnce("orders.dlq", n)

	r.run(exitOK, "export", queue, "--out", filepath.Join(t.TempDir(), "all.jsonl"))
	r.expectWholeAtOnce("orders.dlq", n)

	site, end := r.openPage(queue)
	awaitRead(t, site, n)
	r.expectWholeAtOnce("orders.dlq", n)
	end()

	site, end = r.openPage(queue, "--mode=peek")
	awaitRead(t, site, n)
	end()
	r.expectWholeAtOnce("orders.dlq", n)

	r.run(exitOK, "move", queue, "--q=quarter = 1", "--to=orders", "--dry-run", "--journal", r.journal)
	r.expectWholeAtOnce("orders.dlq", n)

	out, errs := r.run(exitOK, "move", queue, "--q=quarter = 1", "--to=orders", "--yes", "--journal", r.journal)
	wantSaid(t, out+errs, `Queue "orders.dlq" has 2250 messages ready, as expected.`)
	out, errs = r.run(exitOK, "delete", queue, "--q=quarter = 3", "--yes", "--journal", r.journal)
	wantSaid(t, out+errs, `Queue "orders.dlq" has 1500 messages ready, as expected.`)

	r.expect("orders", bodiesUpTo(n, func(i int) bool { return i%4 == 1 }))
	for _, d := range r.expect("orders.dlq", bodiesUpTo(n, func(i int) bool { return i%2 == 0 })) {
		if len(d.Headers) != 2 {
			t.Fatalf("a message has the headers %v, want only its own two", d.Headers)
		}
	}
}

func TestNodeCompatARestrictedActionMarksAtMostOneUrgentArrival(t *testing.T) {
	t.Parallel()
	const n, arrivals = 3000, 200
	r := startRestricted(t, ".*")
	r.filled("orders.dlq", amqp.Table{"x-max-priority": int32(5)}, n, withQuarter)

	code, said := r.afterThePlanOf("delete", "--queue=orders.dlq|--q=quarter = 1|"+strings.Join(r.login, "|"), func() {
		r.put("", "orders.dlq", n, n+arrivals, func(m *amqp.Publishing) { m.Priority = 5 })
		r.untilWaiting(t, "orders.dlq", arrivals)
	})
	if code != exitOK {
		t.Fatalf("exit code %d: %s", code, said)
	}

	urgent := bodiesUpTo(n+arrivals, func(i int) bool { return i >= n })
	left := r.expect("orders.dlq", urgent+" "+bodiesUpTo(n, func(i int) bool { return i%4 != 1 }))
	if i := slices.IndexFunc(left[1:arrivals], func(d amqp.Delivery) bool { return d.Redelivered }); i >= 0 {
		t.Errorf("arrival %d is marked", i+1)
	}
}

func TestNodeCompatAReadBesideAnotherGetterIsIncomplete(t *testing.T) {
	t.Parallel()
	const n = 600
	basicGet := []byte{0, 60, 0, 70}
	queueDeclare := []byte{0, 50, 0, 10}

	for name, c := range map[string]struct {
		before []byte
		nth    int32
		args   []string
	}{
		"query":                    {basicGet, 300, []string{"query", "--count", byReading}},
		"query at its first get":   {basicGet, 1, []string{"query", "--count", byReading}},
		"query at its last get":    {basicGet, n, []string{"query", "--count", byReading}},
		"bare count":               {queueDeclare, 4, []string{"query", "--count"}},
		"export":                   {basicGet, 300, []string{"export", "--out=-", "--format=jsonl"}},
		"dry run":                  {basicGet, 300, []string{"delete", "--all", "--dry-run"}},
		"dry run at its first get": {basicGet, 1, []string{"delete", "--all", "--dry-run"}},
		"dry run at its last get":  {basicGet, n, []string{"delete", "--all", "--dry-run"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := startRestricted(t, "^$")
			r.filled("orders.dlq", nil, n)
			other := r.ownChannel(t)
			var seen atomic.Int32
			r.beforeEachMethod(c.before, func() {
				if seen.Add(1) == c.nth {
					_, _, _ = other.Get("orders.dlq", false)
				}
			})
			args := append(c.args, "--queue=orders.dlq")
			if args[0] == "delete" {
				args = append(args, "--journal", r.journal)
			}

			out, errs := r.run(exitIncomplete, args...)
			wantSaid(t, out+errs, "took messages meanwhile, or they expired")

			noError(t, other.Close())
			r.untilWaiting(t, "orders.dlq", n)
			r.run(exitOK, args...)
		})
	}
}

func TestNodeCompatAPageBesideAnotherGetterRecovers(t *testing.T) {
	t.Parallel()
	const n = 600
	r := startRestricted(t, "^$")
	r.filled("orders.dlq", nil, n)
	other := r.ownChannel(t)
	var gets atomic.Int32
	r.beforeEachMethod([]byte{0, 60, 0, 70}, func() {
		if gets.Add(1) == n/2 {
			_, _, _ = other.Get("orders.dlq", false)
		}
	})

	site, end := r.openPage("--queue=orders.dlq")
	defer end()
	awaitShortfall(t, site, "held")
	wantSaid(t, html.UnescapeString(string(get(t, site+"/", http.StatusOK))), "Another client took messages during the last read")

	noError(t, other.Close())
	awaitRead(t, site, n)
	awaitShortfall(t, site, "")
}

func TestNodeAPageReadsADeadLetterQueueAtOnceWithoutStatistics(t *testing.T) {
	t.Parallel()
	r := startRestricted(t, "^$")
	for queue, waits := range map[string]bool{"orders.dlq": false, "payment.failed": true, "orders": true} {
		r.filled(queue, nil, 5)
		site, end := r.openPage("--queue", queue)
		waited := false
		eventual(t, "the queue is read", func() bool {
			type state struct {
				Stored    int
				Following struct{ Unread, Reading any }
			}
			s := getJSON[struct{ Sources []state }](t, site+"/api/sources").Sources[0]
			waited = waited || (s.Following.Unread == 5.0 && s.Following.Reading == false)
			return s.Stored == 5
		})
		if waited != waits {
			t.Errorf("%s: waited is %t, want %t", queue, waited, waits)
		}
		end()
	}
}
