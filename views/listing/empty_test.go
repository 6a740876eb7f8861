package listing

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/viewtest"
)

// TestStoppedDoesNotKeepTrying: the two are never said together.
func TestStoppedDoesNotKeepTrying(t *testing.T) {
	for _, state := range source.States() {
		t.Run(string(state), func(t *testing.T) {
			var p Page
			p.Broker = source.Status{Mode: source.Peek, State: state, Error: "it failed"}
			html := viewtest.Render(t, Empty(p))
			trying, stopped := strings.Contains(
				html,
				"keeps retrying",
			), strings.Contains(
				html,
				"restart headerglass",
			)
			wantStopped := state == source.Stopped || state == source.AwaitingConsent
			wantTrying := !wantStopped && state != source.Ended
			if stopped != wantStopped || trying != wantTrying {
				t.Errorf("trying %t, stopped %t", trying, stopped)
			}
		})
	}
}
