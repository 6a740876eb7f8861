package broker

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/ackproof"
)

const (
	traceExchange = "amq.rabbitmq.trace"
	statsLag      = ackproof.Lag
)

// listedStats is the message statistics of a queue or an exchange.
type listedStats struct {
	Messages struct {
		IntoQueue    uint64 `json:"publish"`
		IntoExchange uint64 `json:"publish_in"`
		Details      struct {
			Rate float64 `json:"rate"`
		} `json:"publish_details"`
	} `json:"message_stats"`
}

func statsColumns() url.Values { return url.Values{"columns": {"name,message_stats"}} }

// copyHistory is what a copy has missed or may have done. It outlives connections.
type copyHistory struct {
	missed, dropped uint64
	diverted        string // a note
}

// publishCounts is one reading of the counters that show what a copy misses.
type publishCounts struct {
	at              time.Time
	queue           uint64 // published to the copied queue
	defaultExchange uint64 // published through the default exchange, to any queue
	copied          uint64 // routed to the copy's queue
}

// shortfall finds a lower bound for the messages that reached the queue and not its copy.
//
// The queue's count lags. On a busy queue it keeps rising for messages from before the copy was bound, which would
// pass for missed ones. So the baseline is the first reading after statsLag. To notice a burst before that, a queue
// that was idle is also compared with the very first reading, as far as the default exchange can account for it.
type shortfall struct {
	first    publishCounts
	wasIdle  bool
	baseline *publishCounts
}

func (s *shortfall) observe(now publishCounts) (missed uint64) {
	restarted := s.baseline != nil && now.queue < s.baseline.queue
	if restarted || (s.baseline == nil && now.at.Sub(s.first.at) >= statsLag) {
		s.baseline = &now
	}

	if s.wasIdle {
		missed = min(excess(now.queue, s.first.queue+now.copied), excess(now.defaultExchange, s.first.defaultExchange))
	}
	if s.baseline != nil {
		missed = max(missed, excess(now.queue, s.baseline.queue+now.copied))
	}
	return missed
}

func excess(a, b uint64) uint64 { return a - min(a, b) }

// get asks the management API about something in the copy's virtual host.
func (k *copier) get(ctx context.Context, query url.Values, answer any, kind string, path ...string) error {
	c := k.s.c
	return c.management.get(ctx, query, answer, kind, append([]string{kind, c.dialer.VHost()}, path...)...)
}

// readCounts reports false if the default exchange's count is unknown.
func (k *copier) readCounts(ctx context.Context) (publishCounts, bool) {
	var stats listedStats
	err := k.get(ctx, statsColumns(), &stats, "exchanges", "amq.default")
	return publishCounts{
		at: k.s.c.now(), queue: k.managed.stats.Messages.IntoQueue, defaultExchange: stats.Messages.IntoExchange,
	}, err == nil
}

// startCounting takes the first readings.
func (k *copier) startCounting(ctx context.Context) {
	if k.s.c.management == nil || k.managed.err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	if k.cfg.copiesQueue() {
		first, told := k.readCounts(ctx)
		k.shortfall = shortfall{first: first, wasIdle: told && k.managed.stats.Messages.Details.Rate == 0}
	}
	k.askTracing(ctx)
}

// count compares the broker's statistics with what has arrived.
func (k *copier) count(ctx context.Context) {
	k.askTracing(ctx)

	var own listedStats
	if k.get(ctx, statsColumns(), &own, "queues", k.s.queue) != nil {
		return
	}
	ready, err := k.backlog()
	if err != nil {
		return
	}

	kept := ready + k.s.sink.arrived.Load()
	k.history.dropped = max(k.history.dropped, k.earlier.dropped+excess(own.Messages.IntoQueue, kept))

	if k.cfg.copiesQueue() {
		now, _ := k.readCounts(ctx)
		now.copied = max(kept, own.Messages.IntoQueue)
		k.history.missed = max(k.history.missed, k.earlier.missed+k.shortfall.observe(now))
	}
}

// askTracing lists all virtual hosts, because asking for one needs an administrator.
func (k *copier) askTracing(ctx context.Context) {
	c := k.s.c
	if !k.cfg.copiesQueue() && k.cfg.Exchange != traceExchange {
		return
	}

	var vhosts []struct {
		Name    string `json:"name"`
		Tracing *bool  `json:"tracing"`
	}
	query := url.Values{"columns": {"name,tracing"}, "disable_stats": {"true"}}
	if c.management.get(ctx, query, &vhosts, "its virtual hosts", "vhosts") != nil {
		return
	}

	for _, vhost := range vhosts {
		if vhost.Name == c.dialer.VHost() && vhost.Tracing != nil {
			k.tracing = answerOf(*vhost.Tracing)
		}
	}
}

// copyReport is a copy's part of the status.
type copyReport struct {
	source.Copying
	notes      []string
	dropped    uint64
	whileEmpty string // a note that the first message disproves
}

// report publishes what the copy is bound to, and what it cannot see.
func (k *copier) report() {
	r := copyReport{dropped: k.history.dropped, Copying: source.Copying{
		Bindings: len(k.bound), Skipped: len(k.plan) - len(k.plan.usable()),
		Missed: k.history.missed, Tracing: k.tracing == yes,
	}}
	for _, note := range []string{k.trouble, k.history.diverted} {
		if note != "" {
			r.notes = append(r.notes, note)
		}
	}

	vhost := k.s.c.dialer.VHost()
	switchOn := "The firehose is silent until an administrator runs: rabbitmqctl trace_on -p " + shellword.Literal(vhost)
	switch {
	case k.cfg.copiesQueue():
		r.Queue = k.cfg.Queue
		if reasons := k.plan.blindSpots(); reasons != "" && k.suspendedAt.IsZero() {
			r.notes = append(r.notes, fmt.Sprintf("The copy cannot see all messages of queue %q: %s. %s", r.Queue, reasons, r.offer(k.cfg)))
		}
	case k.cfg.Exchange != traceExchange:
	case k.tracing == no:
		r.notes = append(r.notes, fmt.Sprintf("Tracing is off in vhost %q. %s", vhost, switchOn))
	case k.tracing == unknown:
		r.whileEmpty = "Nothing has arrived, and only the management API can tell whether tracing is off. " + switchOn
	}
	k.s.c.status.copying(&r)
}

// offer names another way to see what the copy misses.
func (r *copyReport) offer(cfg *Config) string {
	if !r.Tracing {
		return "A sample of the queue itself can show some of them."
	}
	how := strings.ReplaceAll(cfg.Remedies.Firehose, "KEY", shellword.Arg("deliver."+r.Queue))
	return remedied("Tracing is on, so the firehose shows every delivery", how) + "."
}

// describe adds the report to a status. full says that the copy's queue was seen at its length limit.
func (r *copyReport) describe(s *source.Status, c *Consumer, full bool) {
	s.Copying = new(r.Copying)
	s.Copying.Overflowed = full || r.dropped > 0
	s.Notes = append(s.Notes, r.notes...)

	if r.whileEmpty != "" && c.counts.stored.Load() == 0 {
		s.Notes = append(s.Notes, r.whileEmpty)
	}
	if r.Missed > 0 {
		s.Notes = append(s.Notes, fmt.Sprintf("The copy has missed at least %s published to queue %q, usually through the "+
			"default exchange, which cannot be copied. %s", plural.Of(r.Missed, "message"), r.Queue, r.offer(&c.cfg)))
	}

	switch {
	case r.dropped > 0:
		s.Notes = append(s.Notes, fmt.Sprintf("The copy fell behind: its own queue has a length limit, and dropped at least %s. "+
			"Other queues are not affected.", plural.Of(r.dropped, "message")))
	case full:
		s.Notes = append(s.Notes, "The copy fell behind: its own queue reached its length limit, where the oldest messages are dropped. "+
			"Other queues are not affected.")
	}
}
