package main

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// Without statistics, the first read waits 4 s for a worker that polls. So no message is there to choose the first page.
func TestNodeDeadLettersOpenOnFailuresBeforeTheyAreRead(t *testing.T) {
	testtier.Exhaustive(t)
	node := rabbittest.NewLazy(rabbittest.Options{Config: "management_agent.disable_metrics_collector = true"})
	t.Cleanup(node.Stop)
	a := startActing(t, node.Node(t))
	a.deadLetters(40, nil)

	site, end := startPicking(t, a.url)
	defer end()
	user := visit(t, site)
	defer user.leave()

	user.click("dlq")
	user.reads(".page-head", "40 failed messages")
	user.reads("#cause-list", "Rejected in orders")
	user.within(1)
	a.untilWaiting(t, "dlq", 40)
}
