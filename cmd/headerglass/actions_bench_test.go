//go:build linux

package main

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// shovel moves n messages into an empty queue with on-confirm, and purges that.
func (q *benchQueues) shovel(b *testing.B, from, to string, n int) time.Duration {
	start := time.Now()
	q.node.Do(b, http.MethodPut, "parameters/shovel/"+q.vhost+"/peer", map[string]any{"value": map[string]any{
		"src-uri": q.url, "src-queue": from, "dest-uri": q.url, "dest-queue": to, "ack-mode": "on-confirm",
	}})
	q.awaitReady(b, to, n)
	took := time.Since(start)

	time.Sleep(time.Second) // for its last acknowledgements
	q.node.Do(b, http.MethodDelete, "parameters/shovel/"+q.vhost+"/peer", nil)
	_, err := q.ch.QueuePurge(to, false)
	noError(b, err)
	return took
}

// BenchmarkActionCost sends 50,000 dead letters with 16 headers back to their queue. It takes turns with a shovel, and
// with release abe6269, which it builds.
func BenchmarkActionCost(b *testing.B) {
	const n, headers = 50_000, 16

	dir := buildNowAndThen(b, "abe6269")
	q := startBenchQueues(b, rabbittest.Options{})
	q.node.Eval(b, "rabbit:start_apps([rabbitmq_shovel]).")
	flags := map[string][]string{"move": {"--to", "parcels"}, "redrive": {"--trial", "0"}}

	var peer time.Duration
	took, cpu := map[string]time.Duration{}, map[string]time.Duration{}
	for b.Loop() {
		q.fillDeadLetters(b, n, headers)
		peer += q.shovel(b, "parcels.dlq", "parcels", n)

		for verb := range flags {
			for _, version := range []string{"then", "now"} {
				q.fillDeadLetters(b, n, headers)
				args := append([]string{verb, q.url, "parcels.dlq", "--all", "--yes", "--journal", b.TempDir()}, flags[verb]...)
				cmd := exec.CommandContext(b.Context(), filepath.Join(dir, version), args...) // #nosec G204 -- built above

				start := time.Now()
				noError(b, cmd.Run())
				took[verb+version] += time.Since(start)
				cpu[verb+version] += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()

				q.awaitReady(b, "parcels", n)
				_, err := q.ch.QueuePurge("parcels", false)
				noError(b, err)
			}
		}
	}

	b.ReportMetric(peer.Seconds()/float64(b.N), "shovel-s")
	for verb := range flags {
		b.ReportMetric(took[verb+"now"].Seconds()/float64(b.N), verb+"-s")
		b.ReportMetric(cpu[verb+"now"].Seconds()/float64(b.N), verb+"-cpu-s")
		b.ReportMetric(took[verb+"now"].Seconds()/took[verb+"then"].Seconds(), verb+"/then")
		b.ReportMetric(cpu[verb+"now"].Seconds()/cpu[verb+"then"].Seconds(), verb+"-cpu/then")
	}
}

// BenchmarkMove moves a queue with the built program, plan and journal included, and with a shovel.
func BenchmarkMove(b *testing.B) {
	const n = 100_000
	program := builtProgram(b)
	q := startBenchQueues(b, rabbittest.Options{})
	q.node.Eval(b, "rabbit:start_apps([rabbitmq_shovel]).")
	var ours, peer time.Duration
	var peak float64
	for b.Loop() {
		q.fill(b, "shoveled", n, 1024) // a queue that a shovel has just emptied counts as in use
		q.fill(b, "to", 0, 1024)
		peer += q.shovel(b, "shoveled", "to", n)

		q.fill(b, "from", n, 1024)
		move := exec.CommandContext(b.Context(), program, "move", "--amqp", q.url, "--queue", "from", "--all", "--to", "to", // #nosec G204 -- built above
			"--yes", "--journal", b.TempDir())
		took, rss := timed(b, move, fmt.Sprint(n, " messages moved."))
		ours, peak = ours+took, max(peak, rss)
		q.awaitReady(b, "to", n)
		_, err := q.ch.QueuePurge("to", false)
		noError(b, err)
	}
	b.ReportMetric(n*float64(b.N)/ours.Seconds(), "msgs/s-move")
	b.ReportMetric(n*float64(b.N)/peer.Seconds(), "msgs/s-shovel")
	b.ReportMetric(peer.Seconds()/ours.Seconds(), "move/shovel")
	b.ReportMetric(peak, "peak-MiB")
}
