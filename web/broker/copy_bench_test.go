//go:build linux

package broker

import (
	"context"
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

const (
	floodURLVariable = "HEADERGLASS_TEST_FLOOD"
	floodMessages    = 50_000
)

// BenchmarkQueueCopy floods a queue that has a consumer, as fast as the broker's flow control allows. A copy and an
// amqp091-go consumer of an equally bound queue watch it in turns. The application runs in a child process.
//
//	go test -run '^$' -bench QueueCopy -benchtime 4x ./web/broker
func BenchmarkQueueCopy(b *testing.B) {
	if url := os.Getenv(floodURLVariable); url != "" {
		floodQueue(b, url)
		return
	}

	n := node.Node(b)
	url := n.URL(n.VHost(b))
	pid := nodePID(b, n)
	ch := benchChannel(b, url)
	_, err := ch.QueueDeclare("q", true, false, false, false, nil)
	succeed(b, err)
	succeed(b, ch.QueueBind("q", "k", "amq.direct", false, nil))

	var copied, bare floodCost
	cfg := Config{URL: url, Mode: source.Copy, Queue: "q", ManagementURL: n.ManagementURL()}
	turns := []func(){
		func() { copied.measure(b, url, pid, watchByCopy(b, cfg)) },
		func() { bare.measure(b, url, pid, watchByLibrary(b, url)) },
	}
	for round := 0; b.Loop(); round++ {
		turns[round%2]()
		turns[1-round%2]()
	}

	total := float64(b.N * floodMessages)
	b.ReportMetric(total-float64(copied.seen), "missed")
	b.ReportMetric(total/copied.elapsed.Seconds(), "msgs/s")
	b.ReportMetric(total/bare.elapsed.Seconds(), "msgs/s-amqp091-go")
	b.ReportMetric(float64(copied.client)/total, "cpu-ns/message")
	b.ReportMetric(float64(bare.client)/total, "cpu-ns/message-amqp091-go")
	b.ReportMetric(float64(copied.client)/float64(bare.client), "cpu-ratio")
	b.ReportMetric(float64(copied.broker)/total, "broker-ns/message")
	b.ReportMetric(float64(copied.broker)/float64(bare.broker), "broker-ratio")
	b.ReportMetric(0, "ns/op")
}

type floodCost struct {
	client, broker, elapsed time.Duration
	seen                    uint64
}

// measure runs one flood. finish ends the watcher, and returns how many messages it has seen.
func (c *floodCost) measure(b *testing.B, url, brokerPID string, finish func() uint64) {
	b.Helper()
	runtime.GC()
	client := cpuTime(b)
	broker := processCPU(b, brokerPID)
	began := time.Now()

	//nolint:gosec // this test binary
	application := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkQueueCopy$", "-test.benchtime=1x")
	application.Env = append(os.Environ(), floodURLVariable+"="+url)
	if out, err := application.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}

	c.seen += finish()
	c.elapsed += time.Since(began)
	c.client += cpuTime(b) - client
	c.broker += processCPU(b, brokerPID) - broker
}

func nodePID(b *testing.B, n *rabbittest.Node) string {
	b.Helper()
	return strings.Trim(n.Eval(b, "os:getpid()."), "\"\n")
}

func processCPU(b *testing.B, pid string) (sum time.Duration) {
	b.Helper()
	const userField, tick = 13, 10 * time.Millisecond // the system time follows
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%s/stat", pid))
	succeed(b, err)

	for _, field := range strings.Fields(string(stat))[userField : userField+2] {
		ticks, err := strconv.Atoi(field)
		succeed(b, err)
		sum += time.Duration(ticks) * tick
	}
	return sum
}

func watchByCopy(b *testing.B, cfg Config) (finish func() uint64) {
	b.Helper()
	cfg.Archive = archive.New(archive.Config{})
	c, err := New(cfg)
	succeed(b, err)

	ctx, cancel := context.WithCancel(b.Context())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx) }()
	eventually.True(b, patience, "the copy is bound", func() bool { return c.Status().State == source.Consuming })

	return func() uint64 {
		cancel()
		succeed(b, <-done)
		return cfg.Archive.Snapshot().Last()
	}
}

func watchByLibrary(b *testing.B, url string) (finish func() uint64) {
	b.Helper()
	ch := benchChannel(b, url)
	q, err := ch.QueueDeclare("", false, true, true, false, nil)
	succeed(b, err)
	succeed(b, ch.QueueBind(q.Name, "k", "amq.direct", false, nil))
	return consumeFlood(b, ch, q.Name)
}

// consumeFlood acknowledges in batches, and keeps nothing.
func consumeFlood(b *testing.B, ch *amqp.Channel, queue string) (finish func() uint64) {
	b.Helper()
	succeed(b, ch.Qos(DefaultPrefetch, 0, false))
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	succeed(b, err)

	done := make(chan uint64, 1)
	go func() {
		var seen uint64
		for d := range deliveries {
			seen++
			if seen%(DefaultPrefetch/4) == 0 && (d.Ack(true) != nil || seen == floodMessages) {
				break
			}
		}
		done <- seen
	}()

	return func() uint64 {
		seen := <-done
		succeed(b, ch.Close())
		return seen
	}
}

func floodQueue(b *testing.B, url string) {
	b.Helper()
	random := rand.New(rand.NewSource(1)) //nolint:gosec // repeatable headers
	messages := make([]amqp.Publishing, 500)
	for i := range messages {
		headers := libraryTable(fieldtable.View(specimens.Mix(random), fieldtable.RabbitMQ()))
		messages[i] = amqp.Publishing{Headers: headers, Body: make([]byte, 1024)}
	}

	finish := consumeFlood(b, benchChannel(b, url), "q")
	ch := benchChannel(b, url)
	for i := range floodMessages {
		succeed(b, ch.Publish("amq.direct", "k", false, false, messages[i%len(messages)]))
	}
	finish()
}

func benchChannel(b *testing.B, url string) *amqp.Channel {
	b.Helper()
	conn, err := amqp.Dial(url)
	succeed(b, err)
	b.Cleanup(func() { _ = conn.Close() })

	ch, err := conn.Channel()
	succeed(b, err)
	return ch
}

func succeed(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
