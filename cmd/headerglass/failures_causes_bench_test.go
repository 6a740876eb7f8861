//go:build linux

package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

const causesBacklog = 100_000

// delivered fills the queue "q", and returns the time that the broker needs to deliver it.
func (q *benchQueues) delivered(b *testing.B, message func(i int) amqp.Publishing) time.Duration {
	q.fill(b, "q", 0, 100)
	for i := range causesBacklog {
		noError(b, q.ch.Publish("", "q", false, false, message(i)))
	}
	q.awaitReady(b, "q", causesBacklog)
	q.discard(b, "q", causesBacklog) // every later reader gets redeliveries
	return q.discard(b, "q", causesBacklog)
}

// answers reads the queue into a new explorer, and times a request twice. Each answer must have the text want.
func (q *benchQueues) answers(b *testing.B, path, want string) (first, again time.Duration) {
	site, end := q.explore(b, "--queue", "q", "--window", "all", "--memory", "1GiB", "--query-budget", "1m")
	for !answerHas(b, site+"api/status", fmt.Sprintf(`"stored":%d,`, causesBacklog)) {
		time.Sleep(100 * time.Millisecond)
	}
	for _, took := range []*time.Duration{&first, &again} {
		start := time.Now()
		if !answerHas(b, site+path, want) {
			b.Fatalf("%s has no %s", path, want)
		}
		*took = time.Since(start)
	}
	end()
	q.awaitReady(b, "q", causesBacklog)
	return first, again
}

// BenchmarkCauses groups messages with 4 KB stacks of 20 defects.
//
// On 2 cores of an AMD EPYC, 100,000 take 2.3 s. A consumer needs 6.4 s to receive them.
func BenchmarkCauses(b *testing.B) {
	q := startBenchQueues(b, rabbittest.Options{})
	library := strings.Repeat("\tat org.springframework.amqp.rabbit.listener.Container.invoke(Container.java:1725)\n", 24)
	peer := q.delivered(b, func(i int) amqp.Publishing {
		stack := fmt.Sprintf("org.springframework.amqp.ListenerExecutionFailedException: Listener threw exception\n%s"+
			"Caused by: java.lang.IllegalStateException: no order %d for 'user%d@example.com'\n\tat shop.Step%c.run(Step.java:7)\n%[1]s", library, i, i, 'A'+i%20)
		return amqp.Publishing{Headers: amqp.Table{"x-exception-message": "Listener threw exception", "x-exception-stacktrace": stack}}
	})
	var ours time.Duration
	for b.Loop() {
		first, _ := q.answers(b, "api/failures?explanations=0", fmt.Sprintf(`"count":%d`, causesBacklog/20))
		ours += first
	}
	b.ReportMetric(ours.Seconds()/float64(b.N), "s/group")
	b.ReportMetric(peer.Seconds(), "s/deliver")
	b.ReportMetric(ours.Seconds()/float64(b.N)/peer.Seconds(), "group/deliver")
}

// BenchmarkExplanations groups and explains messages with 1 KiB JSON bodies, in an explorer and with the built program.
//
// On 2 cores of an AMD EPYC, 100,000 take 2.2 s, with a peak RSS of 88 MiB.
func BenchmarkExplanations(b *testing.B) {
	const want = "retries is a string, was int32"
	program := filepath.Join(b.TempDir(), "headerglass")
	noError(b, exec.CommandContext(b.Context(), "go", "build", "-o", program, ".").Run()) // #nosec G204 -- a temporary file
	q := startBenchQueues(b, rabbittest.Options{})
	backlog := incidentBacklog(time.Now(), causesBacklog, 1150)
	peer := q.delivered(b, func(i int) amqp.Publishing { return backlog[i] })
	var first, again time.Duration
	for b.Loop() {
		f, a := q.answers(b, "api/failures", want)
		first, again = first+f, again+a
	}
	_, peak := timed(b, exec.CommandContext(b.Context(), program, "query", "--amqp", q.url, "--queue", "q", "--failures"), want) // #nosec G204 -- built above
	b.ReportMetric(first.Seconds()/float64(b.N), "s/explain")
	b.ReportMetric(again.Seconds()/float64(b.N), "s/reload")
	b.ReportMetric(peer.Seconds(), "s/deliver")
	b.ReportMetric(first.Seconds()/float64(b.N)/peer.Seconds(), "explain/deliver")
	b.ReportMetric(again.Seconds()/float64(b.N)/peer.Seconds(), "reload/deliver")
	b.ReportMetric(peak, "peak-MiB")
}

// BenchmarkCausePage opens the page of a cause in a new explorer, which has nothing in its caches. It takes turns with
// release abe6269, which it builds.
func BenchmarkCausePage(b *testing.B) {
	const headers = 14

	q := startBenchQueues(b, rabbittest.Options{})
	q.fillDeadLetters(b, causesBacklog, headers)
	q.timeCausePage(b, "abe6269")
}

// BenchmarkBodiesOnACausePage is BenchmarkCausePage for JSON bodies of 1 KB, against release c38b438. That read only a
// sample of them. The values that they share are now counted in all, and here those reach to the end of each body.
func BenchmarkBodiesOnACausePage(b *testing.B) {
	const size = 1000

	q := startBenchQueues(b, rabbittest.Options{})
	q.fill(b, "parcels.dlq", 0, 100)
	for _, m := range incidentBacklog(time.Now(), causesBacklog, size) {
		m.Headers["x-death"].([]any)[0].(amqp.Table)["queue"] = "parcels"
		m.Body = fmt.Appendf(nil, `{"pattern":"order_created","data":%s,"meta":{"channel":"web","test":false},"version":3}`, m.Body)
		noError(b, q.ch.Publish("", "parcels.dlq", false, false, m))
	}
	q.awaitReady(b, "parcels.dlq", causesBacklog)
	q.timeCausePage(b, "c38b438")
}

// timeCausePage takes the only cause in parcels.dlq.
func (q *benchQueues) timeCausePage(b *testing.B, release string) {
	dir := buildNowAndThen(b, release)
	saved := filepath.Join(dir, "saved.parquet")
	noError(b, exec.CommandContext(b.Context(), filepath.Join(dir, "now"), "export", q.url, "parcels.dlq", "-o", saved).Run()) // #nosec G204 -- built above
	causes, err := exec.CommandContext(b.Context(), filepath.Join(dir, "now"), "query", saved, "--failures").Output()          // #nosec G204 -- built above
	noError(b, err)
	cause := inPage(string(causes), `"cause":"(\w+)"`)

	took := map[string]time.Duration{}
	for b.Loop() {
		for _, name := range []string{"then", "now"} {
			site, pid, stop := startProcess(b, filepath.Join(dir, name), "replay", saved, "--query-budget", "1m")
			for !answerHas(b, site+"api/status", `"state":"replayed"`) {
				time.Sleep(100 * time.Millisecond)
			}

			start := time.Now()
			if !answerHas(b, site+"?cause="+cause, "100,000 messages") {
				b.Fatalf("%s does not show the whole cause %s", name, cause)
			}
			took[name] += time.Since(start)
			reportPeakRSS(b, pid) // the last one stays
			stop()
		}
	}

	b.ReportMetric(took["now"].Seconds()/took["then"].Seconds(), "now/then")
	b.ReportMetric(took["now"].Seconds()/float64(b.N), "s/page")
}
