package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// stepTimeout only detects a page that stays wrong. The log has how long each step took.
const stepTimeout = 3 * time.Minute

// operator has the failures of a dead-letter queue open, and never clicks.
type operator struct {
	*actingOn
	name        string
	orders, dlq string // its queues
	page        *newcomer

	sent    int
	waiting int    // in the queue
	newest  string // the cause of the latest failures, while they are in the queue
}

// TestOperatorsDay follows a dead-letter queue behind the default exchange, on a node with RabbitMQ's default
// statistics interval. It mostly waits for those statistics, so both operators take each step together. Its name
// lacks the prefix TestNode, with which cmd/check would repeat that wait on a second version.
func TestOperatorsDay(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	operators := []*operator{
		{name: "URL QUEUE", page: &newcomer{t: t, ctx: browsertest.Start(t)}},
		{name: "--amqp --queue", page: &newcomer{t: t, ctx: browsertest.Start(t)}},
	}
	lazy := rabbittest.NewLazy(rabbittest.Options{Config: rabbittest.DefaultStatistics})
	t.Cleanup(lazy.Stop)
	node := lazy.Node(t)

	for i, o := range operators {
		o.actingOn = startActing(t, node)
		o.orders = fmt.Sprint("orders", i)
		o.dlq = o.orders + ".dlq"
		o.queue(o.dlq, nil)
		o.queue(o.orders, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": o.dlq})
	}
	defer operators[0].openPage(operators[0].url, operators[0].dlq)()
	defer operators[1].openPage("--amqp", operators[1].url, "--queue", operators[1].dlq)()

	step := func(name string, do func(*operator)) {
		for _, o := range operators {
			do(o)
		}
		awaitAgreement(t, name, operators)
	}
	stepAndFailures := func(name string, do func(*operator)) {
		step(name, do)
		step("new failures", func(o *operator) { o.reject("after " + name) })
	}

	const (
		expiring = 3
		lifetime = 20 * time.Second
	)
	expiredAt := time.Now().Add(lifetime)
	for _, o := range operators {
		o.put("", o.dlq, 1000, 1000+expiring, failedWith("too late"), func(m *amqp.Publishing) {
			m.Expiration = fmt.Sprint(lifetime.Milliseconds())
		})
		o.reject("no stock")
	}
	// A slow machine may show these only after their time.
	eventually.True(t, stepTimeout, "the failures arrive", func() bool {
		shown := func(o *operator) bool { return o.shows(o.waiting + expiring) }
		return (shown(operators[0]) && shown(operators[1])) || time.Now().After(expiredAt)
	})
	t.Logf("the first failures: %s", (lifetime - time.Until(expiredAt)).Round(100*time.Millisecond))

	stepAndFailures("the expiry", func(*operator) { time.Sleep(time.Until(expiredAt)) })
	stepAndFailures("the redrive", (*operator).redrive)
	stepAndFailures("the purge", (*operator).purge)

	noError(t, node.Terminate())
	noError(t, node.Restart())
	stepAndFailures("the restart", (*operator).reconnect)
}

// awaitAgreement logs how long each page has taken.
func awaitAgreement(t *testing.T, step string, operators []*operator) {
	t.Helper()
	began := time.Now()
	agreed := map[*operator]bool{}
	defer func() {
		for _, o := range operators {
			if !agreed[o] {
				t.Logf("%s: want %d failures and %q, got:\n%s", o.name, o.waiting, o.newest, o.text("body"))
			}
		}
	}()

	eventually.True(t, stepTimeout, "the pages agree with the queue after "+step, func() bool {
		for _, o := range operators {
			if !agreed[o] && o.shows(o.waiting) && strings.HasPrefix(o.text("#status"), "Live") {
				agreed[o] = true
				t.Logf("%s, %s: %s", step, o.name, time.Since(began).Round(100*time.Millisecond))
			}
		}
		return len(agreed) == len(operators)
	})
}

func (o *operator) openPage(args ...string) (end func()) {
	site, stop := startPicking(o.t, append(args, "--management", o.management)...)
	o.page.site = site
	o.page.open("/failures")
	return stop
}

// text returns "" while the page reloads.
func (o *operator) text(selector string) string {
	text, _ := chromedp.Run(o.page.ctx, chromedp.Evaluate[string](fmt.Sprintf(`document.querySelector(%q)?.innerText ?? ""`, selector)))
	return text
}

func (o *operator) shows(failures int) bool {
	if failures == 0 {
		return strings.HasPrefix(o.text("#summary"), "0 of 0 messages")
	}
	return strings.HasPrefix(o.text("#summary"), fmt.Sprint(failures, " failed messages")) && strings.Contains(o.text("#cause-list"), o.newest)
}

func failedWith(cause string) func(*amqp.Publishing) {
	return func(m *amqp.Publishing) { m.Headers["x-exception-message"] = cause }
}

// reject has the broker dead-letter five more orders.
func (o *operator) reject(cause string) {
	const n = 5
	o.put("", o.orders, o.sent, o.sent+n, failedWith(cause))
	o.take(o.orders, n, true)
	o.sent += n
	o.waiting += n
	o.newest = cause
}

// redrive repeats the command if it has met a pass, which holds the messages for a moment.
func (o *operator) redrive() {
	const n = 4
	args := o.args("redrive", "--queue", o.dlq, "--q", fmt.Sprint("i < ", n), "--yes")
	eventually.Equal(o.t, stepTimeout, "the redriven messages", func() int {
		if code, out, errs := runCLI(o.t, "", args...); code != exitOK {
			o.t.Logf("redrive: exit code %d: %s%s", code, out, errs)
		}
		return o.waitingIn(o.t, o.orders)
	}, n)

	o.take(o.orders, n, false)
	o.waiting -= n
}

// purge is repeated for the same reason.
func (o *operator) purge() {
	eventually.Equal(o.t, stepTimeout, "the messages that are left", func() int {
		purged, err := o.ch.QueuePurge(o.dlq, false)
		noError(o.t, err)
		o.waiting -= purged
		return o.waiting
	}, 0)
	o.newest = ""
}

func (o *operator) reconnect() {
	conn, err := amqp.Dial(o.url)
	noError(o.t, err)
	o.t.Cleanup(func() { _ = conn.Close() })
	o.ch, err = conn.Channel()
	noError(o.t, err)
}
