package shell

import (
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/viewtest"
)

var (
	statusButton = regexp.MustCompile(`(?s)<button[^>]* id="status".*?</button>`)
	submitButton = regexp.MustCompile(`<button type="submit"[^>]*>([^<]*)`)
	anyTag       = regexp.MustCompile(`<[^>]*>`)
)

func textOf(html string) string {
	return strings.Join(strings.Fields(anyTag.ReplaceAllString(html, "")), " ")
}

func strip(t *testing.T, s source.Status) string {
	t.Helper()
	return viewtest.Render(t, StatusStrip(Frame{Broker: s, Token: "t", Section: SectionMessages, Now: viewtest.Now}))
}

// workQueue is copied beside a worker, and lacks nothing.
func workQueue() source.Status {
	return source.Status{
		Name: "orders", Mode: source.Copy, State: source.Consuming, Adaptive: true, OfQueue: true, Consumers: 1, Stored: 9,
		ObservedAt: viewtest.Now, Since: viewtest.Now, Kept: source.Kept{Messages: 9, Rate: 12},
		Following: &source.Following{Worker: true, InUse: "it has a consumer", ReadOffered: true},
		Copying:   &source.Copying{Queue: "orders", Bindings: 1},
	}
}

func stop(s *source.Status) {
	s.State = source.Ended
	s.Resumable = true
	s.ReadAt = viewtest.Now
	s.Change.Unknown = true
}

func TestStatusIsOnePhraseWithItsCostsAndTheRate(t *testing.T) {
	hold := func(s *source.Status) {
		*s = source.Status{Mode: source.Peek, State: source.Consuming, Held: 9, Stored: 9, ObservedAt: viewtest.Now}
	}
	snapshot := func(s *source.Status) {
		*s = source.Status{Mode: source.Peek, State: source.Paused, Released: true, ObservedAt: viewtest.Now, ReadAt: viewtest.Now}
	}
	summary := func(s *source.Status, stopped int) {
		*s = source.Status{State: source.Ended, OfQueue: true, Sources: 2, SourcesStopped: stopped, Resumable: true, ReadAt: viewtest.Now}
	}
	read := "Read " + viewtest.Now.UTC().Format("15:04")

	for name, c := range map[string]struct {
		change       func(*source.Status)
		want, dialog string
	}{
		"a copy":            {func(*source.Status) {}, "Live · 12/s", "copy of orders"},
		"routine eviction":  {func(s *source.Status) { s.Kept.Evicted = 3 }, "Live · 12/s", "3 evicted messages"},
		"work in flight":    {func(s *source.Status) { s.HeldElsewhere = 8 }, "Live · 12/s", "8 held by workers"},
		"an old gap":        {func(s *source.Status) { s.Gaps = make([]source.Gap, 1) }, "Live · 12/s", "during 1 disconnection"},
		"a recent gap":      {func(s *source.Status) { s.RecentGap = true }, "Partial · 12/s", ""},
		"an unread backlog": {func(s *source.Status) { s.Unread = 600 }, "Partial · 12/s", ""},
		"delayed retries":   {func(s *source.Status) { s.DelayedRetry = true }, "Partial · 12/s", ""},
		"unknown changes":   {func(s *source.Status) { s.Change.Unknown = true }, "Partial · 12/s", "may have changed"},
		"a fault":           {func(s *source.Status) { s.State = source.Reconnecting }, "Reconnecting", ""},
		"stopped":           {stop, "Stopped", "may have changed"},
		"all are stopped":   {func(s *source.Status) { summary(s, 2) }, "Stopped", ""},
		"one is stopped":    {func(s *source.Status) { summary(s, 1) }, "Partial", "1 of 2 queues stopped"},
		"holding":           {hold, "Live · holding 9", ""},
		"one of several holds": {func(s *source.Status) {
			hold(s)
			s.Mode = ""
			s.Sources = 2
			s.Scan.Releasable = true
		}, "Live · holding 9 · 0/s", ""},
		"an evicted backlog": {func(s *source.Status) {
			hold(s)
			s.Kept.Evicted = 3
		}, "Partial · holding 9", ""},
		"a counted delivery": {func(s *source.Status) {
			hold(s)
			s.DeliveryLimit = 20
		}, "Live · holding 9 · delivery 1 of 20", ""},
		"a free delivery": {func(s *source.Status) {
			hold(s)
			s.DeliveryLimit = 20
			s.Product, s.Version = source.RabbitMQ, "4.3.0"
		}, "Live · holding 9", "Delivery limit20"},
		"removing": {func(s *source.Status) {
			*s = source.Status{Mode: source.Drain, State: source.Consuming, Consumers: 2, Kept: s.Kept}
		}, "Live · removing messages · 12/s", "shared with 2 other consumers"},
		"a snapshot with arrivals": {func(s *source.Status) {
			snapshot(s)
			s.Change.Added = 200
		}, read, "200 new"},
		"a snapshot of a part": {func(s *source.Status) {
			snapshot(s)
			s.Unread = 5
		}, "Partial", "Last read"},
		"a deleted queue": {func(s *source.Status) {
			snapshot(s)
			s.Deleted = true
		}, "Queue deleted", ""},
	} {
		s := workQueue()
		c.change(&s)
		bar, dialog, _ := strings.Cut(strip(t, s), `id="safety"`)

		if got := textOf(statusButton.FindString(bar)); got != c.want {
			t.Errorf("%s: the status is %q, want %q", name, got, c.want)
		}
		if got := textOf(dialog); !strings.Contains(got, c.dialog) {
			t.Errorf("%s: want %q in the dialog: %s", name, c.dialog, got)
		}
	}
}

func TestAStoppedQueueHasOneButton(t *testing.T) {
	for counts, want := range map[bool]string{false: "Start again", true: "Start again (uses a delivery)"} {
		s := workQueue()
		s.RefreshCounts = counts
		s.Unread = 600
		s.Sampling = &source.Sampling{}
		s.Scan = source.Scan{Asking: true, SampleOffered: true}
		s.Following.CopyQuestion = "It has a risk."
		s.Following.Bypass = &source.Bypass{}
		s.Following.Tracing = &source.TraceOffer{On: []string{"on"}}
		stop(&s)

		html := strip(t, s)
		buttons := submitButton.FindAllStringSubmatch(html, -1)
		if len(buttons) != 1 || buttons[0][1] != want || strings.Contains(html, `id="situation"`) {
			t.Errorf("got %s, want only the button %q", html, want)
		}
	}
}
