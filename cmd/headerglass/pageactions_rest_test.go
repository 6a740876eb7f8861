package main

import (
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

// A plan that has waited too long ends as a cancelled one does.
func TestNodeTheRestOfAnEndedTrialCanBePlanned(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(9, nil)
	handled := a.consumeOrders(func(string) bool { return false })
	w, end := a.follow(a.url, "dlq", "--management", a.management)
	defer end()
	awaitRead(t, w.site, 9)

	job := w.step("/api/actions", "do=redrive&trial=5&trial_wait=1s")
	w.step("/api/actions?id="+job.ID, "do=confirm")

	user := visit(t, w.site)
	defer user.leave()
	user.open("/actions?id=" + job.ID)
	user.reads("#confirm-by", "This waits until")
	user.picture("trial-deadline")
	w.post("/api/actions?id="+job.ID, url.Values{"do": {"stop"}}, nil)
	eventual(t, "the job has ended", func() bool {
		return getJSON[struct{ Actions []pageJob }](t, w.site+"/api/actions?id="+job.ID).Actions[0].Stage == "ended"
	})

	user.hit("Send the other 4")
	user.reads("#sent", "of 9 sent")
	user.picture("trial-ended")
	user.hit("Plan a redrive of the other 4 messages")
	user.hit("Redrive 4 messages")
	user.hasSent("4")
	eventually.Equal(t, hangTimeout, "all are handled", handled.Load, 9)
	a.expectOnly(map[string]int{})
}

func TestNodeCompatTheStatusCountsTheDeliveriesOfPlans(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(2, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 20})
	w, end := a.follow(a.url, "dlq", "--management", a.management, "--accept", "redelivery-count")
	defer end()
	awaitRead(t, w.site, 2)

	for range 3 {
		w.step("/api/actions?id="+w.step("/api/actions", "do=delete").ID, "do=stop")
	}
	if !a.node.AtLeast(4, 3) {
		a.awaitText(w.site+"/", "delivery 4 of 20")
	} else if page := pageText(t, w.site+"/"); strings.Contains(page, "delivery 4 of") {
		t.Errorf("a requeue is no delivery on this broker, but the page counts it: %s", page)
	}
}
