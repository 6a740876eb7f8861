// Package metrics serves the Prometheus metrics of an explorer.
package metrics

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/contract"
	"github.com/headerglass/headerglass/web/live"
	"github.com/headerglass/headerglass/web/sources"
	"github.com/headerglass/headerglass/web/watch"
)

// Config says what is measured.
type Config struct {
	Version string
	Sources *sources.Set
	Ready   func() bool
	Watches *watch.Watcher // may be nil
	Feeds   *live.Feeds
	Budget  *budget.Budget
	// Admitted limits the active requests; Pages and Long limit those that use a processor.
	Admitted, Pages, Long *budget.Limiter

	FullDecodes, ExportsCutOff *atomic.Uint64
	Guard                      *access.Guard // may be nil
}

// Metrics is an http.Handler that serves a registry of its own.
type Metrics struct {
	http.Handler
	requests *prometheus.CounterVec
}

// CountRequest counts a finished HTTP request.
func (m *Metrics) CountRequest(route string, status int) {
	m.requests.WithLabelValues(route, strconv.Itoa(status)).Inc()
}

// metric is a line of what /metrics says of the explorer.
type metric struct {
	name  string // after "headerglass_"
	kind  prometheus.ValueType
	help  string
	value func(r *reading) float64
}

// reading is what one scrape reads, so that its figures fit together.
type reading struct {
	source  source.Status // of the source that a metric is about
	archive archive.Stats
	budget  budget.Stats
	server  *Config
}

// lake is what was written of the source; nothing, where nothing is to be.
func (r *reading) lake() source.Lake {
	if r.source.Lake == nil {
		return source.Lake{}
	}
	return *r.source.Lake
}

// sourceMetrics are those with a value for each source, which their label names.
func sourceMetrics() []metric {
	const gauge, counter = prometheus.GaugeValue, prometheus.CounterValue
	return []metric{
		{"messages_stored", gauge, "Messages stored now.",
			func(r *reading) float64 { return float64(r.archive.Stored - r.archive.Evicted) }},
		{"messages_evicted_total", counter, "Messages evicted from memory.",
			func(r *reading) float64 { return float64(r.archive.Evicted) }},
		{"archive_bytes", gauge, "Bytes of messages in memory.",
			func(r *reading) float64 { return float64(r.archive.Bytes) }},
		{"archive_max_bytes", gauge, "Memory limit for messages, in bytes.",
			func(r *reading) float64 { return float64(r.archive.MaxBytes) }},
		{"archive_pinned_bytes", gauge, "Bytes of evicted messages that are not freed yet, for example because an export still reads them.",
			func(r *reading) float64 { return float64(r.archive.Pinned) }},
		{"ingest_rate", gauge, "Messages received per second, averaged over a few seconds.",
			func(r *reading) float64 { return r.source.Kept.Rate }},
		{"messages_held", gauge, "Messages held unacknowledged at the broker.",
			func(r *reading) float64 { return float64(r.source.Held) }},
		{"messages_given_back_total", counter, "Messages requeued.",
			func(r *reading) float64 { return float64(r.source.GivenBack) }},
		{"messages_acknowledged_total", counter, "Messages that headerglass removed from the queue by acknowledging them.",
			func(r *reading) float64 { return float64(r.source.Acknowledged) }},
		{"lake_messages_total", counter, "Messages written into Parquet files.",
			func(r *reading) float64 { return float64(r.lake().Messages) }},
		{"lake_missed_total", counter, "Messages evicted before they were written into a Parquet file.",
			func(r *reading) float64 { return float64(r.lake().Missed) }},
		{"lake_failing", gauge, "1 while the --lake directory cannot be written.",
			func(r *reading) float64 { return oneIf(r.lake().Trouble != "") }},
	}
}

// metrics are those of the explorer as a whole.
func metrics() []metric {
	const gauge, counter = prometheus.GaugeValue, prometheus.CounterValue
	return []metric{
		{"ready", gauge, "1 while /readyz answers 200, otherwise 0. This metric exists even before headerglass has found a queue to read.",
			func(r *reading) float64 { return oneIf(r.server.Ready()) }},
		{"full_decodes_total", counter, "Header tables that were fully decoded. This happens when a message is opened or exported.",
			func(r *reading) float64 { return float64(r.server.FullDecodes.Load()) }},
		{"contract_checks_total", counter,
			"Checks of a message against the --contract schema. A message is checked when it is listed, or tested by the filter violates().",
			func(r *reading) float64 { checked, _ := r.server.contract(); return float64(checked) }},
		{"contract_violations_total", counter, "How many times a message failed a --contract check.",
			func(r *reading) float64 { _, violations := r.server.contract(); return float64(violations) }},
		{"exports_cut_off_total", counter,
			"Exports cut off because messages were evicted before they were written.",
			func(r *reading) float64 { return float64(r.server.ExportsCutOff.Load()) }},
		{"login_failures_total", counter, "Wrong passwords and tokens. One that a client repeats counts once.",
			func(r *reading) float64 { failed, _ := r.server.Guard.LoginCounts(); return float64(failed) }},
		{"logins_throttled_total", counter, "Logins that had to wait, or were refused, because too many had failed. A rise means guessing.",
			func(r *reading) float64 { _, throttled := r.server.Guard.LoginCounts(); return float64(throttled) }},
		{"websocket_clients", gauge, "Open websockets.",
			func(r *reading) float64 { return float64(r.server.Feeds.Conns()) }},
		{"budget_max_bytes", gauge, "Memory budget of active requests, in bytes.",
			func(r *reading) float64 { return float64(r.budget.Max) }},
		{"budget_waiting", gauge, "Requests that wait for memory.",
			func(r *reading) float64 { return float64(r.budget.Waiting) }},
		{"budget_pinned_bytes", gauge, "Bytes of old messages that HTTP requests keep from being freed. These bytes count as request memory.",
			func(r *reading) float64 { return float64(r.budget.Pinned) }},
		{"requests_under_way", gauge, "Requests in flight, other than websockets.",
			func(r *reading) float64 { return float64(r.server.Admitted.Stats().Running) }},
		{"requests_refused_total", counter, "Requests refused because their client already had too many requests in flight.",
			func(r *reading) float64 { return float64(r.server.Admitted.Stats().Refused) }},
		{"turns_waiting", gauge, "HTTP requests queued by headerglass's concurrency limit.",
			func(r *reading) float64 {
				return float64(r.server.Pages.Stats().Waiting + r.server.Long.Stats().Waiting)
			}},
		{"turns_refused_total", counter, "Requests refused because they waited too long for a CPU, or because their client had too many requests waiting.",
			func(r *reading) float64 {
				return float64(r.server.Pages.Stats().Refused + r.server.Long.Stats().Refused)
			}},
	}
}

// kindMetric is a line with a value for each kind of work in progress.
type kindMetric struct {
	name  string
	kind  prometheus.ValueType
	help  string
	value func(b budget.Stats, of budget.Kind) float64
}

func kindMetrics() []kindMetric {
	const gauge, counter = prometheus.GaugeValue, prometheus.CounterValue
	return []kindMetric{
		{"budget_bytes", gauge, "Memory used by active requests, in bytes.",
			func(b budget.Stats, of budget.Kind) float64 { return float64(b.Held[of]) }},
		{"budget_refused_total", counter, "Requests refused for lack of memory.",
			func(b budget.Stats, of budget.Kind) float64 { return float64(b.Refused[of]) }},
		{"budget_gave_way_total", counter, "Requests cancelled to free memory for other requests.",
			func(b budget.Stats, of budget.Kind) float64 { return float64(b.Revoked[of]) }},
	}
}

// Description is a metric as the manual lists it.
type Description struct {
	Name, Help string
	Labels     []string
}

// The metrics that are in no table, because each is collected in a way of its own.
func requestsMetric() Description {
	return Description{"headerglass_http_requests_total", "HTTP requests by route and status.", []string{"route", "status"}}
}

func buildMetric() Description {
	return Description{"headerglass_build_info", "Always 1; the label is the version.", []string{"version"}}
}

func matchesMetric() Description {
	const help = "Messages that matched a watch when they arrived."
	return Description{"headerglass_watch_matches_total", help, []string{"watch", "source"}}
}

func missedMetric() Description {
	const help = "Number of messages dropped from memory before --watch could test them."
	return Description{"headerglass_watch_missed_total", help, []string{"source"}}
}

func stateMetric() Description {
	return Description{"headerglass_broker_state", "1 for the state that the source is in, and 0 for every other state.", []string{"source", "state"}}
}

func (d Description) desc() *prometheus.Desc {
	return prometheus.NewDesc(d.Name, d.Help, d.Labels, nil)
}

// Descriptions returns all metrics but those of the Go runtime and the process, sorted by name.
func Descriptions() []Description {
	all := []Description{requestsMetric(), buildMetric(), matchesMetric(), missedMetric(), stateMetric()}
	for _, m := range metrics() {
		all = append(all, Description{"headerglass_" + m.name, m.help, nil})
	}
	for _, m := range sourceMetrics() {
		all = append(all, Description{"headerglass_" + m.name, m.help, []string{"source"}})
	}
	for _, m := range kindMetrics() {
		all = append(all, Description{"headerglass_" + m.name, m.help, []string{"work"}})
	}
	slices.SortFunc(all, func(a, b Description) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// New registers the metrics of cfg.
func New(cfg Config) *Metrics {
	r, b := requestsMetric(), buildMetric()
	requests := prometheus.NewCounterVec(prometheus.CounterOpts{Name: r.Name, Help: r.Help}, r.Labels)
	build := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: b.Name, Help: b.Help, ConstLabels: prometheus.Labels{b.Labels[0]: cfg.Version},
	}, func() float64 { return 1 })
	descs := map[string]*prometheus.Desc{}
	for _, d := range Descriptions() {
		descs[strings.TrimPrefix(d.Name, "headerglass_")] = d.desc()
	}
	c := &collector{
		server: &cfg, metrics: metrics(), sources: sourceMetrics(), kinds: kindMetrics(),
		matches: matchesMetric().desc(), missed: missedMetric().desc(), state: stateMetric().desc(),
	}
	for _, m := range c.metrics {
		c.descs = append(c.descs, descs[m.name])
	}
	for _, m := range c.sources {
		c.sourceDescs = append(c.sourceDescs, descs[m.name])
	}
	for _, m := range c.kinds {
		c.kindDescs = append(c.kindDescs, descs[m.name])
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(requests, build, c,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return &Metrics{promhttp.HandlerFor(registry, promhttp.HandlerOpts{}), requests}
}

// collector reads the archive, the source and the server once for each scrape.
type collector struct {
	server  *Config
	metrics []metric
	descs   []*prometheus.Desc // of metrics, in their order
	state   *prometheus.Desc

	matches, missed *prometheus.Desc // of watches

	sources     []metric
	sourceDescs []*prometheus.Desc // of sources, in their order

	kinds     []kindMetric
	kindDescs []*prometheus.Desc // of kinds, in their order
}

func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range c.descs {
		ch <- d
	}
	for _, d := range c.sourceDescs {
		ch <- d
	}
	for _, d := range c.kindDescs {
		ch <- d
	}
	ch <- c.state
	ch <- c.matches
	ch <- c.missed
}

func (c *collector) Collect(ch chan<- prometheus.Metric) {
	r := &reading{budget: c.server.Budget.Stats(), server: c.server}
	for i, m := range c.metrics {
		ch <- prometheus.MustNewConstMetric(c.descs[i], m.kind, m.value(r))
	}
	for i, m := range c.kinds {
		for _, of := range budget.Kinds() {
			ch <- prometheus.MustNewConstMetric(c.kindDescs[i], m.kind, m.value(r.budget, of), of.String())
		}
	}
	if w := c.server.Watches; w != nil {
		counter := func(desc *prometheus.Desc, n uint64, labels ...string) {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(n), labels...)
		}
		for _, one := range w.Counts() {
			for from, n := range one.Sources {
				counter(c.matches, n, one.Name, from)
			}
		}
		for from, n := range w.Missed() {
			counter(c.missed, n, from)
		}
	}
	for _, one := range c.server.Sources.View().Statuses() {
		r.source, r.archive = one.Status, one.Archive
		for i, m := range c.sources {
			ch <- prometheus.MustNewConstMetric(c.sourceDescs[i], m.kind, m.value(r), one.Name)
		}
		now := one.State.String()
		state := func(value float64, word string) {
			ch <- prometheus.MustNewConstMetric(c.state, prometheus.GaugeValue, value, one.Name, word)
		}
		for _, other := range source.States() {
			if string(other) != now {
				state(0, string(other))
			}
		}
		state(1, now)
	}
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// contract counts how often headers were held against the contract, and were not as agreed.
func (c *Config) contract() (checked, violations uint64) {
	for _, a := range c.Sources.View().Archives() {
		if agreed, ok := a.Origin().Contract.(*contract.Contract); ok { // one for all sources
			return agreed.Counts()
		}
	}
	return 0, 0
}
