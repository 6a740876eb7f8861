package broker

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/history"
)

func (r *running) leftBodies() (bodies []string) {
	for m := range r.archive.Snapshot().Forward(0) {
		if m.Left() {
			bodies = append(bodies, string(m.Body()))
		}
	}
	return bodies
}

func (c *client) take(t *testing.T, queue string, n int) {
	t.Helper()
	for range n {
		if _, ok, err := c.Get(queue, true); !ok || err != nil {
			t.Fatalf("nothing to take: %v", err)
		}
	}
}

func TestNodeRescanMarksWhatHasLeft(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, 2)
	c.publish(t, "", "q", 1, 3) // 2 is there twice
	r := run(t, Config{URL: c.url(), Queue: "q", Scan: ScanWhole, Snapshot: true})
	rescan := func(ready int, change func(), left ...string) {
		t.Helper()
		until(t, "the queue is released", func() bool { return r.Status().Released })
		c.ready(t, "q", ready)
		change()
		must(t, r.LookOn())
		until(t, "the queue is released again", func() bool { return r.Status().Released })
		if got := r.leftBodies(); !slices.Equal(got, left) || r.Status().Left != uint64(len(left)) {
			t.Errorf("%q are marked and %d counted, want %q", got, r.Status().Left, left)
		}
	}
	rescan(5, func() { c.take(t, "q", 2); c.publish(t, "", "q", 8, 1) }, "1", "2")
	rescan(4, func() { c.publish(t, "", "q", 0, 1) }, "2")
	rescan(5, func() { c.take(t, "q", 5) }, "1", "2", "2", "3", "4", "9")
}

func TestNodeRestartMarksWhatHasLeft(t *testing.T) {
	t.Parallel()
	c, dir := newClient(t), filepath.Join(t.TempDir(), "history")
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, 4)
	for _, left := range [][]string{nil, {"1"}, {"1", "2"}} {
		h, err := history.Open(dir, history.Config{})
		must(t, err)
		r := run(t, Config{URL: c.url(), Queue: "q", Scan: ScanWhole, Snapshot: true, History: h})
		until(t, "the queue is released", func() bool { return r.Status().Released })
		if got := r.leftBodies(); !slices.Equal(got, left) {
			t.Errorf("%q are marked, want %q", got, left)
		}
		must(t, r.stop(t))
		must(t, h.Close())
		c.ready(t, "q", 4-len(left))
		c.take(t, "q", 1)
	}
}

func TestNodeSecondExplorerSaysWhoHoldsTheMessages(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, 40)
	run(t, Config{URL: c.url(), Queue: "q"}).untilRead(t, 40)
	run(t, Config{URL: c.url(), Queue: "q"}).untilNote(t, "another headerglass holds unacked cannot be seen")
	run(t, Config{URL: c.url(), Queue: "q", ManagementURL: c.node.ManagementURL()}).
		untilNote(t, "Another headerglass holds 40 messages")
}

func TestNodeStreamIsBehindUntilItsEnd(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "s", amqp.Table{"x-queue-type": "stream"})
	c.publish(t, "", "s", 0, 20_000)
	r := run(t, Config{URL: c.url(), Queue: "s", Mode: source.Stream, Offset: "first"})
	until(t, "it has caught up", func() bool { return !r.Status().Behind })
	if stored := r.Status().Stored; stored != 20_000 {
		t.Errorf("it caught up after %d messages", stored)
	}
}

func TestNodeFindManagement(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	if found, err := FindManagement(t.Context(), Config{URL: c.url()}); err != nil || found != c.node.ManagementURL() {
		t.Errorf("found %q, %v", found, err)
	}
	d, err := newDialer(Config{URL: c.url()})
	must(t, err)
	m, err := management.New(c.node.ManagementURL(), d, http.DefaultClient)
	must(t, err)
	if err := management.SameCluster(t.Context(), m, "another"); err == nil {
		t.Error("the API of another cluster is accepted")
	}
}

func TestManagementProbeSendsNoLogin(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" {
			t.Error("the probe has a login")
		}
		w.Header().Set("WWW-Authenticate", `Basic realm="printer"`)
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer other.Close()
	if management.AsksForManagementLogin(t.Context(), other.Client(), other.URL) {
		t.Error("any login prompt is taken for the management API")
	}
}

func TestNodeCompatListMarksDeadLetterQueues(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	must(t, c.ExchangeDeclare("graves", "fanout", false, false, false, false, nil))
	c.declare(t, "work", amqp.Table{"x-dead-letter-exchange": "graves"})
	c.declare(t, "wait", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "work"})
	for _, name := range []string{"rest", "billing_error", "terror", "deadline"} {
		c.declare(t, name, nil)
	}
	must(t, c.QueueBind("rest", "", "graves", false, nil))
	l, err := NewLister(Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	must(t, err)
	list, err := l.List(t.Context(), "")
	must(t, err)
	var dead []string
	for _, q := range list.List {
		if q.HoldsDeadLetters {
			dead = append(dead, q.Name)
		}
	}
	if got := strings.Join(dead, " "); got != "billing_error rest" {
		t.Errorf("dead-letter queues: %s", got)
	}
}
