package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

var worldSeed = flag.Uint64("world-seed", 1, "seed of the steps that change a broker under an open page")

const boundedLength = 20

// changingWorld is a broker whose dead-letter queues change under a running explorer.
type changingWorld struct {
	*actingOn
	random *rand.Rand
	site   string
	holds  map[string][]int // the ids in each dead-letter queue
	lastID int
}

func TestNodeCompatThePageStaysTrue(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	node := rabbittest.NewLazy(rabbittest.Options{})
	t.Cleanup(node.Stop)
	w := &changingWorld{
		actingOn: startActing(t, node.Node(t)),
		random:   rand.New(rand.NewPCG(*worldSeed, 0)), // #nosec G404 -- a seeded test
		holds:    map[string][]int{},
	}
	w.add("classic.dlq", nil)
	w.add("doomed.dlq", nil)
	w.add("quorum.dlq", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(100)})

	site, end := startPicking(t, "--amqp", w.url, "--management", w.management, "--dead-letters",
		"--accept", "redelivery-count", "--allow-actions", "--journal", w.journal)
	defer end()
	w.site = site
	w.awaitEqual("the start")

	steps := []struct {
		name string
		take func()
	}{
		{"publish", func() { w.fail(w.either(), 1+w.random.IntN(30)) }},
		{"purge", func() { w.purge(w.either()) }},
		{"consume", func() { w.consume(w.either()) }},
		{"add a queue, and overflow it", w.overflow},
		{"delete a queue", func() { w.remove("doomed.dlq") }},
		{"restart", w.restart},
		{"plan and cancel", w.planAndCancel},
		{"a second user", w.deleteFromATerminal},
	}
	for _, i := range w.random.Perm(len(steps)) {
		steps[i].take()
		w.awaitEqual(steps[i].name)
	}
}

func (w *changingWorld) either() string {
	return []string{"classic.dlq", "quorum.dlq"}[w.random.IntN(2)]
}

func (w *changingWorld) add(queue string, args amqp.Table) {
	w.queue(queue, args)
	w.fail(queue, boundedLength)
}

func (w *changingWorld) fail(queue string, n int) {
	w.put("", queue, w.lastID, w.lastID+n, func(m *amqp.Publishing) { m.Headers["x-exception-message"] = "no stock" })
	for range n {
		w.holds[queue] = append(w.holds[queue], w.lastID)
		w.lastID++
	}
	if queue == "bounded.dlq" {
		w.holds[queue] = w.holds[queue][len(w.holds[queue])-boundedLength:]
	}
	w.untilWaiting(w.t, queue, len(w.holds[queue]))
}

func (w *changingWorld) purge(queue string) {
	_, err := w.ch.QueuePurge(queue, false)
	noError(w.t, err)
	w.holds[queue] = nil
}

func (w *changingWorld) consume(queue string) {
	for range len(w.holds[queue]) / 2 {
		d, _, err := w.ch.Get(queue, true)
		noError(w.t, err)
		w.holds[queue] = slices.DeleteFunc(w.holds[queue], func(id int) bool { return fmt.Sprint(id) == d.MessageId })
	}
}

func (w *changingWorld) remove(queue string) {
	_, err := w.ch.QueueDelete(queue, false, false, false)
	noError(w.t, err)
	delete(w.holds, queue)
}

// overflow ends by deleting its queue, which would excuse every later count.
func (w *changingWorld) overflow() {
	w.add("bounded.dlq", amqp.Table{"x-max-length": int32(boundedLength)})
	w.refresh()
	w.awaitEqual("a new queue")

	w.fail("bounded.dlq", 1+w.random.IntN(10))
	w.awaitEqual("an overflow")
	w.remove("bounded.dlq")
}

func (w *changingWorld) restart() {
	noError(w.t, w.node.Terminate())
	status := func() string { return statusOnPage(w.t, w.site+"/failures") }
	eventually.Value(w.t, hangTimeout, "the page says that it cannot tell", status, func(says string) bool {
		// The search for queues runs every minute. If it fails first, queues may be missing, and the word is Partial.
		if w.searchHasFailed() {
			return says == "Partial · may have changed" && !w.coverage().Complete
		}
		return w.saysOld()
	})
	noError(w.t, w.node.Restart())

	conn, err := amqp.Dial(w.url)
	noError(w.t, err)
	w.t.Cleanup(func() { _ = conn.Close() })
	w.ch, err = conn.Channel()
	noError(w.t, err)
	w.awaitBroker()
}

// planAndCancel replaces each plan at once, which interrupts the read that follows it.
func (w *changingWorld) planAndCancel() {
	w.fail("classic.dlq", 600)
	w.awaitEqual("a backlog")
	stored := func() int { return getJSON[struct{ Stored int }](w.t, w.site+"/api/status").Stored }
	before := stored()

	type jobs struct{ Actions []struct{ ID, Stage string } }
	var job jobs
	for range 4 {
		w.post("/s/classic.dlq/api/actions", url.Values{"do": {"delete"}}, &job)
		eventual(w.t, "the plan waits", func() bool {
			return getJSON[jobs](w.t, w.site+"/api/actions?id="+job.Actions[0].ID).Actions[0].Stage == "planned"
		})
	}
	w.post("/api/actions?id="+job.Actions[0].ID, url.Values{"do": {"stop"}}, &job)

	w.awaitEqual("plans")
	if after := stored(); after != before {
		w.t.Errorf("%d messages are stored after plans that were cancelled, want %d", after, before)
	}
}

func (w *changingWorld) deleteFromATerminal() {
	queue := w.either()
	w.fail(queue, 3)
	w.act(exitOK, "delete", fmt.Sprintf("--queue|%s|--q|i = %d", queue, w.holds[queue][0]))
	w.holds[queue] = w.holds[queue][1:]
}

// refresh presses the button that the page offers.
func (w *changingWorld) refresh() {
	button := regexp.MustCompile(`name="do" value="(more|refresh)"`).FindSubmatch(get(w.t, w.site+"/failures", http.StatusOK))
	if button == nil {
		w.t.Fatal("the page offers no Refresh")
	}
	w.post("/queues", url.Values{"do": {string(button[1])}}, nil)
}

// awaitEqual presses Refresh only while the page says that it is old. A page that is wrong and silent never passes.
func (w *changingWorld) awaitEqual(step string) {
	_, atLimit := w.holds["bounded.dlq"]
	eventual(w.t, "the page equals the broker after "+step, func() bool {
		rests := w.rests()
		if rests && w.equal() && (atLimit || w.coverage().Complete) {
			return true
		}
		if rests && w.saysOld() {
			w.refresh()
		}
		return false
	})
	w.awaitBroker()
}

// rests reports whether every queue has been read and released. The status alone does not say so: it is "Read" already
// while the reader of an empty queue is still subscribed, and that reader would lose its connection in a restart.
func (w *changingWorld) rests() bool {
	for _, s := range getJSON[struct{ Sources []checkedSource }](w.t, w.site+"/api/sources").Sources {
		if s.Held > 0 || (s.State != "paused" && s.State != "ended") {
			return false
		}
	}
	return strings.HasPrefix(statusOnPage(w.t, w.site+"/failures"), "Read ")
}

func (w *changingWorld) searchHasFailed() bool {
	notes := getJSON[struct{ Notes []string }](w.t, w.site+"/api/status").Notes
	return strings.Contains(fmt.Sprint(notes), "Could not list the queues")
}

func (w *changingWorld) awaitBroker() {
	for queue, ids := range w.holds {
		w.untilWaiting(w.t, queue, len(ids))
	}
}

func (w *changingWorld) coverage() coverageAnswer {
	return getJSON[struct{ Coverage coverageAnswer }](w.t, w.site+"/api/status").Coverage
}

func (w *changingWorld) saysOld() bool {
	says := regexp.MustCompile(`^Read .*\d\d:\d\d · .*(new|gone|changed)`).MatchString(statusOnPage(w.t, w.site+"/failures"))
	return says && !w.coverage().Complete
}

// equal compares the messages too, since an overflow leaves their number as it was.
func (w *changingWorld) equal() bool {
	var want []int
	for _, ids := range w.holds {
		want = append(want, ids...)
	}
	slices.Sort(want)

	_, got := numbered(`"text":"(\d+)"`, string(get(w.t, w.site+"/api/values?of=$message_id&limit=1000&q=NOT+$left", http.StatusOK)))
	page := string(get(w.t, w.site+"/failures", http.StatusOK))
	return slices.Equal(got, want) && strings.Contains(page, fmt.Sprintf(">%d failed messages", len(want)))
}
