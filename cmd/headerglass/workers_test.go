//go:build workers

package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// topology is a way to dead-letter. The worker declares the topic exchange NAME and the queue NAME.work, and publishes
// with orderKey. Failures go through the exchange NAME.dlx.
type topology struct {
	name string
	kind string // of the dead-letter exchange; "" for the default exchange
	key  string // the dead-letter routing key, if there is one
}

const orderKey = "order.created"

func everyTopology() (all []topology) {
	for _, kind := range []string{"direct", "topic", "fanout"} {
		all = append(all, topology{kind, kind, ""}, topology{kind + "-keyed", kind, "dead"})
	}
	return all
}

// task is a handler with its retry policy.
type task struct {
	name               string
	runs, runsRedriven int // until the message is dead, the first time and after a redrive
}

// shownFailure is what the explorer says of a dead letter.
type shownFailure struct {
	Convention, Reason, Queue, Type, Message string
	Attempts                                 int
}

// framework is a row of TestWorkers. In its strings, NAME stands for the name of the topology.
type framework struct {
	command    []string
	topologies []topology
	tasks      []task
	failures   int    // how often a message fails before its handler is fixed
	dlq        string // NAME.dlq by default
	deadKey    string // the key of a dead letter where the topology sets none
	subscribed string // the binding key of the second subscriber, # by default
	flags      string // of redrive
	shown      shownFailure
	publisher  string // a part of the publisher that the explorer names
}

func frameworks() map[string]framework {
	unkeyed := slices.DeleteFunc(everyTopology(), func(top topology) bool { return top.key != "" })
	return map[string]framework{
		"Celery": {
			command: pythonWorker("celery_worker.py"), topologies: everyTopology(), failures: 3, deadKey: orderKey,
			tasks: []task{{"retry", 3, 3}, {"reject", 1, 1}},
			shown: shownFailure{"celery", "rejected", "NAME.work", "", "", 3}, publisher: "@",
		},
		// Rascal republishes through the default exchange before it rejects, and then forgets its count.
		"Rascal": {
			command: []string{"node", "testdata/workers/rascal.js"}, topologies: everyTopology(), failures: 2, deadKey: "NAME.work",
			tasks: []task{{"republish", 3, 3}},
			shown: shownFailure{"rascal", "rejected", "NAME.work", "", "order # not found", 0},
		},
		// Dramatiq offers no choice of topology, and counts its retries in the body, where they are not reset.
		"Dramatiq": {
			command: pythonWorker("dramatiq_worker.py"), topologies: []topology{{name: "billing"}}, failures: 2, dlq: "NAME.work.XQ",
			tasks: []task{{"retry", 2, 1}},
			shown: shownFailure{"dramatiq", "rejected", "NAME.work", "LookupError", "order # not found", 2},
		},
		// Spring records no queue, so the origin is known only if no other queue is bound by the message's key.
		"Spring AMQP": {
			command: javaWorker("SpringAmqp.java"), topologies: everyTopology(), failures: 2, deadKey: "error." + orderKey,
			tasks: []task{{"retry", 2, 2}}, subscribed: "*.work",
			shown: shownFailure{"spring", "exception", "", "java.lang.IllegalStateException", "order # not found", 0},
		},
		"Spring Cloud Stream": {
			command: javaWorker("SpringCloudStream.java"), topologies: everyTopology(), failures: 2, deadKey: "NAME.work",
			tasks: []task{{"retry", 2, 2}},
			shown: shownFailure{"spring", "exception", "", "java.lang.IllegalStateException", "order # not found", 0},
		},
		// Symfony records the name of a transport, not of a queue. It always gives a failure the queue's name as key.
		"Symfony": {
			command: []string{"php", "testdata/workers/symfony.php"}, topologies: unkeyed, failures: 2, deadKey: "NAME.work",
			tasks: []task{{"retry", 3, 3}}, flags: "|--to|NAME.work",
			shown: shownFailure{"symfony", "exception", "NAME", "RuntimeException", "order # not found", 3},
		},
	}
}

// TestWorkers checks with real workers that a redriven message behaves as it did the first time.
func TestWorkers(t *testing.T) {
	for name, f := range frameworks() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			w := startWorker(t, f.command, a.url, f.topologies)
			for i, top := range f.topologies {
				s := workerScenario{a, w, f, top}
				s.declare()
				if i == 0 {
					s.run(f.tasks[0], 1)
				}
				for _, task := range f.tasks {
					s.run(task, f.failures)
				}
			}
			w.stop(t)
			a.expectOnly(nil) // an unacknowledged message would be back now
		})
	}
}

// workerScenario is one topology of a framework. All of them share a virtual host, which each leaves empty.
type workerScenario struct {
	*actingOn
	worker    *worker
	framework framework
	topology  topology
}

func (s workerScenario) named(text string) string {
	return strings.ReplaceAll(text, "NAME", s.topology.name)
}

func (s workerScenario) dlq() string { return s.named(cmp.Or(s.framework.dlq, "NAME.dlq")) }

// declare adds the dead-letter queue, and two queues that a redriven message must not reach: a second subscriber, and
// a dead-letter queue for the keys that the message did not have at its first failure.
func (s workerScenario) declare() {
	if s.topology.kind == "" {
		return
	}
	subscriber := s.named("NAME.subscriber")
	other := s.named("NAME.other-dlq")
	dlx := s.named("NAME.dlx")
	for _, queue := range []string{s.dlq(), subscriber, other} {
		s.queue(queue, nil)
	}
	s.exchange(s.topology.name, "topic", subscriber, cmp.Or(s.framework.subscribed, "#"))
	deadKey := s.named(cmp.Or(s.topology.key, s.framework.deadKey))
	s.exchange(dlx, s.topology.kind, s.dlq(), deadKey)
	for _, key := range []string{orderKey, s.named("NAME.work")} {
		if key != deadKey && s.topology.kind != "fanout" {
			s.exchange(dlx, s.topology.kind, other, key)
		}
	}
}

// run lets a message fail this often, with a redrive after each failure. After the last redrive it succeeds.
func (s workerScenario) run(task task, failures int) {
	passed := s.t.Run(fmt.Sprintf("%s %s fails %d times", s.topology.name, task.name, failures), func(t *testing.T) {
		s, acting := s, *s.actingOn
		acting.t, s.actingOn = t, &acting
		s.worker.sendFailing(t, s.topology.name, task.name)
		s.worker.expect(t, s.named("NAME failed"), task.runs)
		s.untilWaiting(t, s.dlq(), 1)
		if s.topology.kind != "" { // the subscriber is entitled to what the application has published
			_, err := s.ch.QueuePurge(s.named("NAME.subscriber"), false)
			noError(t, err)
		}
		s.expectOnly(map[string]int{s.dlq(): 1})
		if failures == 1 {
			s.expectShownFailure()
		}
		for range failures - 1 {
			s.redrive()
			s.worker.expect(t, s.named("NAME failed"), task.runsRedriven)
			s.expectOnly(map[string]int{s.dlq(): 1})
		}
		s.worker.fix(t)
		s.redrive()
		s.worker.expect(t, s.named("NAME succeeded"), 1)
		if got := s.depths(); len(got) > 0 {
			t.Fatalf("the queues have %v, want nothing", got)
		}
	})
	if !passed {
		s.t.FailNow() // what it has left in the queues would fail the others
	}
}

func (s workerScenario) redrive() {
	s.t.Helper()
	s.t.Log(s.act(exitOK, "redrive", "--all|--queue|"+s.dlq()+s.named(s.framework.flags), "1 message redriven."))
}

func (s workerScenario) expectShownFailure() {
	site, end := startPicking(s.t, s.url, s.dlq())
	awaitRead(s.t, site, 1)
	type group struct {
		shownFailure
		Publishers []string
	}
	groups := getJSON[struct{ Groups []group }](s.t, site+"/api/failures").Groups
	if len(groups) != 1 {
		s.t.Fatalf("the groups of failures are %+v, want one", groups)
	}
	got, want := groups[0], s.framework.shown
	detail := getJSON[struct{ Failure shownFailure }](s.t, site+"/api/messages/1").Failure
	got.Convention = detail.Convention
	got.Attempts = detail.Attempts
	want.Queue = s.named(want.Queue)
	if got.shownFailure != want || !strings.Contains(strings.Join(got.Publishers, " "), s.framework.publisher) {
		s.t.Errorf("the failure is %+v, want %+v by %q", got, want, s.framework.publisher)
	}
	end()
	s.untilWaiting(s.t, s.dlq(), 1)
}
