//go:build unix

package broker

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// BenchmarkSources reads 50,000 messages a second from one queue, and from 64 together, each with a
// connection of its own. sources-x is how many times as much processor time this process takes for
// a message where there are 64.
//
//	go test -run '^$' -bench Sources -benchtime 3x ./web/broker
//
// On 2 cores of an AMD EPYC, sources-x is 1.1.
func BenchmarkSources(b *testing.B) {
	var spent [2]time.Duration
	var read [2]uint64
	var lasted time.Duration
	for b.Loop() {
		for which, n := range []int{1, 64} {
			d, messages, took := readFeed(b, n)
			spent[which] += d
			read[which] += messages
			lasted += took
		}
	}
	var each [2]float64
	for i := range each {
		each[i] = float64(spent[i].Nanoseconds()) / float64(read[i])
	}
	b.ReportMetric(each[0], "cpu-ns/message-of-one")
	b.ReportMetric(each[1], "cpu-ns/message")
	b.ReportMetric(each[1]/each[0], "sources-x")
	b.ReportMetric(float64(read[0]+read[1])/lasted.Seconds(), "msgs/s")
	b.ReportMetric(0, "ns/op")
}

// readFeed reads from a feeder for a second.
func readFeed(b *testing.B, queues int) (spent time.Duration, messages uint64, took time.Duration) {
	b.Helper()
	feeder := exec.CommandContext(b.Context(), os.Args[0])
	feeder.Env = append(os.Environ(), childFeeds+"="+strconv.Itoa(queues))
	feeder.Stderr = os.Stderr
	in, err := feeder.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	out, err := feeder.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := feeder.Start(); err != nil {
		b.Fatal(err)
	}
	says := bufio.NewScanner(out)
	if !says.Scan() {
		b.Fatal("the feeder has ended")
	}
	pool := archive.NewPool(256 << 20)
	var consumers []*Consumer
	for i := range queues {
		c, err := New(Config{
			URL: says.Text(), Queue: queueOf(i), Mode: source.Drain, AcceptLoss: true,
			Archive: archive.New(archive.Config{Pool: pool}),
		})
		if err != nil {
			b.Fatal(err)
		}
		consumers = append(consumers, c)
	}
	ctx, stop := context.WithCancel(b.Context())
	var running sync.WaitGroup
	for _, c := range consumers {
		running.Go(func() { _ = c.Run(ctx) })
	}
	stored := func() (n uint64) {
		for _, c := range consumers {
			n += c.counts.stored.Load()
		}
		return n
	}
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for stored() < feedRate/2 {
		<-tick.C
	}
	before, had, began := cpuTime(b), stored(), time.Now()
	for time.Since(began) < time.Second {
		<-tick.C
	}
	spent, messages, took = cpuTime(b)-before, stored()-had, time.Since(began)
	stop()
	running.Wait()
	_ = in.Close()
	if err := feeder.Wait(); err != nil {
		b.Fatal(err)
	}
	return spent, messages, took
}
