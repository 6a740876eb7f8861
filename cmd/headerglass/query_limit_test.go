package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// limitedQueue is a queue whose messages have their position in the header i.
type limitedQueue struct {
	*publishing
	t     *testing.T
	name  string
	depth int
}

func newLimitedQueue(t *testing.T, p *publishing, name string, args amqp.Table, depth int) *limitedQueue {
	t.Helper()
	p.fill(t, name, false, args, depth)
	return &limitedQueue{publishing: p, t: t, name: name, depth: depth}
}

// query returns the values of i that a complete answer has printed.
func (q *limitedQueue) query(flags ...string) string {
	q.t.Helper()
	args := []string{
		"query", "--amqp", q.url, "--management", q.management, "--queue", q.name,
		"--accept-redelivery-count", "--accept", "unknown-limit", "--cols", "i", "--format", "csv",
	}
	out := asked(q.t, "", append(args, flags...)...)
	q.untilWaiting(q.t, q.name, q.depth)

	var printed []string
	for _, row := range strings.Fields(out)[1:] {
		printed = append(printed, row[strings.LastIndex(row, ",")+1:])
	}
	return strings.Join(printed, " ")
}

func (q *limitedQueue) expectPrinted(want string, flags ...string) {
	q.t.Helper()
	if got := q.query(flags...); got != want {
		q.t.Errorf("%v printed %.80q, want %.80q", flags, got, want)
	}
}

// expectRead drains the queue. It must be in order, and only so many messages at its head may have been delivered.
func (q *limitedQueue) expectRead(want int) {
	q.t.Helper()
	deliveries, err := q.ch.Consume(q.name, q.name, true, false, false, false, nil)
	noError(q.t, err)

	var order, redelivered, counted []int
	for range q.depth {
		select {
		case d := <-deliveries:
			i := int(d.Headers["i"].(int32))
			order = append(order, i)
			if d.Redelivered {
				redelivered = append(redelivered, i)
			}
			if count, _ := d.Headers["x-delivery-count"].(int64); count > 0 || d.Headers["x-acquired-count"] != nil {
				counted = append(counted, i)
			}
		case <-time.After(hangTimeout):
			q.t.Fatalf("%d of %d messages have arrived", len(order), q.depth)
		}
	}

	if !slices.IsSorted(order) {
		q.t.Errorf("the queue is out of order: %.200s", fmt.Sprint(order))
	}
	if len(redelivered) != want || (want > 0 && redelivered[want-1] != want-1) {
		q.t.Errorf("%d messages are redelivered, want the first %d: %.200s", len(redelivered), want, fmt.Sprint(redelivered))
	}
	if len(counted) > 0 && !slices.Equal(counted, redelivered) {
		q.t.Errorf("%d messages have a delivery count, want the %d that are redelivered", len(counted), len(redelivered))
	}
}

func TestNodeCompatLimitReadsOnlyWhatIsPrinted(t *testing.T) {
	t.Parallel()
	for kind, args := range map[string]amqp.Table{
		"classic":             nil,
		"quorum":              {"x-queue-type": "quorum"},
		"quorum with a limit": {"x-queue-type": "quorum", "x-delivery-limit": int32(20)},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			p := startPublishing(t)
			readOf := func(classic, quorum int) int {
				if args == nil {
					return classic
				}
				return quorum
			}

			q := newLimitedQueue(t, p, "first", args, 2000)
			q.expectPrinted("0", "--limit", "1")
			q.expectRead(1)

			q = newLimitedQueue(t, p, "beyond-the-window", args, 2000)
			q.query("--limit", "1500")
			q.expectRead(1500)

			// After 5 were read, a quorum queue is read in steps of 2, 1, 1 and 2 until a message is new.
			q = newLimitedQueue(t, p, "again", args, 100)
			q.expectPrinted("0 1 2 3 4", "--limit", "5")
			q.expectPrinted("0 1", "--limit", "2")
			q.expectRead(readOf(5, 6))

			q = newLimitedQueue(t, p, "read-before", args, 2000)
			q.expectPrinted("1999", "--limit", "1", "--sort", "i:desc")
			q.expectPrinted("0", "--limit", "1")
			q.expectPrinted("0 1", "--limit", "2")
			q.expectRead(2000)

			q = newLimitedQueue(t, p, "filtered", args, 100)
			q.expectPrinted("90 91", "--limit", "2", "--q", "i >= 90")
			q.expectRead(100)

			q = newLimitedQueue(t, p, "short", args, 3)
			second := newLimitedQueue(t, p, "second", args, 100)
			third := newLimitedQueue(t, p, "third", args, 100)
			q.expectPrinted("0 1 2 0 1", "--limit", "5", "--queue", "second", "--queue", "third")
			second.expectRead(2)
			third.expectRead(0)
		})
	}
}

// The answer is complete after the first batch, long before the messages that were requeued earlier have been passed.
func TestNodeCompatLimitKeepsTheOrderOfADeepQuorumQueue(t *testing.T) {
	t.Parallel()
	const depth = 12_000
	q := newLimitedQueue(t, startPublishing(t), "deep", amqp.Table{"x-queue-type": "quorum"}, depth)

	q.expectPrinted(fmt.Sprint(depth-1), "--limit", "1", "--sort", "i:desc")
	q.expectPrinted("0", "--limit", "1")
	q.expectRead(depth)
}
