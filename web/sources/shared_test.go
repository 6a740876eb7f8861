package sources

import (
	"maps"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestTogether_SharedHistoryLimitCountsOnce(t *testing.T) {
	var all []Named
	for _, h := range []source.History{
		{MaxBytes: 100, SharedIn: "a"}, {MaxBytes: 300, SharedIn: "a"}, {MaxBytes: 200, SharedIn: "a"},
		{MaxBytes: 20, SharedIn: "b"}, {MaxBytes: 1}, {MaxBytes: 1},
	} {
		all = append(all, Named{Status: source.Status{History: &h}})
	}
	if got := together(all).History.MaxBytes; got != 322 {
		t.Errorf("the limits add up to %d, want 322", got)
	}
}

func TestSet_QueuesLeavesOutOtherVirtualHosts(t *testing.T) {
	of := func(name string, unlisted bool) Source {
		a := archive.New(archive.Config{Origin: archive.Origin{Source: name, Queue: "q"}})
		return Source{Name: name, Archive: a, Unlisted: unlisted}
	}
	set, err := New(Config{Sources: []Source{of("here", false), of("there", true)}, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	if got := set.Queues(); !maps.Equal(got, map[string]string{"q": "here"}) {
		t.Errorf("got %v", got)
	}
}
