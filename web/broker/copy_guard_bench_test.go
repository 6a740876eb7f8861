//go:build linux

package broker

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

const (
	pacedMessages = 20_000
	pacedBatch    = 50
	pacedEvery    = 10 * time.Millisecond // 5,000 messages a second
)

// BenchmarkGuardedCopy compares the broker's CPU time and the publisher's wait for its confirms beside a guarded copy
// with those beside an exclusive queue, which a user with permissions only on amq.gen gets. The two take turns.
func BenchmarkGuardedCopy(b *testing.B) {
	rabbittest.Require(b, rabbittest.Any)
	n, err := rabbittest.Start(rabbittest.Options{Config: rabbittest.DefaultStatistics})
	succeed(b, err)
	defer n.Stop()
	pid := nodePID(b, n)

	ch := benchChannel(b, n.URL("/"))
	_, err = ch.QueueDeclare("q", true, false, false, false, nil)
	succeed(b, err)
	succeed(b, ch.QueueBind("q", "k", "amq.direct", false, nil))
	n.Do(b, http.MethodPut, "users/narrow", map[string]string{"password": rabbittest.Password, "tags": "management"})
	n.Do(b, http.MethodPut, "permissions/%2F/narrow", map[string]string{"configure": `^amq\.gen`, "write": `^amq\.gen`, "read": ".*"})

	guarded := Config{URL: n.URL("/"), Mode: source.Copy, Queue: "q", ManagementURL: n.ManagementURL()}
	exclusive := guarded
	exclusive.URL = strings.Replace(guarded.URL, rabbittest.Username, "narrow", 1)

	kinds := []Config{exclusive, guarded}
	costs := make([]time.Duration, len(kinds))
	waits := make([][]time.Duration, len(kinds))
	for round := 0; b.Loop(); round++ {
		for turn := range kinds {
			at := (round + turn) % len(kinds)
			finish := watchByCopy(b, kinds[at])
			before := processCPU(b, pid)
			waits[at] = append(waits[at], publishPaced(b, n.URL("/"))...)
			if copied := finish(); copied != pacedMessages {
				b.Fatalf("copied %d of %d", copied, pacedMessages)
			}
			costs[at] += processCPU(b, pid) - before
		}
	}

	medians := make([]float64, len(kinds))
	for at, name := range []string{"exclusive", "guarded"} {
		slices.Sort(waits[at])
		medians[at] = float64(waits[at][len(waits[at])/2].Microseconds())
		b.ReportMetric(medians[at], "confirm-µs-"+name)
		b.ReportMetric(float64(costs[at].Microseconds())/float64(b.N*pacedMessages), "broker-µs/message-"+name)
	}
	b.ReportMetric(float64(costs[1])/float64(costs[0]), "broker-ratio")
	b.ReportMetric(medians[1]/medians[0], "confirm-ratio")
	b.ReportMetric(0, "ns/op")
}

// publishPaced sends persistent messages of 1 KiB to a worker, and returns how long each batch took to be confirmed.
func publishPaced(b *testing.B, url string) (waits []time.Duration) {
	b.Helper()
	worker := benchChannel(b, url)
	deliveries, err := worker.Consume("q", "", false, false, false, false, nil)
	succeed(b, err)
	worked := inBackground(func() (err error) {
		for range pacedMessages {
			if err = (<-deliveries).Ack(false); err != nil {
				break
			}
		}
		return err
	})

	ch := benchChannel(b, url)
	succeed(b, ch.Confirm(false))
	message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: make([]byte, 1024)}
	tick := time.NewTicker(pacedEvery)
	defer tick.Stop()
	for range pacedMessages / pacedBatch {
		<-tick.C
		began := time.Now()
		confirms := make([]*amqp.DeferredConfirmation, pacedBatch)
		for i := range confirms {
			confirms[i], err = ch.PublishWithDeferredConfirm("amq.direct", "k", false, false, message)
			succeed(b, err)
		}
		for _, confirm := range confirms {
			if !confirm.Wait() {
				b.Fatal("a message was nacked")
			}
		}
		waits = append(waits, time.Since(began))
	}

	succeed(b, worked())
	succeed(b, worker.Close())
	return waits
}
