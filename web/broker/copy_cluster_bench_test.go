//go:build linux

package broker

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkClusterCopy measures the CPU time of three nodes without a copy, with the durable temporary queue, and with
// the exclusive one that a copy without the management API gets. All clients are on one node.
//
// The three cases take turns. These are the times of all nodes together, for one message of 1 KiB that a worker consumes
// from a classic queue, with RabbitMQ 4.3 on 2 cores of an AMD EPYC:
//
//	messages                                               no copy   exclusive   durable
//	transient, as fast as flow control allows              74 µs     129 µs      129 µs
//	persistent, each after the confirm of the one before   840 µs    890 µs      1,075 µs
//
//	HEADERGLASS_BROKER=rabbitmq-newest go test -run '^$' -bench ClusterCopy/flood -benchtime 6x ./web/broker
//	HEADERGLASS_BROKER=rabbitmq-newest go test -run '^$' -bench ClusterCopy/confirmed -benchtime 12x ./web/broker
func BenchmarkClusterCopy(b *testing.B) {
	rabbittest.Require(b, rabbittest.Any)
	cluster, err := rabbittest.StartCluster(3, rabbittest.Options{Config: rabbittest.DefaultStatistics})
	succeed(b, err)
	defer cluster.Stop()

	var pids []string
	for _, n := range cluster.Nodes {
		pids = append(pids, nodePID(b, n))
	}
	clusterCPU := func() (sum time.Duration) {
		for _, pid := range pids {
			sum += processCPU(b, pid)
		}
		return sum
	}

	url := cluster.Nodes[0].URL("/")
	ch := benchChannel(b, url)
	_, err = ch.QueueDeclare("q", true, false, false, false, nil)
	succeed(b, err)
	succeed(b, ch.QueueBind("q", "k", "amq.direct", false, nil))

	exclusive := Config{URL: url, Mode: source.Copy, Accept: widening(), Exchange: "amq.direct", Bindings: []string{"k"}}
	durable := exclusive
	durable.ManagementURL = cluster.Nodes[0].ManagementURL()

	compare := func(b *testing.B, messages int, load func(*testing.B, string)) {
		copies := []*Config{nil, &exclusive, &durable}
		costs := make([]time.Duration, len(copies))
		for round := 0; b.Loop(); round++ {
			for turn := range copies {
				at := (round + turn) % len(copies)
				finish := func() uint64 { return 0 }
				if copies[at] != nil {
					finish = watchByCopy(b, *copies[at])
				}

				before := clusterCPU()
				load(b, url)
				finish()
				costs[at] += clusterCPU() - before
			}
		}

		for at, name := range []string{"alone", "exclusive", "durable"} {
			b.ReportMetric(float64(costs[at].Microseconds())/float64(b.N*messages), "broker-µs/message-"+name)
		}
		b.ReportMetric(float64(costs[2])/float64(costs[1]), "broker-ratio")
		b.ReportMetric(0, "ns/op")
	}
	b.Run("flood", func(b *testing.B) { compare(b, floodMessages, floodQueue) })
	b.Run("confirmed", func(b *testing.B) { compare(b, confirmedMessages, publishConfirmed) })
}

const confirmedMessages = 2000

// publishConfirmed sends persistent messages to a worker, each after the confirm of the one before.
func publishConfirmed(b *testing.B, url string) {
	b.Helper()
	worker := benchChannel(b, url)
	deliveries, err := worker.Consume("q", "", false, false, false, false, nil)
	succeed(b, err)

	ch := benchChannel(b, url)
	succeed(b, ch.Confirm(false))
	message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: make([]byte, 1024)}
	for range confirmedMessages {
		confirm, err := ch.PublishWithDeferredConfirm("amq.direct", "k", false, false, message)
		succeed(b, err)
		if !confirm.Wait() {
			b.Fatal("a message was nacked")
		}
		succeed(b, (<-deliveries).Ack(false))
	}
	succeed(b, worker.Close())
}
