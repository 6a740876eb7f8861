//go:build linux

package main

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// brokerCPU returns the processor time that the node has used.
func (q *benchQueues) brokerCPU(b *testing.B) time.Duration {
	pid, err := os.ReadFile(filepath.Join(q.node.Dir(), "pid"))
	noError(b, err)
	stat, err := os.ReadFile(filepath.Join("/proc", string(bytes.TrimSpace(pid)), "stat")) // #nosec G304 G703 -- the test's own node
	noError(b, err)
	const (
		utime = 13
		stime = 14
		tick  = 10 * time.Millisecond // see proc_pid_stat(5)
	)
	fields := strings.Fields(string(stat))
	user, _ := strconv.Atoi(fields[utime])
	system, _ := strconv.Atoi(fields[stime])
	return time.Duration(user+system) * tick
}

// BenchmarkScattered compares the broker's processor time for moving a random fifth of a queue with that of a dry run.
//
// On 2 cores of an AMD EPYC, with -bench 'Scattered/classic$' -benchtime 2x, the broker needs 22 s for 100,000
// messages, 3.4 times as much as for the dry run.
func BenchmarkScattered(b *testing.B) {
	const n = 100_000
	q := startBenchQueues(b, rabbittest.Options{})
	advised := []string{"--channels", "204"} // by the plan
	for _, tt := range []struct {
		name       string
		kind       string
		autoDelete bool // read with basic.get
		flags      []string
	}{
		{"classic", "classic", false, nil},
		{"quorum", "quorum", false, nil},
		{"quorum-channels", "quorum", false, advised},
		{"auto-delete", "classic", true, nil},
	} {
		b.Run(tt.name, func(b *testing.B) {
			var dryRun, moving time.Duration
			for b.Loop() {
				q.fill(b, "to", 0, 1024)
				_, err := q.ch.QueueDeclare("from", true, tt.autoDelete, false, false, amqp.Table{"x-queue-type": tt.kind})
				noError(b, err)
				for range n {
					noError(b, q.ch.Publish("", "from", false, false, amqp.Publishing{
						DeliveryMode: amqp.Persistent, Body: make([]byte, 1024), Headers: amqp.Table{"fifth": rand.IntN(5)}, // #nosec G404 -- a selection
					}))
				}
				q.awaitReady(b, "from", n)
				measure := func(flag string) time.Duration {
					time.Sleep(2 * time.Second) // for the broker's writes to disk
					var said bytes.Buffer
					before, start := q.brokerCPU(b), time.Now()
					args := []string{
						"move", "--amqp", q.url, "--queue", "from", "--q", "fifth = 0", "--to", "to", flag,
						"--journal", b.TempDir(), "--accept", "redelivery-count", "--management", q.node.ManagementURL(),
					}
					if code := run(b.Context(), append(args, tt.flags...), stdio{strings.NewReader(""), &said, &said, nil}); code != exitOK {
						b.Fatalf("exit code %d: %s", code, &said)
					}
					b.ReportMetric(time.Since(start).Seconds(), fmt.Sprint("s", flag))
					return q.brokerCPU(b) - before
				}
				dryRun += measure("--dry-run")
				moving += measure("--yes")
				for _, queue := range []string{"from", "to"} {
					_, err = q.ch.QueueDelete(queue, false, false, false)
					noError(b, err)
				}
			}
			b.ReportMetric(dryRun.Seconds()/float64(b.N), "cpu-s/dry-run")
			b.ReportMetric(moving.Seconds()/float64(b.N), "cpu-s/move")
			b.ReportMetric(moving.Seconds()/dryRun.Seconds(), "move/dry-run")
		})
	}
}
