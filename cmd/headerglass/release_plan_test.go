package main

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// storedPlan is a journal in which a release ran storedRedrive. The queues had 7, 6 and 4 messages of [actingOn.service].
type storedPlan struct {
	*actingOn
	id      string
	actions map[string]string // ids by queue
}

const storedRedrive = "--queue|a.dlq|--queue|b.dlq|--queue|c.dlq|--q|i>0"

// openStoredPlan unpacks a journal and declares its queues, empty. An action is continued only on its own cluster,
// so the copy gets the cluster name of this run's node.
func openStoredPlan(t *testing.T, release, name string) storedPlan {
	t.Helper()
	p := storedPlan{actingOn: inReleaseVHost(t, "release-"+release+"-"+name), actions: map[string]string{}}
	p.journal = filepath.Join(storedBy(t, release), name)
	for _, service := range []string{"a", "b", "c"} {
		p.service(service, service+".dlq", nil, 0, 0)
	}

	conn, err := amqp.Dial(p.url)
	noError(t, err)
	cluster := strconv.Quote(fmt.Sprint(conn.Properties["cluster_name"]))
	noError(t, conn.Close())

	for file, text := range contentsOf(t, p.journal) {
		if path.Base(file) != "action.json" {
			continue
		}
		record := jsonValues(t, text)[0]
		p.id = fmt.Sprint(jsonAt(record, "plan"))
		p.actions[fmt.Sprint(jsonAt(record, "queue"))] = path.Dir(file)
		recorded := strconv.Quote(fmt.Sprint(jsonAt(record, "cluster")))
		writeFile(t, filepath.Join(p.journal, file), strings.Replace(text, recorded, cluster, 1))
	}
	return p
}

// openInterruptedPlan also fills the dead-letter queues with what the killed release left in them.
func openInterruptedPlan(t *testing.T, release string) storedPlan {
	t.Helper()
	p := openStoredPlan(t, release, "plan-interrupted")
	for queue, left := range map[string]int{"a.dlq": 1, "b.dlq": 4, "c.dlq": 4} {
		p.refill(queue, left)
	}
	return p
}

// refill publishes the n messages that the release exported from a queue.
func (p storedPlan) refill(queue string, n int) {
	p.t.Helper()
	file := filepath.Join(p.journal+"-queues", queue+".jsonl")
	if code, _, said := runCLI(p.t, "", "publish", file, "--amqp", p.url, "--exchange", "", "--routing-key", queue, "--yes"); code != exitOK {
		p.t.Fatalf("publish %s: exit code %d: %s", file, code, said)
	}
	p.untilWaiting(p.t, queue, n)
}

func (p storedPlan) wantOutcome(queue, outcome string) {
	p.t.Helper()
	wantSaid(p.t, asked(p.t, "", "journal", p.actions[queue], "--journal", p.journal), "Outcome: "+outcome+"\n")
}

// wantQueues empties all six queues. Those that are not named must have nothing.
func (p storedPlan) wantQueues(bodies map[string]string) {
	p.t.Helper()
	for _, service := range []string{"a", "b", "c"} {
		p.expect(service, bodies[service])
		for _, d := range p.expect(service+".dlq", bodies[service+".dlq"]) {
			if d.Headers["x-death"] == nil || d.Headers["x-exception-message"] != "secret text" || d.Headers["x-headerglass-redrives"] != nil {
				p.t.Errorf("message %s of %s.dlq has %v, want its original headers", d.Body, service, d.Headers)
			}
		}
	}
}

func TestNodeReleasedPlanIsRestored(t *testing.T) {
	forReleasesSince(t, "2abac08", releasedPlanIsRestored)
}

func releasedPlanIsRestored(t *testing.T, release string) {
	p := openStoredPlan(t, release, "plan")
	before := contentsOf(t, p.journal)
	p.wantOutcome("a.dlq", "6 of 6 done")
	p.wantOutcome("b.dlq", "5 of 5 done")
	p.wantOutcome("c.dlq", "3 of 3 done")
	if n := len(exportOf(t, p.journal)); n != 14 {
		t.Errorf("%d originals, want 14", n)
	}
	if !maps.Equal(before, contentsOf(t, p.journal)) {
		t.Error("reading has changed the files")
	}

	p.act(exitOK, "restore", "last", "14 messages restored.")
	p.act(exitOK, "restore", p.id, "There is nothing to restore.")
	p.wantQueues(map[string]string{"a.dlq": numbers(1, 7), "b.dlq": numbers(1, 6), "c.dlq": numbers(1, 4)})
}

// The release was killed after all of a.dlq and two messages of b.dlq. The subtests take turns in the journal's virtual host.
func TestNodeReleasedInterruptedPlan(t *testing.T) {
	forReleasesSince(t, "2abac08", releasedInterruptedPlan)
}

func releasedInterruptedPlan(t *testing.T, release string) {
	t.Run("is restored", func(t *testing.T) {
		p := openInterruptedPlan(t, release)
		p.wantOutcome("a.dlq", "6 of 6 done")
		p.wantOutcome("b.dlq", "2 of 5 done, not finished")

		p.act(exitOK, "restore", p.id, "8 messages restored.")
		p.wantQueues(map[string]string{"a.dlq": numbers(0, 7), "b.dlq": "0 3 4 5 1 2", "c.dlq": numbers(0, 4)})
	})
	t.Run("is resumed, and both runs are restored", func(t *testing.T) {
		p := openInterruptedPlan(t, release)
		p.act(exitOK, "redrive", storedRedrive,
			"interrupted action "+p.actions["b.dlq"], "may have published 3 messages", "6 messages redriven.")
		p.wantOutcome("b.dlq", "2 of 5 done")
		p.wantQueues(map[string]string{"a.dlq": "0", "b.dlq": "0", "c.dlq": "0", "b": "3 4 5", "c": "1 2 3"})

		p.act(exitOK, "restore", "last", "6 messages restored.")
		p.act(exitOK, "restore", p.id, "8 messages restored.")
		p.wantQueues(map[string]string{"a.dlq": numbers(1, 7), "b.dlq": "3 4 5 1 2", "c.dlq": numbers(1, 4)})
	})
}
