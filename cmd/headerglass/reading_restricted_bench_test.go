//go:build linux

package main

import (
	"bytes"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkBrokerCost compares the broker's CPU time for the jobs of a user without the configure permission and the
// management API, whose queue is read with basic.get, with that for an administrator's. It runs until the queue is whole
// again, and reports how long after the exit that was.
func BenchmarkBrokerCost(b *testing.B) {
	q := startBenchQueues(b, rabbittest.Options{})
	q.node.Do(b, http.MethodPut, "users/restricted", map[string]any{"password": "made-up", "tags": ""})
	q.node.Do(b, http.MethodPut, "permissions/"+q.vhost+"/restricted", map[string]any{"configure": "^$", "write": ".*", "read": ".*"})
	administrator := []string{"--management", q.node.ManagementURL()}
	user := []string{"--amqp-user=restricted", "--amqp-password=made-up", "--management=off"}

	depots := make([]string, 75) // of 300
	for i := range depots {
		depots[i] = fmt.Sprintf("'depot-%d'", i)
	}
	aQuarter := fmt.Sprintf("--q=depot IN (%s)", strings.Join(depots, ", "))

	for _, n := range []int{2000, 20_000} {
		for _, job := range []struct {
			name string
			args []string // nil: a page
		}{
			{"query", []string{"query", "--count", "--q=tenant = t3"}},
			{"export", []string{"export", "--overwrite", "--out", filepath.Join(b.TempDir(), "all.jsonl")}},
			{"page", nil},
			{"dry-run", []string{"redrive", aQuarter, "--dry-run", "--journal", b.TempDir()}},
			{"redrive", []string{"redrive", aQuarter, "--yes", "--journal", b.TempDir()}},
			{"delete", []string{"delete", "--q=express = true", "--yes", "--journal", b.TempDir()}},
		} {
			b.Run(fmt.Sprint(job.name, "-", n), func(b *testing.B) {
				var ofAdministrator, ofUser, longestWait time.Duration
				for b.Loop() {
					cpu, _ := q.brokerCost(b, n, job.args, administrator)
					ofAdministrator += cpu
					cpu, wait := q.brokerCost(b, n, job.args, user)
					ofUser += cpu
					longestWait = max(longestWait, wait)
				}
				b.ReportMetric(ofAdministrator.Seconds()/float64(b.N), "cpu-s/admin")
				b.ReportMetric(ofUser.Seconds()/float64(b.N), "cpu-s/user")
				b.ReportMetric(ofUser.Seconds()/ofAdministrator.Seconds(), "user/admin")
				b.ReportMetric(longestWait.Seconds(), "s/whole")
			})
		}
	}
}

// brokerCost runs a job on n new dead letters. wait is from its exit until all that it has left are ready.
func (q *benchQueues) brokerCost(b *testing.B, n int, args, login []string) (cpu, wait time.Duration) {
	const headers = 14
	q.fillDeadLetters(b, n, headers)
	time.Sleep(2 * time.Second) // for the broker's writes to disk
	before := q.brokerCPU(b)

	flags := append([]string{"--queue=parcels.dlq"}, login...)
	if args == nil {
		site, end := q.explore(b, append(flags, "--window=all")...)
		for !answerHas(b, site+"api/count", fmt.Sprintf(`"count":%d,`, n)) {
			time.Sleep(50 * time.Millisecond)
		}
		end()
	} else {
		var said bytes.Buffer
		args = slices.Concat(args, flags, []string{"--amqp", q.url})
		if code := run(b.Context(), args, stdio{strings.NewReader(""), &said, &said, testEnv()}); code != exitOK {
			b.Fatalf("exit code %d: %s", code, &said)
		}
	}

	exited := time.Now()
	for q.unacked(b, "parcels.dlq") > 0 {
		time.Sleep(20 * time.Millisecond)
	}
	wait = time.Since(exited)
	cpu = q.brokerCPU(b) - before

	for _, queue := range []string{"parcels", "parcels.dlq"} {
		_, err := q.ch.QueueDelete(queue, false, false, false)
		noError(b, err)
	}
	return cpu, wait
}

// unacked asks the queue itself, and not the statistics.
func (q *benchQueues) unacked(b *testing.B, queue string) int {
	var listed []struct {
		Name    string
		Unacked *int `json:"messages_unacknowledged"`
	}
	noError(b, q.node.API(http.MethodGet, "queues/"+q.vhost+"?disable_stats=true&enable_queue_totals=true", nil, &listed))
	for _, l := range listed {
		if l.Name == queue && l.Unacked != nil {
			return *l.Unacked
		}
	}
	b.Fatalf("the API has not counted %s: %+v", queue, listed)
	return 0
}
