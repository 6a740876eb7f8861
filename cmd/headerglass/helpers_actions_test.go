package main

import (
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// account empties the queues, and checks that they have each of n messages, and few of them twice.
func (a *actingOn) account(n, duplicates int, queues ...string) {
	a.t.Helper()
	a.accountAfter(func() {}, n, duplicates, queues...)
}

// finishMove moves what interrupted moves have left in "dlq", and accounts for it in "target".
func (a *actingOn) finishMove(n, duplicates int) {
	a.t.Helper()
	moveAll := func() {
		eventual(a.t, "the queue is empty", func() bool {
			code, out, _ := runCLI(a.t, "", a.args("move", "--queue", "dlq", "--all", "--to", "target", "--yes")...)
			return code == exitOK && strings.Contains(out, "nothing to move")
		})
	}
	a.accountAfter(moveAll, n, duplicates, "target")
}

// accountAfter runs step and empties the queues until it has seen n different messages. Once is not always enough:
// the broker requeues the messages of a closed channel asynchronously, and AMQP has no count of unacked messages.
func (a *actingOn) accountAfter(step func(), n, duplicates int, queues ...string) {
	a.t.Helper()
	ids := map[string]bool{}
	total := 0
	defer func() { a.t.Logf("%d of %d messages, %d duplicates", len(ids), n, total-len(ids)) }()

	eventual(a.t, "no message is missing", func() bool {
		step()
		for _, queue := range queues {
			for _, id := range a.drainIDs(queue) {
				ids[id] = true
				total++
			}
		}
		return len(ids) >= n
	})
	if len(ids) != n || total-n > duplicates {
		a.t.Errorf("%d of %d messages, and %d duplicates where %d are allowed", len(ids), n, total-len(ids), duplicates)
	}
}

// drainIDs empties a queue whose count may still change. It reads up to a marker that it publishes.
func (a *actingOn) drainIDs(queue string) (ids []string) {
	a.t.Helper()
	const marker = "end of the queue"
	deliveries, err := a.ch.Consume(queue, "drain", true, false, false, false, nil)
	noError(a.t, err)
	a.untilWaiting(a.t, queue, 0) // a full queue would refuse the marker, or drop a message for it
	noError(a.t, a.ch.Publish("", queue, false, false, amqp.Publishing{MessageId: marker}))

	for {
		select {
		case d, open := <-deliveries:
			switch {
			case !open:
				return ids
			case d.MessageId == marker:
				noError(a.t, a.ch.Cancel("drain", false))
			default:
				ids = append(ids, d.MessageId)
			}
		case <-time.After(hangTimeout):
			a.t.Fatalf("%s delivered %d messages, but not the marker", queue, len(ids))
		}
	}
}
