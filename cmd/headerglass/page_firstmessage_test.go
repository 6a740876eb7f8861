package main

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/programs"
)

// The labels of the steps that lead to a first message.
const (
	stepShow     = "Show messages"
	stepCopyAll  = "Copy everything"
	stepCopyKeys = "Copy these keys"
	stepTrace    = "Switch tracing on"
	stepCommand  = "Copy the command"
)

// tutorial is an application in testdata/tutorials.
type tutorial struct {
	name, script string // the name is that of its queue or exchange
	copyStep     string // empty for a queue
	quorum       bool
	// workerDeclares is set if the publisher needs a worker to have run before.
	workerDeclares bool
	// acknowledges is set if the worker's acks stay in the statistics when it has left.
	acknowledges bool
	inGate       bool
}

func tutorials() []tutorial {
	const pika = "pika_programs.py"
	return []tutorial{
		{name: "hello", script: pika, quorum: true, inGate: true},
		{name: "task_queue", script: pika, quorum: true, acknowledges: true},
		{name: "logs", script: pika, copyStep: stepCopyAll, inGate: true},
		{name: "direct_logs", script: pika, copyStep: stepCopyKeys},
		{name: "topic_logs", script: pika, copyStep: stepCopyAll},
		{name: "rpc_queue", script: pika, quorum: true, workerDeclares: true},
		{name: "celery", script: "celery_app.py", acknowledges: true},
	}
}

// workerState says what the application's worker or subscriber does.
type workerState string

const (
	workerRuns    workerState = "running"
	workerStopped workerState = "stopped" // it has handled no message
	workerLeaves  workerState = "leaving" // it handles one, and stops
)

// firstMessageCase is a way in which a new user meets an application.
type firstMessageCase struct {
	tutorial
	node                 *rabbittest.Node
	state                workerState
	hasPlugin, pageFirst bool
}

func (c *firstMessageCase) String() string {
	first := map[bool]string{true: "page", false: "publish"}[c.pageFirst]
	return fmt.Sprintf("%s-worker-%s-%s-first", c.name, c.state, first)
}

// step returns the label of the one button that the user must click, or "" if the messages appear without one.
func (c *firstMessageCase) step() string {
	switch {
	case c.copyStep != "":
		return c.copyStep
	case c.state == workerRuns && c.hasPlugin:
		return stepTrace
	case c.state == workerRuns:
		return stepCommand
	case c.state == workerLeaves && (c.pageFirst || c.hasPlugin): // the queue is known to be in use
		return stepShow
	case c.quorum && !c.node.AtLeast(4, 3): // each read counts as a delivery
		return stepShow
	}
	return ""
}

// TestNodeFirstMessage runs the README's command beside programs in the shape of RabbitMQ's tutorials, and beside Celery.
// After at most one click the next message has its row, a filter finds it, and headers.bin has its bytes. The worker gets
// every message once.
//
// Each case reports the median time from a later publish to its row. -pictures keeps a screenshot of each situation.
func TestNodeFirstMessage(t *testing.T) {
	testtier.Needs(t, "browser")
	rabbittest.Require(t, rabbittest.Version42)
	python := programs.Need(t, programs.TutorialPython)

	// The cases mostly wait, so more of them run at once than there are cores. Each needs a browser to itself.
	const atOnce = 3
	browsers := make(chan *browsertest.Lazy, atOnce)
	for range atOnce {
		browser := new(browsertest.Lazy)
		t.Cleanup(browser.Stop)
		browsers <- browser
	}

	for _, version := range []rabbittest.Version{rabbittest.Version42, rabbittest.VersionNewest} {
		for _, hasPlugin := range []bool{true, false} {
			plugin := map[bool]string{true: "with-plugin", false: "without-plugin"}[hasPlugin]
			t.Run(fmt.Sprint(version, "-", plugin), func(t *testing.T) {
				lazy := rabbittest.NewLazy(rabbittest.Options{Version: version, Config: rabbittest.DefaultStatistics, NoPlugins: !hasPlugin})
				t.Cleanup(lazy.Stop)
				node := lazy.Node(t)

				var running sync.WaitGroup
				for _, c := range firstMessageCases(node, hasPlugin) {
					browser := <-browsers
					running.Go(func() {
						defer func() { browsers <- browser }()
						t.Run(c.String(), func(t *testing.T) { c.run(t, python, browser) })
					})
				}
				running.Wait()

				expectOnlyTutorialQueues(t, node)
			})
		}
	}
}

func firstMessageCases(node *rabbittest.Node, hasPlugin bool) (cases []*firstMessageCase) {
	for _, application := range tutorials() {
		states := []workerState{workerRuns, workerStopped}
		if application.acknowledges {
			states = append(states, workerLeaves)
		}

		for _, state := range states {
			for _, pageFirst := range []bool{true, false} {
				cases = append(cases, &firstMessageCase{application, node, state, hasPlugin, pageFirst})
			}
		}
	}
	return cases
}

func (c *firstMessageCase) run(t *testing.T, python string, browser *browsertest.Lazy) {
	if !c.inGate {
		testtier.Exhaustive(t)
	}
	r := startFirstMessageRun(t, c, python)
	if !c.pageFirst {
		r.publishFirst()
	}

	site, end := startPicking(t, r.url, c.name)
	r.user = visitIn(t, browser, site)
	defer r.describeFailure()

	switch {
	case !c.pageFirst:
	case c.state == workerLeaves:
		r.awaitSituation("worker")
		r.publishFirst()
	case c.state == workerStopped && !c.workerDeclares:
		r.awaitSituation("missing")
		r.publishFirst()
	}
	if c.step() != "" {
		r.takeStep()
	}

	wanted := r.publish("wanted")
	r.user.awaitTrue("messages appear, or wait", `!!document.querySelector("#rows tr[data-seq], #situation[data-kind=wait]")`)
	r.pictures()
	r.awaitRow(wanted.name)
	r.pictures()
	r.timeLaterMessages()
	r.findAndDownload("wanted", wanted)

	queues := string(get(t, site+"/queues", http.StatusOK))
	if advises := strings.Contains(queues, "rabbitmq-plugins enable rabbitmq_management"); advises == c.hasPlugin {
		t.Errorf("Queues advises to enable the plugin: %t, want %t", advises, !c.hasPlugin)
	}

	r.expectWorkerGetsAll()
	r.user.leave()
	c.node.SwitchTracing(end)
	r.expectNothingLeft()
}

// expectOnlyTutorialQueues finds a temporary queue that has outlived its explorer, in any virtual host.
func expectOnlyTutorialQueues(t *testing.T, node *rabbittest.Node) {
	t.Helper()
	listed := node.Eval(t, `[amqqueue:get_name(Q) || Q <- rabbit_amqqueue:list()].`)

	for _, queue := range regexp.MustCompile(`queue,\s*<<"(.*?)">>`).FindAllStringSubmatch(listed, -1) {
		if !slices.ContainsFunc(tutorials(), func(one tutorial) bool { return one.name == queue[1] }) {
			t.Errorf("the queue %s is left, among %s", queue[1], listed)
		}
	}
}
