package main

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/eventually"
)

const rowKeys = `[...document.querySelectorAll("#rows [data-seq]")].map((row) => row.dataset.seq).join()`

// takenQueue is the queue dlq of startFailedOrders, from which another client takes messages.
type takenQueue struct {
	*actingOn
	waiting int
}

// takeSome acknowledges the chosen messages and requeues the others. It returns once the explorer has read the queue again.
func (q *takenQueue) takeSome(t *testing.T, site string, chosen func(position int) bool) (taken int) {
	t.Helper()
	q.untilWaiting(t, "dlq", q.waiting)
	tags := make([]uint64, q.waiting)
	for i := range tags {
		eventual(t, "a message is free", func() bool { // the explorer may be reading
			d, ok, err := q.ch.Get("dlq", false)
			noError(t, err)
			tags[i] = d.DeliveryTag
			return ok
		})
	}

	for i, tag := range tags {
		if chosen(i) {
			noError(t, q.ch.Ack(tag, false))
			taken++
		}
	}
	noError(t, q.ch.Nack(0, true, true))
	q.waiting -= taken

	q.readAsUnused(t, site)
	return taken
}

// readAsUnused has another user say that no application uses the queue, and ask for a read. The explorer would take our
// gets for a worker's as soon as the statistics report them, and read again only after half a minute.
func (q *takenQueue) readAsUnused(t *testing.T, site string) {
	t.Helper()
	token := regexp.MustCompile(`name="token" value="([^"]+)"`).FindSubmatch(get(t, site+"/?view=list", http.StatusOK))[1]
	ask := func(action source.PeekAction) {
		postForm(t, site+"/queues", url.Values{"token": {string(token)}, "do": {string(action)}})
	}

	ask(source.MarkUnused)
	eventually.Equal(t, hangTimeout, "the messages in the queue", func() int {
		ask(source.ReadBacklog)
		return getJSON[struct{ Count int }](t, site+"/api/count?q=%24left%3Dfalse").Count
	}, q.waiting)
}

func TestNodeRowsThatHaveLeftStayAndAreCounted(t *testing.T) {
	a, args := startFailedOrders(t)
	site, end := startPicking(t, append(args, "--accept", "shared-queue")...)
	t.Cleanup(end)
	awaitRead(t, site, failedOrders)
	queue := &takenQueue{actingOn: a, waiting: failedOrders}

	user := visit(t, site)
	user.open("/?q=" + url.QueryEscape("i < 20"))
	user.awaitRows(20)
	user.runScript("window.isFirstPage = true")
	before := eval[string](t, user.ctx, rowKeys)

	const total = `document.querySelector("#total").textContent.replace(/\s+/g, " ").trim()`
	const marked = `[...document.querySelectorAll("#rows tr.left:has([data-left-mark])")].map((row) => row.dataset.seq).join()`

	queue.takeSome(t, site, func(position int) bool { return position < 8 && position%2 == 0 })
	user.awaitTrue("the total counts them apart", total+` === "16 of 360 messages 4 rows here have left the queue"`)
	user.awaitTrue("the rows are marked", marked+` === "7,5,3,1"`)
	user.reads("#with-left", "Include those that left")
	user.awaitTrue("exports leave them out", `document.querySelector(".files li a").href.includes("and=%24left")`)
	user.audit("rows-left")

	queue.takeSome(t, site, func(position int) bool { return position == 0 })
	user.awaitTrue("the total follows", total+` === "15 of 360 messages 5 rows here have left the queue"`)
	user.awaitTrue("no row has gone", `window.isFirstPage && `+rowKeys+` === "`+before+`"`)

	user.click("Include those that left")
	user.awaitTrue("the total includes them", total+` === "20 of 360 messages 5 rows here have left the queue"`)
	user.click("Hide those that left")
	user.awaitRows(15)
	user.awaitTrue("the total is its rows", total+` === "15 of 360 messages"`)

	// The list of a queue in use shows its traffic, which includes what has left.
	noError(t, queue.ch.Qos(1, 0, false))
	_, err := queue.ch.Consume("dlq", "worker", false, false, false, false, nil)
	noError(t, err)
	eventual(t, "the queue is in use", func() bool {
		return getJSON[struct{ Mode string }](t, site+"/api/status").Mode == "copy"
	})
	user.open("/?q=" + url.QueryEscape("i < 20"))
	user.awaitTrue("the total includes them", total+` === "20 of 360 messages 5 rows here have left the queue"`)

	noError(t, queue.ch.Cancel("worker", false))
	noError(t, queue.ch.Nack(0, true, true))
	queue.readAsUnused(t, site)
	user.awaitTrue("the total counts them apart", total+` === "15 of 360 messages 5 rows here have left the queue"`)
	user.reads("#with-left", "Include those that left")
	user.awaitTrue("exports leave them out", `document.querySelector(".files li a").href.includes("and=%24left")`)
}
