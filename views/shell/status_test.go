package shell

import (
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/viewtest"
)

// What stands in the safety panel, in the broker's terms.
func TestSafety(t *testing.T) {
	held := source.Status{
		State:      source.WindowFull,
		Since:      viewtest.Now.Add(-time.Minute),
		Mode:       "peek",
		Held:       1,
		Window:     1000,
		HeldSince:  viewtest.Now.Add(-2 * time.Minute),
		GiveBackAt: viewtest.Now.Add(13 * time.Minute),
		GivenBack:  40,
		Consumers:  2,
		Ready:      7,
		ObservedAt: viewtest.Now,
		QueueType:  "quorum",
		Known:      12,
		Reconnects: 1,
	}
	html := viewtest.Render(t, StatusStrip(Frame{Broker: held, Now: viewtest.Now}))
	for _, part := range []string{
		"holding 1 · shared with 2 other consumers", "On exit, 1 unacked message is requeued", "1 of 1,000", "13 min", "Requeued so far", "quorum", "Ready in the queue",
		"Reconnects", "Duplicate redeliveries skipped",
	} {
		if !strings.Contains(html, part) {
			t.Errorf("no %q", part)
		}
	}
	html = viewtest.Render(t, StatusStrip(Frame{Broker: source.Status{
		State:        source.Consuming,
		Mode:         "demo",
		Acknowledged: 900,
	}, Now: viewtest.Now}))
	for _, part := range []string{"takes", "Acknowledged", "removes"} {
		if strings.Contains(html, part) {
			t.Errorf("the demo says %q", part)
		}
	}
	recorded := source.Status{
		Mode:    "drain",
		History: &source.History{Messages: 1204, Dropped: 7, Bytes: 3 << 20, MaxBytes: 1 << 30},
	}
	html = viewtest.Render(t, StatusStrip(Frame{Broker: recorded, Now: viewtest.Now}))
	for _, part := range []string{"shown again after a restart", "1,204 messages, 3.0 MiB of 1.0 GiB", "Evicted from disk"} {
		if !strings.Contains(html, part) {
			t.Errorf("no %q with a history", part)
		}
	}
	recorded.Kept.InMemory, recorded.Kept.Oldest = viewtest.Now.Add(-time.Hour), viewtest.Now.AddDate(0, 0, -19)
	if got := keptWords(recorded, viewtest.Now); !strings.HasPrefix(got, "memory since ") ||
		!strings.HasSuffix(got, viewtest.Now.AddDate(0, 0, -19).UTC().Format(" · history since 2 January, ")+"3.0 MiB") {
		t.Error(got)
	}
	recorded.History.Damage, recorded.History.Lost = []string{"1.log at offset 3", "<b>"}, 7
	recorded.Notes = []string{"left out"}
	html = viewtest.Render(t, StatusStrip(Frame{Broker: recorded, Now: viewtest.Now}))
	for _, part := range []string{
		"The history is damaged: 1.log at offset 3; and 1 more error, 7 messages lost in total. ", "left out", "Lost to disk", "&lt;b&gt;",
	} {
		if !strings.Contains(html, part) {
			t.Errorf("no %q with a damaged history", part)
		}
	}
	if html = viewtest.Render(t, StatusStrip(Frame{Broker: source.Status{
		Mode:  "drain",
		State: source.Paused,
	}, Now: viewtest.Now})); !strings.Contains(html, ` takes"`) || !strings.Contains(html, "Paused") {
		t.Error("drain does not say so loudly")
	}
}

func TestTroubleWords(t *testing.T) {
	if got := TroubleWords(source.Status{Sources: 3, State: source.Consuming, Since: viewtest.Now}, viewtest.Now); got != "" {
		t.Errorf("one source's trouble is dated by the others: %s", got)
	}
	for _, tt := range []struct {
		name string
		in   time.Duration
		want string
	}{
		{"soon", 300 * time.Millisecond, "next attempt now"},
		{"overdue", -5 * time.Second, "next attempt now"},
		{"later", 5 * time.Second, "next attempt in 5 s"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			now := time.Date(2026, 11, 29, 14, 3, 22, 0, time.UTC)
			got := TroubleWords(source.Status{NextAttempt: now.Add(tt.in)}, now)
			if !strings.Contains(got, tt.want) {
				t.Errorf("no %q in %s", tt.want, got)
			}
		})
	}
}

// TestBrokerFactsByMode: what the broker does to headers follows the kind of queue that is read.
func TestBrokerFactsByMode(t *testing.T) {
	for _, tt := range []struct {
		mode                source.Mode
		queueType, has, not string
	}{
		{source.Peek, "classic", "byte for byte", "stream"},
		{source.Drain, "", "byte for byte", "sorted by name"},
		{source.Copy, "", "byte for byte", "quorum"},
		{source.Stream, "", "loses arrays", "byte for byte"},
	} {
		t.Run(string(tt.mode), func(t *testing.T) {
			s := source.Status{Mode: tt.mode, QueueType: tt.queueType, Product: source.RabbitMQ, Version: "3.10.8"}
			all := strings.Join(brokerFacts(s), " ")
			if !strings.Contains(all, tt.has) || strings.Contains(all, tt.not) {
				t.Error(all)
			}
			if html := viewtest.Render(t, StatusStrip(Frame{Broker: s, Now: viewtest.Now})); !strings.Contains(html, tt.has) {
				t.Error("not in the panel")
			}
		})
	}
	if says := brokerFacts(source.Status{
		Mode:    source.Replay,
		Product: source.RabbitMQ,
		Version: "3.10.8",
	}); says != nil {
		t.Errorf("of files: %q", says)
	}
}

// TestSafetyShowsThePreflight: it names what was accepted, and promises no more than was checked.
func TestSafetyShowsThePreflight(t *testing.T) {
	const cost, promise = "Each read counts toward its delivery limit.", "None is removed."
	counted := source.Finding{Risk: source.RiskRedeliveryCount, Verdict: source.Warn, Accepted: true, Text: cost}
	for _, tc := range []struct {
		checked       source.Preflight
		cost, promise bool
	}{
		{source.Preflight{}, false, false},
		{source.Preflight{Verdict: source.Proceed}, false, true},
		{source.Preflight{Verdict: source.Warn, Findings: []source.Finding{counted}}, true, false},
	} {
		html := viewtest.Render(t, StatusStrip(Frame{Broker: source.Status{Mode: source.Peek, Preflight: tc.checked}, Now: viewtest.Now}))
		if strings.Contains(html, cost) != tc.cost || strings.Contains(html, promise) != tc.promise {
			t.Errorf("%+v: %s", tc.checked, html)
		}
	}
}

// TestEveryModeIsWorded: none falls back on what is said without one, and only drain is said to
// remove.
func TestEveryModeIsWorded(t *testing.T) {
	none := conductOf(source.Status{})
	for _, m := range []source.Mode{source.Peek, source.Drain, source.Copy, source.Stream, source.Replay, source.Demo, source.Relayed} {
		t.Run(string(m), func(t *testing.T) {
			c := conductOf(source.Status{Mode: m, Held: 1})
			if c.doing == none.doing || c.badge == "" {
				t.Errorf("%+v", c)
			}
			if removes := c.class == "takes"; removes != (m == source.Drain) {
				t.Errorf("class %q", c.class)
			}
			var acknowledged string
			for _, f := range safetyFacts(source.Status{Mode: m, Acknowledged: 7}, time.Time{}) {
				if f.value == "7" {
					acknowledged = f.name
				}
			}
			want := map[source.Mode]string{
				source.Drain:  "Acked and removed",
				source.Copy:   "Acked in the temporary queue",
				source.Stream: "Acked for credit, not removed",
			}[m]
			if acknowledged != want {
				t.Errorf("acknowledging is called %q, want %q", acknowledged, want)
			}
		})
	}
}

func TestGoldens(t *testing.T) {
	for _, tt := range []struct {
		name   string
		status source.Status
	}{
		{"peek", source.Status{
			State:     source.Consuming,
			Since:     viewtest.Now.Add(-41 * time.Minute),
			Mode:      source.Peek,
			Name:      "orders.dead-letter",
			Held:      312,
			Window:    1000,
			Product:   "RabbitMQ",
			Version:   "3.10.8",
			QueueType: "quorum",
			Kept:      source.Kept{Messages: 12340, Evicted: 1, Bytes: 41 << 20, MaxBytes: 256 << 20, Rate: 48.2},
		}},
		{"down", source.Status{
			State:       source.Reconnecting,
			Mode:        source.Drain,
			Name:        "orders",
			Error:       "The broker refused the <connection>.",
			Since:       viewtest.Now.Add(-3 * time.Minute),
			NextAttempt: viewtest.Now.Add(4 * time.Second),
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			viewtest.GoldenHTML(t, tt.name+".html", viewtest.Render(t, StatusStrip(Frame{Broker: tt.status, Now: viewtest.Now})))
		})
	}
}

// TestBrowsingAndUndrained: what is taken and removed is said as it is.
func TestBrowsingAndUndrained(t *testing.T) {
	for _, tt := range []struct {
		name     string
		s        source.Status
		has, not []string
	}{
		{"browsing", source.Status{Mode: source.Peek, Browsing: true, Window: 10},
			[]string{"· browsing", "or counted as delivered"}, []string{"basic.nack", "Held unacked", "requeues"}},
		{
			"undrained",
			source.Status{Mode: source.Drain, Undrained: true, Acknowledged: 7},
			[]string{"this queue keeps its messages", "Acked, not removed"},
			[]string{"and removed", "permanently", ` takes"`},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			html := viewtest.Render(t, StatusStrip(Frame{Broker: tt.s, Now: viewtest.Now}))
			for _, part := range tt.has {
				if !strings.Contains(html, part) {
					t.Errorf("no %q", part)
				}
			}
			for _, part := range tt.not {
				if strings.Contains(html, part) {
					t.Errorf("%q is said", part)
				}
			}
		})
	}
}

// Every sentence with a count reads well for none, one and two.
func TestCountsRead(t *testing.T) {
	for _, tt := range []struct {
		name string
		draw func(n uint64) string
		want [3]string
	}{
		{
			"held", func(n uint64) string { return conductOf(source.Status{Mode: source.Peek, Held: n}).badge },
			[3]string{"", "holding 1", "holding 2"},
		},
		{
			"given back", func(n uint64) string { return conductOf(source.Status{Mode: source.Peek, Held: n}).exit },
			[3]string{"nothing to requeue", "1 unacked message is", "2 unacked messages are"},
		},
		{
			"shared", func(n uint64) string {
				return strings.Join(statusDetails(Frame{Broker: source.Status{Mode: source.Drain, Consumers: n}}), " ")
			},
			[3]string{"removing messages", "shared with 1 other consumer", "shared with 2 other consumers"},
		},
		{
			"evicted", func(n uint64) string { return keptTitle(source.Status{Kept: source.Kept{Evicted: n}}) },
			[3]string{"0 B", "1 evicted", "2 evicted"},
		},
	} {
		for n, want := range tt.want {
			t.Run(tt.name, func(t *testing.T) {
				if got := tt.draw(uint64(n)); !strings.HasSuffix(got, want) && !strings.Contains(got, want+" ") {
					t.Errorf("no %q in %s", want, got)
				}
			})
		}
	}
}

// TestGapsInAStreamAreExplained: by the filter, or by what AMQP is not given.
func TestGapsInAStreamAreExplained(t *testing.T) {
	for _, tt := range []struct {
		name     string
		s        source.Status
		has, not string
	}{
		{"none", source.Status{Mode: source.Stream}, "· stream", "offsets have gaps"},
		{"a filter", source.Status{
			Mode:          source.Stream,
			StreamFilters: []string{"eu"},
			OffsetGaps:    3,
		}, "that match the stream filter", "compressed"},
		{"no filter", source.Status{Mode: source.Stream, OffsetGaps: 3}, "compressed", "stream filter"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			html := viewtest.Render(t, StatusStrip(Frame{Broker: tt.s, Now: viewtest.Now}))
			if !strings.Contains(html, tt.has) || strings.Contains(html, tt.not) {
				t.Error(html)
			}
		})
	}
}

// How far a file is read, and how much of a queue is looked at.
func TestHowFar(t *testing.T) {
	file := source.Status{State: source.Replaying, Mode: source.Replay, FileRead: 3 << 20, FileSize: 12 << 20}
	if got := fileProgress(file); got != "25% of 12.0 MiB" {
		t.Errorf("of a file: %q", got)
	}
	file.State = source.Replayed
	if got := fileProgress(file); got != "" {
		t.Errorf("of a file that is read: %q", got)
	}
	peek := source.Status{Mode: source.Peek, Held: 1000, Ready: 4200, ObservedAt: time.Unix(1, 0)}
	for _, tt := range []struct {
		name   string
		change func(*source.Status)
		want   string
	}{
		{"a window", func(*source.Status) {}, "1,000 of 5,200 peeked"},
		{"all", func(s *source.Status) { s.Ready = 0 }, ""},
		{"not asked", func(s *source.Status) { s.ObservedAt = time.Time{} }, ""},
		{"drained", func(s *source.Status) { s.Mode = source.Drain }, ""},
		{"browsed", func(s *source.Status) { s.Browsing = true }, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := peek
			tt.change(&s)
			if got := LookedAt(s); got != tt.want {
				t.Errorf("%q, want %q", got, tt.want)
			}
		})
	}
}

func TestSeveralQueuesSayHeldOnlyIfSomeMessagesAre(t *testing.T) {
	for held, want := range []bool{false, true} {
		both := source.Status{State: source.Consuming, Mode: source.Peek, Sources: 2, Held: uint64(held)}
		if doing := conductOf(both).doing; strings.Contains(doing, "held unacked") != want {
			t.Errorf("with %d held: %s", held, doing)
		}
	}
}
