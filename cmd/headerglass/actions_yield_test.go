package main

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

const yieldedToWorker = "a consumer has subscribed"

func (w *changingWorld) job(id string) pageJob {
	return getJSON[struct{ Actions []pageJob }](w.t, w.site+"/api/actions?id="+id).Actions[0]
}

func TestNodeCompatAWaitingPlanYieldsToAWorker(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		args       amqp.Table
		restricted bool
	}{
		"classic":               {},
		"by basic.get":          {restricted: true},
		"quorum":                {args: amqp.Table{"x-queue-type": "quorum"}},
		"quorum, single active": {args: amqp.Table{"x-queue-type": "quorum", "x-single-active-consumer": true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.filled("jobs.dlq", c.args, 10)
			login := []string{"--management", a.management}
			if c.restricted {
				_, flags := a.limitedUser("^$", "^$")
				login = strings.Split(flags, "|")[1:]
			}
			w, end := a.follow(append(login, "--amqp", a.url, "--queue=jobs.dlq", "--accept=redelivery-count")...)
			defer end()
			awaitRead(t, w.site, 10)
			plan := w.step("/api/actions", "do=delete")

			var handled atomic.Int32
			a.work("jobs.dlq", 1, func(_ *amqp.Channel, d amqp.Delivery) {
				handled.Add(1)
				_ = d.Ack(false)
			})
			eventual(t, "the worker has its jobs, and the plan has ended", func() bool {
				return handled.Load() == 10 && w.job(plan.ID).Stage == "ended"
			})
			if report, _ := getWhole(w.site + "/api/actions?id=" + plan.ID); !strings.Contains(report, yieldedToWorker) {
				t.Errorf("the report does not name the consumer: %s", report)
			}
		})
	}
}

func TestNodeCompatAWaitingPlanOutlastsEarlierConsumersAndOurReads(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const longerThanAnyRule = 10 * time.Second
	a := startActing(t, sharedNode.Node(t))
	a.filled("jobs.dlq", nil, 10)
	a.work("jobs.dlq", 1, func(*amqp.Channel, amqp.Delivery) {})
	a.untilWaiting(t, "jobs.dlq", 9)

	code, said := a.afterThePlanOf("delete", "--queue|jobs.dlq|--all|--accept|shared-queue", func() {
		a.ask(exitIncomplete, "query", "--queue=jobs.dlq", "--accept=shared-queue")
		_, end := startPicking(t, "--amqp", a.url, "--management", a.management, "--queue=jobs.dlq", "--mode=peek")
		defer end()
		time.Sleep(longerThanAnyRule)
	})
	if code != exitIncomplete || !strings.Contains(said, "9 messages deleted") || strings.Contains(said, yieldedToWorker) {
		t.Errorf("exit code %d, want the 9 messages that were ready deleted: %s", code, said)
	}
}
