package shell

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func stripOf(t *testing.T, s source.Status, section Section) (bar, details string) {
	t.Helper()
	var html strings.Builder
	if err := StatusStrip(Frame{Broker: s, Section: section}).Render(t.Context(), &html); err != nil {
		t.Fatal(err)
	}
	bar, details, _ = strings.Cut(html.String(), `id="safety"`)
	return bar, details
}

func TestOldDisconnectionIsOnlyInTheDetails(t *testing.T) {
	const words = "during 1 disconnection"
	for _, section := range []Section{SectionMessages, SectionFailures, SectionQueues} {
		for _, mode := range []source.Mode{source.Copy, source.Peek} {
			for _, recent := range []bool{true, false} {
				s := source.Status{Mode: mode, State: source.Consuming, Gaps: make([]source.Gap, 1), RecentGap: recent}
				bar, details := stripOf(t, s, section)
				if strings.Contains(bar, words) != recent || !strings.Contains(bar+details, words) {
					t.Errorf("%s in mode %s, recent %t: got the bar %s\nand the details %s", section, mode, recent, bar, details)
				}
			}
		}
	}
}

func TestTracingNamesTheRequestThatUndoesIt(t *testing.T) {
	s := source.Status{
		Mode: source.Copy, State: source.Consuming, Following: &source.Following{},
		Copying: &source.Copying{Queue: "q", Tracing: true, TraceOffRequest: "curl off"},
	}
	if _, details := stripOf(t, s, SectionMessages); !strings.Contains(details, "curl off") {
		t.Errorf("got %s, want the request", details)
	}
}
