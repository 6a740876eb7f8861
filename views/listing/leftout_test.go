package listing

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestQueueThatWasReadInPartSaysSo(t *testing.T) {
	evicting := source.Status{}
	evicting.Kept.Evicted = 1200

	for want, status := range map[string]source.Status{
		"":                   {},
		"5 not read":         {Unread: 5},
		"1,200 evicted":      evicting,
		"2 arrived since":    {Change: source.Change{Added: 2}},
		"reading has failed": {Error: "refused"},
		"still being read":   {State: source.Connecting},
	} {
		if status.State == "" {
			status.State = source.Ended
		}
		if got := (Source{Status: status}).lack(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
