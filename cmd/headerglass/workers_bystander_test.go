//go:build workers

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// TestWorkers_Bystander opens the queue of a real worker as a user does. The worker must get every message in order and
// unmarked, and the explorer must show them all.
//
// These workers publish a message to the queue "work" for each word of their input. Their handlers report the word,
// and more if the message was redelivered.
func TestWorkers_Bystander(t *testing.T) {
	lazy := rabbittest.NewLazy(rabbittest.Options{Config: rabbittest.DefaultStatistics})
	t.Cleanup(lazy.Stop)

	for _, tt := range []struct {
		name          string
		command       []string
		traced, polls bool
	}{
		{name: "Celery", command: pythonWorker("celery_bystander.py"), traced: true},
		{name: "Spring", command: javaWorker("SpringBystander.java")},
		{name: "Symfony", command: []string{"php", "testdata/workers/symfony_bystander.php"}, polls: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, lazy.Node(t))
			w := startWorker(t, tt.command, a.url, nil)
			if tt.polls {
				eventual(t, "the statistics show the poller", func() bool { return a.node.ShowsPoller(a.vhost, "work") })
			}

			site, end := startPicking(t, a.url, "work")
			sourcesWhen(t, site, "it follows a queue in use", func(s checkedSource) bool { return s.Mode == "copy" && s.Copying != nil })
			if tt.traced { // as the page advises
				a.node.TraceOn(t, a.vhost)
			}
			expectShownOrders(t, site, w.handleOrders(t))

			end()
			w.stop(t)
			a.expectOnly(nil)
		})
	}
}

func (w *worker) handleOrders(t *testing.T) (orders []string) {
	const total, batchSize = 100, 20
	for i := range total {
		orders = append(orders, fmt.Sprintf("order-%03d", i))
	}

	for batch := range slices.Chunk(orders, batchSize) {
		_, err := fmt.Fprintln(w.input, strings.Join(batch, " "))
		noError(t, err)
		for _, order := range batch {
			w.expect(t, order, 1)
		}
	}
	return orders
}

func expectShownOrders(t *testing.T, site string, orders []string) {
	shown := sourcesWhen(t, site, "every message is stored", func(s checkedSource) bool { return s.Stored >= len(orders) })
	if shown.Stored != len(orders) {
		t.Errorf("%d messages are stored, want %d", shown.Stored, len(orders))
	}
	for i, order := range orders {
		if address := fmt.Sprintf("%s/m/%d/body.bin", site, i+1); !answerHas(t, address, order) {
			t.Fatalf("%s lacks %s", address, order)
		}
	}
}
