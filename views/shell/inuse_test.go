package shell

import (
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestStatusStripOfAQueueInUse(t *testing.T) {
	t.Parallel()
	copyOf := func(c source.Copying, scan source.Scan) source.Status {
		c.Queue = "orders"
		return source.Status{Mode: source.Copy, State: source.Consuming, Consumers: 1, Copying: &c, Scan: scan}
	}

	followed := func(f source.Following, unread uint64) source.Status {
		s := copyOf(source.Copying{}, source.Scan{SampleOffered: true})
		s.Following = &f
		s.Unread = unread
		return s
	}

	with := func(s source.Status, change func(*source.Status)) source.Status {
		change(&s)
		return s
	}
	unused := func(f source.Following) source.Status {
		return source.Status{
			Mode: source.Peek, State: source.Consuming, Following: &f, Unread: 3, Depth: 3, DeliveryLimit: 20, Stored: 5,
		}
	}
	tracing := &source.TraceOffer{On: []string{"on"}, OnRequest: "curl <on>", OffRequest: "curl off"}
	counts := source.Preflight{Verdict: source.Refuse, Findings: []source.Finding{{Risk: source.RiskRedeliveryCount, Verdict: source.Refuse}}}
	quiet := []string{"trouble", "Partial", "<form"}

	for name, c := range map[string]struct {
		status        source.Status
		want, wantNot []string
	}{
		"shared peek": {
			source.Status{Mode: source.Peek, State: source.WindowFull, Consumers: 1, Held: 1000},
			[]string{"caution", "Partial", "other consumers hold"}, []string{"Live"},
		},
		"sample": {
			source.Status{Mode: source.Peek, State: source.Consuming, Consumers: 1, Sampling: &source.Sampling{}},
			[]string{"Sampled", "Stop sampling"}, []string{"holding", "Live", "good"},
		},
		"healthy copy": {
			copyOf(source.Copying{}, source.Scan{SampleOffered: true}),
			[]string{"Live", "good"}, []string{"copy of", "trouble", "Take a sample", "Partial"},
		},
		"unverified": {followed(source.Following{Unverified: "No statistics."}, 0), []string{"Live"}, []string{"trouble", "statistics"}},
		"bypass": {
			followed(source.Following{Bypass: &source.Bypass{Rate: 39.6}, Tracing: &source.TraceOffer{On: []string{"on <i>"}, Off: []string{"undo"}}}, 0),
			[]string{"Not seeing arrivals", "About 40 messages", "on &lt;i&gt;", "undo", "Take a sample"}, []string{"<i>", "copy of"},
		},
		"bypass without tracing": {
			followed(source.Following{Bypass: &source.Bypass{}, Tracing: &source.TraceOffer{Obstacle: "No read permission."}}, 0),
			[]string{"No read permission.", "Take a sample"}, []string{"Copy the command"},
		},
		"backlog": {
			followed(source.Following{InUse: "it has a consumer", ReadOffered: true, ReadCost: "It reorders."}, 600),
			[]string{"600 messages are waiting", "Show messages", "redelivered", "Why?", "it has a consumer", "It reorders."},
			[]string{"not searched", "Live", "copy of"},
		},
		"backlog and bypass": {
			followed(source.Following{Worker: true, ReadOffered: true, Bypass: &source.Bypass{}, Tracing: tracing}, 1),
			[]string{"1 message is waiting", `class="go">Show messages`, `class="copyline js">Copy the command`, "curl &lt;on&gt;", "curl off"},
			[]string{"go copyline"},
		},
		"connecting": {
			source.Status{Mode: source.Peek, State: source.Connecting, Adaptive: true, Unread: 3, Depth: 3},
			[]string{"Connecting"}, quiet,
		},
		"just arrived":          {unused(source.Following{JustArrived: true, ReadOffered: true}), []string{"Live"}, quiet},
		"waiting for a poller":  {unused(source.Following{Waiting: true, ReadOffered: true}), []string{"Live", "3 messages have arrived", "Show now"}, []string{"Partial"}},
		"the pass at opening":   {unused(source.Following{Reading: true, ReadOffered: true}), []string{"Reading"}, quiet},
		"a copied quorum queue": {unused(source.Following{}), nil, []string{"delivery 1"}},
		"a quorum queue that was read": {
			with(unused(source.Following{}), func(s *source.Status) { s.GivenBack = 5 }),
			[]string{"delivery 1 of 20"}, nil,
		},
		"a short scan": {
			with(unused(source.Following{Reading: true}), func(s *source.Status) { s.Scan.Running = true }),
			[]string{"Reading"}, quiet,
		},
		"a deep scan": {
			with(unused(source.Following{Reading: true, JustArrived: true}), func(s *source.Status) {
				s.Scan.Running = true
				s.Depth = 5000
			}),
			[]string{"Scanning: 4,997 of 5,000", "Stop"}, nil,
		},
		"stuck at a worker": {
			with(followed(source.Following{Worker: true}, 0), func(s *source.Status) {
				s.HeldElsewhere = 8
				s.ObservedAt = s.Since.Add(time.Minute)
			}),
			[]string{"Partial"}, []string{"trouble", "held by"},
		},
		"in flight at a worker": {
			with(followed(source.Following{Worker: true}, 0), func(s *source.Status) {
				s.HeldElsewhere = 8
				s.AddNote(source.NoteHeldElsewhere, "Held.")
			}),
			[]string{"Live"}, quiet,
		},
		"reread": {
			source.Status{
				Mode: source.Peek, State: source.Consuming, Held: 9, Unread: 1,
				Following: &source.Following{Reading: true}, Pass: source.Pass{End: source.PassWhole},
			},
			[]string{"Live"}, []string{"trouble", "holding"},
		},
		"overflowed copy": {copyOf(source.Copying{Overflowed: true}, source.Scan{}), []string{"Partial"}, []string{"good"}},
		"skipped binding": {copyOf(source.Copying{Skipped: 1}, source.Scan{}), []string{"Partial"}, []string{"good"}},
		"a backlog that costs a delivery": {
			with(followed(source.Following{InUse: "it had a consumer"}, 3), func(s *source.Status) {
				s.Scan.Asking = true
				s.Preflight = counts
			}),
			[]string{"Not read yet", "3 messages are waiting", `value="accept"`, `class="go">Show messages`}, []string{"Live", "copy of"},
		},
		"a backlog with a note": {
			with(followed(source.Following{ReadOffered: true}, 3), func(s *source.Status) { s.AddNote(source.NoteUnread, "Add a flag.") }),
			[]string{"Show messages"}, []string{"Add a flag.", `<p class="trouble`},
		},
		"copy beside a question": {
			with(copyOf(source.Copying{}, source.Scan{Asking: true}), func(s *source.Status) { s.Preflight = counts }),
			[]string{"Live", "uses one delivery", "Show messages"}, []string{"Not read yet"},
		},
	} {
		var html strings.Builder
		if err := StatusStrip(Frame{Broker: c.status, Token: "t", Section: SectionMessages}).Render(t.Context(), &html); err != nil {
			t.Fatal(err)
		}

		bar, _, _ := strings.Cut(html.String(), `id="safety"`)
		for _, want := range c.want {
			if !strings.Contains(bar, want) {
				t.Errorf("%s: want %q in %s", name, want, bar)
			}
		}
		for _, wrong := range c.wantNot {
			if strings.Contains(bar, wrong) {
				t.Errorf("%s: want no %q in %s", name, wrong, bar)
			}
		}
	}
}
