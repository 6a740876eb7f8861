//go:build linux

package main

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// BenchmarkLiveLatency measures the time from a publish to two websockets, at 1,000 messages a second beside a worker.
// One carries every message. The other is the page's, which slows to live.SlowInterval at such a rate. The peer is
// the worker, an amqp091-go consumer.
func BenchmarkLiveLatency(b *testing.B) {
	const perRound = 10_000
	for _, tt := range []struct{ name, exchange string }{{"copy", "amq.direct"}, {"trace", ""}} {
		b.Run(tt.name, func(b *testing.B) {
			q := startBenchQueues(b, rabbittest.Options{Config: rabbittest.DefaultStatistics})
			q.fill(b, "q", 0, 1024)
			if tt.exchange == "" {
				q.node.TraceOn(b, q.vhost)
			} else {
				noError(b, q.ch.QueueBind("q", "q", tt.exchange, false, nil))
			}
			worked := q.timeDeliveries(b)
			site := q.followUntil(b, `"mode":"copy"`)
			streamed, shown := timeFlatFeed(b, site), timeRows(b, site, 0)

			var sent []time.Time
			for b.Loop() {
				sent = q.publishPaced(b, tt.exchange, sent, perRound, time.Millisecond)
			}
			b.ReportMetric(streamed.latency(b, sent, 95), "p95-ms")
			b.ReportMetric(shown.latency(b, sent, 95), "page-p95-ms")
			b.ReportMetric(worked.latency(b, sent, 95), "worker-p95-ms")
			b.ReportMetric(float64(len(sent))/b.Elapsed().Seconds(), "msgs/s")
		})
	}
}

// BenchmarkReread feeds an unused queue of 1,000 through the default exchange, so that each arrival needs a pass.
// The peer is the same traffic with no reader.
//
// These figures are from RabbitMQ 4.2 on 2 cores of an AMD EPYC, with an arrival every 0.73 s. With statistics and only
// 10 messages, the median is 0.3 s, or 1.4 to 1.6 s if a round trip takes 100 ms.
//
//	statistics   median to the page   slowest   the broker's cores   without a reader
//	on           0.36 s               0.62 s    0.08                 0.005
//	off          2.9 s                4.4 s     0.02                 0.009
func BenchmarkReread(b *testing.B) {
	const (
		depth    = 1000
		perRound = 15
		pace     = 730 * time.Millisecond // out of step with the counts
	)
	for _, tt := range []struct{ name, config string }{
		{"statistics", rabbittest.DefaultStatistics},
		{"no-statistics", rabbittest.DefaultStatistics + "management_agent.disable_metrics_collector = true"},
	} {
		b.Run(tt.name, func(b *testing.B) {
			q := startBenchQueues(b, rabbittest.Options{Config: tt.config})
			q.fill(b, "q", depth-perRound, 1024)
			cores := q.meterCores(b)
			q.publishPaced(b, "", nil, perRound, pace)
			alone := cores()

			shown := timeRows(b, q.followUntil(b, fmt.Sprintf(`"stored":%d,`, depth)), depth)
			cores = q.meterCores(b)
			var sent []time.Time
			for b.Loop() {
				sent = q.publishPaced(b, "", sent, perRound, pace)
			}
			b.ReportMetric(cores(), "broker-cores")
			b.ReportMetric(alone, "broker-cores-alone")
			b.ReportMetric(shown.latency(b, sent, 50), "median-ms")
			b.ReportMetric(shown.latency(b, sent, 100), "max-ms")
		})
	}
}

// BenchmarkDistantReread feeds a short unused queue through the default exchange. Two explorers follow one such queue
// each: the first reaches AMQP and the management API over a round trip of 100 ms, and its peer directly.
func BenchmarkDistantReread(b *testing.B) {
	const depth = 10
	keepAPIConnections()
	for _, tt := range []struct {
		name     string
		perRound int
		pace     time.Duration // out of step with the counts
	}{
		{"steady", 40, 730 * time.Millisecond},
		{"rare", 5, 12_130 * time.Millisecond}, // each pass has to connect
	} {
		b.Run(tt.name, func(b *testing.B) {
			q := startBenchQueues(b, rabbittest.Options{Config: rabbittest.DefaultStatistics})
			link := &distantLink{oneWay: 50 * time.Millisecond}
			broker, _ := link.proxy(b, q.url)
			api, _ := link.proxy(b, q.node.ManagementURL())
			distant := q.timeRowsOf(b, depth, broker, "distant", api)
			near := q.timeRowsOf(b, depth, q.url, "near", q.node.ManagementURL())

			var sent []time.Time
			for b.Loop() {
				for range tt.perRound {
					time.Sleep(tt.pace)
					sent = append(sent, time.Now())
					for _, queue := range []string{"distant", "near"} {
						noError(b, q.ch.Publish("", queue, false, false, amqp.Publishing{MessageId: fmt.Sprint(len(sent))}))
					}
				}
			}
			b.ReportMetric(distant.latency(b, sent, 50), "median-ms")
			b.ReportMetric(distant.latency(b, sent, 100), "max-ms")
			b.ReportMetric(near.latency(b, sent, 50), "near-median-ms")
			b.ReportMetric(near.latency(b, sent, 100), "near-max-ms")
		})
	}
}

// timeRowsOf fills a queue, and runs headerglass URL QUEUE until it has read that and the broker has its statistics.
func (q *benchQueues) timeRowsOf(b *testing.B, depth int, broker, queue, api string) *arrivalTimes {
	q.fill(b, queue, depth, 1024)
	eventually.True(b, hangTimeout, "the queue has statistics", func() bool {
		var listed struct{ Consumers *int }
		return q.node.API(http.MethodGet, "queues/"+q.vhost+"/"+queue, nil, &listed) == nil && listed.Consumers != nil
	})

	site, end := startPicking(b, broker, queue, "--management", api)
	b.Cleanup(end)
	stored := fmt.Sprintf(`"stored":%d,`, depth)
	eventually.True(b, hangTimeout, stored, func() bool { return answerHas(b, site+"/api/status", stored) })
	return timeRows(b, site, uint64(depth)) // #nosec G115 -- a few
}

// meterCores returns a function that tells how many cores the broker has used on average since this call.
func (q *benchQueues) meterCores(b *testing.B) func() float64 {
	began, used := time.Now(), q.brokerCPU(b)
	return func() float64 { return (q.brokerCPU(b) - used).Seconds() / time.Since(began).Seconds() }
}

// publishPaced publishes n distinct messages of 1 KiB, and appends their times to sent.
func (q *benchQueues) publishPaced(b *testing.B, exchange string, sent []time.Time, n int, pace time.Duration) []time.Time {
	body := make([]byte, 1024)
	due := time.Now()
	for range n {
		due = due.Add(pace)
		time.Sleep(time.Until(due))
		sent = append(sent, time.Now())
		noError(b, q.ch.Publish(exchange, "q", false, false, amqp.Publishing{Headers: amqp.Table{"due": due.UnixNano()}, Body: body}))
	}
	return sent
}

// arrivalTimes has a time for each message, in the order of publishing.
type arrivalTimes struct {
	mu    sync.Mutex
	times []time.Time
}

func (a *arrivalTimes) reach(count uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for now := time.Now(); uint64(len(a.times)) < count; {
		a.times = append(a.times, now)
	}
}

// latency waits for every message, and returns a percentile in milliseconds.
func (a *arrivalTimes) latency(b *testing.B, sent []time.Time, percentile int) float64 {
	var arrived []time.Time
	eventually.True(b, hangTimeout, "every message has arrived once", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		arrived = a.times
		return len(arrived) == len(sent)
	})

	var took []time.Duration
	for i, at := range arrived {
		took = append(took, at.Sub(sent[i]))
	}
	slices.Sort(took)
	return float64(took[(len(took)-1)*percentile/100]) / float64(time.Millisecond)
}

func (q *benchQueues) timeDeliveries(b *testing.B) *arrivalTimes {
	ch, err := q.conn.Channel()
	noError(b, err)
	deliveries, err := ch.Consume("q", "worker", false, false, false, false, nil)
	noError(b, err)

	arrivals := new(arrivalTimes)
	go func() {
		for d := range deliveries {
			arrivals.reach(d.DeliveryTag)
			_ = d.Ack(false) // it fails only at the end
		}
	}()
	return arrivals
}

// followUntil runs headerglass URL QUEUE, and returns its URL once the status has a text.
func (q *benchQueues) followUntil(b *testing.B, ready string) string {
	site, end := startPicking(b, q.url, "q")
	b.Cleanup(end)
	eventually.True(b, hangTimeout, ready, func() bool { return answerHas(b, site+"/api/status", ready) })
	return site
}

func dialBenchFeed(b *testing.B, site, path string) *websocket.Conn {
	feed, response, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(site, "http")+path, http.Header{"Origin": {site}})
	noError(b, err)
	noError(b, response.Body.Close())
	b.Cleanup(func() { _ = feed.Close() })
	return feed
}

func timeFlatFeed(b *testing.B, site string) *arrivalTimes {
	feed := dialBenchFeed(b, site, "/live?format=flat")
	arrivals := new(arrivalTimes)
	go func() {
		for count := uint64(1); ; count++ {
			if _, _, err := feed.ReadMessage(); err != nil {
				return
			}
			arrivals.reach(count)
		}
	}()
	return arrivals
}

func timeRows(b *testing.B, site string, backlog uint64) *arrivalTimes {
	feed := dialBenchFeed(b, site, "/live")
	arrivals := new(arrivalTimes)
	go func() {
		var frame struct {
			T  string
			To uint64
		}
		for feed.ReadJSON(&frame) == nil {
			if frame.T == "rows" {
				arrivals.reach(frame.To - backlog)
				_ = feed.WriteJSON(map[string]uint64{"ack": frame.To}) // the next read fails too
			}
		}
	}()
	return arrivals
}
