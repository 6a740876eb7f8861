package main

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestNodeQueriesAtOnceNameTheOtherConsumer(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))

	for queue, c := range map[string]struct {
		args  amqp.Table
		depth int
	}{
		"short":  {nil, 200},
		"deep":   {nil, 5000},
		"quorum": {amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(1000)}, 2000},
	} {
		a.filled(queue, c.args, c.depth)
		for round := range 8 {
			management := []string{a.management, "off"}[round%2]
			var both sync.WaitGroup
			for range 2 {
				both.Go(func() {
					code, out, errs := runCLI(t, "", "query", "--count", byReading, "--amqp", a.url, "--queue", queue, "--management", management,
						"--accept", "redelivery-count", "--accept", "unknown-limit", "--accept", "low-limit")

					whole := code == exitOK && out == fmt.Sprintln(c.depth)
					explained := code == exitIncomplete && strings.Contains(errs, "another consumer") && !strings.Contains(errs, "beyond --window")
					if !whole && !explained {
						t.Errorf("%s: exit code %d, want all messages or the other consumer named: %s%s", queue, code, out, errs)
					}
				})
			}
			both.Wait()
			a.untilWaiting(t, queue, c.depth)
		}
	}
}
