package broker

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

func (c *client) queueCopy(queue string) Config {
	return Config{URL: c.url(), Mode: source.Copy, Queue: queue, ManagementURL: c.node.ManagementURL()}
}

// namedBindings lists a queue's bindings with the hash of their arguments.
func (c *client) namedBindings(t *testing.T, queue string) (names []string) {
	t.Helper()
	var listed []management.Binding
	must(t, c.node.API(http.MethodGet, "bindings/"+c.vhost, nil, &listed))

	for _, b := range listed {
		if b.Destination == queue && b.Source != "" && b.Source != traceExchange && !management.IsCopyName(b.Source) {
			names = append(names, fmt.Sprintf("%s %s %s", b.Source, b.PropertiesKey, b.Arguments))
		}
	}
	slices.Sort(names)
	return names
}

func TestNodeCompatQueueCopyHasTheSameTypedBindings(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "q", "order.*", "#.eu")
	for _, value := range []any{
		nil, "undefined", "", "more than twelve bytes, größer", []byte("bytes"), "\xff\xfe", true, false,
		int8(-1), int16(1), int32(1), int64(1), uint8(1), uint16(1), uint32(math.MaxUint32), int64(math.MinInt64), int32(-1 << 27),
		time.Unix(1_700_000_000, 0), float32(0.1), 0.1, 1.0, 1e30, amqp.Decimal{Scale: 2, Value: 150}, amqp.Decimal{Scale: 1, Value: -5},
		[]any{}, []any{int16(1), "a", nil}, amqp.Table{}, amqp.Table{"inner": int8(1)},
	} {
		must(t, c.QueueBind("q", "a b", "amq.headers", false, amqp.Table{"x-match": "all", "v": value, "w": int32(7)}))
	}

	r, st := checked(t, c.queueCopy("q"), "")
	want := c.namedBindings(t, "q")
	if got := c.namedBindings(t, st.Queue); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if st.Name != "q" || len(st.Notes) > 0 || *st.Copying != (source.Copying{Queue: "q", Bindings: len(want)}) {
		t.Errorf("name %q, notes %q, %+v", st.Name, st.Notes, st.Copying)
	}

	bodies := c.publish(t, "events", "order.eu", 0, 100)
	c.publish(t, "events", "other", 100, 5)
	must(t, r.stop(t))
	if got := r.bodies(); !slices.Equal(got, bodies) {
		t.Errorf("copied %v, want %v", got, bodies)
	}
	c.ready(t, "q", 100)
}

func TestNodeCompatQueueCopyFollowsChanges(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "direct", nil, "q", "kept")
	must(t, c.QueueBind("q", "removed", "amq.direct", false, nil))
	r, st := checked(t, c.queueCopy("q"), "")

	must(t, c.QueueUnbind("q", "removed", "amq.direct", nil))
	must(t, c.ExchangeDelete("events", false, false))
	c.exchange(t, "events", "direct", nil, "q", "kept", "added")
	want := c.namedBindings(t, "q")
	until(t, "the bindings are equal", func() bool { return slices.Equal(c.namedBindings(t, st.Queue), want) })

	_, err := c.QueueDelete("q", false, false, false)
	must(t, err)
	r.untilNote(t, `no longer lists queue "q"`)
	if got := c.namedBindings(t, st.Queue); len(got) > 0 {
		t.Errorf("still bound: %q", got)
	}

	c.exchange(t, "events", "direct", nil, "q", "again")
	r.untilBindings(t, 1)
	c.publish(t, "events", "again", 0, 3)
	r.untilStored(t, 3)
}

func TestNodeCompatQueueCopySaysWhatItCannotSee(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "hash", "x-consistent-hash", nil, "q", "1")
	must(t, c.QueueBind("q", "", "amq.headers", false, amqp.Table{"v": amqp.Table{"a": "1", "b": "2"}}))
	must(t, c.QueueBind("q", "", "amq.fanout", false, nil))
	c.traceOn(t)

	cfg := c.queueCopy("q")
	r, st := checked(t, cfg, "")
	want := source.Copying{Queue: "q", Bindings: 1, Skipped: 2, Tracing: true, TraceOffRequest: st.Copying.TraceOffRequest}
	if *st.Copying != want || !strings.Contains(want.TraceOffRequest, `"tracing":false`) {
		t.Fatalf("got %+v, want %+v with a request that ends tracing", st.Copying, want)
	}
	for _, words := range []string{`"hash" (x-consistent-hash)`, `"amq.headers" cannot be rebuilt`} {
		r.untilNote(t, words)
	}

	c.publish(t, "amq.fanout", "", 0, 20)
	c.publish(t, "", "q", 20, 30)
	r.untilNote(t, "missed at least 30 messages")
	c.ready(t, "q", 50)
}

func TestNodeCompatCopyCountsWhatItsLimitDropped(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "fanout", nil, "q", "")
	cfg := c.queueCopy("q")
	cfg.CopyMaxLength = 10
	cfg.Prefetch = 1
	var link *proxy
	link, cfg.URL = via(t, cfg.URL)
	r, _ := checked(t, cfg, "")

	link.freeze()
	c.publish(t, "events", "", 0, 100)
	link.thaw()

	st := r.untilStatus(t, "every message is stored or counted as dropped", func(s source.Status) bool {
		return strings.Contains(strings.Join(s.Notes, " "), fmt.Sprintf("dropped at least %d messages", 100-s.Stored))
	})
	if !st.Copying.Overflowed || st.Copying.Missed > 0 {
		t.Errorf("%+v", st.Copying)
	}
	c.ready(t, "q", 100)
}

func TestNodeCopyBlamesNoExchangeForWhatItDropped(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "fanout", nil, "q", "")
	c.worker(t, "q", 10)
	cfg := c.queueCopy("q")
	cfg.CopyMaxLength = 10
	cfg.Prefetch = 1
	var link *proxy
	link, cfg.URL = via(t, cfg.URL)
	r, _ := checked(t, cfg, "")

	link.freeze()
	c.publish(t, "events", "", 0, 100)
	link.thaw()

	var droppedAt time.Time
	r.untilStatus(t, "the statistics have had time to count the drop", func(s source.Status) bool {
		it := s.Situation(source.Rights{})
		said := strings.Join(slices.Concat(s.Notes, it.Why, []string{it.Line}), " ")
		if s.Bypass() != nil || strings.Contains(said, "missed") || strings.Contains(said, "trace_on") {
			t.Fatalf("the drop is blamed on something else: %s", said)
		}
		if droppedAt.IsZero() && strings.Contains(strings.Join(it.Warnings, " "), fmt.Sprintf("dropped at least %d messages", 100-s.Stored)) {
			droppedAt = time.Now()
		}
		return !droppedAt.IsZero() && time.Since(droppedAt) > 15*time.Second
	})
}

func TestWhatACopyDroppedHasNotPassedItBy(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		report copyReport
		want   uint64
	}{
		"no drop":             {copyReport{}, 90},
		"all were dropped":    {copyReport{dropped: 90, lostAt: now.Add(-time.Hour)}, 0},
		"some were dropped":   {copyReport{dropped: 60, lostAt: now.Add(-time.Hour)}, 30},
		"still being counted": {copyReport{dropped: 60, lostAt: now}, 0},
	} {
		if got := c.report.passedBy(90, now); got != c.want {
			t.Errorf("%s: got %d of 90 missed messages, want %d", name, got, c.want)
		}
	}
}

// unaskedCopy runs the preflight check of the copy that the default would make.
func unaskedCopy(t *testing.T, cfg Config) string {
	t.Helper()
	cfg.Adaptive = true
	result, err := Preflight(t.Context(), cfg)
	if err != nil {
		return err.Error()
	}
	return outline(result)
}

func TestNodeCompatUnaskedCopySaysWhyItCannotCopy(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "fanout", nil, "q", "")
	c.declare(t, "unbound", nil)
	noAPI := c.queueCopy("q")
	noAPI.ManagementURL = ""
	noRights := c.queueCopy("q")
	noRights.URL = c.user(t, ".*", "^$")

	for want, cfg := range map[string]Config{
		"only the management API": noAPI, "no permission to bind": noRights,
		"only to the default exchange": c.queueCopy("unbound"), "does not know queue": c.queueCopy("missing"),
	} {
		if got := unaskedCopy(t, cfg); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	r, _ := checked(t, c.queueCopy("unbound"), "")
	r.untilNote(t, "default exchange, which cannot be copied")
}
