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

// BenchmarkMove moves a queue with the built program, plan and journal included, and with a shovel.
func BenchmarkMove(b *testing.B) {
	const n = 100_000
	program := filepath.Join(b.TempDir(), "headerglass")
	noError(b, exec.CommandContext(b.Context(), "go", "build", "-o", program, ".").Run()) // #nosec G204 -- a temporary file
	q := startBenchQueues(b, rabbittest.Options{})
	q.node.Eval(b, "rabbit:start_apps([rabbitmq_shovel]).")
	var ours, peer time.Duration
	var peak float64
	for b.Loop() {
		q.fill(b, "from", n, 1024)
		q.fill(b, "to", 0, 1024)
		start := time.Now()
		q.node.Do(b, http.MethodPut, "parameters/shovel/"+q.vhost+"/peer", map[string]any{"value": map[string]any{
			"src-uri": q.url, "src-queue": "from", "dest-uri": q.url, "dest-queue": "to", "ack-mode": "on-confirm",
		}})
		q.awaitReady(b, "to", n)
		peer += time.Since(start)
		time.Sleep(time.Second) // for its last acknowledgements
		q.node.Do(b, http.MethodDelete, "parameters/shovel/"+q.vhost+"/peer", nil)
		_, err := q.ch.QueuePurge("to", false)
		noError(b, err)

		q.fill(b, "from", n, 1024)
		move := exec.CommandContext(b.Context(), program, "move", "--amqp", q.url, "--queue", "from", "--all", "--to", "to", // #nosec G204 -- built above
			"--yes", "--journal", b.TempDir())
		took, rss := timed(b, move, fmt.Sprint(n, " messages moved."))
		ours, peak = ours+took, max(peak, rss)
		q.awaitReady(b, "to", n)
		_, err = q.ch.QueuePurge("to", false)
		noError(b, err)
	}
	b.ReportMetric(n*float64(b.N)/ours.Seconds(), "msgs/s-move")
	b.ReportMetric(n*float64(b.N)/peer.Seconds(), "msgs/s-shovel")
	b.ReportMetric(peer.Seconds()/ours.Seconds(), "move/shovel")
	b.ReportMetric(peak, "peak-MiB")
}
