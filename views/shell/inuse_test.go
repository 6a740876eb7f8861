package shell

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestStatusStripOfAQueueInUse(t *testing.T) {
	t.Parallel()
	copyOf := func(c source.Copying, scan source.Scan) source.Status {
		c.Queue = "orders"
		return source.Status{Mode: source.Copy, State: source.Consuming, Consumers: 1, Copying: &c, Scan: scan}
	}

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
			[]string{"Sampled"}, []string{"holding", "Live", "good"},
		},
		"healthy copy": {
			copyOf(source.Copying{}, source.Scan{SampleOffered: true}),
			[]string{"Live", "copy of", "good", "default exchange"}, []string{"trouble", "Take a sample", "Partial"},
		},
		"overflowed copy": {copyOf(source.Copying{Overflowed: true}, source.Scan{}), []string{"Partial"}, []string{"good"}},
		"skipped binding": {copyOf(source.Copying{Skipped: 1}, source.Scan{}), []string{"Partial"}, []string{"good"}},
		"copy beside a question": {
			copyOf(source.Copying{}, source.Scan{Asking: true}),
			[]string{"Live", "copy of", "already in the queue", "Peek once"}, []string{"Not read yet"},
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
